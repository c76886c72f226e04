# cmake -D PAGES=docs/runbooks -D OUT=runbook_pages.cpp -P runbook_pages.cmake
file(GLOB pages ${PAGES}/*.md)
list(SORT pages)
set(source "// Made from docs/runbooks.\n#include <algorithm>\n\n#include \"alert/words/runbooks/runbooks.hpp\"\n\nnamespace etcdmon::alert {\n
std::span<const Runbook> runbooks() {\n  static constexpr Runbook kPages[] = {\n")
foreach(page IN LISTS pages)
  get_filename_component(name ${page} NAME_WE)
  file(READ ${page} text)
  string(APPEND source "{\"${name}\", R\"page(${text})page\"},\n")
endforeach()
string(APPEND source "  };\n  return kPages;\n}\n
const Runbook* find_runbook(std::string_view name) {
  const auto pages = runbooks();
  const auto found = std::ranges::find(pages, name, &Runbook::name);
  return found == pages.end() ? nullptr : &*found;\n}\n\n}  // namespace etcdmon::alert\n")
file(WRITE ${OUT} "${source}")
