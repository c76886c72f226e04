#include "alert/problem/first_look.hpp"

#include <algorithm>

namespace etcdmon::alert {

namespace {

// Once the cluster is known to be unhealthy, the proof of its other problems takes up to this long.
constexpr std::chrono::seconds kFirstProofsTake{5};
// If no member responds.
constexpr std::chrono::seconds kLongestFirstLook{30};
// The judge dates some verdicts from before their first evidence, such as the loss of a leader.
constexpr std::chrono::seconds kDatedBackBy{4};

}  // namespace

FirstLook::FirstLook(std::optional<WallTime> watched_until, Now now)
    : times_{now.steady - kDatedBackBy, now.steady}, deadline_(now.steady + kLongestFirstLook) {
  if (watched_until)
    blind_spot_ = BlindSpot{.since = std::min(*watched_until, now.wall), .until = now.wall};
}

FirstLook FirstLook::without_end(Now now) {
  FirstLook look(std::nullopt, now);
  look.deadline_.reset();
  return look;
}

void FirstLook::expect(const Problem& saved, Now now) {
  had_problems_ = true;
  unconfirmed_.insert(saved.alert_id);
  const auto age = std::max<Duration>(now.wall - *saved.since, Duration(0));
  expected_.push_back({saved.rule, saved.subject, now.steady - age});
}

std::optional<BlindSpot> FirstLook::date(model::Assessment& assessment) {
  const auto now = assessment.at;
  const bool was_over = is_over_;
  if (!was_over) times_.until = now.steady;
  if (!was_over && deadline_) {
    if (assessment.healthy)
      deadline_ = std::min<SteadyTime>(*deadline_, now.steady + kFirstProofsTake);
    is_over_ = assessment.healthy == true || now.steady >= *deadline_;
  }
  if (has_missed_time()) assessment.first_look = times_;
  backdate(assessment);
  if (was_over || !is_over_ || !blind_spot_) return std::nullopt;
  blind_spot_->first_look_until = now.wall;
  return has_missed_time() || had_problems_ ? blind_spot_ : std::nullopt;
}

// The judge knows only when it found a problem, and keeps that time for as long as it lasts.
void FirstLook::backdate(model::Assessment& assessment) {
  const auto move_back = [this](SteadyTime& since, SteadyTime to) {
    if (since <= times_.until) since = std::min(since, to);
  };
  std::erase_if(expected_, [&](const Expected& problem) {
    const auto verdict = std::ranges::find_if(assessment.verdicts, [&](const model::Verdict& one) {
      return rule_of(one) == problem.rule && one.subject == problem.subject;
    });
    if (verdict == assessment.verdicts.end()) return is_over_;
    move_back(verdict->since, problem.since);
    for (auto& member : assessment.members) {
      if (member.id != verdict->member || !member.state.is_silent() ||
          !kinds::kLostMember.has(ref_of(problem.rule, {}).kind))
        continue;
      move_back(member.since, problem.since);
      move_back(member.state.since, problem.since);
    }
    return false;
  });
}

bool FirstLook::give_up_on(Problem& saved) {
  if (!is_over_) return false;
  unconfirmed_.erase(saved.alert_id);
  saved.until = std::max(blind_spot_->since, *saved.since);
  saved.is_end_unobserved = has_missed_time();
  return true;
}

}  // namespace etcdmon::alert
