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
#include "model/quota.hpp"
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
  std::int64_t keys = 0;
  std::int64_t bytes = 0;
  std::map<std::string, int> writers{};

  void add(const SampledPages::Sample& sample, const wire::RangeResponse& page) {
    std::int64_t read_bytes = 0;
    for (int i = 0; i < sample.read; ++i) {
      read_bytes += stored_bytes(page.kvs(i));
      if (auto writer = snapshot::last_manager_of(page.kvs(i).value()); !writer.empty())
        ++writers[std::move(writer)];
    }
    keys += sample.keys;
    bytes += read_bytes * sample.keys / std::max(1, sample.read);
  }
};

// By prefix, as in SampledPages::Sample.
using PrefixSamples = std::map<std::string, PrefixSample>;

Task<Result<PrefixSamples>> sample_below(const ReadKeys& read, std::string under) {
  PrefixSamples samples;
  SampledPages pages(std::move(under));
  PrefixScanner scanner(read, pages);
  while (!scanner.done()) {
    const auto page = co_await scanner.next();
    if (!page) co_return page.error();
    if (const auto& sample = pages.sample()) samples[sample->prefix].add(*sample, *page);
  }
  co_return samples;
}

PrefixSample sum_under(std::string_view prefix, const PrefixSamples& samples) {
  PrefixSample sum;
  for (const auto& [each, sample] : samples) {
    if (!each.starts_with(prefix)) continue;
    sum.keys += sample.keys;
    sum.bytes += sample.bytes;
  }
  return sum;
}

// The prefix is chosen by its own keys, but its figures include those of longer prefixes.
LargestPrefix largest_of(const PrefixSamples& samples) {
  const auto largest =
      std::ranges::max_element(samples, {}, [](const auto& each) { return each.second.bytes; });
  if (largest == samples.end()) return {};
  const auto& [prefix, own] = *largest;
  const auto size = prefix.empty() ? own : sum_under(prefix, samples);
  const auto writer =
      std::ranges::max_element(own.writers, {}, [](const auto& each) { return each.second; });
  return {.prefix = prefix,
          .keys = size.keys,
          .bytes = size.bytes,
          .writer = writer == own.writers.end() ? std::string() : writer->first,
          .total = sum_under({}, samples).bytes};
}

// Large values leave gaps in the file: more than a tenth may be free although only keys fill it.
constexpr std::uint64_t kInUsePercent = 80;
// Each key needs some more bytes in the file than its key and value have. A compaction frees less
// than the rest.
constexpr double kDataPercent = 60;
// Far enough below that for an estimate from some keys to be trusted.
constexpr double kLittleDataPercent = 10;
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

Task<Result<LargestPrefix>> find_largest_prefix(ReadKeys read) {
  const auto samples = co_await sample_below(read, {});
  if (!samples) co_return samples.error();
  auto found = largest_of(*samples);
  if (found.prefix.empty()) co_return found;
  const auto parts = co_await sample_below(read, found.prefix);
  if (!parts) co_return found;
  auto part = largest_of(*parts);
  // The first keys of a prefix may be much larger or smaller than those of its other parts.
  if (sum_under({}, *parts).keys >= found.keys) {
    found.total += part.total - found.bytes;
    found.bytes = part.total;
  }
  part.total = found.total;
  const bool is_most = part.keys > 1 && part.bytes * 100 >= found.bytes * kMostPercent;
  co_return is_most ? part : found;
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
  const bool is_large =
      size && quota &&
      model::nears_quota(static_cast<std::int64_t>(*size), static_cast<std::int64_t>(*quota));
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
  // A few deleted keys may have had most of the data. A full database accepts only deletions.
  const bool is_in_doubt =
      !has_result || now.keys_ < keys_ || (is_full_ && now.revision_ != revision_);
  return age >= (is_in_doubt ? Duration(kOldDoubt) : kOldResult);
}

std::optional<alert::Filling> describe_filling(const LargestPrefix& found, std::uint64_t in_use) {
  const auto available = static_cast<double>(in_use);
  const auto total = static_cast<double>(std::max(found.total, found.bytes));
  const bool is_data = total > 0 && total * 100 >= available * kDataPercent;
  if (total > 0 && total * 100 < available * kLittleDataPercent)
    return alert::Filling{.are_keys_small = true};
  if (!is_data) return std::nullopt;
  // The sizes are estimated from some keys, so their sum may exceed the file.
  const auto bytes = static_cast<double>(found.bytes) * std::min(1.0, available / total);
  return alert::Filling{
      .prefix = found.prefix,
      .text = fmt::format("{} about {} of the {} in use, in {} keys{}{}.",
                          found.prefix.empty() ? "Keys without a prefix have"
                                               : printable_line(found.prefix) + " has",
                          human_bytes(static_cast<std::uint64_t>(bytes)), human_bytes(in_use),
                          found.keys, found.writer.empty() ? "" : ", mostly written by ",
                          printable_line(found.writer)),
      .live_bytes = static_cast<std::int64_t>(total)};
}

Task<std::optional<alert::Filling>> find_filling(etcd::ClusterConnection& connection,
                                                 model::ClusterViewPtr view) {
  if (!may_be_filled_by_keys(*view)) co_return std::nullopt;
  etcd::Kv kv(connection);
  const Deadline deadline = std::chrono::steady_clock::now() + kMaxReading;
  const ReadKeys read = [&kv, deadline](etcd::GetOptions options) {
    return kv.get(std::move(options), deadline);
  };
  const auto found = co_await find_largest_prefix(read);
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
