#include "prefixes/clients/lease_expiry.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <limits>
#include <utility>

namespace etcdmon::prefixes {

namespace {

constexpr std::chrono::minutes kRenewalsKept{5};
constexpr std::chrono::minutes kSteadyFor{1};
constexpr double kInfiniteRate = std::numeric_limits<double>::infinity();

using namespace std::chrono_literals;
using Seconds = std::chrono::duration<double>;

constexpr auto kUsualExpiriesCover = 10min;
// Before that, the usual rate is unknown.
constexpr auto kLeastCovered = 30s;
// A rate that lasts this long is the usual one.
constexpr auto kLongestExpiry = 90s;
// An election takes less, and extends all leases.
constexpr auto kShortestStall = 3s;
// A client that has lost its session stops renewing, and its lease expires one TTL later.
constexpr auto kFollowsStallFor = 90s;
constexpr double kFewestLeases = 10;
constexpr double kLeastPercent = 10;
// Clients that keep a lease alive renew it at least this often.
constexpr Seconds kLongestRenewalInterval = 2min;
// A broken page may claim any number.
constexpr double kLargestCount = 1e15;

bool is_count(const std::optional<double>& value) {
  return value >= 0.0 && value < kLargestCount;
}

// A counter begins at 0 when its member restarts.
double increase_of(double before, double now) {
  return now < before ? now : now - before;
}

}  // namespace

void RenewalRates::add(SteadyTime from, SteadyTime until, double renewals) {
  std::erase_if(scraped_,
                [until](const Interval& each) { return until - each.until > kRenewalsKept; });
  scraped_.push_back({from, until, renewals});
}

double RenewalRates::rate_until(std::size_t last) const {
  const auto& first = scraped_[last - 1];
  const std::chrono::duration<double> time = scraped_[last].until - first.from;
  return (first.renewals + scraped_[last].renewals) / time.count();
}

double RenewalRates::steady_before(SteadyTime at) const {
  double highest = 0;
  for (std::size_t first = 1; first < scraped_.size() && scraped_[first].until <= at; ++first) {
    double lowest = kInfiniteRate;
    bool is_long = false;
    for (auto i = first; !is_long && i < scraped_.size() && scraped_[i].until <= at; ++i) {
      lowest = std::min(lowest, rate_until(i));
      is_long = scraped_[i].until - scraped_[first - 1].from >= kSteadyFor;
    }
    if (is_long || first == 1) highest = std::max(highest, lowest);
  }
  return highest;
}

bool RenewalRates::covers_time_before(SteadyTime at) const {
  return !scraped_.empty() && at - scraped_.front().from >= kSteadyFor;
}

double RenewalRates::lowest_after(SteadyTime at) const {
  double lowest = kInfiniteRate;
  for (std::size_t i = 1; i < scraped_.size(); ++i) {
    if (scraped_[i].until > at) lowest = std::min(lowest, rate_until(i));
  }
  return lowest;
}

double RenewalRates::highest_within(SteadyTime from, SteadyTime until) const {
  double highest = -kInfiniteRate;
  for (std::size_t i = 1; i < scraped_.size(); ++i) {
    if (scraped_[i - 1].from >= from && scraped_[i].until <= until)
      highest = std::max(highest, rate_until(i));
  }
  return highest;
}

bool RenewalRates::has_any() const {
  return std::ranges::any_of(scraped_, [](const Interval& each) { return each.renewals > 0; });
}

double LeaseExpiry::percent() const {
  return leases_before && expired > 0 ? 100 * expired / std::max(expired, *leases_before) : 0;
}

void LeaseExpiries::add(const model::Observation& seen, const model::Assessment& assessment) {
  follow_service(assessment);
  const auto& members = seen.members;
  const model::MetricsFacts* of_leader = nullptr;
  for (const auto& member : members) {
    if (count(member) && member.metrics && member.metrics->is_leader == true)
      of_leader = &*member.metrics;
  }
  if (of_leader == nullptr) return;
  std::erase_if(pages_, [&members](const Page& page) {
    return std::ranges::none_of(members,
                                [&page](const auto& each) { return each.entry.id == page.member; });
  });
  auto interval = std::exchange(counting_, {});
  interval.until = seen.at;
  interval.leases = of_leader->leases;
  if (is_count(of_leader->revision))
    interval.revision = static_cast<std::int64_t>(of_leader->revision.value_or(0));
  const auto before = std::exchange(last_, interval);
  if (before && interval.until.steady > before->until.steady) end_interval(*before, interval);
}

void LeaseExpiries::follow_service(const model::Assessment& assessment) {
  using enum model::Impact;
  const auto& service = assessment.service;
  // Until the first scrape, the monitor is starting.
  if (!last_ || (service.reads == true && service.impact != kSlow && service.impact != kSomeFail))
    return;
  const auto now = assessment.at.steady;
  if (!stall_ || now - stall_->until > kFollowsStallFor)
    stall_ = Stall{.since = now, .leases_before = last_->leases};
  else if (now - stall_->until > kShortestStall)
    stall_->since += now - stall_->until;  // the cluster worked in between
  stall_->until = now;
}

bool LeaseExpiries::count(const model::MemberFacts& member) {
  const auto& metrics = member.metrics;
  if (!metrics || member.entry.id.none()) return false;
  const auto known = std::ranges::find(pages_, member.entry.id, &Page::member);
  if ((known != pages_.end() && known->at == metrics->at) || !is_count(metrics->leases_expired) ||
      !is_count(metrics->leases_renewed))
    return false;
  const Page page{.member = member.entry.id,
                  .at = metrics->at,
                  .expired = metrics->leases_expired.value_or(0),
                  .renewed = metrics->leases_renewed.value_or(0),
                  .put_bytes = metrics->put_bytes};
  if (known == pages_.end()) {
    pages_.push_back(page);
    return true;
  }
  counting_.expired += increase_of(known->expired, page.expired);
  counting_.renewed += increase_of(known->renewed, page.renewed);
  if (metrics->is_leader == true && known->put_bytes && page.put_bytes)
    counting_.put_bytes = increase_of(*known->put_bytes, *page.put_bytes);
  *known = page;
  return true;
}

void LeaseExpiries::end_interval(const Interval& before, const Interval& last) {
  const auto length = last.until.steady - before.until.steady;
  const double seconds = Seconds(length).count();
  renewals_.add(before.until.steady, last.until.steady, last.renewed);
  if (usual_.covered >= kLeastCovered && last.expired > 2 * usual_.expiries * seconds) {
    extend(before, last);
    return;
  }
  end_expiry();
  usual_.covered += length;
  const Seconds known = std::min<Duration>(kUsualExpiriesCover, usual_.covered);
  usual_.expiries =
      std::lerp(usual_.expiries, last.expired / seconds, std::min(1.0, seconds / known.count()));
}

void LeaseExpiries::extend(const Interval& before, const Interval& last) {
  if (!present_) {
    present_ = LeaseExpiry{.from = before.until, .leases_before = before.leases};
    revisions_.reset();
  }
  auto& expiry = *present_;
  expiry.until = last.until;
  expiry.expired += last.expired;
  find_reason(expiry);
  if (before.revision > 0) {
    if (!revisions_) revisions_ = ExpiryRevisions{.first = before.revision + 1};
    auto& bytes = revisions_->put_bytes;
    bytes = bytes && last.put_bytes ? std::optional(*bytes + *last.put_bytes) : std::nullopt;
    revisions_->last = last.revision;
  }
  if (expiry.until.steady - expiry.from.steady >= kLongestExpiry) end_expiry();
}

void LeaseExpiries::end_expiry() {
  auto expiry = std::exchange(present_, std::nullopt);
  revisions_.reset();
  if (!expiry) return;
  find_reason(*expiry);
  const bool is_reported = is_worth_reporting(*expiry);
  const Seconds lasted = expiry->until.steady - expiry->from.steady;
  // A mass expiry must not hide the next one.
  if (lasted >= kLongestExpiry && !expiry->stall)
    usual_.expiries = expiry->expired / lasted.count();
  else if (!is_reported)
    usual_.expiries +=
        expiry->expired / Seconds(std::min<Duration>(usual_.covered, kUsualExpiriesCover)).count();
  if (!is_reported) return;
  // These renewals must not be missed again at the next expiry.
  if (expiry->were_renewed == true) renewals_.clear();
  ended_ = expiry;
}

void LeaseExpiries::find_reason(LeaseExpiry& expiry) const {
  const double steady = renewals_.steady_before(expiry.from.steady);
  // Other leases may be renewed more often than these.
  const double enough = steady - std::max(steady * expiry.percent() / 400,
                                          expiry.expired / kLongestRenewalInterval.count());
  const bool are_missing = renewals_.lowest_after(expiry.from.steady) <= enough;
  expiry.stall.reset();
  if (stall_ && stall_->until - stall_->since >= kShortestStall &&
      stall_->since <= expiry.until.steady &&
      expiry.from.steady - stall_->until <= kFollowsStallFor) {
    const bool have_resumed = renewals_.highest_within(stall_->until, expiry.from.steady) > enough;
    // Clients that have lost their session renew new leases, while the old ones still exist.
    const bool are_replaced = !are_missing && (!stall_->leases_before || !expiry.leases_before ||
                                               *expiry.leases_before > *stall_->leases_before);
    if (!have_resumed || are_replaced) expiry.stall = stall_->until - stall_->since;
  }
  expiry.were_renewed.reset();
  if (are_missing || (expiry.stall && renewals_.has_any()))
    expiry.were_renewed = true;
  else if (renewals_.covers_time_before(expiry.from.steady))
    expiry.were_renewed = false;
}

// After a stall, a single lease matters: it may be that of an application's leader.
bool LeaseExpiries::is_worth_reporting(const LeaseExpiry& expiry) const {
  const Seconds lasted = std::max<Duration>(expiry.until.steady - expiry.from.steady, 1min);
  const double unusual = expiry.expired - std::round(2 * usual_.expiries * lasted.count());
  if (expiry.stall) return unusual >= 1;
  return unusual >= kFewestLeases && (!expiry.leases_before || expiry.percent() >= kLeastPercent);
}

std::optional<ExpiryRevisions> LeaseExpiries::take_revisions() {
  if (!present_ || !is_worth_reporting(*present_)) return std::nullopt;
  return std::exchange(revisions_, std::nullopt);
}

std::optional<LeaseExpiry> LeaseExpiries::take_ended() {
  return std::exchange(ended_, std::nullopt);
}

}  // namespace etcdmon::prefixes
