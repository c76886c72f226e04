// api/fleet/messages.hpp: requests and responses as texts, for other monitors of the fleet.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/access/session_store.hpp"
#include "auth/roles.hpp"
#include "base/result.hpp"
#include "net/http_server_message.hpp"
#include "store/audit.hpp"

namespace etcdmon::api {

/// What a standby sends to the active monitor.
struct FleetMessage {
  /// Without credentials. The client's method is empty: there is only `audit` or `session`.
  net::Request request{};
  std::optional<auth::Identity> who{};      ///< nullopt: the client is not authenticated
  std::vector<store::AuditEntry> audit{};   ///< logins and refusals at the standby
  std::optional<SessionRequest> session{};  ///< its reply is a SessionReply
};

std::string to_text(const FleetMessage& message);
/// Errors: kInvalidArgument.
Result<FleetMessage> parse_fleet_message(std::string_view text);

/// Without `events`, which the response only announces: its further parts follow.
std::string to_text(const net::Response& response);
struct FleetResponse {
  net::Response response{};
  bool has_events = false;
};
/// Errors: kInvalidArgument.
Result<FleetResponse> parse_fleet_response(std::string_view text);

std::string to_text(const SessionReply& reply);
/// Errors: kInvalidArgument, also for the reply of a monitor up to 0.10.0, which shares no
/// sessions.
Result<SessionReply> parse_session_reply(std::string_view text);

}  // namespace etcdmon::api
