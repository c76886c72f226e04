#include "recovery/undo/revert_plan.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/go_text.hpp"
#include "base/key_argument.hpp"
#include "base/shell_word.hpp"
#include "base/stable_hash.hpp"
#include "base/units.hpp"
#include "etcd/redact.hpp"
#include "recovery/history/saved_snapshots.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

namespace {

using snapshot::KeyEntry;

bool belongs_to_kubernetes(const KeyEntry* entry, const KubernetesRoots& roots) {
  if (entry == nullptr) return false;
  const auto path = roots.path_of(entry->key);
  return has_kubernetes_mark(entry->value) ||
         (!path.prefix.empty() && (path.has_api_server || read_object(entry->value)));
}

std::string command_to_print(const KeyEntry& then, const RevertOptions& options) {
  const auto& time = options.time_before_restore;
  return fmt::format("{} {} --at={}{} {}", options.ctl, read_object(then.value) ? "decode" : "get",
                     time.empty() ? fmt::format("r{}", options.revision) : time,
                     whole_json_of(then.value) ? " --manifest" : "", key_argument(then.key));
}

std::string undelete_of(const KeyEntry& then, const RevertOptions& options) {
  return fmt::format("{} undelete --rev={}{} {}", options.ctl, options.revision,
                     options.source_flags, key_argument(then.key));
}

LeftOutKey advice_for_deleted(const KeyEntry& then, const RevertOptions& options) {
  if (!options.time_before_restore.empty()) {
    return {then.key, LeftOutKey::Kind::kBlocked,
            "The old Kubernetes object is from before a restore, so undelete cannot check it. "
            "These commands print it",
            command_to_print(then, options)};
  }
  return {then.key, LeftOutKey::Kind::kBlocked,
          "The Kubernetes object was deleted. These commands check it and restore it",
          undelete_of(then, options)};
}

// nullptr: the object can be deleted, and undelete will accept its old value.
const char* risk_of_deletion(const KeyEntry& then, const KeyEntry& now, const ObjectPath& path,
                             const RevertOptions& options) {
  if (path.resource() != "secrets" && path.resource() != "configmaps")
    return "Kubernetes would also delete what depends on it";
  if (!options.time_before_restore.empty())
    return "undelete cannot read values from before a restore";
  if (then.create_revision != now.create_revision)
    return "it was created again, so the owner of the old one may be gone";
  if (encryption_of(then.value).starts_with("kms:v1:") || !options.is_key_in_use ||
      !options.is_key_in_use(then))
    return "the API server may no longer have the old encryption key";
  return nullptr;
}

// Only the API server can decrypt a value, and only under its own key, so there is no patch.
LeftOutKey advice_for_encrypted(const KeyEntry& then, const KeyEntry& now, const ObjectPath& path,
                                const RevertOptions& options) {
  constexpr std::string_view kProblem =
      "The Kubernetes object has changed, but its old value is encrypted";
  if (const auto* const risk = risk_of_deletion(then, now, path, options)) {
    return {then.key, LeftOutKey::Kind::kBlocked,
            fmt::format("{}. Do not delete it: {}. To read the old value, restore a backup to a "
                        "test cluster that has the encryption keys of that time",
                        kProblem, risk)};
  }
  return {then.key, LeftOutKey::Kind::kBlocked,
          fmt::format("{}. Its encryption key is still in use. To restore that value, delete the "
                      "object with `kubectl delete --cascade=orphan`, and then run",
                      kProblem),
          undelete_of(then, options)};
}

LeftOutKey advice_without_patch(const KeyEntry& then, const ObjectPatch& patch,
                                const RevertOptions& options) {
  std::vector<std::string> obstacles;
  for (const auto& each : patch.kept)
    if (each.is_obstacle) obstacles.push_back(fmt::format("{} ({})", each.name, each.reason));
  if (obstacles.empty()) {
    std::vector<std::string_view> names;
    for (const auto& each : patch.kept) names.emplace_back(each.name);
    return {
        then.key, LeftOutKey::Kind::kIntended,
        fmt::format("The Kubernetes object differs only in fields that controllers maintain ({})",
                    fmt::join(names, ", "))};
  }
  return {
      then.key, LeftOutKey::Kind::kBlocked,
      fmt::format("The Kubernetes object cannot be reverted because of {}. These commands "
                  "print the old manifest, from which you can create an object with another name",
                  fmt::join(obstacles, ", ")),
      command_to_print(then, options)};
}

ChangedObject changed_object(const KeyEntry& then, const KeyEntry& now, ObjectPatch patch,
                             const RevertOptions& options) {
  // A longer line is hard to paste. A terminal without line editing cuts it at 4 KiB.
  constexpr std::size_t kLongestInlinePatch = 1800;
  wire::KeyValue stored;
  stored.set_key(std::string(then.key));
  stored.set_value(std::string(then.value));
  ChangedObject object{.old = {then.key, then.value, then.revision},
                       .manifest = manifest_of(then.value).value_or("null"),
                       .is_secret = etcd::is_secret(stored)};
  const auto command = [&](std::string_view name, std::string text, bool is_secret) {
    const auto start =
        fmt::format("kubectl patch {} --type=json {}", patch.arguments, field_manager_flag());
    if (!is_secret && text.size() <= kLongestInlinePatch) return start + " -p " + shell_word(text);
    const auto path = options.patch_directory /
                      patch_file_name(fmt::format("{}-r{}-r{}-{}", stable_hash(then.key),
                                                  now.revision, then.revision, name));
    object.files.emplace(path, std::move(text));
    return start + " --patch-file=" + shell_word(path.string());
  };
  object.command = command("values", std::exchange(patch.values, {}), object.is_secret);
  if (!patch.ownership.empty())
    object.command += " && " + command("managers", std::exchange(patch.ownership, {}), false);
  object.patch = std::move(patch);
  return object;
}

// nullptr: the object may be reverted. `now`: nullptr if it was deleted.
const char* why_not_reverted(const KeyEntry& then, const KeyEntry* now) {
  const auto old = read_object(then.value);
  const bool is_maintained = old && (old->is_owned_pod() || old->kind == "RangeAllocation" ||
                                     (old->kind == "Lease" && now != nullptr));
  if (then.lease != 0 || is_maintained) return "Kubernetes maintains the object itself";
  if (now != nullptr && then.key.find("/sh.helm.release.v1.") != std::string_view::npos)
    return "The object is Helm's record of a release: use `helm rollback`";
  return nullptr;
}

void add_object(const KeyEntry& then, const KeyEntry* now, const KubernetesRoots& roots,
                const RevertOptions& options, RevertPlan& plan) {
  using Kind = LeftOutKey::Kind;
  auto& left_out = plan.left_out;
  if (const auto* const reason = why_not_reverted(then, now))
    return left_out.push_back({then.key, Kind::kIntended, reason});
  if (now == nullptr) return left_out.push_back(advice_for_deleted(then, options));
  if (!encryption_of(then.value).empty())
    return left_out.push_back(advice_for_encrypted(then, *now, roots.path_of(then.key), options));
  if (is_terminating_object(now->value) && !is_terminating_object(then.value)) {
    return left_out.push_back({then.key, Kind::kBlocked,
                               "The Kubernetes object is terminating, which cannot be cancelled: "
                               "run the command again when it is gone"});
  }
  auto patch = patch_to_revert(then.value, now->value, now->revision,
                               options.is_autoscaled && options.is_autoscaled(*now));
  if (!patch) {
    left_out.push_back(
        {then.key, Kind::kBlocked,
         "The Kubernetes object has changed, but its versions cannot be fully "
         "decoded and compared. Use `kubectl edit`; these commands print the old one",
         command_to_print(then, options)});
  } else if (!patch->fields.empty()) {
    plan.objects.push_back(changed_object(then, *now, *std::move(patch), options));
  } else if (patch->kept.empty()) {
    ++plan.unchanged;
  } else {
    left_out.push_back(advice_without_patch(then, *patch, options));
  }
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
        {now.key, Kind::kBlocked,
         "The Kubernetes object is newer, but revert does not delete objects: Kubernetes would "
         "also delete what depends on them, such as the data in volumes"});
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

/// What the other objects of the cluster say about one that is to be reverted. Each resource is
/// read once, when it is first needed. If it cannot be read, the answer is no.
class Surroundings {
 public:
  Surroundings(const JoinedLog& now, const KubernetesRoots& roots, const etcd::KeyRange& reverted,
               std::int64_t since)
      : now_(now), roots_(roots), reverted_(reverted), since_(since) {}

