#include "cli/output/print_json.hpp"

#include <fmt/format.h>

namespace etcdmon::cli {

void print_as_json(const nlohmann::json& document) {
  fmt::print("{}\n", document.dump(2, ' ', false, nlohmann::json::error_handler_t::replace));
}

Exit print_answer(const OutputFlag& output, const nlohmann::json& document,
                  const std::string& text) {
  if (output.is_json())
    print_as_json(document);
  else
    fmt::print("{}", text);
  return Exit::kOk;
}

}  // namespace etcdmon::cli
