#include "prefixes/clients/read_rise.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/rule_input.hpp"
#include "base/units.hpp"
#include "model/periods.hpp"
#include "model/trends.hpp"

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;
using model::Indicator;
using model::Metric;
using model::Period;

struct ReadMeasure {
  Metric metric;
  Indicator indicator;
};
constexpr std::array kReadMeasures{ReadMeasure{Metric::kReadRequestRate, Indicator::kReads},
                                   ReadMeasure{Metric::kClientSendRate, Indicator::kSentBytes}};

constexpr auto kUsualReadsCover = 10min;
// Before that, the usual rates are unknown.
constexpr auto kLeastReadsCovered = 20s;
// A client that starts lists its keys once.
constexpr auto kRiseHolds = 15s;
constexpr auto kRiseIsFollowedFor = 1h;
// The monitor's own watches receive each write between one and two times.
constexpr double kMostCopiesOfWrite = 3;
// A broken page may claim any number.
constexpr double kHighestRate = 1e15;

// The sum over the members.
double rise_of(const model::ClusterView& view, Indicator indicator) {
  double sum = 0;
  for (const auto& member : view.members) {
    const auto* const rise = member.trends ? member.trends->find(indicator) : nullptr;
    if (rise != nullptr) sum += rise->now - rise->usual;
  }
  return sum;
}

// Writers often read each key first, and their watchers and snapshot downloads are sent data too.
// `added_input`: of the whole cluster. Each member's share may be too small to count as a rise.
bool has_other_reason(const model::ClusterView& view, Indicator indicator, double added,
                      double added_input) {
  if (indicator == Indicator::kReads) return added <= 2 * rise_of(view, Indicator::kWrites);
  return added <= kMostCopiesOfWrite * added_input || rise_of(view, Indicator::kDownloads) > 0 ||
         rise_of(view, Indicator::kEvents) > 0 || rise_of(view, Indicator::kReceivedBytes) > 0;
}

// The one with the highest rise over its own baseline, or else with the highest value.
std::string busiest_member(const model::ClusterView& view, const ReadMeasure& measure) {
  std::string name;
  std::pair<double, double> highest{-1, 0};
  for (std::size_t i = 0; i < view.members.size(); ++i) {
    const auto& member = view.members[i];
    const auto* const rise = member.trends ? member.trends->find(measure.indicator) : nullptr;
    const std::pair load{rise == nullptr ? 0 : rise->now - rise->usual,
                         value_in(Period::kLastInterval, member, measure.metric).value_or(0)};
    if (load <= highest) continue;
    highest = load;
    name = alert::subject_of(view.observation.members[i]);
  }
  return name;
}

std::string bytes_text(double bytes) {
  return human_bytes(static_cast<std::uint64_t>(bytes));
}

}  // namespace

void ReadRise::add(const model::ClusterView& view, bool is_own_work) {
  const auto now = view.observation.at;
  const auto step = now.steady - std::exchange(last_at_, now.steady).value_or(now.steady);
  // The rates show the work for one more scrape.
  if (is_own_work) ignored_until_ = now.steady + view.metrics.windows.rates;
  std::array<double, kReadMeasures.size()> values{};
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto value = total_in(Period::kLastInterval, view.members, kReadMeasures.at(i).metric);
    // The return of the clients after an outage is no rise.
    if (!(value >= 0.0 && value < kHighestRate) || view.assessment.service.reads != true) return;
    values.at(i) = value.value_or(0);
  }
  const bool is_known = covered_ >= kLeastReadsCovered;
  const bool is_ignored = now.steady < ignored_until_;
  if (!is_ignored) covered_ = std::min<Duration>(covered_ + step, kUsualReadsCover);
  const double weight = covered_ > step ? std::chrono::duration<double>(step) / covered_ : 1;
  auto input = total_in(Period::kLastInterval, view.members, Metric::kClientReceiveRate);
  if (!(input >= 0.0 && input < kHighestRate)) input.reset();
  const double added_input = input.value_or(usual_input_) - usual_input_;
  if (!is_ignored) usual_input_ += weight * added_input;
  for (std::size_t i = 0; i < values.size(); ++i) {
    auto& rate = rates_.at(i);
    const auto indicator = kReadMeasures.at(i).indicator;
    rate.now = values.at(i);
    const bool is_high = is_known && rate.now >= 2 * rate.usual &&
                         model::Rise{indicator, rate.usual, rate.now, {}}.size() >= 1;
    const bool is_reported = rate.peak > 0;
    if (!is_high ||
        (!is_reported &&
         (is_ignored || has_other_reason(view, indicator, rate.now - rate.usual, added_input)))) {
      rate = {.usual = is_ignored ? rate.usual : std::lerp(rate.usual, rate.now, weight)};
    } else if (!rate.since) {
      rate.since = now;
    }
  }
  describe(view);
}

void ReadRise::describe(const model::ClusterView& view) {
  const auto now = view.observation.at.steady;
  bool has_new_peak = false;
  for (auto& rate : rates_) {
    if (!rate.since || now - rate.since->steady < kRiseHolds || rate.now <= rate.peak) continue;
    rate.peak = rate.now;
    has_new_peak = true;
  }
  auto& [reads, bytes] = rates_;
  if (reads.peak == 0 && bytes.peak == 0) {
    found_ = {};
    return;
  }
  const auto& first = reads.peak > 0 ? reads : bytes;
  if (found_.sentence.empty()) found_.since = first.since.value_or(Now{}).wall;
  if (now - first.since.value_or(Now{}).steady >= kRiseIsFollowedFor) {
    found_.has_become_usual = true;
    for (auto& rate : rates_) rate = {.usual = rate.now};
  }
  if (!has_new_peak || found_.has_become_usual) return;
  const auto of_reads =
      fmt::format("Reads rose from {:.0f} to {:.0f} a second", reads.usual, reads.peak);
  const auto of_bytes = fmt::format("sent to clients rose from {} to {} a second",
                                    bytes_text(bytes.usual), bytes_text(bytes.peak));
  found_.load = bytes.peak > 0 ? model::RisenLoad::kSentBytes : model::RisenLoad::kReads;
  found_.member = busiest_member(view, kReadMeasures.at(bytes.peak > 0 ? 1 : 0));
  found_.sentence = reads.peak > 0 ? of_reads : "Data " + of_bytes;
  if (reads.peak > 0 && bytes.peak > 0) found_.sentence += ", and data " + of_bytes;
  if (view.members.size() > 1) found_.sentence += ", most of all on " + found_.member;
  found_.sentence += '.';
}

}  // namespace etcdmon::prefixes
