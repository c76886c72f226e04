// Rules on members, clients and proposals that are behind, and on a full table of connections.
#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
using model::Impact;
using model::Metric;

namespace {

void say_pending_proposals(const Breach& breach, Finding& out) {
  out.summary = fmt::format("Writes through {} are held up: {} are waiting for the other members.",
                            full_name(breach), human_number(breach.value));
  out.detail = "The leader or its disk is not keeping up, or there is no quorum.";
}

void say_apply_lag(const Breach& breach, Finding& out) {
  out.summary = fmt::format(
      "{} is not keeping up: {} are waiting to be applied. At 5,000 it refuses requests.",
      full_name(breach), counted(breach.value, "change"));
}

void follower_lag(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  for (std::size_t i = 0; i < input.assessment.members.size(); ++i) {
    const auto& member = input.assessment.members[i];
    if (member.lag && member.voter && member.state.responds())
      readings.push_back({.member = i, .value = static_cast<double>(*member.lag)});
  }
}

void say_follower_lag(const Breach& breach, Finding& out) {
  out.summary = fmt::format("{} is {} behind the leader.", full_name(breach),
                            counted(breach.value, "change"));
  out.detail = "Beyond 5,000, the leader may have to send it a full snapshot.";
}

// Watchers that have fallen behind while events wait for them.
void slow_watchers(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    const auto slow = input.members[i].values.get(Metric::kSlowWatchers);
    const auto waiting = input.members[i].values.get(Metric::kPendingEvents);
    if (slow) readings.push_back({.member = i, .value = waiting.value_or(1) > 0 ? *slow : 0});
  }
}

void say_slow_watchers(const Breach& breach, Finding& out) {
  const auto waiting = breach.view().values.get(Metric::kPendingEvents);
  out.summary = fmt::format("{} on {} {} receiving events late.", counted(breach.value, "watcher"),
                            full_name(breach), breach.value == 1 ? "is" : "are");
  if (waiting) out.detail = fmt::format("{} waiting to be sent.", counted(*waiting, "event"));
}

void say_few_descriptors(const Breach& breach, Finding& out) {
  const auto& values = breach.view().values;
  out.summary = fmt::format("{} is using {} of its file descriptors, and will stop if it runs out.",
                            full_name(breach), human_percent(breach.value));
  out.detail =
      fmt::format("{} of {} are open.", human_number(values.get(Metric::kOpenFds).value_or(0)),
                  human_number(values.get(Metric::kMaxFds).value_or(0)));
}

}  // namespace

std::vector<Rule> queue_rules() {
  return {
      {.name = "PendingProposals",
       .help = "Many proposals are waiting to be committed.",
       .tuning = beyond({kOff, 5.0, kOff}, 300s),
       .measure = &value_of<Metric::kProposalsPending>,
       .say = &say_pending_proposals,
       .values = {.not_while_busy = true},
       .problem = ProblemKind::kSlowRequests,
       .meaning = {.headline = "Writes are held up.",
                   .level = Impact::kSlow,
                   .impact = "Writes have been slow since {since}.",
                   .past = {"Writes were held up.", "Writes were slow for {lasted}."}},
       .ended = {Condition::kMemberHasLoad,
                 "Writes through {subject} of {cluster} are fast again. They were held up for "
                 "{duration}."},
       .next = {Procedure::kFindWhySlow},
       .chart = Chart{Metric::kProposalsPending}},
      {.name = "ApplyLag",
       .help = "Committed entries are waiting to be applied; etcd refuses requests at 5000.",
       .tuning = beyond({kOff, 1000.0, 4000.0}, 60s),
       .measure = &value_of<Metric::kApplyLag>,
       .say = &say_apply_lag,
       .values = {.not_while_busy = true},
       .problem = ProblemKind::kSlowRequests,
       .meaning = {.headline = "A member is not keeping up.",
                   .level = Impact::kSlow,
                   .impact = "Requests to it have been slow since {since}.",
                   .past = {"A member was not keeping up.",
                            "Requests to it were slow for {lasted}."}},
       .ended = {Condition::kMemberHasLoad,
                 "{subject} of {cluster} is keeping up again. It was behind for {duration}."},
       .next = in_log("Find the expensive requests in the log of {member}, then check its disk.",
                      " | grep 'took too long' | tail -n 20"),
       .chart = Chart{Metric::kApplyLag},
       .relations = {.muted_by = Muted::kWhileMemberIsBusy, .caused_by_repairs = true}},
      {.name = "RevisionStall",
       .help = "A follower lags behind the leader.",
       .tuning = beyond({kOff, 1000.0, kOff}, 60s),
       .measure = &follower_lag,
       .say = &say_follower_lag,
       .values = {.not_while_busy = true},
       .problem = ProblemKind::kLag,
       .meaning = {.headline = "A member is behind the leader.",
                   .impact = "Serializable reads through it return stale data.",
                   .past = {"A member was behind the leader.",
                            "Serializable reads through it returned stale data for {lasted}."}},
       .ended = {Condition::kMemberHasLoad,
                 "{subject} of {cluster} has caught up with the leader. It was behind for "
                 "{duration}."},
       .next = on_member("If {member} has just started, wait until it has caught up. Otherwise "
                         "check its disk and CPU.",
                         kLoadCommand),
       .relations = {.yields_to = {"RevisionDivergence"}, .caused_by_stopped_member = true}},
      {.name = "SlowWatchers",
       .help = "Watchers have fallen behind while events are pending for them.",
       .tuning = beyond({kOff, 0.0, kOff}, 120s),
       .measure = &slow_watchers,
       .say = &say_slow_watchers,
       .values = {.not_while_busy = true},
       .problem = ProblemKind::kSlowWatchers,
       .meaning = {.headline = "Some watchers are receiving events late.",
                   .level = Impact::kSlow,
                   .impact = "Some applications have seen changes late since {since}.",
                   .past = {"Some watchers received events late.",
                            "Some applications saw changes late for {lasted}."}},
       .ended = {Condition::kMemberHasLoad,
                 "The watchers on {subject} of {cluster} are up to date again. They were late for "
                 "{duration}."},
       .next = {Procedure::kFindFrozenWatcher},
       .chart = Chart{Metric::kSlowWatchers},
       .relations = {.cause = CauseKind::kWatcher}},
      {.name = "FdHigh",
       .help = "A member is running out of file descriptors.",
       .tuning = beyond({kOff, 80.0, 90.0}, 120s),
       .measure = &percent_of<Metric::kOpenFds, Metric::kMaxFds>,
       .say = &say_few_descriptors,
       .unit = Unit::kPercent,
       .problem = ProblemKind::kManyConnections,
       .meaning = {.headline = "A member is running out of connections.",
                   .past = {"A member was running out of connections."}},
       .ended = {Condition::kMemberWorks,
                 "{subject} of {cluster} has enough file descriptors again. It was running low for "
                 "{duration}."},
       .next = on_member("Find the client with the most connections, and restart that client.",
                         kConnectionsCommand),
       .chart = share_of(Metric::kOpenFds, Metric::kMaxFds),
       .relations = {.cause = CauseKind::kLoad}},
  };
}

}  // namespace etcdmon::alert
