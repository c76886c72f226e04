#include "recovery/history/change_filter.hpp"

#include "recovery/history/helm_records.hpp"
#include "recovery/history/joined_log.hpp"

namespace etcdmon::recovery {

namespace {

// The present value, and the one that it replaced.
constexpr int kVersionsOfExistingKey = 2;

// Any version of these may be the beginning of a Cascade.
bool may_begin_cascade(std::string_view key) {
  return is_helm_record(key) || key.find("/namespaces/") != std::string_view::npos ||
         key.find("/customresourcedefinitions/") != std::string_view::npos;
}

}  // namespace

void ChangeFilter::add_later_deletion(std::string_view key) {
  if (needed_ == NeededChanges::kDeletions && range_has(range_, key))
    generations_[std::string(key)].is_deleted = true;
}

bool ChangeFilter::keeps(const snapshot::KeyEntry& entry) {
  if (!range_has(range_, entry.key)) return false;
  if (needed_ == NeededChanges::kAll) return true;
  const auto found = generations_.try_emplace(std::string(entry.key)).first;
  const auto generation = found->second;
  const bool is_creation = !entry.is_deletion && entry.version == 1;
  if (is_creation) {
    generations_.erase(found);
  } else if (entry.is_deletion) {
    found->second = {.is_deleted = true};
  } else if (generation.newer_changes < kVersionsOfExistingKey) {
    ++found->second.newer_changes;
  }
  if (entry.is_deletion) return true;
  if (needed_ == NeededChanges::kLast)
    return !generation.is_deleted && generation.newer_changes == 0;
  // A key with a lease is never restored.
  if (generation.is_deleted) return entry.lease == 0 || generation.newer_changes == 0;
  return is_creation || generation.newer_changes < kVersionsOfExistingKey ||
         may_begin_cascade(entry.key);
}

}  // namespace etcdmon::recovery
