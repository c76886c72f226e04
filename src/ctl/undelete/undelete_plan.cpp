#include "ctl/undelete/undelete_plan.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "ctl/context/monitor_records.hpp"
#include "ctl/text/go_text.hpp"

namespace etcdmon::ctl {

namespace {

// Also ends a cycle of owners.
constexpr int kMaxOwnerDepth = 32;

// Writes are sorted by level. A dependent is at least one level after its owners, or the garbage
// collector would delete it.
constexpr int kNamespaceLevel = 0;
constexpr int kDefinitionLevel = 1;
constexpr int kDataLevel = 2;
// After claims, or a StatefulSet would create empty ones.
constexpr int kWorkloadLevel = 3;
// An encrypted object may be the dependent of any other, and the owner that is not found.
constexpr int kEncryptedLevel = kWorkloadLevel + kMaxOwnerDepth + 1;
constexpr int kUnknownOwnerLevel = kEncryptedLevel + 1;

int level_of_kind(const PlannedWrite& write) {
  const bool is_encrypted = !encryption_of(write.entry.value).empty();
  const auto resource = write.path().resource();
  const auto kind = write.object() ? write.object()->kind : std::string();
  if (kind == "Namespace" || resource == "namespaces") return kNamespaceLevel;
  if (kind == "CustomResourceDefinition" || resource == "customresourcedefinitions")
    return kDefinitionLevel;
  if (is_encrypted) return kEncryptedLevel;
  return write.object() && write.object()->runs_pods ? kWorkloadLevel : kDataLevel;
}

std::vector<int> levels_of(const std::vector<PlannedWrite>& writes) {
  std::vector<int> levels;
  std::map<std::string_view, std::size_t> by_uid;
  for (const auto& write : writes) {
    if (write.object()) by_uid.emplace(write.object()->uid, levels.size());
    levels.push_back(level_of_kind(write));
  }
  bool changed = !by_uid.empty();
  for (int depth = 0; changed && depth < kMaxOwnerDepth; ++depth) {
    const auto before = levels;
    for (std::size_t i = 0; i < writes.size(); ++i) {
      const auto* const object = writes[i].object();
      if (!object || levels[i] < kDataLevel) continue;
      for (const auto& uid : object->owners) {
        const auto owner = by_uid.find(uid);
        levels[i] = std::max(
            levels[i], owner == by_uid.end() ? kUnknownOwnerLevel : before[owner->second] + 1);
      }
    }
    changed = levels != before;
  }
  return levels;
}

void append_limited(std::vector<std::string>& lines, std::size_t count, std::size_t max_keys,
                    const std::function<std::string(std::size_t)>& line) {
  for (std::size_t i = 0; i < std::min(count, max_keys); ++i) lines.push_back("  " + line(i));
  if (count > max_keys)
    lines.push_back(fmt::format("  and {} more; --dry-run lists all", count - max_keys));
}

// Why the checks for Kubernetes objects cannot be applied; nullptr: they can, or it is not one.
const char* why_unchecked(const PlannedWrite& write) {
  const auto value = write.entry.value;
  const bool is_marked = has_kubernetes_mark(value);
  if (write.path().prefix.empty()) {
    if (!is_marked) return nullptr;
    return "The value is a Kubernetes object, but it cannot be checked: its key is not below the "
           "--etcd-prefix of a known API server";
  }
  if (write.object() || !encryption_of(value).empty()) return nullptr;
  if (is_cbor(value))
    return "The Kubernetes object is stored as CBOR, which undelete cannot check. Create it again "
           "with kubectl";
  if (!is_marked && !write.path().has_api_server) return nullptr;
  return "The key belongs to Kubernetes, but its value is damaged or has an unknown format";
}

}  // namespace

std::string command_to_read(const std::string& ctl, const std::string& file,
                            const KeyVersion& old) {
  return fmt::format("{} {} {}--rev={} {}{}{}", ctl, read_object(old.value) ? "decode" : "get",
                     file.empty() ? "" : "--file=" + shell_word(file) + ' ', old.revision,
                     old.key.find("/secrets/") != std::string_view::npos ? "--show-secrets " : "",
                     old.key.starts_with('-') ? "-- " : "", shell_word(old.key));
}

DifferentKey DifferentKey::of(const KeyVersion& old, const KeyHistory& history) {
  const auto& part = history.part_of(old.key);
  const auto revision = std::max(old.revision, part.file->log.compact_revision());
  return {old.key, revision,
          command_to_read("etcd-monitor ctl" + monitor_records().flags, part.path,
                          {old.key, old.value, revision})};
}

void UndeletePlan::add(const Candidate& candidate, const KubernetesRoots& roots) {
  using Kind = LeftOutKey::Kind;
  const auto leave_out = [&](Kind kind, const char* reason) {
    left_out.push_back({candidate.key, kind, reason});
  };
  auto object = read_object(candidate.value);
  if (candidate.has_lease)
    return leave_out(Kind::kIntended, "The key had a lease, and would never expire without it");
  if (object && object->is_owned_pod())
    return leave_out(Kind::kIntended, "The pod has an owner, which creates a new one");
  if (object && object->is_terminating && candidate.deleted_at == 0)
    return leave_out(Kind::kIntended, "The object was already being deleted at that revision");
  if (candidate.revision == 0 || (object && object->is_terminating)) {
    return leave_out(Kind::kLost,
                     "The versions from before the deletion were compacted; specify an earlier "
                     "backup with --file");
  }
  PlannedWrite write{{candidate.key, candidate.value, candidate.revision}};
  if (const auto path = roots.path_of(candidate.key); object || !path.prefix.empty())
    write.details =
        std::make_unique<PlannedWrite::Details>(PlannedWrite::Details{std::move(object), path});
  if (const auto* const reason = why_unchecked(write)) return leave_out(Kind::kLost, reason);
  writes.push_back(std::move(write));
}

void UndeletePlan::block(const std::function<std::string(const PlannedWrite&)>& obstacle) {
  std::erase_if(writes, [&](const PlannedWrite& write) {
    auto reason = obstacle(write);
    if (reason.empty()) return false;
    left_out.push_back({write.entry.key, LeftOutKey::Kind::kBlocked, std::move(reason)});
    return true;
  });
}

void UndeletePlan::finish() {
  if (!has_kubernetes_objects()) return;
  const auto levels = levels_of(writes);
  std::vector<std::size_t> order(writes.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&levels](std::size_t i) { return levels[i]; });
  std::vector<PlannedWrite> ordered;
  ordered.reserve(writes.size());
  for (const auto i : order) ordered.push_back(std::move(writes[i]));
  writes = std::move(ordered);

