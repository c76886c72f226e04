#include "ctl/commands/running_repair.hpp"

#include <algorithm>
#include <exception>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"
#include "base/url.hpp"
#include "config/secret_text.hpp"
#include "etcd/defragmentation.hpp"
#include "net/http_client.hpp"
#include "os/process.hpp"

namespace etcdmon::ctl {

namespace {

using nlohmann::json;

bool has_member(const json& repair, const etcd::ClusterState& state) {
  const auto is_member = [&state](const json& id) {
    const auto value = id.is_string() ? parse_hex(id.get<std::string>()) : std::nullopt;
    return value && state.find(MemberId{*value}) != nullptr;
  };
  const auto ids = repair.value("member_ids_hex", json::array());
  const auto steps = repair.value("steps", json::array());
  return std::ranges::any_of(ids, is_member) ||
         std::ranges::any_of(steps, [&is_member](const json& step) {
           return is_member(step.value("member_id_hex", json()));
         });
}

// The same as for the commands that ask the monitor: `etcd-monitor repair list`.
net::HttpRequest request_to(std::string_view address) {
  auto server = with_scheme(address);
  while (server.ends_with('/')) server.pop_back();
  net::HttpRequest request{.method = "GET",
                           .url = Secret(server + "/api/v1/repairs"),
                           .tls = {.ca_file = os::variable("ETCD_MONITOR_SERVER_CACERT")},
                           .max_response_body = 16U << 20U};
  if (const auto token = config::decode_secret(os::variable("ETCD_MONITOR_TOKEN")); !token.empty())
    request.headers.emplace_back("Authorization", Secret("Bearer " + token.reveal()));
  return request;
}

Task<Result<std::string>> ask_monitor(CommandContext& context, const std::string& server) {
  try {
    net::OutboundTransport outbound(context.executor());
    net::HttpClient http(outbound);
    auto reply = co_await http.send(request_to(server), context.deadline());
    if (!reply) co_return std::move(reply).error();
    if (reply->status == 200) co_return std::move(reply->body);
    co_return Error{ErrorCode::kInternal, fmt::format("HTTP status {}", reply->status)};
  } catch (const std::runtime_error& error) {
    co_return Error{ErrorCode::kFailedPrecondition, error.what()};  // libcurl is not installed
  }
}

}  // namespace

std::string find_running_repair_in(const std::string& answer, const etcd::ClusterState& state) {
  const auto list = json::parse(answer, nullptr, false);
  if (!list.is_object()) return {};
  for (const auto& repair : list.value("repairs", json::array())) {
    if (repair.value("state", "") != "running" || !has_member(repair, state)) continue;
    const auto id = printable_line(repair.value("id", ""));
    return fmt::format(
        "the monitor is repairing this cluster (repair {}): wait for it to finish, or stop it with "
        "etcd-monitor repair reject {}",
        id, id);
  }
  return {};
}

Task<std::string> find_running_repair(CommandContext& context, const etcd::ClusterState& state) {
  if (auto server = os::variable("ETCD_MONITOR_SERVER"); !server.empty()) {
    const auto answer = co_await ask_monitor(context, server);
    if (!answer)
      Terminal::note(
          fmt::format("It is not known whether the monitor is repairing the cluster: {}.",
                      answer.error().message));
    auto repair = answer ? find_running_repair_in(*answer, state) : std::string();
    if (!repair.empty()) co_return repair;
  }
  const auto blocked = co_await etcd::find_blocked_member(context, state);
  if (blocked.empty()) co_return std::string();
  co_return fmt::format(
      "{} is not responding to reads; a monitor or another operator may be defragmenting it",
      blocked);
}

}  // namespace etcdmon::ctl
