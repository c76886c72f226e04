// api/detail/json_body.hpp: reads the fields of a request's JSON body.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "net/http_server_message.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::api {

/// The fields of a JSON object. error() rejects fields that were not read. An empty body is an
/// empty object.
class JsonBody {
 public:
  /// Errors: kInvalidArgument: the body is not a JSON object, or has a member twice.
  static Result<JsonBody> read(const net::Request& request);

  /// Empty if the field is missing or null.
  std::string text(const char* name);
  /// The strings of a list; empty if the field is missing or null. An empty string is an error.
  std::vector<std::string> texts(const char* name);
  std::optional<bool> boolean(const char* name);
  /// At most 64, each as a text, "cluster=prod", or as an object of Alertmanager's API:
  /// {"name": "cluster", "value": "prod", "isRegex": false, "isEqual": true}.
  std::vector<promql::LabelMatcher> matchers(const char* name);
  /// nullopt if the field is missing or null. An empty text is an error: a script without a value
  /// must not get the default.
  std::optional<WallTime> time(const char* name);
  std::optional<Duration> duration(const char* name);

  bool is_null(const char* name) const;
  /// For fields that are accepted only without a value: null, {} or [].
  void refuse_content(const char* name, const std::string& why);

  void fail(std::string message);
  /// The first invalid or unknown field.
  std::optional<Error> error();

 private:
  explicit JsonBody(nlohmann::json document) : document_(std::move(document)) {}
  std::optional<nlohmann::json> take(const char* name);
  std::optional<std::string> filled_text(const char* name);
  static Result<std::vector<promql::LabelMatcher>> read_matcher(const nlohmann::json& object);

  nlohmann::json document_;
  std::optional<Error> error_;
};

}  // namespace etcdmon::api
