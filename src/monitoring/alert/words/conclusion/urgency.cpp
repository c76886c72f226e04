#include "alert/words/conclusion/urgency.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <string_view>
#include <tuple>
#include <unordered_map>

#include "alert/problem/maintenance/expected_alerts.hpp"

namespace etcdmon::alert {

namespace {

int urgency_of_tone(model::Tone tone) {
  switch (tone) {
    case model::Tone::kCritical:
      return 1;
    case model::Tone::kUnknown:
      return 0;
    case model::Tone::kWarning:
      return -1;
    case model::Tone::kNotice:
      return -2;
    case model::Tone::kOk:
      break;
  }
  return -3;
}

enum class ListSection : std::uint8_t { kFiring, kPlanned, kPending };

struct ListedAlert {
  ListSection section = ListSection::kFiring;
  bool has_ended = false;
  model::Severity severity = model::Severity::kInfo;
  /// Users' rules come after equally severe built-in ones.
  std::size_t place = std::numeric_limits<std::size_t>::max();
  std::size_t index = 0;  ///< in the view
  std::size_t group = 0;  ///< the position of the first alert of its incident
};

ListSection section_of(const model::Alert& alert, const model::ClusterView& view) {
  if (alert.state != model::AlertState::kFiring) return ListSection::kPending;
  const bool is_planned = view.maintenance && is_expected(*view.maintenance, alert.rule,
                                                          alert.subject, view.assessment.at.wall);
  return is_planned ? ListSection::kPlanned : ListSection::kFiring;
}

}  // namespace

std::int64_t urgency_of(const model::Headline& headline, const model::QuorumAssessment& quorum) {
  // The three criteria are groups of decimal digits.
  constexpr std::int64_t kRisks = 100;
  constexpr std::int64_t kSeconds = 100'000'000'000;
  const auto of_tone = urgency_of_tone(headline.tone) * kRisks * kSeconds;
  if (headline.tone == model::Tone::kOk) return of_tone;
  std::int64_t risk = 0;
  if (quorum.has_quorum == false)
    risk = kRisks - 1;
  else if (const auto spare = quorum.if_known(quorum.failures_tolerated))
    risk = std::max<std::int64_t>(kRisks - 2 - *spare, 1);
  std::int64_t age = 0;
  if (headline.since) {
    const auto began = std::chrono::floor<std::chrono::seconds>(headline.since->time_since_epoch());
    age = kSeconds - std::clamp<std::int64_t>(began.count(), 1, kSeconds);
  }
  return of_tone + risk * kSeconds + age;
}

std::vector<std::size_t> rank_alerts(const model::ClusterView& view,
                                     const model::AlertEntries& entries) {
  const auto& alerts = *view.alerts;
  std::vector<ListedAlert> listed;
  listed.reserve(alerts.size());
  for (const auto& alert : alerts) {
    ListedAlert one{
        .section = section_of(*alert, view), .severity = alert->severity, .index = listed.size()};
    if (const auto entry = entries.find(alert->id); entry != entries.end()) {
      one.has_ended = entry->second.problem_ended_at.has_value();
      one.place = entry->second.place;
    }
    listed.push_back(one);
  }
  std::ranges::sort(listed, {}, [](const ListedAlert& one) {
    return std::tuple(one.section, one.has_ended, -static_cast<int>(one.severity), one.place,
                      one.index);
  });
  std::unordered_map<std::string_view, std::size_t> groups;
  for (std::size_t i = 0; i < listed.size(); ++i) {
    const auto& incident = alerts[listed[i].index]->incident;
    const bool is_alone = incident.empty() || listed[i].section != ListSection::kFiring;
    listed[i].group = is_alone ? i : groups.try_emplace(incident, i).first->second;
  }
  std::ranges::stable_sort(listed, {}, &ListedAlert::group);
  std::vector<std::size_t> ranks(listed.size());
  for (std::size_t i = 0; i < listed.size(); ++i) ranks[listed[i].index] = i;
  return ranks;
}

std::string incident_of_first_alert(const model::ClusterView& view,
                                    std::span<const std::size_t> ranks) {
  const auto& alerts = *view.alerts;
  auto first = ranks.size();
  for (std::size_t i = 0; i < ranks.size(); ++i) {
    if (!alerts[i]->incident.empty() && (first == ranks.size() || ranks[i] < ranks[first]))
      first = i;
  }
  return first == ranks.size() ? std::string() : alerts[first]->incident;
}

}  // namespace etcdmon::alert
