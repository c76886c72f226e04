#include "recovery/undo/revert_plan.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/go_text.hpp"
#include "base/key_argument.hpp"
#include "base/shell_word.hpp"
#include "base/stable_hash.hpp"
#include "base/units.hpp"
#include "etcd/redact.hpp"
#include "recovery/history/saved_history.hpp"
#include "recovery/undo/value_difference.hpp"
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

bool is_secret_value(std::string_view key, std::string_view value) {
  wire::KeyValue stored;
  stored.set_key(std::string(key));
  stored.set_value(std::string(value));
  return etcd::is_secret(stored);
}

std::string command_to_print(const KeyEntry& then, const RevertOptions& options) {
  return fmt::format("{} {} --at=r{}{}{} {}", options.ctl,
                     read_object(then.value) ? "decode" : "get", options.revision,
                     options.history_flag, whole_json_of(then.value) ? " --manifest" : "",
                     key_argument(then.key));
}

std::string undelete_of(const KeyEntry& then, const RevertOptions& options) {
  return fmt::format("{} undelete --rev={}{}{} {}", options.ctl, options.revision,
                     options.history_flag, options.source_flags, key_argument(then.key));
}

LeftOutKey advice_for_deleted(const KeyEntry& then, const RevertOptions& options) {
  return {then.key, LeftOutKey::Kind::kBlocked,
          "The Kubernetes object was deleted. These commands check it and restore it",
          undelete_of(then, options)};
}

// nullptr: the object can be deleted, and undelete will accept its old value.
const char* risk_of_deletion(const KeyEntry& then, const KeyEntry& now, const ObjectPath& path,
                             const RevertOptions& options) {
  if (path.resource() != "secrets" && path.resource() != "configmaps")
    return "Kubernetes would also delete what depends on it";
  if (!options.history_flag.empty()) return "the restore may have replaced it with another object";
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
  ChangedObject object{.old = {then.key, then.value, then.revision},
                       .manifest = manifest_of(then.value).value_or("null"),
                       .is_secret = is_secret_value(then.key, then.value)};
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
  // The files may have the values of a Secret.
  if (!object.files.empty()) object.command += " && rm";
  for (const auto& file : object.files) object.command += " " + shell_word(file.first.string());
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

void add_patch(const KeyEntry& then, const KeyEntry& now, ObjectPatch patch,
               const RevertOptions& options, RevertPlan& plan) {
  if (!patch.fields.empty()) {
    plan.objects.push_back(changed_object(then, now, std::move(patch), options));
  } else if (patch.kept.empty()) {
    ++plan.unchanged;
  } else if (std::ranges::count(patch.kept, kChangedAgain, &KeptField::reason) > 0) {
    plan.changed_again.push_back({now.key, now.revision});
  } else {
    plan.left_out.push_back(advice_without_patch(then, patch, options));
  }
}

// Controllers change most objects again, so the fields are compared one by one.
void add_object_changed_again(const KeyEntry& then, const KeyEntry& end, const KeyEntry& now,
                              const RevertOptions& options, RevertPlan& plan) {
  std::optional<ObjectPatch> patch;
  if (end.create_revision == now.create_revision && !is_terminating_object(now.value)) {
    patch = patch_to_revert(then.value, now.value, now.revision,
                            options.is_autoscaled && options.is_autoscaled(now), end.value);
  }
  if (patch) return add_patch(then, now, *std::move(patch), options, plan);
  plan.changed_again.push_back({now.key, now.revision});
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
  if (patch) return add_patch(then, *now, *std::move(patch), options, plan);
  left_out.push_back({then.key, Kind::kBlocked,
                      "The Kubernetes object has changed, but its versions cannot be fully "
                      "decoded and compared. Use `kubectl edit`; these commands print the old one",
                      command_to_print(then, options)});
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
    plan.replaced.push_back({now.key, now.value, now.revision});
    plan.writes.push_back({.entry = {.key = now.key},
                           .seen_revision = now.revision,
                           .action = PlannedWrite::Action::kDelete});
  }
}

/// Goes through the keys of one state in order.
class StateCursor {
 public:
  /// `log`: nullptr for a state without keys.
  static Result<StateCursor> of(const JoinedLog* log, const KeySet& keys) {
    StateCursor cursor;
    cursor.log_ = log;
    if (log == nullptr) return cursor;
    ETCDMON_TRY(cursor.positions_, log->keys_at(keys.range, 0));
    const auto key_at = [log](JoinedLog::Position each) { return log->at(each).key; };
    if (keys.filter)
      std::erase_if(cursor.positions_, [&](auto each) { return !keys.filter(key_at(each)); });
    std::ranges::sort(cursor.positions_, std::greater(), key_at);
    return cursor;
  }

