#include "api/detail/json_body.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "base/json_check.hpp"
#include "base/rfc3339.hpp"
#include "base/units.hpp"

namespace etcdmon::api {

using nlohmann::json;
using promql::LabelMatcher;

namespace {

constexpr std::size_t kMaxMatchers = 64;

Error wrong_matcher() {
  return Error{ErrorCode::kInvalidArgument,
               "must be a list of strings, or of objects with name, value, isRegex and isEqual"};
}

}  // namespace

Result<JsonBody> JsonBody::read(const net::Request& request) {
  if (request.body.empty()) return JsonBody(json::object());
  const auto wrong = [](std::string_view why) {
    return Error{ErrorCode::kInvalidArgument, fmt::format("invalid body: {}", why)};
  };
  if (const auto fault = json_fault(request.body)) return wrong(*fault);
  auto document = json::parse(request.body);
  if (!document.is_object()) return wrong("it is not a JSON object");
  return JsonBody(std::move(document));
}

std::optional<json> JsonBody::take(const char* name) {
  const auto found = document_.find(name);
  if (found == document_.end()) return std::nullopt;
  json value = std::move(*found);
  document_.erase(found);
  return value;
}

std::string JsonBody::text(const char* name) {
  const auto found = take(name);
  if (!found || found->is_null()) return {};
  if (!found->is_string()) fail(fmt::format("{} must be a string", name));
  return found->is_string() ? found->get<std::string>() : std::string();
}

std::vector<std::string> JsonBody::texts(const char* name) {
  const auto list = take(name);
  std::vector<std::string> all;
  if (!list || list->is_null()) return all;
  const bool is_list = list->is_array() && std::ranges::all_of(*list, [](const json& each) {
                         return each.is_string() && !each.get_ref<const std::string&>().empty();
                       });
  if (!is_list) {
    fail(fmt::format("{} must be a list of names", name));
    return all;
  }
  for (const auto& each : *list) all.push_back(each.get<std::string>());
  return all;
}

std::optional<bool> JsonBody::boolean(const char* name) {
  const auto found = take(name);
  if (!found || found->is_null()) return std::nullopt;
  if (found->is_boolean()) return found->get<bool>();
  fail(fmt::format("{} must be true or false", name));
  return std::nullopt;
}

Result<std::vector<LabelMatcher>> JsonBody::read_matcher(const json& object) {
  if (!object.is_object() || !object.contains("name") || !object.contains("value"))
    return wrong_matcher();
  JsonBody fields(object);
  auto name = fields.text("name");
  auto value = fields.text("value");
  const bool is_regex = fields.boolean("isRegex").value_or(false);
  const bool is_equal = fields.boolean("isEqual").value_or(true);
  if (auto error = fields.error()) return *std::move(error);
  using Op = LabelMatcher::Op;
  const auto op = is_regex ? (is_equal ? Op::kMatches : Op::kMatchesNot)
                           : (is_equal ? Op::kEqual : Op::kNotEqual);
  if (name == "rule") name = "alertname";
  ETCDMON_TRY(auto matcher, LabelMatcher::make(std::move(name), op, std::move(value)));
  return std::vector{std::move(matcher)};
}

std::vector<LabelMatcher> JsonBody::matchers(const char* name) {
  const auto list = take(name);
  std::vector<LabelMatcher> all;
  if (!list) return all;
  if (!list->is_array()) fail(fmt::format("{} {}", name, wrong_matcher().message));
  for (const auto& each : *list) {
    if (error_) break;
    // One text may have several.
    auto read =
        each.is_string() ? promql::parse_matcher_list(each.get<std::string>()) : read_matcher(each);
    if (!read) {
      fail(fmt::format("{}: {}", name, read.error().message));
      break;
    }
    std::ranges::move(*read, std::back_inserter(all));
    if (all.size() > kMaxMatchers)
      fail(fmt::format("{}: at most {} are allowed", name, kMaxMatchers));
  }
  return all;
}

void JsonBody::refuse_content(const char* name, const std::string& why) {
  const auto found = take(name);
  if (found && !found->empty()) fail(fmt::format("{}: {}", name, why));
}

std::optional<std::string> JsonBody::filled_text(const char* name) {
  if (!document_.contains(name)) return std::nullopt;
  // Many clients write null for options that are not set.
  if (is_null(name)) {
    document_.erase(name);
    return std::nullopt;
  }
  auto value = text(name);
  if (!value.empty()) return value;
  fail(fmt::format("{0}: is empty; set a value, or omit {0}", name));
  return std::nullopt;
}

std::optional<WallTime> JsonBody::time(const char* name) {
  const auto value = filled_text(name);
  if (!value) return std::nullopt;
  const auto parsed = parse_rfc3339(*value);
  if (!parsed) fail(fmt::format("{}: {}", name, parsed.error().message));
  return parsed ? std::optional(*parsed) : std::nullopt;
}

std::optional<Duration> JsonBody::duration(const char* name) {
  const auto value = filled_text(name);
  if (!value) return std::nullopt;
  const auto parsed = parse_duration(*value);
  constexpr auto kMaxDuration = std::chrono::hours(3'650 * 24);
  if (!parsed) {
    fail(fmt::format("{}: {}", name, parsed.error().message));
  } else if (*parsed > kMaxDuration) {
    fail(fmt::format("{}: must be at most 3650d", name));
  } else {
    return *parsed;
  }
  return std::nullopt;
}

bool JsonBody::is_null(const char* name) const {
  const auto found = document_.find(name);
  return found != document_.end() && found->is_null();
}

void JsonBody::fail(std::string message) {
  if (!error_) error_ = Error{ErrorCode::kInvalidArgument, std::move(message)};
}

std::optional<Error> JsonBody::error() {
  if (!error_ && !document_.empty())
    fail(fmt::format("unknown field \"{}\"", document_.begin().key()));
  return error_;
}

}  // namespace etcdmon::api
