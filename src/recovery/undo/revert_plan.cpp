#include "recovery/undo/revert_plan.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "base/shell_word.hpp"
#include "base/units.hpp"

namespace etcdmon::recovery {

namespace {

using snapshot::KeyEntry;

bool belongs_to_kubernetes(const KeyEntry* entry, const KubernetesRoots& roots) {
  if (entry == nullptr) return false;
  const auto path = roots.path_of(entry->key);
  return has_kubernetes_mark(entry->value) ||
         (!path.prefix.empty() && (path.has_api_server || read_object(entry->value)));
}

std::string key_argument(std::string_view key) {
  return (key.starts_with('-') ? "-- " : "") + shell_word(key);
}

void add_object(const KeyEntry& then, const KeyEntry* now, const RevertOptions& options,
                RevertPlan& plan) {
  using Kind = LeftOutKey::Kind;
  const auto undelete =
      fmt::format("{} undelete --rev={} {}", options.ctl, options.revision, key_argument(then.key));
  const auto old = read_object(then.value);
  if (then.lease != 0 || (old && (old->is_owned_pod() || old->kind == "RangeAllocation"))) {
    plan.left_out.push_back({then.key, Kind::kIntended, "Kubernetes maintains the object itself"});
    return;
  }
  const auto& time = options.time_before_restore;
  const auto at = time.empty() ? fmt::format("r{}", options.revision) : time;
  auto manifest = manifest_of(then.value);
  if (!time.empty() && (now == nullptr || !manifest)) {
    plan.left_out.push_back(
        {then.key, Kind::kBlocked,
         "The old Kubernetes object is from before a restore, so undelete cannot check it. These "
         "commands print it",
         fmt::format("{} {} --at={} {}", options.ctl, old ? "decode" : "get", at,
                     key_argument(then.key))});
    return;
  }
  if (now == nullptr) {
    plan.left_out.push_back(
        {then.key, Kind::kBlocked,
         "The Kubernetes object was deleted. These commands check it and restore it", undelete});
    return;
  }
  if (!manifest) {
    plan.left_out.push_back(
        {then.key, Kind::kBlocked,
         "The Kubernetes object has changed, but its old value is encrypted or cannot be fully "
         "decoded. To restore that value, delete the object with kubectl, and then run",
         undelete});
    return;
  }
  if (manifest == manifest_of(now->value)) {
    ++plan.unchanged;
    return;
  }
  plan.objects.push_back({{then.key, then.value, then.revision},
                          *std::move(manifest),
                          fmt::format("{} decode --at={} --manifest {} | kubectl replace -f -",
                                      options.ctl, at, key_argument(then.key))});
}

void add_newer(const KeyEntry& now, bool is_object, const RevertOptions& options,
               RevertPlan& plan) {
  using Kind = LeftOutKey::Kind;
  if (!options.deletes_newer) {
    plan.newer.push_back(now.key);
  } else if (now.lease != 0) {
    plan.left_out.push_back({now.key, Kind::kIntended,
                             "The key is newer, but has a lease: it belongs to a running client"});
  } else if (is_object) {
    plan.left_out.push_back(
        {now.key, Kind::kBlocked, "The Kubernetes object is newer: delete it with kubectl"});
  } else {
    plan.writes.push_back({.entry = {.key = now.key},
                           .seen_revision = now.revision,
                           .action = PlannedWrite::Action::kDelete});
  }
}

Result<std::vector<JoinedLog::Position>> sorted_keys(const JoinedLog& log,
                                                     const etcd::KeyRange& range) {
  ETCDMON_TRY(auto keys, log.keys_at(range, 0));
  std::ranges::sort(keys, {}, [&log](JoinedLog::Position each) { return log.at(each).key; });
  return keys;
}

std::string line_of_write(const PlannedWrite& write) {
  const auto key = go_quoted(write.entry.key);
  if (write.action == PlannedWrite::Action::kDelete) return "delete     " + key;
  return fmt::format(
      "{}  {}  {}, from revision {}{}", write.seen_revision == 0 ? "create   " : "overwrite", key,
      human_bytes(write.entry.value.size()), write.entry.revision,
      write.action == PlannedWrite::Action::kPutKeepingLease ? ", keeps its lease" : "");
}

}  // namespace

void RevertPlan::add(const KeyEntry* then, const KeyEntry* now, const KubernetesRoots& roots,
                     const RevertOptions& options) {
  const bool is_object = belongs_to_kubernetes(then, roots) || belongs_to_kubernetes(now, roots);
  if (then == nullptr) return add_newer(*now, is_object, options, *this);
  const bool has_same_lease = now != nullptr && now->lease == then->lease;
  if (has_same_lease && now->value == then->value) {
    ++unchanged;
    return;
  }
  if (is_object) return add_object(*then, now, options, *this);
  if (then->lease != 0 && !has_same_lease) {
    left_out.push_back({then->key, LeftOutKey::Kind::kIntended,
                        "The key had a lease that it no longer has, so the old value would not "
                        "expire with its client"});
    return;
  }
  if (now != nullptr && !has_same_lease) ++lose_lease;
  writes.push_back({.entry = {then->key, then->value, then->revision},
                    .seen_revision = now == nullptr ? 0 : now->revision,
                    .action = then->lease != 0 ? PlannedWrite::Action::kPutKeepingLease
                                               : PlannedWrite::Action::kPut});
}

std::size_t RevertPlan::unreverted() const {
  return objects.size() + static_cast<std::size_t>(std::ranges::count(
                              left_out, LeftOutKey::Kind::kBlocked, &LeftOutKey::kind));
}

std::size_t RevertPlan::replacing() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      writes, [](const PlannedWrite& write) { return write.seen_revision != 0; }));
}

