// cli/target/monitor_client.hpp: sends requests to a running monitor.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include <nlohmann/json.hpp>

#include "app/load_settings.hpp"
#include "base/result.hpp"
#include "cli/target/target.hpp"
#include "config/flags.hpp"
#include "net/http_client.hpp"
#include "openapi/fields.hpp"

namespace etcdmon::cli {

/// The REST API of a running monitor. All calls block.
///
/// The id of an alert, incident, silence or repair in a path may be abbreviated.
class MonitorClient {
 public:
  /// For the monitor of resolve_target(). If --cluster is given, asks whether the monitor has it.
  /// Errors: those of resolve_target() and get().
  static Result<MonitorClient> from(const MonitorChoice& choice, const app::Loaded& loaded,
                                    const config::Environment& environment);
  /// Sends no request.
  MonitorClient(MonitorAddress address, MonitorChoice choice)
      : address_(std::move(address)), choice_(std::move(choice)) {}

  /// `Answer`: a struct of openapi/answers.hpp, or the JSON document.
  /// Errors: those of the API, in terms of flags and commands, and without a cause; with a cause if
  /// no monitor answers.
  template <class Answer = nlohmann::json>
  Result<Answer> get(std::string_view path) const {
    return ask_for<Answer>("GET", path, {});
  }
  template <class Answer = nlohmann::json>
  Result<Answer> post(std::string_view path, const nlohmann::json& body) const {
    return ask_for<Answer>("POST", path, body.dump());
  }
  template <class Answer = nlohmann::json>
  Result<Answer> patch(std::string_view path, const nlohmann::json& body) const {
    return ask_for<Answer>("PATCH", path, body.dump());
  }
  template <class Answer = nlohmann::json>
  Result<Answer> remove(std::string_view path) const {
    return ask_for<Answer>("DELETE", path, {});
  }

  /// For answers that are not JSON. Errors: the same.
  Result<std::string> text(std::string_view path) const;

  /// The response as it is, whoever has sent it. Errors: those of net::HttpClient.
  Result<net::HttpReply> send(std::string method, std::string_view path, std::string body) const;

  /// The error for a response with a status of 400 or more.
  Error refusal(std::string_view path, const net::HttpReply& reply) const;
  /// As send(), with the errors of get() if no monitor answers.
  Result<net::HttpReply> exchange(std::string method, std::string_view path,
                                  std::string body) const;
  /// How to run this command so that it has the local token. Empty: the client has a token, or the
  /// monitor does not say.
  std::string local_command_advice() const;

  /// The names of its clusters.
  Result<std::vector<std::string>> clusters() const;

  /// Scheme, host and port, for messages.
  std::string shown_url() const;

 private:
  template <class Answer>
  Result<Answer> ask_for(const std::string& method, std::string_view path,
                         const std::string& body) const {
    if constexpr (std::is_same_v<Answer, nlohmann::json>)
      return ask(method, path, body);
    else
      return openapi::read_result<Answer>(ask(method, path, body));
  }
  Result<nlohmann::json> ask(const std::string& method, std::string_view path,
                             const std::string& body) const;
  Result<net::HttpReply> send_to(const MonitorAddress& address, net::HttpRequest request,
                                 std::string_view path) const;
  /// `path` with the whole id; empty if its id is not an abbreviation. Errors: it is ambiguous.
  Result<std::string> with_whole_id(std::string_view path) const;
  Error other_program(int status) const;

  MonitorAddress address_;
  MonitorChoice choice_;
};

/// A message of the API, with the command's flags instead of parameters, and commands instead of
/// routes.
std::string in_command_line_terms(std::string message, const config::ParsedFlags& flags);

/// The only one of `ids` that begins with `prefix`; empty: none does, or `prefix` has fewer than
/// four characters. Errors: kInvalidArgument: several do.
Result<std::string> find_abbreviated_id(std::vector<std::string> ids, std::string_view prefix);

/// Encodes a text for a path or a query.
std::string url_escape(std::string_view text);

}  // namespace etcdmon::cli
