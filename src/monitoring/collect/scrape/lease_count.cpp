#include "collect/scrape/lease_count.hpp"

#include <algorithm>
#include <cmath>

namespace etcdmon::collect {

namespace {

constexpr std::chrono::minutes kListInterval{15};
// etcd sorts all leases for a list. A million of them are listed every three hours.
constexpr std::chrono::milliseconds kPausePerLease{10};
constexpr std::chrono::seconds kFirstListRetry{30};
constexpr std::uint8_t kMostListDoublings = 10;  // 8.5 hours
constexpr std::uint8_t kMostListRepeats = 3;
// Among more leases, a few do not justify another list.
constexpr std::int64_t kMostLeasesToRepeat = 10'000;

}  // namespace

std::optional<double> LeaseCount::add(const Digest& digest, std::span<const double> row) {
  // Expired leases count as revoked.
  const double granted = digest.value(row, Family::kLeasesGranted);
  const double revoked = digest.value(row, Family::kLeasesRevoked);
  if (!std::isfinite(granted - revoked)) return std::nullopt;
  const bool has_changed = granted != granted_ || revoked != revoked_;
  if (state_ == State::kFirstPage && has_counters_)
    state_ = State::kWaiting;
  else if (state_ == State::kListed)
    state_ = has_changed && repeats_ > 0 ? State::kInDoubt : State::kWaiting;
  else if (state_ == State::kInDoubt && !has_changed)
    state_ = State::kCanRepeat;
  has_counters_ = true;
  granted_ = granted;
  revoked_ = revoked;
  if (!uncounted_) return std::nullopt;
  return std::max(0.0, *uncounted_ + granted - revoked);
}

bool LeaseCount::take_turn(SteadyTime now) {
  if (state_ == State::kFirstPage || state_ == State::kListing) return false;
  if (now >= next_list_)
    repeats_ = kMostListRepeats;
  else if (state_ == State::kCanRepeat)
    --repeats_;
  else
    return false;
  state_ = State::kListing;
  listed_at_balance_ = granted_ - revoked_;
  return true;
}

void LeaseCount::on_list(std::optional<std::int64_t> leases, SteadyTime now) {
  // Otherwise the member has restarted meanwhile.
  if (state_ != State::kListing) return;
  if (!leases) {
    state_ = State::kWaiting;
    next_list_ = now + kFirstListRetry * (1 << failures_);
    if (failures_ < kMostListDoublings) ++failures_;
    return;
  }
  state_ = State::kListed;
  failures_ = 0;
  if (*leases > kMostLeasesToRepeat) repeats_ = 0;
  uncounted_ = static_cast<double>(*leases) - listed_at_balance_;
  next_list_ = now + kListInterval + *leases * kPausePerLease;
}

}  // namespace etcdmon::collect
