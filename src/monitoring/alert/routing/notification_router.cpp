#include "alert/routing/notification_router.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "alert/engine/engine_state.hpp"
#include "alert/routing/pages.hpp"
#include "alert/routing/reconcile.hpp"
#include "alert/rules/loss_rules.hpp"

namespace etcdmon::alert {

namespace {

// New routes apply before the engine has the new labels of its cluster.
model::AlertPtr with_labels(model::AlertPtr alert, const promql::Labels& of_cluster) {
  if (std::ranges::includes(*alert->labels, of_cluster)) return alert;
  auto copy = *alert;
  add_cluster_labels(copy, of_cluster);
  return std::make_shared<const model::Alert>(std::move(copy));
}

// The book may have forgotten an alert that a channel still remembers.
ProblemPtr with_shown_reports(ProblemPtr record, const NotifiedProblem& before) {
  for (const auto& [reader, told] : before.told) {
    for (const auto& shown : told.alerts) {
      if (record->find(shown.id) != nullptr) continue;
      auto copy = *record;
      copy.reports.push_back(*before.record->find(shown.id));
      record = std::make_shared<const ProblemRecord>(std::move(copy));
    }
  }
  return record;
}

bool shows(const model::Notification& message, const ReaderId& reader, const SentProblem& told) {
  return reader.channel == message.channel && told.at.wall == message.created_at &&
         std::ranges::any_of(told.alerts, [&message](const ShownAlert& shown) {
           return shown.group->key == message.group_key;
         });
}

}  // namespace

void NotificationRouter::note_problems(std::span<const ProblemPtr> changed, Now now) {
  for (const auto& record : changed) note_problem(record, now);
}

void NotificationRouter::note_problem(ProblemPtr record, Now now) {
  const auto [item, is_new] = problems_.try_emplace(id_of(*record));
  auto& [id, problem] = *item;
  const bool has_news = is_new || problem.record->revision != record->revision;
  // The groups that it is about to leave.
  if (has_news && !is_new) schedule(problem, now);
  problem.record = with_shown_reports(std::move(record), problem);
  rules_.acknowledgements.remove_outdated(*problem.record);
  bool inhibits_others = false;
  for (const auto& report : problem.record->reports)
    inhibits_others |= follow(id, report, has_news, now);
  if (inhibits_others) schedule_all(now);
  if (!has_news) return;
  if (!problem.told.empty()) changed_.insert(id);
  schedule_related(id, now);
  forget_if_settled(id);
}

bool NotificationRouter::follow(const ProblemId& id, const Report& report, bool may_have_moved,
                                Now now) {
  const auto& alert_id = report.alert->id;
  const auto* const before = index_.find_firing(alert_id);
  auto& inhibitor = rules_.inhibitor;
  if (!report.fires()) {
    rules_.acknowledgements.pass_on(*problems_.at(id).record, report, now.wall);
    const bool was_source = before != nullptr && inhibitor.remove(alert_id, *before->alert->labels);
    index_.remove(alert_id);
    return was_source;
  }
  auto alert = with_labels(report.alert, options().labels_of(id.cluster));
  // Whoever has acknowledged the earlier loss does not know about this one.
  if (before != nullptr && reports_another_loss(*before->alert, *alert)) {
    rules_.acknowledgements.remove(alert_id);
    schedule(problems_.at(id), now);
  }
  if (before != nullptr && !may_have_moved) {
    index_.renew(std::move(alert));
    return false;
  }
  const bool was_source = before != nullptr && before->alert->labels != alert->labels &&
                          inhibitor.remove(alert_id, *before->alert->labels);
  inhibitor.add(alert_id, *alert->labels);
  index_.place(id, std::move(alert), report.incident, options().root, now);
  return was_source;
}

void NotificationRouter::forget_if_settled(const ProblemId& id) {
  const auto found = problems_.find(id);
  if (found != problems_.end() && found->second.told.empty() && found->second.record->is_over())
    problems_.erase(found);
}

void NotificationRouter::note_undelivered(const model::Notification& message) {
  const auto* const members = index_.find_group(message.group_key);
  if (members == nullptr) return;
  for (const auto& id : members->problems) {
    const auto problem = problems_.find(id);
    if (problem == problems_.end()) continue;
    for (auto& [reader, told] : problem->second.told) {
      if (!told.is_known() || !shows(message, reader, told)) continue;
      told.delivery = Delivery::kFailed;
      undelivered_[message.channel].insert(id);
      changed_.insert(id);
    }
  }
}

void NotificationRouter::note_delivered(const model::Notification& message, Now now) {
  const auto waiting = undelivered_.extract(message.channel);
  if (waiting.empty()) return;
  for (const auto& id : waiting.mapped()) {
    const auto problem = problems_.find(id);
    if (problem == problems_.end()) continue;
    for (auto& [reader, told] : problem->second.told) {
      // An operator may have sent the very message again.
      if (reader.channel == message.channel && told.delivery == Delivery::kFailed)
        told.delivery = shows(message, reader, told) ? Delivery::kAssumed : Delivery::kDue;
    }
    changed_.insert(id);
    schedule(problem->second, now);
  }
}

NotificationRouter::Step NotificationRouter::step(Now now) {
  Step step;
  while (const auto key = due_.take(now.steady)) step_group(*key, now, step);
  std::ranges::move(std::exchange(closings_, {}), std::back_inserter(step.notifications));
  for (const auto& id : std::exchange(changed_, {})) {
    const auto found = problems_.find(id);
    const bool is_told = found != problems_.end() && !found->second.told.empty();
    step.problems.emplace_hint(step.problems.end(), id,
                               is_told ? std::optional(found->second) : std::nullopt);
  }
  step.incidents = incidents_.take_changes();
  step.acknowledgements = rules_.acknowledgements.take_changes();
  rules_.silences.remove_old(now.wall);
  return step;
}

void NotificationRouter::step_group(const std::string& key, Now now, Step& step) {
  const auto* const members = index_.find_group(key);
  if (members == nullptr) return;
  const auto routing = routing_in(*members->group, now);
  if (const auto due = routing.next_due()) due_.add(key, *due);
  std::set<ProblemId> changed;
  for (const auto& channel : routing.channels()) {
    const auto policy = routing.policy_for(channel);
    const auto problems = routing.problems_for(policy);
    auto result = reconcile(problems, policy, now);
    if (result.next_due) due_.add(key, *result.next_due);
    if (result.message) step.notifications.push_back(*std::move(result.message));
    for (auto& [problem, told] : result.told) {
      auto& all = problems_.at(*changed.insert(id_of(*problem->record)).first).told;
      ReaderId reader{channel, problem->is_one_alert ? problem->alerts.front().id() : ""};
      if (told)
        all.insert_or_assign(std::move(reader), *std::move(told));
      else
        all.erase(reader);
    }
  }
  // What a channel knows decides what is news in the cluster's other groups.
  for (const auto& id : changed) {
    schedule_related(id, now, key);
    forget_if_settled(id);
  }
  changed_.merge(changed);
  index_.clean(key, problems_);
}

GroupRouting NotificationRouter::routing_in(const Group& group, Now now) const {
  return {*index_.find_group(group.key), index_, problems_, rules_, now};
}

void NotificationRouter::schedule(const NotifiedProblem& problem, Now now) {
  for (const auto* const group : index_.groups_of(problem)) due_.add(group->key, now.steady);
}

void NotificationRouter::schedule_related(const ProblemId& id, Now now, const std::string& except) {
  const auto add = [&](const NotifiedProblem& problem) {
    for (const auto* const group : index_.groups_of(problem)) {
      if (group->key != except) due_.add(group->key, now.steady);
    }
  };
  if (id.is_of_user) return add(problems_.at(id));
  for (const auto& [other, problem] : built_in_of(problems_, id.cluster)) add(problem);
}

void NotificationRouter::schedule_all(Now now) {
  for (const auto& [key, members] : index_.groups()) due_.add(key, now.steady);
}

void NotificationRouter::schedule_matching(const Silence& silence, Now now) {
  const auto matches = [&](const Report& report) {
    const auto* const alert = find_firing(report.alert->id);
    return alert != nullptr && promql::all_match(silence.matchers, *alert->labels);
  };
  for (const auto& [id, problem] : problems_) {
    if (std::ranges::any_of(problem.record->reports, matches)) schedule(problem, now);
  }
}

Result<Silence> NotificationRouter::add_silence(Silence silence, Now now) {
  const auto wrong = [](std::string message) {
    return Error{ErrorCode::kInvalidArgument, std::move(message)};
  };
  if (silence.matchers.empty())
    return wrong("a silence needs a matcher, such as alertname=HighLatency or cluster=prod");
  if (silence.ends_at <= silence.starts_at) return wrong("the silence ends before it starts");
  if (silence.ends_at <= now.wall) return wrong("the silence has already expired");
  if (const auto* const replaced = rules_.silences.find(silence.id)) {
    schedule_matching(*replaced, now);
  } else {
    if (auto room = rules_.silences.make_room(now.wall); !room) return std::move(room).error();
    std::string texts;
    for (const auto& matcher : silence.matchers) texts += matcher.text() + ",";
    silence.id = fingerprint(to_rfc3339(now.wall), fmt::format("{}", ++silences_made_), texts);
  }
  rules_.silences.put(silence);
  schedule_matching(silence, now);
  return silence;
}

Result<Silence> NotificationRouter::expire_silence(std::string_view id, Now now) {
  auto expired = rules_.silences.expire(id, now.wall);
  if (expired) schedule_matching(*expired, now);
  return expired;
}

Result<void> NotificationRouter::acknowledge(Acknowledgement acknowledgement, Now now) {
  const auto found = find(acknowledgement.alert_id);
  if (!found) {
    return Error{ErrorCode::kNotFound,
                 fmt::format("alert \"{}\" is not firing", acknowledgement.alert_id)};
  }
  // A full incident is acknowledged too; only its timeline lacks the entry.
  (void)incidents_.add_note(found->report->incident.id, {.at = acknowledgement.at,
                                                         .by = acknowledgement.by,
                                                         .text = acknowledgement.comment,
                                                         .acknowledges = true});
  rules_.acknowledgements.add(std::move(acknowledgement), *found->problem->record, *found->report,
                              problems_);
  schedule_related(found->firing->problem, now);
  return {};
}

void NotificationRouter::restore(Saved saved, Now now) {
  if (saved.state_lost_at) rules_.state_lost_at = saved.state_lost_at;
  incidents_.restore(std::move(saved.incidents));
  for (auto& [id, problem] : saved.problems) {
    for (auto& [reader, told] : problem.told) {
      for (auto& shown : told.alerts) shown.group = index_.join(*shown.group, id, now);
      // The restart may be the repair of the channel.
      if (told.delivery == Delivery::kFailed) told.delivery = Delivery::kDue;
    }
    schedule(problem, now);
  }
  problems_.merge(saved.problems);
  changed_.merge(follow_destinations(problems_, options(), now.wall, closings_));
  for (auto& silence : saved.silences) rules_.silences.put(std::move(silence));
  for (const auto& ack : saved.acknowledgements) rules_.acknowledgements.restore(ack);
}

void NotificationRouter::reload(RoutingOptions options, Now now) {
  rules_.configure(std::move(options));
  changed_.merge(follow_destinations(problems_, rules_.options, now.wall, closings_));
  for (const auto& [id, problem] : problems_) {
    for (const auto& report : problem.record->reports) {
      if (index_.find_firing(report.alert->id) != nullptr) follow(id, report, true, now);
    }
  }
  schedule_all(now);
}

}  // namespace etcdmon::alert
