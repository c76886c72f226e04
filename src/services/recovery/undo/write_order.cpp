#include "recovery/undo/write_order.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::recovery {

namespace {

// For an API server or a controller to receive a change through its watch.
constexpr std::chrono::seconds kWatchDelay{2};
// The garbage collector looks for new definitions every 30 s, and then lists their objects.
constexpr std::chrono::seconds kDiscoveryDelay{40};

// Also ends a cycle of owners.
constexpr int kMaxOwnerDepth = 32;

// Levels order the writes of a stage. A dependent is at least one level after its owners, or the
// garbage collector would delete it.
constexpr int kDefinitionLevel = 0;
constexpr int kNamespaceLevel = 1;
constexpr int kDataLevel = 2;
// After claims, or a StatefulSet would create empty ones.
constexpr int kWorkloadLevel = 3;
// An encrypted object may be the dependent of any other, and the owner that is not found.
constexpr int kEncryptedLevel = kWorkloadLevel + kMaxOwnerDepth + 1;
constexpr int kUnknownOwnerLevel = kEncryptedLevel + 1;

// Pauses separate the stages. As much as possible is in the main one, since a controller replaces
// what its object lacks during a pause: an operator would generate a new password.
constexpr int kDefinitionStage = 0;
constexpr int kMainStage = 1;

struct WriteTurn {
  int stage = kMainStage;
  int level = kDataLevel;
  std::chrono::seconds pause{};  ///< that it needs after the previous stage

  bool operator==(const WriteTurn&) const = default;
};

WriteTurn turn_of_kind(const PlannedWrite& write) {
  const auto resource = write.path().resource();
  const auto kind = write.object() ? write.object()->kind : std::string();
  if (kind == "CustomResourceDefinition" || resource == "customresourcedefinitions")
    return {kDefinitionStage, kDefinitionLevel};
  if (kind == "Namespace" || resource == "namespaces") return {kMainStage, kNamespaceLevel};
  if (!encryption_of(write.entry.value).empty()) return {kMainStage, kEncryptedLevel};
  return {kMainStage, write.object() && write.object()->runs_pods ? kWorkloadLevel : kDataLevel};
}

// If the garbage collector sees a dependent before its owner, it requests the owner from the API
// server. That fails until the API server has seen the owner's definition. It then also checks the
// owners of the owner, whose uids it remembers as deleted, and deletes the owner again.
void follow_owner(WriteTurn& turn, const StoredObject& object, const WriteTurn& of_owner,
                  const StoredObject& owner, bool has_new_definition) {
  turn.level = std::max(turn.level, of_owner.level + 1);
  turn.stage = std::max(turn.stage, of_owner.stage);
  if (has_new_definition) turn.pause = std::max(turn.pause, kWatchDelay);
  // A claim takes that risk: during a pause, its StatefulSet would start on an empty volume.
  if (owner.owners.empty() || object.kind == "PersistentVolumeClaim") return;
  turn.stage = std::max(turn.stage, of_owner.stage + 1);
  turn.pause = std::max(turn.pause, has_new_definition ? kDiscoveryDelay : kWatchDelay);
}

std::vector<WriteTurn> turns_of(const std::vector<PlannedWrite>& writes) {
  std::vector<WriteTurn> turns;
  std::map<std::string_view, std::size_t> by_uid;
  std::set<std::string_view> definitions;
  for (const auto& write : writes) {
    if (write.object()) by_uid.emplace(write.object()->uid, turns.size());
    turns.push_back(turn_of_kind(write));
    if (turns.back().stage == kDefinitionStage)
      definitions.insert(write.entry.key.substr(write.path().prefix.size()));
  }
  for (auto& turn : turns)
    if (turn.level == kEncryptedLevel && !definitions.empty()) turn.pause = kWatchDelay;
  bool changed = !by_uid.empty();
  for (int depth = 0; changed && depth < kMaxOwnerDepth; ++depth) {
    const auto before = turns;
    for (std::size_t i = 0; i < writes.size(); ++i) {
      const auto* const object = writes[i].object();
      if (!object || turns[i].level < kDataLevel) continue;
      for (const auto& uid : object->owners) {
        const auto found = by_uid.find(uid);
        if (found == by_uid.end()) {
          turns[i].level = std::max(turns[i].level, kUnknownOwnerLevel);
          continue;
        }
        const auto& owner = writes[found->second];
        follow_owner(turns[i], *object, before[found->second], *owner.object(),
                     definitions.contains(owner.path().resource()));
      }
    }
    changed = turns != before;
  }
  return turns;
}

// `turns`: sorted.
void add_pauses(UndeletePlan& plan, const std::vector<WriteTurn>& turns) {
  std::size_t stage_begin = 0;
  bool may_be_collected = false;
  for (std::size_t i = 0; i < turns.size(); ++i) {
    may_be_collected = may_be_collected || plan.writes[i].may_have_owner();
    if (turns[i].stage != turns[stage_begin].stage) stage_begin = i;
    if (stage_begin == 0 || turns[i].pause.count() == 0) continue;
    plan.pauses[stage_begin] = std::max(plan.pauses[stage_begin], turns[i].pause);
  }
  if (may_be_collected) plan.recheck_after = kWatchDelay;
}

}  // namespace

void order_writes(UndeletePlan& plan, bool has_controllers) {
  const auto turns = turns_of(plan.writes);
  std::vector<std::size_t> order(turns.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(
      order, {}, [&turns](std::size_t i) { return std::pair(turns[i].stage, turns[i].level); });
  auto unordered = std::exchange(plan.writes, {});
  std::vector<WriteTurn> sorted;
  for (const auto i : order) {
    plan.writes.push_back(std::move(unordered[i]));
    sorted.push_back(turns[i]);
  }
  if (has_controllers) add_pauses(plan, sorted);

  if (const auto orphans = std::ranges::count(turns, kUnknownOwnerLevel, &WriteTurn::level);
      orphans > 0) {
    plan.notes.push_back(
        fmt::format("Objects that are restored without their owner: {}. If the owner no longer "
                    "exists, Kubernetes deletes them again.",
                    orphans));
  }
  if (const auto encrypted = std::ranges::count(turns, kEncryptedLevel, &WriteTurn::level);
      encrypted > 0) {
    plan.notes.push_back(fmt::format(
        "Encrypted objects: {}. Their owners and deletion timestamps cannot be checked.",
        encrypted));
  }
}

}  // namespace etcdmon::recovery
