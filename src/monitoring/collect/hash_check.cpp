#include "collect/hash_check.hpp"

#include <algorithm>

#include "etcd/client.hpp"
#include "model/slow_answer.hpp"

namespace etcdmon::collect {

using std::chrono::seconds;
using std::chrono::steady_clock;

namespace {

constexpr std::uint64_t kLargestDatabase = std::uint64_t{2} << 30U;
// Long enough for two pulses and their answers.
constexpr seconds kNextPulse{3};

bool names_corrupt_alarm(const model::StatusSample& status) {
  return !status.errors.empty() &&
         std::ranges::count(etcd::alarms_from_status(status.errors), model::AlarmType::kCorrupt,
                            &model::AlarmEntry::type) > 0;
}

bool may_be_hashed(const model::StatusSample& status) {
  return !status.leader.none() && (status.errors.empty() || names_corrupt_alarm(status)) &&
         status.db_size <= kLargestDatabase;
}

bool is_hashed_voter(const WatchPtr& watch) {
  return !watch->id().none() && !watch->facts().entry.learner;
}

// A refusal for lack of permission proves nothing about the member's health.
bool is_healthy(const WatchPtr& watch) {
  const auto& facts = watch->facts();
  const auto& read = facts.linearizable_read;
  return watch->answering() && facts.answered_by.none() &&
         (!read || read->ok() || etcd::is_not_authorised(*read->error));
}

// The timer tries at a random moment. The other comparisons follow a disruption, so they also wait
// until the voters are fast and have caught up.
bool has_spare_capacity(const model::MemberFacts& voter, const model::MemberFacts& first) {
  if (voter.linearizable_read && voter.linearizable_read->rtt() >= model::kSlowAnswer) return false;
  // Only the privileged user may be allowed to ask for Status.
  if (!voter.status || !first.status) return true;
  const auto [behind, ahead] =
      std::minmax(voter.status->raft_applied_index, first.status->raft_applied_index);
  return voter.status->errors.empty() && may_be_hashed(*voter.status) &&
         voter.status->version == first.status->version && ahead - behind <= model::kCaughtUp;
}

}  // namespace

bool HashCheck::update(const std::vector<WatchPtr>& watches, SteadyTime now) {
  HashSchedule::Voters voters;
  bool are_healthy = true;
  for (const auto& watch : watches) {
    if (!is_hashed_voter(watch)) continue;
    const auto& facts = *voters.emplace_back(&watch->facts());
    are_healthy =
        are_healthy && is_healthy(watch) && (!facts.status || !facts.status->leader.none());
  }
  if (schedule_.on_round(voters, are_healthy, now)) {
    for (const auto& watch : watches) watch->forget_hashes();
  }
  return !running_ && schedule_.is_due(voters, now) &&
         std::ranges::all_of(voters, [&voters](const model::MemberFacts* voter) {
           return has_spare_capacity(*voter, *voters.front());
         });
}

bool HashCheck::take_due_for_alarm(const std::vector<WatchPtr>& watches) {
  const auto has_alarm = [](const WatchPtr& watch) {
    return watch->facts().status && names_corrupt_alarm(*watch->facts().status);
  };
  if (std::ranges::none_of(watches, has_alarm)) {
    compared_during_alarm_.clear();
    return false;
  }
  std::vector<Process> voters;
  std::optional<std::int64_t> revision;
  for (const auto& watch : watches) {
    if (!is_hashed_voter(watch)) continue;
    const auto& facts = watch->facts();
    if (!has_alarm(watch) || !is_healthy(watch) || !may_be_hashed(*facts.status)) return false;
    // A new member is still catching up.
    if (revision && revision != facts.status->revision) return false;
    revision = facts.status->revision;
    voters.push_back(
        {watch->id(), facts.metrics ? facts.metrics->process_start_time : std::nullopt});
  }
  if (running_ || voters == compared_during_alarm_) return false;
  compared_during_alarm_ = std::move(voters);
  return true;
}

Task<> HashCheck::run(std::vector<WatchPtr> watches, bool is_due) {
  running_ = true;
  was_denied_ = false;
  std::erase_if(watches, [](const WatchPtr& watch) { return !is_hashed_voter(watch); });
  if (watches.size() >= 2) co_await compare(std::move(watches), is_due);
  schedule_.on_run_ended(steady_clock::now());
  if (was_denied_) schedule_.on_denied();
  running_ = false;
}

// Hash checks are optional, and many monitors have no user with the root role.
void HashCheck::on_error(const MemberWatch& watch, const Error& error) {
  was_denied_ = etcd::is_not_authorised(error);
  if (was_denied_) {
    logger_.info("hash check skipped: it needs a user with the root role",
                 {{"endpoint", watch.facts().endpoint}, {"why", error.message}});
  } else {
    logger_.warn("hash check stopped",
                 {{"endpoint", watch.facts().endpoint}, {"why", error.message}});
  }
}

// One member after the other, the leader last, all at the revision of the member that is furthest
// behind.
Task<> HashCheck::compare(std::vector<WatchPtr> voters, bool is_due) {
  std::vector<model::StatusSample> samples;
  for (const auto& watch : voters) {
    if (!std::ranges::all_of(voters, is_healthy)) co_return;
    auto status = co_await watch->privileged_status(steady_clock::now() + seconds(3));
    if (!status && etcd::is_not_authorised(status.error())) on_error(*watch, status.error());
    if (!status || !may_be_hashed(*status)) co_return;
    samples.push_back(*std::move(status));
    const auto& first = samples.front();
    const auto& last = samples.back();
    if (last.leader != first.leader || last.version != first.version) co_return;
  }
  // CORRUPT stops all writes. etcd rejects the latest revision by number if it is compacted.
  std::int64_t revision =
      names_corrupt_alarm(samples.front())
          ? 0
          : std::ranges::min(samples, {}, &model::StatusSample::revision).revision;
  if (is_due) revision = revision_to_compare(facts_of(voters), revision);
  std::ranges::stable_partition(voters, [leader = samples.front().leader](const WatchPtr& watch) {
    return watch->id() != leader;
  });
  for (const auto& watch : voters) {
    const auto sample = co_await watch->hash(revision, steady_clock::now() + seconds(60));
    if (!sample) {
      on_error(*watch, sample.error());
      co_return;
    }
    watch->record_hash(*sample);
    // The scan may have delayed the member's answers: wait for a pulse that began after it.
    const auto ended = steady_clock::now();
    const auto has_new_pulse = [&] {
      const auto& pulse = watch->facts().pulse;
      return pulse && pulse->sent >= ended;
    };
    while (!has_new_pulse() && steady_clock::now() - ended < kNextPulse)
      co_await async::sleep_for(std::chrono::milliseconds(100));
    if (!std::ranges::all_of(voters, is_healthy)) {
      logger_.info("hash check stopped: a voter is not healthy",
                   {{"endpoint", watch->facts().endpoint}});
      co_return;
    }
  }
}

}  // namespace etcdmon::collect
