#include "model/keyless_causes.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace etcdmon::model {

namespace {

/// How a released sentence begins: `before`, the names of members, and `after`. Without `after`,
/// it names no members.
struct ReleasedSentence {
  CauseKind kind;
  std::string_view before;
  std::string_view after;
  std::string_view culprit{};
};

// The first row that matches applies. Today's sentences need no rows.
constexpr auto kReleasedSentences = std::to_array<ReleasedSentence>({
    {CauseKind::kDisk, "The disks of several members", {}, culprits::kStall},
    {CauseKind::kDisk, "The disk of ", " has stalled", culprits::kStall},
    {CauseKind::kDisk, "The disk of ", " stalls at times", culprits::kStall},
    {CauseKind::kDisk, "The disk of ", " is slow"},
    {CauseKind::kDisk, "The disks of ", " are slow"},
    {CauseKind::kDiskFull, "The disk of ", " is full"},
    {CauseKind::kCpu, "", " is not getting enough CPU"},
    {CauseKind::kNetwork, "The network between this monitor and ", " is ", culprits::kMonitorLink},
    {CauseKind::kNetwork, "The network between the members", {}, culprits::kSlowLinks},
    {CauseKind::kNetwork, "The network of ", " is slow", culprits::kSlowLinks},
    {CauseKind::kNetwork, "The network of ", " keeps going down", culprits::kCut},
    {CauseKind::kNetwork, "The link between ", " is slow", culprits::kSlowLinks},
    {CauseKind::kNetwork, "Packets to ", " are being lost", culprits::kSlowLinks},
    {CauseKind::kNetwork, "Messages between members", {}, culprits::kCut},
    {CauseKind::kMemberDown, "etcd on ", " has stopped", culprits::kProcess},
    {CauseKind::kMemberDown, "Either the host of ", " is down", culprits::kHost},
    {CauseKind::kMemberDown, "", " stopped responding"},
    {CauseKind::kMemory, "The memory usage of ", " grows"},
    {CauseKind::kSnapshot, "", " is receiving a snapshot"},
    {CauseKind::kQuota, "", " has a smaller quota"},
    {CauseKind::kCertificate, "The TLS certificate of ", " has expired"},
    {CauseKind::kDefragmentation, "", " is defragmenting"},
    {CauseKind::kCompaction, "A compaction is", {}},
    {CauseKind::kLargeReads, "Clients are reading large ranges from ", "."},
    {CauseKind::kLoad, "Clients hold too many connections to ", ".", culprits::kConnections},
    {CauseKind::kLoad, "Clients are ", {}},
    {CauseKind::kBackup, "A backup that this monitor", {}},
    {CauseKind::kBenchmark, "A benchmark that this monitor", {}},
    {CauseKind::kWatcher, "A client of ", " is not reading"},
    {CauseKind::kLeader, "The members keep holding elections", {}},
    {CauseKind::kDatabase, "Live keys", {}, culprits::kLiveKeys},
    {CauseKind::kDatabase, "Old revisions", {}, culprits::kOldRevisions},
    {CauseKind::kDatabase, "The database file", {}, culprits::kFreePages},
    {CauseKind::kDatabase, "Writes to ", {}, culprits::kWrites},
});

// "m1, m2 and m3"
std::vector<std::string> split_names(std::string_view list) {
  std::vector<std::string> names;
  for (const std::string_view separator : {", ", " and "}) {
    for (auto at = list.find(separator); at != std::string_view::npos; at = list.find(separator)) {
      names.emplace_back(list.substr(0, at));
      list.remove_prefix(at + separator.size());
    }
  }
  names.emplace_back(list);
  std::ranges::sort(names);
  return names;
}

std::optional<CauseKey> key_in(const Diagnosis& stored) {
  const auto sentence = stored.statement();
  for (const auto& [kind, before, after, culprit] : kReleasedSentences) {
    if ((stored.is_known() && kind != stored.kind) || !sentence.starts_with(before)) continue;
    if (after.empty()) return CauseKey{kind, {}, std::string(culprit)};
    const auto rest = sentence.substr(before.size());
    // A name may contain a full stop.
    const auto end = after == "." ? rest.rfind(after) : rest.find(after);
    if (end != std::string_view::npos)
      return CauseKey{kind, split_names(rest.substr(0, end)), std::string(culprit)};
  }
  return std::nullopt;
}

}  // namespace

void derive_key(Diagnosis& stored) {
  if (!stored.is_known()) return;
  if (auto key = key_in(stored)) {
    stored.members = std::move(key->members);
    stored.culprit = std::move(key->culprit);
  } else if (!stored.member.empty()) {
    stored.members = {stored.member};
  }
}

std::string basis_with_key(std::string stored) {
  // Up to 0.8.0, the summary of a growth. It does not say whether keys were added or rewritten.
  if (stored.starts_with("The database of ")) return {};
  const auto key = key_in({.text = stored});
  if (!key) return stored;
  // Today's key may name members where the sentence did not.
  return key->members.empty() ? std::string(name_of(key->kind)) + ' ' : key->to_text();
}

}  // namespace etcdmon::model
