// Settings of the members with which some clients cannot work, although the cluster is healthy.
#include <algorithm>

#include <fmt/format.h>

#include "collect/judge/checks.hpp"
#include "distribution/distribution.hpp"
#include "etcd/address_book.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Severity;

namespace {

// Null: the address is no longer that of a member.
const Subject* member_at(const JudgeInput& input, const std::string& address) {
  const auto found = std::ranges::find_if(input.subjects, [&address](const Subject& subject) {
    return subject.listed && etcd::same_authority(subject.facts->endpoint, address);
  });
  return found == input.subjects.end() ? nullptr : &*found;
}

void report_token_keys(const JudgeInput& input, VerdictCollector& verdicts) {
  std::string detail;
  for (const auto& rejection : input.observation.token_rejections) {
    const auto* const member = member_at(input, rejection.member);
    const auto* const issuer = member_at(input, rejection.issuer);
    if (member != nullptr && issuer != nullptr)
      detail += fmt::format("{} rejects the tokens of {}. ", member->label, issuer->label);
  }
  if (detail.empty()) return;
  verdicts.add(Check::kTokenKeysDiffer, Severity::kWarning,
               fmt::format("The members of {} reject each other's JWT tokens, so requests fail "
                           "when a client switches to another member.",
                           input.cluster()),
               detail + "Their signing keys differ, or their clocks are out of sync.");
}

void report_gateway(const JudgeInput& input, VerdictCollector& verdicts) {
  // API servers use gRPC, and several distributions turn the gateway off.
  if (distribution::find(input.observation.distribution).is_kubernetes) return;
  std::vector<std::string> names;
  for (const auto& subject : input.subjects) {
    if (subject.listed && subject.facts->has_gateway == false) names.push_back(subject.label);
  }
  if (names.empty()) return;
  verdicts.add(
      Check::kGatewayOff, Severity::kInfo,
      fmt::format("The gRPC gateway is disabled on {} of {}, so clients that use HTTP, such as "
                  "Patroni and APISIX, cannot work there.",
                  join_names(names), input.cluster()),
      "Requests to /v3/ return 404. Clients that use gRPC are not affected.");
}

}  // namespace

void report_clients(const CheckContext& context, VerdictCollector& verdicts) {
  report_token_keys(context.input, verdicts);
  report_gateway(context.input, verdicts);
}

}  // namespace etcdmon::collect
