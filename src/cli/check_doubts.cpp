#include "cli/detail/check_doubts.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "alert/headline/headline.hpp"
#include "alert/headline/slow_members.hpp"
#include "alert/rule_input.hpp"
#include "collect/first_read.hpp"
#include "etcd/errors.hpp"
#include "model/slow_answer.hpp"

namespace etcdmon::cli {

namespace {

// The last read has timed out at every voter that answers.
bool do_all_reads_time_out(const model::Observation& seen) {
  bool has_timeout = false;
  for (const auto& member : seen.members) {
    const auto& read = member.linearizable_read;
    if (member.entry.learner || !member.pulse || !member.pulse->ok() || !read) continue;
    if (read->ok() || read->error->cause != Cause::kTimeout) return false;
    has_timeout = true;
  }
  return has_timeout;
}

// Some seconds pass until a lost quorum is certain, or until the members have elected a new leader.
bool is_quorum_in_doubt(const model::ClusterView& view) {
  const auto& quorum = view.assessment.quorum;
  // A read that succeeded before the leader was lost proves nothing.
  const bool has_lost_leader = std::ranges::count(view.assessment.verdicts, model::Check::kNoLeader,
                                                  &model::Verdict::check) > 0;
  return !quorum.has_quorum ||
         (*quorum.has_quorum && (has_lost_leader || do_all_reads_time_out(view.observation)));
}

// The leader has committed nothing since it reported a pending write. Reads may still succeed.
bool is_write_in_doubt(const model::ClusterView& view) {
  const auto waits = [](const model::MemberFacts& member) {
    const auto& page = member.metrics;
    return member.status && member.status->is_leader() && page && page->proposals_pending > 0 &&
           page->commit_index >= static_cast<double>(member.status->raft_index);
  };
  return view.assessment.quorum.has_quorum == true &&
         std::ranges::any_of(view.observation.members, waits);
}

// The other members need so long to show whether a silent one works.
constexpr std::chrono::seconds kPeersDecideWithin{7};
// While etcd shuts down, it refuses clients but still communicates with its peers.
constexpr std::chrono::seconds kShutdownTakes{10};

bool is_member_in_doubt(const model::ClusterView& view) {
  return std::ranges::any_of(view.assessment.members, [&view](const auto& member) {
    if (member.state.responds()) return false;
    // Its first request has not ended yet. A member that cannot be asked has a reason.
    if (member.reach == model::Reach::kUnknown && member.reason.empty()) return member.voter;
    const auto lost_for = view.assessment.at.steady - member.since;
    if (member.cause == Cause::kRefused) return member.state.is_up() && lost_for < kShutdownTakes;
    const bool is_undecided = member.cause == Cause::kTimeout && !member.healthy;
    const bool is_unproven = member.voter && member.reach == model::Reach::kUnreachable &&
                             member.state == model::State::kUnknown &&
                             view.assessment.quorum.has_quorum == true;
    return (is_undecided || is_unproven) && lost_for < kPeersDecideWithin;
  });
}

// How long a member that is not known to be down has failed its requests; nullopt: none does.
std::optional<Duration> longest_stall(const model::Assessment& assessment) {
  std::optional<Duration> longest;
  for (const auto& verdict : assessment.verdicts) {
    if (verdict.check != model::Check::kMemberHung && verdict.check != model::Check::kReadFailing)
      continue;
    const auto member =
        std::ranges::find(assessment.members, verdict.member, &model::MemberAssessment::id);
    if (member != assessment.members.end() && member->state != model::State::kDown)
      longest = std::max(longest, std::optional(assessment.at.steady - verdict.since));
  }
  return longest;
}

// A member that is only slow also misses a few requests in a row.
bool is_stall_in_doubt(const model::ClusterView& view) {
  const auto stall = longest_stall(view.assessment);
  return stall && *stall < model::kLongestStall;
}

// After a stall that applications have noticed, a slow answer is no recovery.
bool has_recovered(const model::ClusterView& failed, const model::ClusterView& view) {
  constexpr std::chrono::seconds kNoticedStall{6};
  return !is_in_doubt(view) && (longest_stall(failed.assessment) < kNoticedStall ||
                                alert::describe_slow_members(view).empty());
}

// A voter that answers Status may still fail every request. The verdict needs two failed reads.
// A health check does not wait for the read of a member that names another leader, or none.
bool is_read_in_doubt(const model::ClusterView& view) {
  const auto may_fail = [&view](const model::MemberFacts& member) {
    if (member.entry.learner || !member.pulse || !member.pulse->ok()) return false;
    if (const auto& read = member.linearizable_read)
      return read->error && !etcd::is_not_authorised(*read->error);
    return !view.observation.last_health_check || collect::awaits_first_read(member) ||
           (member.status && member.status->leader != view.assessment.leader.leader);
  };
  const bool is_decided = std::ranges::any_of(view.assessment.verdicts, [](const auto& verdict) {
    return counts_against_health(verdict) && verdict.check != model::Check::kLeaderDisputed &&
           verdict.check != model::Check::kLeaderViewDisagreement;
  });
  return view.assessment.healthy && !is_decided &&
         std::ranges::any_of(view.observation.members, may_fail);
}

// A member that sends its metrics but no Status is unhealthy only if that lasts.
bool is_status_in_doubt(const model::ClusterView& view) {
  const auto& members = view.assessment.members;
  return view.assessment.healthy == true &&
         std::ranges::count(members, model::Reach::kBackendBusy, &model::MemberAssessment::reach) +
                 std::ranges::count(members, model::Reach::kSuspect,
                                    &model::MemberAssessment::reach) >
             0;
}

// Only a complete health check finds a second cluster with the same id, for example.
bool is_unchecked(const model::ClusterView& view) {
  return view.assessment.healthy == true && !view.observation.last_health_check;
}

}  // namespace

bool has_no_member(const model::ClusterView& view) {
  const auto& endpoints = view.observation.endpoints;
  return view.observation.membership.members.empty() && !endpoints.empty() &&
         std::ranges::all_of(endpoints, [](const auto& endpoint) {
           const auto& error = endpoint.last_error;
           return endpoint.answered.empty() && error && error->cause != Cause::kTimeout &&
                  error->cause != Cause::kUnreachable;
         });
}

bool is_slowness_unexplained(const model::ClusterView& view) {
  const auto is_slow = [](const model::MemberFacts& member) {
    const auto& read = member.linearizable_read;
    return read && read->ok() && read->rtt() > alert::Thresholds{}.max_latency;
  };
  return std::ranges::any_of(view.observation.members, is_slow) &&
         std::ranges::count(view.members, 1U, &model::MemberView::scrapes) > 0;
}

std::vector<std::string> members_without_connection(const model::ClusterView& view) {
  const auto& judged = view.assessment.members;
  const auto& observed = view.observation.members;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < std::min(judged.size(), observed.size()); ++i) {
    if (judged[i].reach == model::Reach::kHung && judged[i].state != model::State::kDown &&
        !observed[i].connection.last_up)
      names.push_back(judged[i].name);
  }
  return names;
}

