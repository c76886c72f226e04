#include "prefixes/filling.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "etcd/kv.hpp"
#include "prefixes/scan/page_plans.hpp"
#include "prefixes/writes/leading.hpp"
#include "prefixes/writes/sample.hpp"
#include "snapshot/kubernetes.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::prefixes {

namespace {

// A part of a prefix with most of its data is named instead: a namespace, for example.
constexpr std::int64_t kMostPercent = 80;

struct PrefixSample {
  std::string prefix{};
  std::int64_t keys = 0;
  std::int64_t bytes = 0;
  std::string writer{};
};

PrefixSample sample_of(std::string prefix, const wire::RangeResponse& page) {
  PrefixSample sample{.prefix = std::move(prefix), .keys = page.count()};
  std::map<std::string, int> writers;
  for (const auto& kv : page.kvs()) {
    sample.bytes += stored_bytes(kv);
    if (auto writer = snapshot::last_manager_of(kv.value()); !writer.empty())
      ++writers[std::move(writer)];
  }
  sample.bytes = sample.bytes * page.count() / std::max(1, page.kvs_size());
  const auto most =
      std::ranges::max_element(writers, {}, [](const auto& writer) { return writer.second; });
  if (most != writers.end()) sample.writer = most->first;
  return sample;
}

Task<Result<std::vector<PrefixSample>>> sample_below(etcd::Kv& kv, std::string under,
                                                     Deadline deadline) {
  std::vector<PrefixSample> samples;
  const ReadKeys read = [&kv, deadline](etcd::GetOptions options) {
    return kv.get(std::move(options), deadline);
  };
  SampledPages pages(std::move(under));
  PrefixScanner scanner(read, pages);
  while (!scanner.done()) {
    auto prefix = pages.prefix();
    const auto page = co_await scanner.next();
    if (!page) co_return page.error();
    if (!prefix.empty()) samples.push_back(sample_of(std::move(prefix), *page));
  }
  co_return samples;
}

const PrefixSample* largest_of(const std::vector<PrefixSample>& samples) {
  const auto largest = std::ranges::max_element(samples, {}, &PrefixSample::bytes);
  return largest == samples.end() ? nullptr : &*largest;
}

constexpr std::uint64_t kNearlyFullPercent = 65;
// Large values leave gaps in the file: more than a tenth may be free although only keys fill it.
constexpr std::uint64_t kInUsePercent = 80;
// Each key needs some more bytes in the file than its key and value have. A compaction frees less
// than the rest.
constexpr double kDataPercent = 60;
constexpr std::chrono::seconds kMaxReading{10};
// Which keys fill a database changes slowly, unless its size or its number of keys shows otherwise.
constexpr std::chrono::minutes kOldResult{10};
// A compaction may be all that is missing until the keys can be named.
constexpr std::chrono::seconds kOldDoubt{30};
constexpr std::chrono::seconds kBetweenReadings{5};

bool differs_by_a_tenth(double one, double other) {
  return 10 * std::abs(one - other) > std::max(one, other);
}

bool is_full(const model::ClusterView& view) {
  return std::ranges::count(view.assessment.verdicts, model::Check::kAlarmNospace,
                            &model::Verdict::check) > 0;
}

}  // namespace

Task<Result<LargestPrefix>> find_largest_prefix(etcd::ClusterConnection& connection,
                                                Deadline deadline) {
  etcd::Kv kv(connection);
  const auto samples = co_await sample_below(kv, {}, deadline);
  if (!samples) co_return samples.error();
  LargestPrefix found;
  for (const auto& sample : *samples) found.total += sample.bytes;
  const auto* const largest = largest_of(*samples);
  if (largest == nullptr) co_return found;
  auto chosen = *largest;
  const auto parts = co_await sample_below(kv, chosen.prefix, deadline);
  const auto* const part = parts ? largest_of(*parts) : nullptr;
  const bool is_most =
      part != nullptr && part->keys > 1 && part->bytes * 100 >= chosen.bytes * kMostPercent;
  if (is_most) chosen = *part;
  found.prefix = std::move(chosen.prefix);
  found.keys = chosen.keys;
  found.bytes = chosen.bytes;
  found.writer = std::move(chosen.writer);
  co_return found;
}

std::int64_t compacted_revision(const model::Observation& seen) {
  double compacted = 0;
  for (const auto& member : seen.members) {
    if (member.metrics)
      compacted = std::max(compacted, member.metrics->compact_revision.value_or(0));
  }
  return static_cast<std::int64_t>(compacted);
}

