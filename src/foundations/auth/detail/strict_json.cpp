#include "auth/detail/strict_json.hpp"

#include "base/json_check.hpp"

namespace etcdmon::auth::detail {

namespace {

constexpr std::size_t kMaxDepth = 16;

}  // namespace

std::optional<nlohmann::json> parse_strict_object(std::string_view text) {
  if (json_fault(text, kMaxDepth)) return std::nullopt;
  auto document = nlohmann::json::parse(text, nullptr, false);
  return document.is_object() ? std::optional(std::move(document)) : std::nullopt;
}

const std::string* text_at(const nlohmann::json& object, const char* name) {
  const auto found = object.find(name);
  return found == object.end() ? nullptr : found->get_ptr<const std::string*>();
}

}  // namespace etcdmon::auth::detail