bool is_in_doubt(const model::ClusterView& view) {
  return alert::headline_of(view).tone == model::Tone::kUnknown || is_quorum_in_doubt(view) ||
         is_member_in_doubt(view) || is_unchecked(view) || is_read_in_doubt(view) ||
         is_status_in_doubt(view) || is_write_in_doubt(view) || is_stall_in_doubt(view);
}

void CheckResult::add(std::shared_ptr<const model::ClusterView> view) {
  const auto& assessment = view->assessment;
  const bool has_quorum = assessment.quorum.has_quorum == true && assessment.leader.leader;
  if (has_quorum && assessment.healthy == false)
    failed_ = view;
  else if (!has_quorum || (failed_ && has_recovered(*failed_, *view)))
    failed_.reset();
  last_ = std::move(view);
}

void CheckResult::refresh(std::shared_ptr<const model::ClusterView> view) {
  const bool was_healthy = last_ && last_->assessment.healthy == true && !has_timed_out_;
  if (!was_healthy || view->assessment.healthy == false || !is_in_doubt(*view))
    add(std::move(view));
}

std::shared_ptr<const model::ClusterView> CheckResult::view() const {
  if (failed_) return failed_;
  if (!has_timed_out_ || last_->assessment.healthy != true || !is_in_doubt(*last_)) return last_;
  auto unknown = std::make_shared<model::ClusterView>(*last_);
  unknown->assessment.healthy.reset();
  return unknown;
}

}  // namespace etcdmon::cli
