#include "prefixes/clients/renewal_rates.hpp"

#include <algorithm>
#include <chrono>
#include <limits>

namespace etcdmon::prefixes {

namespace {

constexpr std::chrono::minutes kRenewalsKept{5};
constexpr std::chrono::minutes kSteadyFor{1};
constexpr double kInfiniteRate = std::numeric_limits<double>::infinity();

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

}  // namespace etcdmon::prefixes
