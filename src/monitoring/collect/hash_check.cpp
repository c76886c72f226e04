#include "collect/hash_check.hpp"

#include <algorithm>

namespace etcdmon::collect {

using std::chrono::seconds;
using std::chrono::steady_clock;

namespace {

constexpr std::uint64_t kLargestDatabase = std::uint64_t{2} << 30U;
// Long enough for two pulses and their answers.
constexpr seconds kNextPulse{3};

bool may_be_hashed(const model::StatusSample& status) {
  return !status.leader.none() && status.errors.empty() && status.db_size <= kLargestDatabase;
}

// A refusal for lack of permission proves nothing about the member's health.
bool is_healthy(const WatchPtr& watch) {
  const auto& facts = watch->facts();
  const auto& read = facts.linearizable_read;
  return watch->answering() && facts.answered_by.none() &&
         (!read || read->ok() || etcd::is_not_authorised(*read->error));
}

}  // namespace

Task<> HashCheck::run(std::vector<WatchPtr> watches) {
  running_ = true;
  std::erase_if(watches, [](const WatchPtr& watch) {
    return watch->id().none() || watch->facts().entry.learner;
  });
  if (watches.size() >= 2) co_await compare(std::move(watches));
  running_ = false;
}

// One member after the other, the leader last, all at the revision of the member that is furthest
// behind.
Task<> HashCheck::compare(std::vector<WatchPtr> voters) {
  std::vector<model::StatusSample> samples;
  for (const auto& watch : voters) {
    if (!std::ranges::all_of(voters, is_healthy)) co_return;
    auto status = co_await watch->privileged_status(steady_clock::now() + seconds(3));
    if (!status || !may_be_hashed(*status)) co_return;
    samples.push_back(*std::move(status));
    const auto& first = samples.front();
    const auto& last = samples.back();
    if (last.leader != first.leader || last.version != first.version) co_return;
  }
  const auto revision = std::ranges::min(samples, {}, &model::StatusSample::revision).revision;
  std::ranges::stable_partition(voters, [leader = samples.front().leader](const WatchPtr& watch) {
    return watch->id() != leader;
  });
  for (const auto& watch : voters) {
    const auto sample = co_await watch->hash(revision, steady_clock::now() + seconds(60));
    if (!sample) {
      logger_.warn("hash check stopped",
                   {{"endpoint", watch->facts().endpoint}, {"why", sample.error().message}});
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
