#include "recovery/undo/undelete_plan.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "base/key_argument.hpp"
#include "base/shell_word.hpp"
#include "base/units.hpp"

namespace etcdmon::recovery {

namespace {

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

constexpr std::size_t kListedFolders = 50;
constexpr std::size_t kMaxFolderDepth = 8;

// A folder ends with the last of the first `depth` slashes from `start` on, or else before `start`.
std::map<std::string_view, std::size_t> count_by_folder(const std::vector<PlannedWrite>& writes,
                                                        std::size_t start, std::size_t depth) {
  std::map<std::string_view, std::size_t> folders;
  for (const auto& write : writes) {
    const auto key = write.entry.key;
    auto end = key.find('/', start);
    for (std::size_t level = 1; level < depth && end != std::string_view::npos; ++level)
      end = key.find('/', end + 1);
    ++folders[key.substr(0, key.rfind('/', end) + 1)];
  }
  return folders;
}

}  // namespace

std::string command_to_read(const PrintedCommands& commands, const ValueSource& source,
                            const KeyVersion& old) {
  auto where = fmt::format("{}{}", source.is_change_log ? "--at=r" : "--rev=",
                           std::max(old.revision, source.compact_revision));
  if (!source.file.empty()) where.insert(0, "--file=" + shell_word(source.file) + ' ');
  if (source.is_change_log) where += commands.history_flag;
  return fmt::format("{} {} {} {}{}", source.file.empty() ? commands.ctl : commands.ctl_for_files,
                     read_object(old.value) ? "decode" : "get", where,
                     old.key.find("/secrets/") != std::string_view::npos ? "--show-secrets " : "",
                     key_argument(old.key));
}

std::string command_to_undelete(const KeyHistory& history, const KeyVersion& old) {
  const auto source = history.source_of(old.key);
  return fmt::format("{} undelete {} {}--rev={}{}{}", history.commands.ctl, key_argument(old.key),
                     source.file.empty() ? "" : "--file=" + shell_word(source.file) + ' ',
                     std::max(old.revision, source.compact_revision),
                     source.file.empty() ? history.commands.history_flag : "",
                     history.commands.cluster_flag);
}

DifferentKey DifferentKey::of(const KeyVersion& old, const KeyHistory& history) {
  const auto source = history.source_of(old.key);
  return {old.key, std::max(old.revision, source.compact_revision),
          command_to_read(history.commands, source, old)};
}

void UndeletePlan::add(const Candidate& candidate, const KubernetesRoots& roots,
                       ObjectCache* objects) {
  using Kind = LeftOutKey::Kind;
  auto object = objects != nullptr ? objects->of(candidate.value, candidate.revision)
                                   : read_object(candidate.value);
  const auto leave_out = [&, uid = object ? object->uid : std::string()](Kind kind,
                                                                         const char* reason) {
    left_out.push_back({candidate.key, kind, reason});
    if (!uid.empty()) absent_uids.emplace(uid, kind);
  };
  if (candidate.has_lease)
    return leave_out(Kind::kIntended, "The key had a lease, and would never expire without it");
  if (object && object->is_owned_pod())
    return leave_out(Kind::kIntended, "The pod has an owner, which creates a new one");
  if (object && object->is_ip_address() && candidate.deleted_at != 0)
    return leave_out(Kind::kIntended, "Kubernetes creates the IPAddress of a Service itself");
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

void UndeletePlan::compare(const Candidate& candidate, std::string_view live,
                           const KeyHistory& history) {
  const bool differs = candidate.revision != 0 && candidate.value != live;
  const auto old = differs ? read_object(candidate.value) : std::nullopt;
  const auto now = old ? read_object(live) : std::nullopt;
  if (now && now->uid != old->uid) {
    absent_uids.emplace(
        old->uid, old->is_owned_pod() ? LeftOutKey::Kind::kIntended : LeftOutKey::Kind::kBlocked);
  } else if (now && now->is_terminating && !old->is_terminating && !old->is_owned_pod()) {
    absent_uids.emplace(old->uid, LeftOutKey::Kind::kBlocked);
    left_out.push_back({candidate.key, LeftOutKey::Kind::kBlocked,
                        "The object is still terminating: run the command again when it is gone"});
    --existing;
    return;
  }
  if (differs) different.push_back(DifferentKey::of(candidate, history));
}

void UndeletePlan::block(const std::function<std::string(const PlannedWrite&)>& obstacle) {
  std::erase_if(writes, [&](const PlannedWrite& write) {
    auto reason = obstacle(write);
    if (reason.empty()) return false;
    left_out.push_back({write.entry.key, LeftOutKey::Kind::kBlocked, std::move(reason)});
    if (write.object()) absent_uids.emplace(write.object()->uid, LeftOutKey::Kind::kBlocked);
    return true;
  });
}

void UndeletePlan::leave_out_orphans(const KeyHistory& history) {
  using Kind = LeftOutKey::Kind;
  const auto leave_out = [&](const PlannedWrite& write) {
    const auto* const object = write.object();
    if (!object || object->owners.empty()) return false;
    auto kind = Kind::kIntended;
    for (const auto& uid : object->owners) {
      const auto owner = absent_uids.find(uid);
      if (owner == absent_uids.end()) return false;
      if (owner->second != Kind::kIntended) kind = Kind::kBlocked;
    }
    absent_uids.emplace(object->uid, kind);
    if (kind == Kind::kIntended) {
      left_out.push_back({write.entry.key, kind, "The object's owner is not restored either"});
    } else {
      left_out.push_back(
          {write.entry.key, kind,
           "The owner cannot be restored or was created again with another UID, so Kubernetes "
           "would delete the object again. These commands print the old values",
           DifferentKey::of(write.entry, history).command});
    }
    return true;
  };
  for (bool changed = true; changed;) changed = std::erase_if(writes, leave_out) > 0;
}

void UndeletePlan::note_external_data() {
  bool has_volumes = false;
  bool has_balancers = false;
  for (const auto& write : writes) {
    if (!write.is_kubernetes()) continue;
    const auto resource = write.path().resource();
    const auto is_node_port = [](const std::string& each) { return each.starts_with("node port"); };
    const bool may_be_exposed =
        !write.object() || std::ranges::any_of(write.object()->allocations, is_node_port);
    has_volumes = has_volumes || resource.starts_with("persistentvolume");
    has_balancers =
        has_balancers || resource == "ingresses" || (resource == "services" && may_be_exposed);
  }
  if (has_volumes)
    notes.emplace_back("Not recoverable: the data in volumes with the reclaim policy Delete.");
  if (has_balancers)
    notes.emplace_back("Load balancers are created again, and may get other addresses.");
}

std::chrono::seconds UndeletePlan::total_pause() const {
  std::chrono::seconds total{};
  for (const auto& each : pauses) total += each.second;
  return total;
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

void append_limited(std::vector<std::string>& lines, std::size_t count, std::size_t max_keys,
                    const std::function<std::string(std::size_t)>& line) {
  for (std::size_t i = 0; i < std::min(count, max_keys); ++i) lines.push_back("  " + line(i));
  if (count > max_keys)
    lines.push_back(fmt::format("  and {} more; --dry-run lists all", count - max_keys));
}

void append_left_out(std::vector<std::string>& lines, const std::vector<LeftOutKey>& left_out,
                     std::size_t max_keys, std::string_view verb) {
  std::map<std::string_view, std::vector<const LeftOutKey*>> by_reason;
  for (const auto& each : left_out) by_reason[each.reason].push_back(&each);
  for (const auto& group : by_reason) {
    auto keys = group.second;
    lines.push_back(fmt::format("{} {}. {}:", verb, key_count(keys.size()), group.first));
    const auto share_command = [](const LeftOutKey* a, const LeftOutKey* b) {
      return !a->command.empty() && a->command == b->command;
    };
    keys.erase(std::unique(keys.begin(), keys.end(), share_command), keys.end());
    append_limited(lines, keys.size(), max_keys, [&keys](std::size_t i) {
      return keys[i]->command.empty() ? go_quoted(keys[i]->key) : keys[i]->command;
    });
  }
}

void append_folders(std::vector<std::string>& lines, const std::vector<PlannedWrite>& writes,
                    std::string_view target, std::size_t max_keys) {
  if (writes.size() <= max_keys) return;
  auto common = writes.front().entry.key;
  for (const auto& write : writes) {
    const auto end = std::ranges::mismatch(common, write.entry.key).in1;
    common = common.substr(0, static_cast<std::size_t>(end - common.begin()));
  }
  // The first level tells "/shop/" from "/shop2/", so it is never cut short.
  const auto start =
      !target.empty() && common.starts_with(target) ? target.size() - 1 : common.size();
  auto folders = count_by_folder(writes, start, 1);
  for (std::size_t depth = 2; depth <= kMaxFolderDepth; ++depth) {
    auto deeper = count_by_folder(writes, start, depth);
    if (deeper.size() > kListedFolders || deeper == folders) break;
    folders = std::move(deeper);
  }
  lines.emplace_back("They are in these folders:");
  for (const auto& [folder, count] : folders) {
    lines.push_back(fmt::format("  {}  {}", folder.empty() ? "(no folder)" : go_quoted(folder),
                                key_count(count)));
  }
}

std::vector<std::string> describe(const UndeletePlan& plan, std::string_view target,
                                  PlanStage stage, std::size_t max_keys) {
  if (stage == PlanStage::kDryRun) max_keys = std::numeric_limits<std::size_t>::max();
  const bool is_done = stage == PlanStage::kResult;
  std::vector<std::string> lines;
  if (!plan.writes.empty() && !is_done)
    lines.push_back(fmt::format("Will write {}:", key_count(plan.writes.size())));
  append_limited(lines, plan.writes.size(), max_keys, [&plan](std::size_t i) {
    const auto& entry = plan.writes[i].entry;
    return fmt::format("{}  {}, from revision {}", go_quoted(entry.key),
                       human_bytes(entry.value.size()), entry.revision);
  });
  append_folders(lines, plan.writes, target, max_keys);
  std::vector<LeftOutKey> listed;
  std::map<std::string_view, std::size_t> skipped;
  for (const auto& each : plan.left_out) {
    if (each.kind == LeftOutKey::Kind::kIntended && stage != PlanStage::kDryRun) {
      ++skipped[each.reason];
    } else {
      listed.push_back(each);
    }
  }
  append_left_out(lines, listed, max_keys, is_done ? "Did not write" : "Will not write");
  for (const auto& [reason, count] : skipped)
    lines.push_back(
        fmt::format("{} {}. {}.", is_done ? "Skipped" : "Will skip", key_count(count), reason));
  if (plan.existing > 0) {
    lines.push_back(fmt::format("{} not overwrite {} in the cluster.", is_done ? "Did" : "Will",
                                key_count(plan.existing)));
  }
  if (!plan.different.empty()) {
    lines.push_back(fmt::format("The value differs for {}. These commands print the old values:",
                                key_count(plan.different.size())));
    for (const auto& each : plan.different) lines.push_back("  " + each.command);
    lines.emplace_back(
        "`ctl revert KEY --to=rREVISION` restores the old value of a plain key. For a Kubernetes "
        "object, it checks whether the old value can return, and prints the commands.");
  }
  lines.insert(lines.end(), plan.notes.begin(), plan.notes.end());
  return lines;
}

}  // namespace etcdmon::recovery
