#include "replay/timeline.hpp"

#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace etcdmon::replay {

namespace {

std::string joined(std::string_view first, std::string_view second) {
  std::string text(first);
  return second.empty() ? text : text.append(" ").append(second);
}

std::string_view word_for(std::optional<bool> value, const char* yes, const char* no,
                          const char* unknown) {
  return !value ? unknown : *value ? yes : no;
}

std::string member_text(const model::MemberAssessment& member) {
  std::string text(name_of(member.reach));
  text.append(", ").append(name_of(member.state.kind));
  if (!member.voter && !member.id.none()) text += ", learner";
  return text;
}

std::string cluster_text(const model::Assessment& judged) {
  std::string text(word_for(judged.healthy, "healthy", "unhealthy", "health unknown"));
  text += word_for(judged.quorum.has_quorum, ", quorum", ", no quorum", ", quorum unknown");
  text += judged.leader.leader ? ", leader " + judged.leader.name : ", no leader";
  if (judged.partition.kind != model::PartitionKind::kNone) text += ", " + judged.partition.text;
  return text;
}

std::string cause_text(const model::ClusterView& view) {
  const auto& cause = view.conclusion.diagnosis;
  if (!cause.is_known()) return {};
  return fmt::format("{}: {}", joined(name_of(cause.kind), cause.member), name_of(cause.certainty));
}

}  // namespace

void Timeline::add(const evaluation::Output& output) {
  const auto& view = *output.view;
  const auto at = view.observation.at.wall;
  States members, verdicts, alerts;
  for (const auto& member : view.assessment.members) members[member.name] = member_text(member);
  for (const auto& verdict : view.assessment.verdicts)
    verdicts[joined(name_of(verdict.check), verdict.subject)] = name_of(verdict.severity);
  for (const auto& alert : *view.alerts) {
    if (alert->state == model::AlertState::kFiring)
      alerts[joined(alert->rule, alert->subject)] = name_of(alert->severity);
  }
  add_changes(at, "member", std::move(members), "not listed");
  add_sentence(at, "cluster", cluster_text(view.assessment));
  add_changes(at, "verdict", std::move(verdicts), "cleared");
  add_changes(at, "alert", std::move(alerts), "resolved");
  add_sentence(at, "cause", cause_text(view));
  add_sentence(at, "headline", headline_text(view));
  add_record(output);
}

// What `explain` and incidents show later.
void Timeline::add_record(const evaluation::Output& output) {
  const auto& view = *output.view;
  for (const auto& event : output.events.cluster) {
    if (!event.cause) continue;
    const auto& cause = event.cause->diagnosis;
    add_line(view.observation.at.wall, "record",
             fmt::format("{} [{:.1f}], {}: {}", event.cause->until ? "until" : "since",
                         seconds_of(event.at), name_of(cause.certainty), cause.text));
  }
}

void Timeline::add_line(WallTime at, std::string_view topic, std::string_view text) {
  if (!began_) began_ = at;
  text_ += fmt::format("{:5.1f} {:8} {}\n", seconds_of(at), topic, text);
}

// Subjects with the same new state share a line.
void Timeline::add_changes(WallTime at, const std::string& topic, States states,
                           std::string_view gone) {
  auto& before = states_[topic];
  if (states == before) return;
  std::map<std::string_view, std::vector<std::string_view>> subjects;
  for (const auto& [subject, state] : before) {
    if (!states.contains(subject)) subjects[gone].emplace_back(subject);
  }
  for (const auto& [subject, state] : states) {
    if (before[subject] != state) subjects[state].emplace_back(subject);
  }
  for (const auto& [state, names] : subjects)
    add_line(at, topic, fmt::format("{}: {}", fmt::join(names, ", "), state));
  before = std::move(states);
}

void Timeline::add_sentence(WallTime at, const std::string& topic, const std::string& text) {
  if (std::exchange(sentences_[topic], text) != text)
    add_line(at, topic, text.empty() ? "none" : text);
}

std::string Timeline::headline_text(const model::ClusterView& view) const {
  const auto& headline = view.conclusion.headline;
  auto text = std::string(name_of(headline.tone)) + ": " + joined(headline.text, headline.impact);
  const auto fill = [&](std::string_view name, std::optional<WallTime> time) {
    if (const auto at = text.find(name); time && at != std::string::npos)
      text.replace(at, name.size(), fmt::format("[{:.0f}]", seconds_of(*time)));
  };
  fill("{since}", headline.since);
  fill("{until}", headline.until);
  return text;
}

double Timeline::seconds_of(WallTime at) const {
  return std::chrono::duration<double>(at - began_.value_or(at)).count();
}

}  // namespace etcdmon::replay