  bool is_key_in_use(const KeyEntry& old) {
    // The user may delete all objects that have changed at once, so those prove nothing.
    const auto encryption = [this](const KeyEntry& each) {
      const bool stays = each.revision <= since_ || !range_has(reverted_, each.key);
      return stays ? encryption_of(each.value) : std::string();
    };
    return facts(encryptions_, std::string(roots_.path_of(old.key).prefix), encryption)
        .contains(encryption_of(old.value));
  }

  bool is_autoscaled(const KeyEntry& now) {
    const auto object = read_object(now.value);
    const auto path = roots_.path_of(now.key);
    if (!object || path.name_space.empty()) return false;
    const auto name = fmt::format("{}{}", object->kind, now.key.substr(now.key.rfind('/')));
    const auto target = [](const KeyEntry& each) {
      return read_object(each.value).value_or(StoredObject()).scale_target;
    };
    return std::ranges::any_of(resource_prefixes_below(path.root, "horizontalpodautoscalers"),
                               [&](const std::string& prefix) {
                                 return facts(scale_targets_,
                                              fmt::format("{}{}/", prefix, path.name_space), target)
                                     .contains(name);
                               });
  }

 private:
  using FactsByPrefix = std::map<std::string, std::set<std::string>>;

  const std::set<std::string>& facts(FactsByPrefix& known, const std::string& prefix,
                                     const std::function<std::string(const KeyEntry&)>& fact_of) {
    const auto [found, is_new] = known.try_emplace(prefix);
    if (!is_new) return found->second;
    if (const auto keys = now_.keys_at(etcd::KeyRange::prefix(prefix), 0))
      for (const auto position : *keys) found->second.insert(fact_of(now_.at(position)));
    return found->second;
  }

