#include "collect/probe_budget.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace etcdmon::collect {

namespace {

// Per second. P99 needs 100 samples of a member in a minute, and P95 needs 20.
constexpr double kReadsOfAllMembers = 40;
constexpr double kMostReadsOfAMember = 2;
constexpr double kFewestReadsOfAMember = 0.4;

// Below this rate, the raft index may stand still between two pulses. RevisionDivergence needs
// those moments to compare members.
constexpr double kFewestClientWrites = 4;
constexpr double kShareOfClientWrites = 0.5;
constexpr std::chrono::seconds kRevisionPeriod{1};

}  // namespace

double ProbeBudget::rate() const {
  if (members_ == 0) return 0;
  const double share = kReadsOfAllMembers / static_cast<double>(members_);
  return share < kFewestReadsOfAMember ? 0 : std::min(share, kMostReadsOfAMember);
}

void WriteAllowance::on_read(std::int64_t revision, SteadyTime at) {
  if (period_start_) {
    const std::chrono::duration<double> period = at - *period_start_;
    if (period < kRevisionPeriod) return;
    const double rate =
        (static_cast<double>(revision) - static_cast<double>(first_revision_)) / period.count();
    // Of two periods, so that a short burst allows nothing.
    const double steady_rate = std::min(rate, std::exchange(last_rate_, rate));
    allowed_rate_ = steady_rate < kFewestClientWrites ? 0 : kShareOfClientWrites * steady_rate;
  }
  period_start_ = at;
  first_revision_ = revision;
}

bool WriteAllowance::take_turn(double turns_per_second) {
  credit_ += std::min(1.0, allowed_rate_ / turns_per_second);
  if (credit_ < 1) return false;
  credit_ -= 1;
  return true;
}

}  // namespace etcdmon::collect
