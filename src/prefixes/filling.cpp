#include "prefixes/filling.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "prefixes/prefix_writes.hpp"

namespace etcdmon::prefixes {

namespace {

constexpr std::uint64_t kNearlyFullPercent = 65;
// Large values leave gaps in the file: more than a tenth may be free although only keys fill it.
constexpr std::uint64_t kInUsePercent = 80;
// Each key needs some more bytes in the file than its key and value have. A compaction frees less
// than the rest.
constexpr double kDataPercent = 60;
constexpr std::chrono::seconds kMaxReading{10};

bool is_full(const model::ClusterView& view) {
  return std::ranges::count(view.assessment.verdicts, model::Check::kAlarmNospace,
                            &model::Verdict::check) > 0;
}

bool is_nearly_full(const model::ClusterView& view) {
  const auto& [size, quota] = std::pair(view.metrics.db_size, view.metrics.db_quota);
  const bool is_large = size && quota && *quota > 0 && *size * 100 >= *quota * kNearlyFullPercent;
  return is_large || is_full(view);
}

Task<std::optional<alert::Filling>> find_last_writer(etcd::ClusterConnection& connection,
                                                     model::ClusterViewPtr view) {
  // etcd sends all of them at once, and each may have more than a megabyte.
  constexpr std::int64_t kRevisions = 30;
  const auto last = alert::common_revision(view->observation);
  auto first = std::max<std::int64_t>(1, last - kRevisions + 1);
  for (const auto& member : view->observation.members) {
    const auto compacted = member.metrics ? member.metrics->compact_revision : std::nullopt;
    first = std::max(first, static_cast<std::int64_t>(compacted.value_or(0)) + 1);
  }
  if (first > last) co_return std::nullopt;
  const auto sample = co_await read_past_writes(connection, first, last);
  const auto largest = sample ? sample->largest() : std::nullopt;
  if (!largest || largest->share <= 0.5) co_return std::nullopt;
  co_return describe_last_writes(*largest);
}

}  // namespace

bool may_be_filled_by_keys(const model::ClusterView& view) {
  const auto size = view.metrics.db_size;
  const auto in_use = view.metrics.db_size_in_use;
  return size && in_use && *in_use * 100 >= *size * kInUsePercent && is_nearly_full(view);
}

bool needs_filling(const model::ClusterView& view) {
  return is_full(view) || may_be_filled_by_keys(view);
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
          found.writer.empty() ? "" : ", mostly written by ", printable_line(found.writer))};
}

alert::Filling describe_last_writes(const alert::RapidGrowth& writes) {
  const std::string_view keys = writes.prefix.empty() ? alert::kKeysWithoutPrefix : writes.prefix;
  return {.last_writes = printable_line(
              fmt::format("Most of the recent writes went to {}{}{}{}{}.", keys,
                          writes.name_space.empty() ? "" : " in the namespace ", writes.name_space,
                          writes.writer.empty() ? "" : ", from ", writes.writer))};
}

Task<std::optional<alert::Filling>> find_filling(etcd::ClusterConnection& connection,
                                                 model::ClusterViewPtr view) {
  if (may_be_filled_by_keys(*view)) {
    const auto found =
        co_await find_largest_prefix(connection, std::chrono::steady_clock::now() + kMaxReading);
    const auto in_use = view->metrics.db_size_in_use.value_or(0);
    if (auto filling = found ? describe_filling(*found, in_use) : std::nullopt) co_return filling;
  }
  co_return co_await find_last_writer(connection, std::move(view));
}

}  // namespace etcdmon::prefixes