bool is_nearly_full(const model::ClusterView& view) {
  const auto& [size, quota] = std::pair(view.metrics.db_size, view.metrics.db_quota);
  const bool is_large = size && quota && *quota > 0 && *size * 100 >= *quota * kNearlyFullPercent;
  return is_large || is_full(view);
}

bool may_be_filled_by_keys(const model::ClusterView& view) {
  const auto size = view.metrics.db_size;
  const auto in_use = view.metrics.db_size_in_use;
  return size && in_use && *in_use * 100 >= *size * kInUsePercent && is_nearly_full(view);
}

bool needs_filling(const model::ClusterView& view) {
  return is_full(view) || may_be_filled_by_keys(view);
}

FillingEvidence::FillingEvidence(const model::ClusterView& view)
    : at_(view.observation.at.steady),
      keys_(view.metrics.totals.get(model::Metric::kKeys).value_or(0)),
      in_use_(static_cast<double>(view.metrics.db_size_in_use.value_or(0))),
      revision_(alert::common_revision(view.observation)),
      is_full_(is_full(view)) {}

bool FillingEvidence::is_outdated(const model::ClusterView& view, bool has_result) const {
  const FillingEvidence now(view);
  const auto age = now.at_ - at_;
  if (now.is_full_ != is_full_) return true;
  if (differs_by_a_tenth(now.keys_, keys_) || differs_by_a_tenth(now.in_use_, in_use_))
    return age >= kBetweenReadings;
  // A full database accepts only deletions, and a few keys may have had most of the data.
  const bool is_in_doubt = !has_result || (is_full_ && now.revision_ != revision_);
  return age >= (is_in_doubt ? Duration(kOldDoubt) : kOldResult);
}

std::optional<alert::Filling> describe_filling(const LargestPrefix& found, std::uint64_t in_use) {
  const auto available = static_cast<double>(in_use);
  const auto total = static_cast<double>(std::max(found.total, found.bytes));
  const bool is_data = total > 0 && total * 100 >= available * kDataPercent;
  if (found.prefix.empty() || !is_data) return std::nullopt;
  // The sizes are estimated from some keys, so their sum may exceed the file.
  const auto bytes = static_cast<double>(found.bytes) * std::min(1.0, available / total);
  return alert::Filling{
      .prefix = found.prefix,
      .text = fmt::format(
          "{} has about {} of the {} in use, in {} keys{}{}.", printable_line(found.prefix),
          human_bytes(static_cast<std::uint64_t>(bytes)), human_bytes(in_use), found.keys,
          found.writer.empty() ? "" : ", mostly written by ", printable_line(found.writer)),
      .live_bytes = static_cast<std::int64_t>(total)};
}

Task<std::optional<alert::Filling>> find_filling(etcd::ClusterConnection& connection,
                                                 model::ClusterViewPtr view) {
  if (!may_be_filled_by_keys(*view)) co_return std::nullopt;
  const auto found =
      co_await find_largest_prefix(connection, std::chrono::steady_clock::now() + kMaxReading);
  co_return found ? describe_filling(*found, view->metrics.db_size_in_use.value_or(0))
                  : std::nullopt;
}

Task<alert::LeadingWrites> sample_retained_writes(etcd::ClusterConnection& connection,
                                                  model::ClusterViewPtr view) {
  const auto now = view->observation.at;
  const auto size = static_cast<double>(view->metrics.db_size.value_or(0));
  // Revision 1 is the empty database.
  const auto compacted = std::max<std::int64_t>(1, compacted_revision(view->observation));
  const auto last = alert::common_revision(view->observation);
  if (last <= compacted) co_return alert::LeadingWrites();
  SampleSchedule schedule;
  schedule.add({.at = now, .revision = compacted});
  schedule.add({.at = now, .revision = last});
  const auto plan = schedule.take(size / static_cast<double>(last - compacted), compacted);
  if (plan.first > plan.last) co_return alert::LeadingWrites();
  const auto read = co_await read_revisions(connection, plan, nullptr,
                                            std::chrono::steady_clock::now() + kMaxReading);
  if (!read) co_return alert::LeadingWrites();
  snapshot::WriterClock writers;
  WritePeriod retained{.tally = estimate_writes(plan, *read->events, writers).tally.largest({})};
  retained.missed_bytes = std::min(0.0, size - retained.tally.total.bytes);
  co_return find_retained_writes(retained, size, now.wall);
}

}  // namespace etcdmon::prefixes
