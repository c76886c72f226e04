#include "cli/output/json.hpp"

#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"

namespace etcdmon::cli {

config::FlagSpec output_flag(std::string group) {
  return {"w", "format", "Output format: simple or json.", "simple", "", std::move(group)};
}

std::vector<config::Issue> check_output_flag(const config::ParsedFlags& flags) {
  const auto* const format = flags.last("w");
  if (format == nullptr || *format == "simple" || *format == "json") return {};
  return {{{"-w", 0}, {}, fmt::format("unknown format \"{}\"; use simple or json", *format)}};
}

bool wants_json(const config::ParsedFlags& flags) {
  const auto is_json = [&flags](const char* name) {
    const auto* const format = flags.last(name);
    return format != nullptr && *format == "json";
  };
  return is_json("w") || is_json("write-out");
}

void print_as_json(const nlohmann::json& document) {
  fmt::print("{}\n", document.dump(2, ' ', false, nlohmann::json::error_handler_t::replace));
}

std::string json_text_of(const nlohmann::json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return {};
  return printable_line(found->is_string() ? found->get<std::string>() : found->dump());
}

}  // namespace etcdmon::cli