  if (const auto orphans = std::ranges::count(levels, kUnknownOwnerLevel); orphans > 0) {
    notes.push_back(
        fmt::format("Objects that are restored without their owner: {}. If the owner no longer "
                    "exists, Kubernetes deletes them again.",
                    orphans));
  }
  if (const auto encrypted = std::ranges::count(levels, kEncryptedLevel); encrypted > 0) {
    notes.push_back(fmt::format(
        "Encrypted objects: {}. Their owners and deletion timestamps cannot be checked.",
        encrypted));
  }
  notes.emplace_back(
      "Not recoverable: the data in volumes with the reclaim policy Delete, and anything outside "
      "the cluster, such as load balancers.");
}

std::size_t UndeletePlan::count(LeftOutKey::Kind kind) const {
  return static_cast<std::size_t>(std::ranges::count(left_out, kind, &LeftOutKey::kind));
}

bool UndeletePlan::has_kubernetes_objects() const {
  return std::ranges::any_of(writes, &PlannedWrite::is_kubernetes);
}

std::string key_count(std::size_t keys) {
  return fmt::format("{} key{}", keys, keys == 1 ? "" : "s");
}

std::vector<std::string> describe(const UndeletePlan& plan, std::size_t max_keys) {
  std::vector<std::string> lines;
  if (!plan.writes.empty())
    lines.push_back(fmt::format("Will write {}:", key_count(plan.writes.size())));
  append_limited(lines, plan.writes.size(), max_keys, [&plan](std::size_t i) {
    const auto& entry = plan.writes[i].entry;
    return fmt::format("{}  {}, from revision {}", go_quoted(entry.key),
                       human_bytes(entry.value.size()), entry.revision);
  });
  std::map<std::string_view, std::vector<std::string_view>> by_reason;
  for (const auto& each : plan.left_out) by_reason[each.reason].push_back(each.key);
  for (const auto& group : by_reason) {
    const auto& keys = group.second;
    lines.push_back(fmt::format("Will not write {}. {}:", key_count(keys.size()), group.first));
    append_limited(lines, keys.size(), max_keys,
                   [&keys](std::size_t i) { return go_quoted(keys[i]); });
  }
  if (plan.existing > 0)
    lines.push_back(fmt::format("Will not overwrite {} in the cluster.", key_count(plan.existing)));
  if (!plan.different.empty()) {
    lines.push_back(fmt::format("The value differs for {}. These commands print the old values:",
                                key_count(plan.different.size())));
    for (const auto& each : plan.different) lines.push_back("  " + each.command);
    lines.emplace_back(
        "To restore an old value, even an encrypted one, delete the key or object. Then undelete "
        "the key with the same --file and --rev.");
  }
  lines.insert(lines.end(), plan.notes.begin(), plan.notes.end());
  return lines;
}

}  // namespace etcdmon::ctl
