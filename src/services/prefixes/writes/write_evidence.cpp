#include "prefixes/writes/write_evidence.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "alert/cause/facts.hpp"
#include "alert/engine/step_key.hpp"
#include "prefixes/filling.hpp"
#include "prefixes/writes/leading.hpp"

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;

// A minute with less of it sampled does not yet show what is happening.
constexpr double kTellingSeconds = 10;
// The first report of a rise becomes an event. After this time, a whole slice shows the rate.
constexpr auto kMeasuringTime = 2 * WriteSlice::kLength + 1s;

double quota_of(const model::ClusterView& view) {
  return static_cast<double>(view.metrics.db_quota.value_or(0));
}

// Higher revisions than the present one are from before a restore.
void add_retained(WritePeriod& sum, const WritePeriod& period, std::int64_t compacted,
                  std::int64_t revision) {
  if (period.last_revision <= compacted || period.last_revision > revision) return;
  if (sum.last_revision == 0) sum.start = period.start;
  sum.add(period);
}

std::int64_t highest_revision(const model::Observation& seen) {
  std::int64_t revision = 0;
  for (const auto& member : seen.members)
    if (member.status) revision = std::max(revision, member.status->revision);
  return revision;
}

}  // namespace

WriteEvidence::WriteEvidence(std::string cluster, const SamplerParts& parts, const WriteLog& log,
                             async::TaskScope& scope)
    : cluster_(std::move(cluster)), parts_(parts), log_(log), scope_(scope) {}

void WriteEvidence::add(const model::ClusterView& view) {
  const auto& metrics = view.metrics;
  if (!metrics.db_size_in_use) return;
  const auto now = view.observation.at.steady;
  SteadyTime counted_at;
  for (const auto& member : view.observation.members)
    if (member.metrics) counted_at = std::max(counted_at, member.metrics->at);
  sizes_.add_content(now, static_cast<double>(metrics.db_size.value_or(0)),
                     metrics.totals.get(model::Metric::kKeys), counted_at);
  sizes_.add(now, static_cast<double>(*metrics.db_size_in_use));
}

void WriteEvidence::add(const ReadPlan& plan) {
  // Without writes, a sample is never overdue. With many, it is taken early.
  if (plan.pending == 0) {
    has_rise_ended_ = has_rise_ended_ || recent_.has_risen;
  } else if (plan.to - plan.from < SampleSchedule::kLongestPending) {
    has_rise_ended_ = false;
  }
}

void WriteEvidence::update(const model::ClusterView& view, Now now) {
  updated_at_ = now.steady;
  follow_growth(view, now.wall);
  auto recent = find_recent(now.wall);
  has_rise_ended_ = has_rise_ended_ && recent.has_risen;
  if (recent.has_risen && !recent.until && !recent_.has_risen && !has_rise_ended_) {
    if (!rise_found_at_) rise_found_at_ = now;
    if (now.steady - rise_found_at_->steady < kMeasuringTime) {
      report(recent_, find_retained(view, now.wall));
      return;
    }
  }
  rise_found_at_.reset();
  report(has_rise_ended_ ? alert::LeadingWrites() : std::move(recent),
         find_retained(view, now.wall));
}

void WriteEvidence::review(const model::ClusterView& view, Now now, bool has_slowed) {
  if (has_slowed && recent_.has_risen) has_rise_ended_ = true;
  const bool is_outdated = !recent_.group.empty() && now.steady - updated_at_ > 90s;
  if (is_outdated || recent_.has_risen || rise_found_at_ || growth_.found() ||
      !retained_.group.empty() || is_nearly_full(view) ||
      is_rapid(sizes_.growth().bytes, quota_of(view)))
    update(view, now);
}

void WriteEvidence::clear() {
  if (std::exchange(growth_, {}).found()) parts_.on_rapid_growth(cluster_, std::nullopt);
  rise_found_at_.reset();
  report({}, {});
}

void WriteEvidence::report(alert::LeadingWrites recent, alert::LeadingWrites retained) {
  if (recent == recent_ && retained == retained_) return;
  recent_ = std::move(recent);
  retained_ = std::move(retained);
  parts_.on_leading_writes(cluster_, recent_, retained_);
}

alert::LeadingWrites WriteEvidence::find_recent(WallTime now) const {
  const auto minutes = log_.recent();
  double seconds = 0;
  double writes = 0;
  WallMinute from = std::chrono::floor<std::chrono::minutes>(now);
  for (auto minute = minutes.rbegin();
       minute != minutes.rend() && seconds < kTellingSeconds && now - minute->end() < 2min;
       ++minute) {
    seconds += minute->seconds;
    writes += minute->tally.total.writes;
    from = minute->start;
  }
  // A short burst may have ended, in the previous minute, before it was reported.
  if (rise_found_at_) {
    from = std::min(from, std::chrono::floor<std::chrono::minutes>(rise_found_at_->wall - 1s));
  } else if (writes == 0) {
    return {};
  }
  return find_leading_writes(minutes, from, now);
}

alert::LeadingWrites WriteEvidence::find_retained(const model::ClusterView& view, WallTime now) {
  const auto minutes = log_.recent();
  if (!is_nearly_full(view) || minutes.empty()) return {};
  const auto compacted = compacted_revision(view.observation);
  const auto revision = highest_revision(view.observation);
  const WallMinute until = std::chrono::floor<std::chrono::hours>(minutes.front().start);
  const bool has_older = older_.compacted == compacted && older_.until == until;
  if (!has_older && !std::exchange(older_.is_loading, true))
    scope_.spawn("older writes of " + cluster_, load_older(compacted, revision, until));
  auto sum = has_older ? older_.sum : WritePeriod();
  for (const auto& minute : minutes) add_retained(sum, minute, compacted, revision);
  const auto size = static_cast<double>(view.metrics.db_size.value_or(0));
  auto found = find_retained_writes(sum, size, now);
  // The file keeps its size after a compaction, and so does the alert. The last answer holds until
  // other keys grow rapidly, or other writes account for half of that size.
  const auto& growing = growth_.found();
  const bool is_replaced =
      2 * sum.tally.total.bytes >= size ||
      (growing &&
       !alert::StepKey{alert::group_title(growing->prefix)}.agrees_with(retained_.group));
  return found.group.empty() && !is_replaced ? retained_ : found;
}

Task<> WriteEvidence::load_older(std::int64_t compacted, std::int64_t revision, WallMinute until) {
  const auto hours = co_await log_.load(until - kWriteHoursKept, until, 1h);
  older_.is_loading = false;
  if (!hours) co_return;
  older_ = {.compacted = compacted, .until = until};
  for (const auto& hour : *hours) add_retained(older_.sum, hour, compacted, revision);
  older_.sum.tally = older_.sum.tally.largest({});
}

void WriteEvidence::follow_growth(const model::ClusterView& view, WallTime now) {
  const auto growth = sizes_.growth();
  const bool was_found = growth_.found().has_value();
  // A benchmark or a restored backup explains the growth.
  if (!was_found &&
      (!is_rapid(growth.bytes, quota_of(view)) || !parts_.work_in_progress(cluster_).empty()))
    return;
  growth_.update(growth, log_.recent(), quota_of(view), now);
  if (auto found = growth_.found()) {
    found->in_use = static_cast<double>(view.metrics.db_size_in_use.value_or(0));
    parts_.on_rapid_growth(cluster_, alert::describe_growth(*found, cluster_));
  } else if (was_found) {
    parts_.on_rapid_growth(cluster_, std::nullopt);
  }
}

}  // namespace etcdmon::prefixes
