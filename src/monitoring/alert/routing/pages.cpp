#include "alert/routing/pages.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "alert/routing/message.hpp"
#include "alert/words/notified_alert.hpp"

namespace etcdmon::alert {

namespace {

// The key with "-2" is the IncidentPlace::page of an emergency.
constexpr int kFirstFurtherPage = 3;

bool has_page(const SentProblem* told) {
  return told != nullptr && told->is_known() && !told->page.key.empty();
}

/// The pages that one message opens.
class NewPages {
 public:
  NewPages(const Reader& reader, const Policy& policy, WallTime now) : policy_(policy), now_(now) {
    // A page that this message resolves cannot ring in it.
    for (const auto& problem : reader.problems()) {
      if (has_page(problem.told)) taken_.insert(problem.told->page.key);
    }
  }

  // Problems that begin together ring once.
  Page& open_for(const Report& report) {
    const auto& first_key = report.incident.first_page();
    const auto [opened, is_new] = opened_.try_emplace(first_key);
    if (!is_new) return opened->second;
    auto key = first_key + policy_.page_suffix;
    for (int number = kFirstFurtherPage; taken_.contains(key); ++number)
      key = fmt::format("{}-{}{}", report.incident.key, number, policy_.page_suffix);
    taken_.insert(key);
    return opened->second = {.key = std::move(key),
                             .first_key = first_key,
                             .destination = policy_.filter.destination,
                             .opened_at = now_};
  }

 private:
  const Policy& policy_;
  WallTime now_;
  std::set<std::string> taken_;
  std::map<std::string, Page> opened_;  ///< by first key
};

// A problem that is no news belongs to the page that explains it best. nullptr: there is none.
const Page* page_to_join(Item item, const Reader& reader) {
  const auto& report = item.report();
  const Page* best = nullptr;
  std::tuple<bool, bool, WallTime> best_fit;
  for (const auto* const other : reader.related_in(item.problem->record->cluster)) {
    const auto* const told = reader.told(*other);
    if (!has_page(told) || told->page.first_key != report.incident.first_page()) continue;
    const auto includes_it = [&report](const Report& cause) {
      return report.is(&Relation::includes, cause);
    };
    const auto& reports = other->record->reports;
    const std::tuple fit(std::ranges::any_of(reports, &Report::fires),
                         std::ranges::any_of(reports, includes_it), told->page.opened_at);
    if (best != nullptr && fit <= best_fit) continue;
    best = &told->page;
    best_fit = fit;
  }
  return best;
}

model::NotifiedAlert as_resolved(model::NotifiedAlert alert, const Page& page, WallTime at) {
  alert.page = page.key;
  alert.resolved = true;
  alert.ends_at = alert.ends_at.value_or(at);
  alert.is_implied = true;
  return alert;
}

}  // namespace

void assign_pages(const Differences& difference, const Policy& policy, WallTime now,
                  Reader& reader) {
  NewPages pages(reader, policy, now);
  for (const auto& [item, news] : difference.worse) {
    if (news == News::kReturned) pages.open_for(item.report()).is_return = true;
  }
  for (const auto& [item, news] : difference.worse) {
    if (needs_new_page(news)) reader.change(*item.problem).page = pages.open_for(item.report());
  }
  for (const auto& [item, news] : difference.worse) {
    if (news != News::kAnswer || has_page(item.problem->told)) continue;
    if (const auto* const outage = known_outage_of(item, reader))
      reader.change(*item.problem).page = outage->page;
  }
  for (const auto item : difference.listed) {
    auto& page = reader.change(*item.problem).page;
    // It may belong to another incident now.
    const auto* const before = item.problem->told;
    const bool has_moved =
        has_page(before) && before->page == page && before->incident != item.report().incident.key;
    if (!page.key.empty() && !has_moved) continue;
    if (const auto* const other = page_to_join(item, reader))
      page = *other;
    else if (page.key.empty())
      page = pages.open_for(item.report());
  }
}

void resolve_pages(const Reader& reader, const Policy& policy, model::Notification& message) {
  std::set<std::string> settled;  // they stay open, or the message resolves them already
  for (const auto& problem : reader.problems()) {
    if (const auto* const told = reader.told(problem); has_page(told))
      settled.insert(told->page.key);
  }
  for (auto& alert : message.alerts)
    alert.fires_elsewhere = alert.resolved && settled.contains(model::page_key(alert));
  for (const auto& alert : message.alerts) settled.insert(model::page_key(alert));
  for (const auto& problem : reader.problems()) {
    const auto* const before = problem.told;
    if (!has_page(before) || settled.contains(before->page.key)) continue;
    const bool has_moved = reader.known(problem) != nullptr;
    if (!has_moved && !policy.filter.accepts_resolved()) continue;
    settled.insert(before->page.key);
    const auto shown = std::ranges::find_if(before->alerts, &ShownAlert::is_open);
    auto alert = as_resolved(as_told({&problem, &problem.alert(shown->id)}, before), before->page,
                             message.created_at);
    // Its own text is about a problem that lasts.
    const auto& first = message.alerts.front();
    alert.incident = first.incident;
    if (!has_moved) alert.summary = first.summary;
    message.alerts.push_back(std::move(alert));
  }
}

model::Notification resolving(model::NotifiedAlert alert, const std::string& channel,
                              const Page& page, WallTime now) {
  model::Notification message;
  message.channel = channel;
  message.destination = page.destination;
  // Not that of the group: the new destination must not wait for this message.
  message.dedup_key = fmt::format("{}-{}", page.key, page.destination);
  message.group_key = message.dedup_key;
  message.status = model::NotificationStatus::kResolved;
  message.kind = model::NotificationKind::kResolved;
  message.alerts = {as_resolved(std::move(alert), page, now)};
  message.created_at = now;
  return message;
}

std::set<ProblemId> follow_destinations(NotifiedProblems& problems, const RoutingOptions& options,
                                        WallTime now, std::vector<model::Notification>& messages) {
  std::set<ProblemId> changed;
  std::set<std::pair<std::string, std::string>> resolved;  // destinations and keys
  for (auto& [id, problem] : problems) {
    std::map<ReaderId, SentProblem> misplaced;
    std::erase_if(problem.told, [&](const auto& item) {
      const auto& destination = item.second.page.destination;
      if (destination.empty() || options.leads_to(item.first.channel, destination)) return false;
      misplaced.insert(item);
      return true;
    });
    for (auto& [reader, told] : misplaced) {
      changed.insert(id);
      const auto page = told.page;
      if (const auto renamed = options.channel_to(page.destination)) {
        const auto [own, is_new] = problem.told.try_emplace({*renamed}, told);
        if (!is_new && !own->second.is_known()) own->second = std::move(told);
      } else if (has_page(&told) && resolved.emplace(page.destination, page.key).second) {
        const auto& report = *problem.record->find(told.alerts.front().id);
        messages.push_back(resolving(to_notified(report), reader.channel, page, now));
      }
    }
  }
  return changed;
}

}  // namespace etcdmon::alert
