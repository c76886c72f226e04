#include "alert/cause/space_plan.hpp"

#include "model/quota.hpp"

namespace etcdmon::alert {

namespace {

// All members have the same data. After a compaction, a member reports the old size until it writes
// again, so the smallest size is the current one. A learner may not have all data yet.
std::optional<std::int64_t> current_data_size(const SpaceFacts& facts) {
  std::optional<std::int64_t> smallest;
  for (const auto& file : facts.files) {
    if (!file.is_learner && file.in_use && (!smallest || file.in_use < smallest))
      smallest = file.in_use;
  }
  return smallest;
}

/// The sizes of a cluster's database files, compared with the data and with each other.
class FileSizes {
 public:
  explicit FileSizes(const SpaceFacts& facts) : facts_(facts), data_(current_data_size(facts)) {
    for (const auto& file : facts.files) largest_ = std::max(largest_, file.size.value_or(0));
  }

  /// It raises the alarm again soon. Without an alarm: it is one of the largest.
  bool is_large(const DatabaseFile& file) const {
    if (!file.size) return true;
    if (!facts_.has_alarm) return 10 * *file.size > 9 * largest_;
    return file.quota - *file.size <= std::max(model::kLargestWrite, file.quota / 10);
  }
  bool is_mostly_free(const DatabaseFile& file) const {
    return file.size && file.quota > 0 && free_in(file) > std::max(*file.size / 2, file.quota / 10);
  }
  bool has_nothing_to_free(const DatabaseFile& file) const {
    return file.size && data_ && free_in(file) <= *file.size / 100;
  }
  /// A promotion changes the quorum, so it needs more reason than a defragmentation.
  bool needs_promotion(const DatabaseFile& file) const {
    if (!file.is_learner || !file.size) return false;
    if (facts_.has_alarm) return model::reaches_quota(*file.size, file.quota);
    return is_large(file) && !has_large_voter();
  }
  bool has_large_voter() const {
    return std::ranges::any_of(facts_.files, [this](const DatabaseFile& file) {
      return !file.is_learner && is_large(file);
    });
  }

  /// Whether the database would stay too large after a compaction and a defragmentation.
  bool has_too_much_data() const {
    if (!data_ || (facts_.live_bytes == 0 && facts_.compaction != Compaction::kMeasured))
      return false;
    // A defragmentation fills the pages to 90 %.
    const auto left = facts_.compaction >= Compaction::kComplete
                          ? *data_
                          : std::min(*data_, facts_.live_bytes * 10 / 9);
    if (!facts_.has_alarm) return 2 * left > largest_ && has_large_voter();
    return std::ranges::any_of(facts_.files, [left](const DatabaseFile& file) {
      return model::reaches_quota(left, file.quota);
    });
  }

 private:
  std::int64_t free_in(const DatabaseFile& file) const {
    return file.size && data_ ? *file.size - *data_ : 0;
  }

  const SpaceFacts& facts_;
  std::optional<std::int64_t> data_;
  std::int64_t largest_ = 0;
};

bool is_below_quota(const DatabaseFile& file) {
  return file.size && file.quota > 0 && !model::reaches_quota(*file.size, file.quota);
}

}  // namespace

Compaction compaction_at(std::int64_t compacted, std::optional<std::int64_t> revision) {
  if (compacted <= 0) return Compaction::kNone;
  return revision && compacted >= *revision ? Compaction::kComplete : Compaction::kEarlier;
}

SpacePlan plan_space(const SpaceFacts& facts) {
  SpacePlan plan;
  const auto& files = facts.files;
  if (files.empty()) return plan;
  const FileSizes sizes(facts);
  for (const auto& file : files) {
    plan.has_free_file |= sizes.is_mostly_free(file);
    plan.is_nearly_full |=
        !file.is_learner && model::nears_quota(file.size.value_or(0), file.quota);
    if (sizes.needs_promotion(file)) plan.promoted.push_back(file.member);
  }
  // Either shows that an earlier compaction has freed enough.
  const bool is_freed = plan.has_free_file || (!plan.promoted.empty() && !sizes.has_large_voter());
  plan.compacts = facts.compaction == Compaction::kNone ||
                  (facts.compaction == Compaction::kEarlier && !is_freed);
  plan.has_outdated_sizes = facts.compaction == Compaction::kComplete && !is_freed;
  for (const auto& file : files) {
    const bool is_done =
        !plan.compacts && ((!sizes.is_large(file) && !sizes.is_mostly_free(file)) ||
                           (!plan.has_outdated_sizes && sizes.has_nothing_to_free(file)));
    if (file.is_learner ? !sizes.needs_promotion(file) : is_done)
      plan.skipped.push_back(file.member);
  }
  // A database that is just below its quota is first made as small as possible.
  const auto needs_nothing = [&](const DatabaseFile& file) {
    return is_below_quota(file) && (!sizes.is_large(file) || plan.skips(file.member) ||
                                    (!plan.compacts && sizes.has_nothing_to_free(file)));
  };
  if (facts.has_alarm && std::ranges::all_of(files, needs_nothing))
    plan.remedy = SpacePlan::Remedy::kDisarm;
  else if (sizes.has_too_much_data())
    plan.remedy = SpacePlan::Remedy::kLessData;
  return plan;
}

}  // namespace etcdmon::alert
