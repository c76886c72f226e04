#include "alert/advice/clients.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "alert/advice/steps.hpp"

namespace etcdmon::alert {

namespace {

// The kernel counts bytes since a connection was opened, so it takes two readings. A connection
// that was opened between them counts in full. Linux has `bytes_sent` only since 4.19.
std::string client_traffic_command(const AdvisedMember& member, ClientLoad load) {
  // Puts a writer before its watchers, and a reader of megabytes before an ordinary writer.
  constexpr int kWeightOfRequests = 10;
  return fmt::format(
      R"(for pause in 5 0; do ss -HtniO state established '( sport = :{} )'; echo; sleep $pause; )"
      R"(done | awk '!NF {{later = 1; next}} {{split("", v); for (i = 5; i <= NF; i++) )"
      R"({{split($i, f, ":"); v[f[1]] = f[2]}}}} !later {{r[$4] = v["bytes_received"]; )"
      R"(s[$4] = v["bytes_acked"]; next}} {{a = $4; sub(/:[0-9]+$/, "", a); n[a]++; )"
      R"(R[a] += v["bytes_received"] - r[$4]; S[a] += v["bytes_acked"] - s[$4]}} END {{for (a in n) )"
      R"(printf "%.0f %s sends %.0f B/s, receives %.0f B/s, connections: %d\n", {} * R[a] + S[a], )"
      R"(a, R[a] / 5, S[a] / 5, n[a]}}' | sort -rn | head | cut -d ' ' -f 2-)",
      listening_port(member), load == ClientLoad::kLargeReads ? 0 : kWeightOfRequests);
}

const AdvisedMember* leader_or_running(const AdviceFacts& facts) {
  auto found = std::ranges::find(facts.members, true, &AdvisedMember::leader);
  if (found == facts.members.end())
    found = std::ranges::find(facts.members, true, &AdvisedMember::runs);
  return found == facts.members.end() ? nullptr : &*found;
}

}  // namespace

model::Advice find_busiest_client(const AdviceFacts& facts, ClientLoad load,
                                  const AdvisedMember* member) {
  const bool is_large = load == ClientLoad::kLargeReads;
  std::string text =
      is_large ? "Find the client that receives the most bytes, and make it paginate its reads."
               : "Find the busiest client, and slow it down.";
  if (facts.run_by->is_kubernetes)
    text +=
        " If it is an API server, its metric apiserver_request_total and its audit log show where "
        "the requests come from.";
  if (member == nullptr) member = leader_or_running(facts);
  if (member == nullptr) return {.text = std::move(text)};
  if (!facts.run_by->has_shell)
    return explain_log(facts, *member, text + " The log names the clients of slow requests.");
  auto command = client_traffic_command(*member, load);
  if (is_large) {
    const auto log = explain_log(facts, *member, text + " The log names the keys of slow reads.");
    if (!log.command.empty()) {
      text = log.text;
      command += '\n' + log.command;
    }
  }
  return {.text = std::move(text),
          .host = member->host,
          .command = std::move(command),
          .touches = "nothing"};
}

}  // namespace etcdmon::alert
