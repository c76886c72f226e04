#include "collect/scrape/baseline.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <limits>
#include <utility>

namespace etcdmon::collect {

namespace {

// About this much of the past is in an average.
constexpr Duration kBaselineCovers = std::chrono::minutes(10);
// A rise that lasts this long is the new baseline.
constexpr Duration kRiseBecomesUsual = std::chrono::minutes(30);
constexpr double kRiseFactor = 2;
// A process that starts large, because its database has grown, has not grown itself.
constexpr double kProcessGrowth = 1.25;
constexpr std::size_t kExitsKept = 3;
// A broken page may have any number.
constexpr double kLargestIndicator = 1e18;

// Nearly all members have nothing to report, and share one object.
std::shared_ptr<const model::MemberTrends> shared_trends(model::MemberTrends trends) {
  static const auto kSteady = std::make_shared<const model::MemberTrends>();
  if (trends.rises.empty() && trends.exits.empty()) return kSteady;
  return std::make_shared<const model::MemberTrends>(std::move(trends));
}

}  // namespace

Baseline::Baseline() {
  usual_.fill(std::numeric_limits<float>::quiet_NaN());
}

void Baseline::add(SteadyTime at, const IndicatorValues& values) {
  if (!trends_) {
    trends_ = shared_trends({});
    first_at_ = last_at_ = at;
  }
  const std::chrono::duration<double> step = at - std::exchange(last_at_, at);
  const auto covered =
      std::clamp<Duration>(at - first_at_, std::chrono::minutes(1), kBaselineCovers);
  const double weight = std::min(1.0, step / covered);
  model::MemberTrends next{.exits = trends_->exits};
  for (std::size_t i = 0; i < values.size(); ++i) {
    const double value = values[i].value_or(-1);
    if (std::isnan(value) || value < 0 || value > kLargestIndicator) continue;
    const auto indicator = static_cast<model::Indicator>(i);
    if (indicator == model::Indicator::kMemory && !first_memory_)
      first_memory_ = static_cast<float>(value);
    const auto* const before = trends_->find(indicator);
    model::Rise rise{indicator, static_cast<double>(usual_[i]), value,
                     before == nullptr ? at : before->since};
    if (std::isnan(rise.usual) || at - rise.since >= kRiseBecomesUsual) rise.usual = value;
    if (value >= kRiseFactor * rise.usual && rise.size() >= 1)
      next.rises.push_back(rise);
    else
      usual_[i] = static_cast<float>(std::lerp(rise.usual, value, weight));
  }
  trends_ = shared_trends(std::move(next));
}

void Baseline::on_restart() {
  const auto first = std::exchange(first_memory_, std::nullopt);
  if (!first) return;
  model::MemberTrends next;
  const auto* const memory = trends_->find(model::Indicator::kMemory);
  if (memory != nullptr) {
    next.exits = trends_->exits;
    if (memory->now >= kProcessGrowth * static_cast<double>(*first))
      next.exits.push_back({memory->usual, memory->now, last_at_});
    if (next.exits.size() > kExitsKept) next.exits.erase(next.exits.begin());
  }
  trends_ = shared_trends(std::move(next));
}

}  // namespace etcdmon::collect
