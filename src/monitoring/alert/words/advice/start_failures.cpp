// Next steps for members that do not come up: what their peer ports show, and `check --hosts`.
#include <algorithm>

#include <fmt/format.h>

#include "alert/words/advice/steps.hpp"
#include "base/printable_text.hpp"
#include "distribution/installation.hpp"
#include "model/peer_finding.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

using model::PeerFinding;
using model::Verb;

namespace {

// The monitor's container has neither ssh nor kubectl.
bool can_read_hosts(const AdviceCase& about) {
  return about.access.enter.empty();
}

model::Command check_hosts(const AdviceCase& about, Verb verb = Verb::kCheckHosts) {
  const auto& own = about.access.invocations;
  const auto run_by = about.facts.run_by->name;
  const bool is_in_settings = own && (about.access.has_distribution || !own->has_one_cluster);
  if (run_by.empty() || is_in_settings) return {verb};
  return {verb, {model::flag("distribution", std::string(run_by))}};
}

}  // namespace

bool is_only_cluster(const AdviceFacts& facts) {
  const auto is_foreign = [](const PeerFinding& each) { return !each.other_cluster.none(); };
  return facts.clusters.empty() && facts.rivals.empty() &&
         model::find_peer_finding(facts.peer_findings, is_foreign) == nullptr;
}

Step if_etcd_does_not_start(const AdviceCase& about, Step step) {
  if (!can_read_hosts(about)) return step;
  // Without the monitor's settings, the command would not know of a loss of data.
  const bool can_fix = distribution::is_inspected(*about.facts.run_by) &&
                       !needs_endpoints(about.access, Verb::kCheckHostsFix);
  return with_fallback(about, std::move(step), "If etcd does not come up",
                       check_hosts(about, can_fix ? Verb::kCheckHostsFix : Verb::kCheckHosts));
}

Step copy_data_on_hosts(const AdviceCase& about, std::string text) {
  if (!can_read_hosts(about)) return {.instruction = std::move(text)};
  return own_step(text + " This command prints the steps.",
                  {for_cluster(about, check_hosts(about))});
}

Step find_cause_on_hosts(const AdviceCase& about, const AdvisedMember* member, std::string text) {
  if (!can_read_hosts(about)) {
    text += " The log of etcd shows the cause.";
    if (member == nullptr) return {.instruction = std::move(text)};
    return explain_log(about.facts, *member, std::move(text));
  }
  return own_step(
      text +
          " This command reads the members' logs and settings, and prints the cause and its fix.",
      {for_cluster(about, check_hosts(about))});
}

Step end_wait(const AdviceCase& about, const PeerFinding& finding) {
  // The member with the fault may be what the others are waiting for.
  const auto* const faulty =
      finding.fault.empty()
          ? model::find_peer_finding(about.facts.peer_findings,
                                     [](const PeerFinding& each) { return !each.fault.empty(); })
          : &finding;
  const auto& shown = faulty != nullptr && about.facts.has_quorum != true ? *faulty : finding;
  const auto* const member = member_in(about.with_member(shown.member));
  if (!shown.fault.empty())
    return find_cause_on_hosts(about, member, shown.fault + " " + shown.fix);
  const auto text =
      shown.awaited.empty()
          ? fmt::format("Do not restart {}: it is starting or waiting for its peers.", shown.name)
          : fmt::format("Do not restart {}: it is waiting for {}.", shown.name,
                        model::join_names(shown.awaited));
  const auto* const check =
      about.facts.has_quorum == true ? "If that lasts," : "Start the members that are stopped, and";
  return find_cause_on_hosts(
      about, member,
      fmt::format("{} {} check that all members can resolve and reach each other's peer URLs.",
                  text, check));
}

bool may_be_starting(const AdviceFacts& facts, const AdvisedMember& member) {
  const auto* const finding = model::peer_finding_of(facts.peer_findings, member.id);
  return member.reach == model::Reach::kHung && finding != nullptr && !finding->has_served;
}

Step find_why_silent(const AdviceCase& about, const AdvisedMember* member,
                     const std::string& names) {
  return find_cause_on_hosts(
      about, member,
      fmt::format("Do not restart {} before you know the cause: etcd may be hanging, but it may "
                  "also be loading its database or waiting for its peers.",
                  names));
}

Step revive_endpoint(const AdviceCase& about) {
  const auto& facts = about.facts;
  const auto* const own = model::peer_finding_at(facts.peer_findings, about.subject);
  if (own != nullptr && own->waits()) return end_wait(about, *own);
  // Without a member list, the member that waits knows who is missing.
  const auto* const waiting = model::find_peer_finding(facts.peer_findings, &PeerFinding::waits);
  if (waiting != nullptr && facts.members.empty()) return end_wait(about, *waiting);
  if (own != nullptr) return find_why_silent(about, nullptr, own->name);
  const auto host = address_of(about.subject).host;
  for (const auto& member : facts.members) {
    if (member.reach == model::Reach::kUnstarted && member.host == host)
      return start_or_remove_unstarted(about, member);
  }
  // A local address may be the published port of any member that does not respond.
  const auto may_be_there = [&host](const AdvisedMember& member) {
    return member.host == host || (is_local_host(host) && (!member.state.responds() ||
                                                           address_of(member.url).host == host));
  };
  const bool is_stranger =
      facts.has_quorum == true && std::ranges::none_of(facts.members, may_be_there);
  const auto url = printable_line(about.subject);
  return find_cause_on_hosts(
      about, nullptr,
      is_stranger ? fmt::format("The member list does not have {}. If it belongs to a new or "
                                "removed member, etcd cannot start there before `member add`. "
                                "Otherwise correct `--endpoints` or the monitor's configuration.",
                                url)
                  : fmt::format("Start etcd at {}. If that address is wrong, correct `--endpoints` "
                                "or the monitor's configuration.",
                                url));
}

}  // namespace etcdmon::alert
