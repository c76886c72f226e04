#include "cli/output/json.hpp"

#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"

namespace etcdmon::cli {

void print_as_json(const nlohmann::json& document) {
  fmt::print("{}\n", document.dump(2, ' ', false, nlohmann::json::error_handler_t::replace));
}

std::string json_text_of(const nlohmann::json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return {};
  return printable_line(found->is_string() ? found->get<std::string>() : found->dump());
}

Exit print_answer(const OutputFlag& output, const nlohmann::json& document,
                  const std::string& text) {
  if (output.is_json())
    print_as_json(document);
  else
    fmt::print("{}", text);
  return Exit::kOk;
}

Exit print_answer(const OutputFlag& output, const nlohmann::json& document,
                  void (*print_text)(const nlohmann::json& document)) {
  if (output.is_json())
    print_as_json(document);
  else
    print_text(document);
  return Exit::kOk;
}

}  // namespace etcdmon::cli
