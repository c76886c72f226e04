#include "alert/words/advice/clients.hpp"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "alert/words/advice/steps.hpp"

namespace etcdmon::alert {

namespace {

// The kernel counts bytes since a connection was opened, so the first reading is subtracted. It
// forgets a closed connection, so frequent readings are needed to see a script that runs etcdctl.
// Linux has `bytes_sent` only since 4.19.
std::string client_traffic_command(const AdvisedMember& member, ClientLoad load) {
  // Puts a writer before its watchers, and a reader of megabytes before an ordinary writer.
  constexpr int kWeightOfRequests = 10;
  return fmt::format(
      R"(for i in $(seq 25); do ss -HtniO state established '( sport = :{} )'; echo; sleep 0.2; )"
      R"(done | awk '!NF {{later = 1; next}} {{split("", v); for (i = 5; i <= NF; i++) )"
      R"({{split($i, f, ":"); v[f[1]] = f[2]}}; r[$4] = v["bytes_received"]; )"
      R"(s[$4] = v["bytes_acked"]}} !later {{r0[$4] = r[$4]; s0[$4] = s[$4]}} END {{for (c in r) )"
      R"({{a = c; sub(/:[0-9]+$/, "", a); n[a]++; R[a] += r[c] - r0[c]; S[a] += s[c] - s0[c]}}; )"
      R"(for (a in n) printf "%.0f %s sends %.0f B/s, receives %.0f B/s, connections: %d\n", )"
      R"({} * R[a] + S[a], a, R[a] / 5, S[a] / 5, n[a]}}' | sort -rn | head | cut -d ' ' -f 2-)",
      listening_port(member), load == ClientLoad::kLargeReads ? 0 : kWeightOfRequests);
}

std::string_view remedy_for_rejections(model::RejectionReason reason) {
  using enum model::RejectionReason;
  switch (reason) {
    case kPassword:
      return "Find the client that logs in with a wrong or outdated password, and correct it.";
    case kToken:
      return "Find the client that keeps using an expired or revoked token, and restart it so that "
             "it logs in again.";
    case kPermission:
      return "Check which roles or applications have just changed. Grant the missing permission, "
             "or correct the keys that the client uses.";
    case kRevision:
      return "Find the client that keeps asking for a revision that etcd does not have, and "
             "restart it. If it needs old revisions, keep more history between compactions.";
    case kLease:
      return "Find the client that keeps writing with an expired or revoked lease, and restart it "
             "so that it gets a new one. Its log has \"requested lease not found\".";
    case kInvalid:
      break;
  }
  return "Check the logs of the applications for the error: a client may be sending requests "
         "without a login, or requests that are too large.";
}

}  // namespace

Step find_rejected_client(const AdviceCase& about) {
  constexpr int kLogLines = 1000;
  const auto& rejection = about.facts.rejection;
  if (!rejection)
    return {.instruction = "Check the logs of the applications for rejected requests."};
  std::string text(remedy_for_rejections(rejection->first));
  const auto* const member = member_in(about.with_member(rejection->second));
  if (rejection->first != model::RejectionReason::kPassword || member == nullptr)
    return {.instruction = std::move(text)};
  return read_log(about.facts, *member, text + " The log of etcd names the user, if it exists.",
                  kLogLines, " | grep 'invalid password' | tail");
}

Step find_busiest_client(const AdviceFacts& facts, ClientLoad load, const AdvisedMember* member) {
  const bool is_large = load == ClientLoad::kLargeReads;
  std::string text =
      is_large ? "Find the client that receives the most bytes." : "Find the busiest client.";
  if (facts.run_by->is_kubernetes)
    text +=
        " If it is an API server, its metric apiserver_request_total and its audit log show where "
        "the requests come from.";
  if (member == nullptr) member = facts.leader_or_running();
  if (member == nullptr) return {.instruction = std::move(text)};
  if (!facts.run_by->has_shell)
    return explain_log(facts, *member, text + " The log names the clients of slow requests.");
  auto step = look_on(member->host, std::move(text), client_traffic_command(*member, load));
  if (is_large) add_log(facts, *member, "The log names the keys of slow reads.", step);
  return step;
}

void add_log(const AdviceFacts& facts, const AdvisedMember& member, std::string_view why,
             Step& step) {
  auto log = explain_log(facts, member, fmt::format("{} {}", step.instruction, why));
  if (log.script.lines.empty()) return;
  step.instruction = std::move(log.instruction);
  step.script.lines += '\n' + log.script.lines;
  step.script.calls_this_program = true;
}

}  // namespace etcdmon::alert