  const JoinedLog& now_;
  const KubernetesRoots& roots_;
  const etcd::KeyRange& reverted_;
  std::int64_t since_;
  FactsByPrefix encryptions_;
  FactsByPrefix scale_targets_;
};

std::string shortened_value(const std::string& json) {
  constexpr std::size_t kLongest = 100;
  if (json.empty()) return "not set";
  if (json.size() <= kLongest) return json;
  return fmt::format("{}... ({})", json.substr(0, kLongest), human_bytes(json.size()));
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
  if (is_object) return add_object(*then, now, roots, options, *this);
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
                               RevertOptions options) {
  Surroundings surroundings(now, roots, range, options.revision);
  options.is_key_in_use = [&](const KeyEntry& old) { return surroundings.is_key_in_use(old); };
  options.is_autoscaled = [&](const KeyEntry& each) { return surroundings.is_autoscaled(each); };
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

std::vector<std::string> describe(const RevertPlan& plan, std::string_view target,
                                  std::size_t max_keys) {
  std::vector<std::string> lines;
  if (!plan.writes.empty())
    lines.push_back(fmt::format("Will change {}:", key_count(plan.writes.size())));
  append_limited(lines, plan.writes.size(), max_keys,
                 [&plan](std::size_t i) { return line_of_write(plan.writes[i]); });
  append_folders(lines, plan.writes, target, max_keys);
  if (plan.lose_lease > 0) {
    lines.push_back(
        fmt::format("Will detach {} from a lease, since the old value did not have one.",
                    key_count(plan.lose_lease)));
  }
  append_left_out(lines, plan.left_out, max_keys);
  if (!plan.newer.empty()) {
    lines.push_back(fmt::format(
        "Will keep {} created since then. --delete-newer deletes plain keys without a lease:",
        key_count(plan.newer.size())));
  }
  append_limited(lines, plan.newer.size(), max_keys,
                 [&plan](std::size_t i) { return go_quoted(plan.newer[i]); });
  if (plan.unchanged > 0) lines.push_back(fmt::format("Unchanged: {}.", key_count(plan.unchanged)));
  return lines;
}

std::vector<std::string> describe(const ChangedObject& object, bool shows_secrets) {
  const bool hides = object.is_secret && !shows_secrets;
  std::vector lines{fmt::format(
      "Will not write {}, because only the API server may change a Kubernetes object. To revert{}:",
      go_quoted(object.old.key), hides ? " (--show-secrets prints the values)" : "")};
  for (const auto& each : object.patch.fields) {
    lines.push_back(hides || each.name.ends_with(kLastAppliedAnnotation)
                        ? "  " + each.name
                        : fmt::format("  {}: {} -> {}", each.name, shortened_value(each.now),
                                      shortened_value(each.then)));
  }
  if (!object.patch.kept.empty())
    lines.emplace_back("These fields differ too, but stay as they are:");
  for (const auto& each : object.patch.kept)
    lines.push_back(fmt::format("  {}: {}", each.name, each.reason));
  lines.insert(lines.end(), object.patch.notes.begin(), object.patch.notes.end());
  lines.push_back(
      "This command reverts the object. If the object has changed again, Kubernetes rejects it; "
      "then run revert again:\n  " +
      object.command);
  return lines;
}

}  // namespace etcdmon::recovery