bool is_single_key(std::string_view word, bool exists, const RevertOptions& options) {
  // A run that deletes the key must not turn the same command into one for a prefix.
  return !word.ends_with('/') && (exists || options.deletes_newer);
}

Result<RevertPlan> plan_revert(const JoinedLog& then, const JoinedLog& now,
                               const etcd::KeyRange& range, const KubernetesRoots& roots,
                               const RevertOptions& options) {
  ETCDMON_TRY(const auto old_keys, sorted_keys(then, range));
  ETCDMON_TRY(const auto new_keys, sorted_keys(now, range));
  RevertPlan plan;
  auto next_old = old_keys.begin();
  auto next_new = new_keys.begin();
  while (next_old != old_keys.end() || next_new != new_keys.end()) {
    const auto old = next_old == old_keys.end() ? KeyEntry() : then.at(*next_old);
    const auto present = next_new == new_keys.end() ? KeyEntry() : now.at(*next_new);
    const bool existed = !old.key.empty() && (present.key.empty() || old.key <= present.key);
    const bool exists = !existed || old.key == present.key;
    plan.add(existed ? &old : nullptr, exists ? &present : nullptr, roots, options);
    if (existed) ++next_old;
    if (exists) ++next_new;
  }
  return plan;
}

std::vector<std::string> describe(const RevertPlan& plan, std::size_t max_keys) {
  std::vector<std::string> lines;
  if (!plan.writes.empty())
    lines.push_back(fmt::format("Will change {}:", key_count(plan.writes.size())));
  append_limited(lines, plan.writes.size(), max_keys,
                 [&plan](std::size_t i) { return line_of_write(plan.writes[i]); });
  if (plan.lose_lease > 0) {
    lines.push_back(
        fmt::format("Will detach {} from a lease, since the old value did not have one.",
                    key_count(plan.lose_lease)));
  }
  append_left_out(lines, plan.left_out, max_keys);
  if (!plan.newer.empty()) {
    lines.push_back(fmt::format("Will keep {} created since then. --delete-newer deletes them:",
                                key_count(plan.newer.size())));
  }
  append_limited(lines, plan.newer.size(), max_keys,
                 [&plan](std::size_t i) { return go_quoted(plan.newer[i]); });
  if (plan.unchanged > 0) lines.push_back(fmt::format("Unchanged: {}.", key_count(plan.unchanged)));
  return lines;
}

}  // namespace etcdmon::recovery
