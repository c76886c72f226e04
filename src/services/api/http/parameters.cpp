#include "api/http/parameters.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/ascii_case.hpp"
#include "base/integer_text.hpp"
#include "base/moment.hpp"
#include "base/trim.hpp"
#include "config/suggest.hpp"

namespace etcdmon::api {

extern const std::string_view kOpenApiText;

namespace {

using ParameterNames = std::map<std::string, std::vector<std::string>, std::less<>>;

// The key is "get /api/v1/kv".
ParameterNames read_described_parameters() {
  const auto document = nlohmann::json::parse(kOpenApiText);
  const auto& shared = document["components"]["parameters"];
  ParameterNames operations;
  for (const auto& [path, methods] : document["paths"].items()) {
    for (const auto& [method, operation] : methods.items()) {
      auto& names = operations[fmt::format("{} {}", method, path)];
      for (const auto& parameter : operation.value("parameters", nlohmann::json::array())) {
        const auto reference = parameter.value("$ref", std::string());
        const auto& described =
            reference.empty() ? parameter : shared[reference.substr(reference.rfind('/') + 1)];
        auto name = described.value("name", std::string());
        if (described.value("in", "") == "query" && name != "cluster")
          names.push_back(std::move(name));
      }
    }
  }
  return operations;
}

Error bad_parameter(std::string message) {
  return Error{ErrorCode::kInvalidArgument, std::move(message)};
}

}  // namespace

std::optional<std::span<const std::string>> described_parameters(std::string_view method,
                                                                 std::string_view pattern) {
  static const auto kOperations = read_described_parameters();
  const auto found = kOperations.find(fmt::format("{} {}", to_lower(method), pattern));
  if (found == kOperations.end()) return std::nullopt;
  return found->second;
}

std::optional<net::Response> refuse_mistyped_parameters(const net::Request& request,
                                                        std::span<const std::string> known) {
  if (!request.path.starts_with("/api/v1/")) return std::nullopt;
  for (const auto& [name, value] : request.query) {
    if (name == "cluster" || std::ranges::find(known, name) != known.end()) continue;
    const auto meant = config::closest(name, known);
    if (meant.empty()) continue;
    return net::problem(
        400, "Unknown parameter",
        fmt::format("{} has no parameter \"{}\"; did you mean {}?", request.path, name, meant),
        request.path);
  }
  return std::nullopt;
}

Result<WallTime> time_parameter(const net::Request& request, std::string_view name, WallTime now,
                                WallTime default_value) {
  const auto text = request.parameter(name);
  if (!text) return default_value;
  auto time = parse_time(*text, now);
  if (time) return time;
  return bad_parameter(fmt::format("{}: must be a time such as {}", name, kTimeExamples));
}

Result<TimeRange> range_parameters(const net::Request& request, WallTime now) {
  TimeRange range;
  for (const auto& [name, time] : {std::pair("from", &range.from), std::pair("to", &range.to)}) {
    if (!request.parameter(name)) continue;
    ETCDMON_TRY(*time, time_parameter(request, name, now, now));
  }
  if (range.from && range.to && *range.from > *range.to)
    return bad_parameter("from: must not be after \"to\"");
  return range;
}

Result<std::size_t> number_parameter(const net::Request& request, std::string_view name,
                                     std::size_t default_value, std::size_t max) {
  const auto text = request.parameter(name);
  if (!text) return default_value;
  const auto number = parse_integer<std::size_t>(*text);
  if (number && *number >= 1 && *number <= max) return *number;
  return bad_parameter(fmt::format("{}: must be a number from 1 to {}", name, max));
}

Result<std::size_t> limit_parameter(const net::Request& request, std::size_t default_value,
                                    std::size_t max) {
  return number_parameter(request, "limit", default_value, max);
}

Result<std::int64_t> cursor_parameter(const net::Request& request, std::int64_t first) {
  const auto text = request.parameter("cursor").value_or("");
  if (text.empty()) return first;
  if (const auto cursor = parse_integer<std::int64_t>(text); cursor && *cursor > 0) return *cursor;
  return bad_parameter("cursor: use the next_cursor of the previous page");
}

Result<ListPosition> parse_list_position(std::string_view cursor) {
  const auto dot = cursor.find('.');
  const auto number = parse_integer<std::int64_t>(cursor.substr(0, dot));
  if (number && dot != std::string_view::npos) return ListPosition{*number, cursor.substr(dot + 1)};
  return bad_parameter("cursor: use the next_cursor of the previous page");
}

Result<bool> boolean_parameter(const net::Request& request, std::string_view name) {
  constexpr std::array<std::string_view, 5> kTrue = {"", "true", "1", "yes", "on"};
  constexpr std::array<std::string_view, 4> kFalse = {"false", "0", "no", "off"};
  const auto text = request.parameter(name);
  if (!text) return false;
  const auto word = to_lower(*text);
  if (std::ranges::find(kTrue, word) != kTrue.end()) return true;
  if (std::ranges::find(kFalse, word) != kFalse.end()) return false;
  return bad_parameter(fmt::format("{}: \"{}\" is not valid; use true or false", name, *text));
}

Result<std::string> text_parameter(const net::Request& request, std::string_view name) {
  const auto text = request.parameter(name);
  if (!text) return std::string();
  if (!text->empty()) return std::string(*text);
  return bad_parameter(fmt::format("{0}: is empty; omit {0} to select everything", name));
}

Result<std::vector<std::string>> list_parameter(const net::Request& request,
                                                std::string_view name) {
  ETCDMON_TRY(const auto text, text_parameter(request, name));
  std::vector<std::string> values;
  std::string_view rest = text;
  while (!rest.empty()) {
    const auto comma = std::min(rest.find(','), rest.size());
    if (comma > 0) values.emplace_back(rest.substr(0, comma));
    rest.remove_prefix(std::min(comma + 1, rest.size()));
  }
  if (text.empty() || !values.empty()) return values;
  return bad_parameter(fmt::format("{}: \"{}\" is an empty list", name, text));
}

Result<bool> csv_parameter(const net::Request& request) {
  const auto format = request.parameter("format").value_or("json");
  if (format == "csv" || format == "json") return format == "csv";
  return bad_parameter(fmt::format("format: must be json or csv, not \"{}\"", format));
}

net::Response refusal(const net::Request& request, const Error& error) {
  const int status = error.code == ErrorCode::kNotFound          ? 404
                     : error.code == ErrorCode::kInvalidArgument ? 400
                                                                 : 503;
  return net::problem(status, net::reason_phrase(status), error.message, request.path);
}

net::Response not_saved(const net::Request& request, std::string_view change, const Error& error) {
  return net::problem(503, "Not saved",
                      fmt::format("{} is in effect, but has not been saved yet and may be lost: {}",
                                  change, error.message),
                      request.path);
}

net::Response json_response(int status, std::string json) {
  net::Response response;
  response.status = status;
  response.headers.push_back({"Cache-Control", "no-store"});
  response.body = std::move(json += '\n');
  return response;
}

bool matches_etag(std::string_view if_none_match, std::string_view etag) {
  while (!if_none_match.empty()) {
    const auto end = std::min(if_none_match.find(','), if_none_match.size());
    auto candidate = if_none_match.substr(0, end);
    if_none_match.remove_prefix(std::min(end + 1, if_none_match.size()));
    candidate = trim(candidate);
    // Weak comparison (RFC 9110): the weakness of a tag is ignored.
    if (candidate.starts_with("W/")) candidate.remove_prefix(2);
    if (candidate == etag || candidate == "*") return true;
  }
  return false;
}

net::Response response_with_etag(const net::Request& request, const std::string& page) {
  const auto etag = fmt::format("\"{:x}\"", std::hash<std::string>{}(page));
  net::Response response;
  response.headers = {{"ETag", etag}, {"Cache-Control", "no-cache"}};
  const auto known = request.header("if-none-match");
  if (known && matches_etag(*known, etag)) response.status = 304;
  return response;
}

std::string csv_field(std::string text) {
  constexpr std::string_view kFormula = "=+-@\t\r";
  if (!text.empty() && kFormula.find(text.front()) != std::string_view::npos)
    text.insert(0, 1, '\'');
  if (text.find_first_of(",\"\r\n") == std::string::npos) return text;
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"') quoted += '"';
    quoted += c;
  }
  return quoted += '"';
}

}  // namespace etcdmon::api