  /// Empty at the end.
  std::string_view next_key() const {
    return positions_.empty() ? std::string_view() : log_->at(positions_.back()).key;
  }

  /// nullptr: the next key is another one. The entry is valid until the next call.
  const KeyEntry* take(std::string_view key) {
    if (next_key() != key) return nullptr;
    taken_ = log_->at(positions_.back());
    positions_.pop_back();
    return &taken_;
  }

 private:
  const JoinedLog* log_ = nullptr;
  std::vector<JoinedLog::Position> positions_;  ///< the next one is last
  KeyEntry taken_;
};

/// What the other objects of the cluster say about one that is to be reverted. Each resource is
/// read once, when it is first needed. If it cannot be read, the answer is no.
class Surroundings {
 public:
  Surroundings(const JoinedLog& now, const KubernetesRoots& roots, const KeySet& reverted,
               std::int64_t since)
      : now_(now), roots_(roots), reverted_(reverted), since_(since) {}

  bool is_key_in_use(const KeyEntry& old) {
    // The user may delete all objects that have changed at once, so those prove nothing.
    const auto encryption = [this](const KeyEntry& each) {
      const bool stays = each.revision <= since_ || !reverted_.has(each.key);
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
  const KeySet& reverted_;
  std::int64_t since_;
  FactsByPrefix encryptions_;
  FactsByPrefix scale_targets_;
};

// A long string, such as a file in a ConfigMap, is compared as a value of its own.
std::string difference_of_field(const RevertedField& field) {
  constexpr std::size_t kLongest = 100;
  if (std::max(field.now.size(), field.then.size()) <= kLongest) {
    return fmt::format(" {} -> {}", field.now.empty() ? "not set" : field.now,
                       field.then.empty() ? "not set" : field.then);
  }
  const auto content = [](const std::string& text) -> std::optional<std::string> {
    if (text.empty()) return std::nullopt;
    return text.starts_with('"') ? nlohmann::json::parse(text).get<std::string>() : text;
  };
  const auto lines = describe_value_change(content(field.now), content(field.then));
  return fmt::format("\n    {}", fmt::join(lines, "\n    "));
}

// One command restores a namespace or definition with all its objects, in the right order.
void advise_undelete_of_parent(const KeyTarget& target, const RevertOptions& options,
                               RevertPlan& plan) {
  const auto parent = std::ranges::find(plan.left_out, target.parent, &LeftOutKey::key);
  const KeyEntry entry{.key = target.parent};
  if (parent == plan.left_out.end() || parent->command != undelete_of(entry, options)) return;
  const auto reason = parent->reason;
  for (auto& each : plan.left_out)
    if (each.reason == reason) each.command = undelete_of({.key = target.word}, options);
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

bool have_same_content(const KeyEntry* one, const KeyEntry* other) {
  if (one == nullptr || other == nullptr) return one == other;
  return one->lease == other->lease && one->value == other->value;
}

void RevertPlan::add(const KeyEntry* then, const KeyEntry* now, const KubernetesRoots& roots,
                     const RevertOptions& options) {
  const bool is_object = belongs_to_kubernetes(then, roots) || belongs_to_kubernetes(now, roots);
  if (then == nullptr) return add_newer(*now, is_object, options, *this);
  const bool has_same_lease = now != nullptr && now->lease == then->lease;
  if (have_same_content(then, now)) {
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
  if (now != nullptr) replaced.push_back({now->key, now->value, now->revision});
  writes.push_back({.entry = {then->key, then->value, then->revision},
                    .seen_revision = now == nullptr ? 0 : now->revision,
                    .action = then->lease != 0 ? PlannedWrite::Action::kPutKeepingLease
                                               : PlannedWrite::Action::kPut});
}

void RevertPlan::add_for_period(const KeyEntry* then, const KeyEntry* end, const KeyEntry* now,
                                const KubernetesRoots& roots, const RevertOptions& options) {
  if (have_same_content(then, end)) return;
  // This is also how a second run finds the keys of an interrupted one.
  if (have_same_content(then, now)) {
    ++unchanged;
    return;
  }
  const auto key = (then != nullptr ? then : end)->key;
  // Values decide, not revisions, so that two accidents can be undone one after the other.
  bool is_as_left = have_same_content(end, now);
  if (is_as_left && end == nullptr && options.was_written_later)
    is_as_left = !options.was_written_later(key);
  const bool is_object = belongs_to_kubernetes(then, roots);
  const bool was_being_deleted =
      is_object && end != nullptr && now == nullptr && is_terminating_object(end->value);
  const bool stays_anyway = then == nullptr ? !options.deletes_newer
                                            : is_object && why_not_reverted(*then, now) != nullptr;
  if (is_as_left || was_being_deleted || stays_anyway) return add(then, now, roots, options);
  if (is_object && end != nullptr && now != nullptr)
    return add_object_changed_again(*then, *end, *now, options, *this);
  changed_again.push_back({key, now == nullptr ? 0 : now->revision});
}

bool RevertPlan::has_keys() const {
  return !writes.empty() || !left_out.empty() || !objects.empty() || !newer.empty() ||
         !changed_again.empty() || unchanged > 0;
}

std::size_t RevertPlan::unreverted() const {
  return objects.size() + static_cast<std::size_t>(std::ranges::count(
                              left_out, LeftOutKey::Kind::kBlocked, &LeftOutKey::kind));
}

std::vector<std::string> RevertPlan::difference_of(const PlannedWrite& write,
                                                   bool shows_secrets) const {
  const auto key = write.entry.key;
  std::optional<std::string_view> from;
  std::optional<std::string_view> to;
  const auto present = std::ranges::lower_bound(replaced, key, {}, &KeyVersion::key);
  if (present != replaced.end() && present->key == key) from = present->value;
  if (write.action != PlannedWrite::Action::kDelete) to = write.entry.value;
  if (!shows_secrets &&
      (is_secret_value(key, from.value_or("")) || is_secret_value(key, to.value_or(""))))
    return {"a Secret: --show-secrets prints the values"};
  return describe_value_change(from, to);
}

Result<RevertPlan> plan_revert(const RevertStates& states, const KeyTarget& target,
                               RevertOptions options) {
  const auto keys = target.keys();
  Surroundings surroundings(states.now, target.roots, keys, options.revision);
  options.is_key_in_use = [&](const KeyEntry& old) { return surroundings.is_key_in_use(old); };
  options.is_autoscaled = [&](const KeyEntry& each) { return surroundings.is_autoscaled(each); };
  ETCDMON_TRY(auto then, StateCursor::of(&states.then, keys));
  ETCDMON_TRY(auto end, StateCursor::of(states.end, keys));
  ETCDMON_TRY(auto now, StateCursor::of(&states.now, keys));
  RevertPlan plan;
  for (;;) {
    std::string_view key;
    for (const auto next : {then.next_key(), end.next_key(), now.next_key()})
      if (key.empty() || (!next.empty() && next < key)) key = next;
    if (key.empty()) break;
    if (states.end == nullptr) {
      plan.add(then.take(key), now.take(key), target.roots, options);
    } else {
      plan.add_for_period(then.take(key), end.take(key), now.take(key), target.roots, options);
    }
  }
  advise_undelete_of_parent(target, options, plan);
  return plan;
}

std::vector<std::string> describe(const RevertPlan& plan, std::string_view target,
                                  std::size_t max_keys, bool shows_secrets) {
  std::vector<std::string> lines;
  if (!plan.writes.empty())
    lines.push_back(fmt::format("Will change {}:", key_count(plan.writes.size())));
  append_limited(lines, plan.writes.size(), max_keys, [&](std::size_t i) {
    auto text = line_of_write(plan.writes[i]);
    for (const auto& line : plan.difference_of(plan.writes[i], shows_secrets))
      text += "\n      " + line;
    return text;
  });
  append_folders(lines, plan.writes, target, max_keys);
  if (plan.lose_lease > 0) {
    lines.push_back(
        fmt::format("Will detach {} from a lease, since the old value did not have one.",
                    key_count(plan.lose_lease)));
  }
  if (!plan.changed_again.empty()) {
    lines.push_back(fmt::format("Will keep {} that changed again after {}:",
                                key_count(plan.changed_again.size()), plan.undone));
  }
  append_limited(lines, plan.changed_again.size(), max_keys, [&plan](std::size_t i) {
    const auto& [key, revision] = plan.changed_again[i];
    return fmt::format("{}  {}", go_quoted(key),
                       revision == 0 ? "deleted" : fmt::format("at revision {}", revision));
  });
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
                        : fmt::format("  {}:{}", each.name, difference_of_field(each)));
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
