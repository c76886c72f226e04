#include "ctl/undelete/cluster_checks.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "base/key_prefix.hpp"
#include "ctl/analysis/throttled_read.hpp"
#include "ctl/files/key_pages.hpp"
#include "ctl/text/go_text.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::ctl {

namespace {

// nullopt: the key does not exist. An encrypted object has no fields.
Task<Result<std::optional<StoredObject>>> read_live_object(CommandContext& context,
                                                           std::string key) {
  etcd::Kv kv(context.cluster());
  etcd::GetOptions options{.range = etcd::KeyRange::one(std::move(key))};
  const auto reply = co_await kv.get(std::move(options), context.deadline());
  if (!reply) co_return reply.error();
  if (reply->kvs().empty()) co_return std::optional<StoredObject>();
  co_return std::optional(read_object(reply->kvs(0).value()).value_or(StoredObject()));
}

// `keys`: sorted, and not empty.
Task<Result<void>> add_missing_of_range(CommandContext& context, std::span<const Candidate> keys,
                                        UndeletePlan& plan) {
  etcd::GetOptions options{
      .range = {std::string(keys.front().key), std::string(keys.back().key) + '\0'},
      .keys_only = true};
  KeyPages pages(context.cluster(), std::move(options), kSmallPageBytes);
  auto next = keys.begin();
  while (!pages.done()) {
    const auto page = co_await pages.next(context.deadline());
    if (!page) co_return page.error();
    for (const auto& live : page->kvs()) {
      for (; next != keys.end() && next->key < live.key(); ++next) plan.add(*next);
      if (next == keys.end() || next->key != live.key()) continue;
      ++plan.existing;
      ++next;
    }
  }
  for (; next != keys.end(); ++next) plan.add(*next);
  co_return Result<void>{};
}

// One range for each resource, since the keys of a namespace are spread over the whole database.
Task<Result<void>> add_missing_keys(CommandContext& context, std::span<const Candidate> keys,
                                    UndeletePlan& plan) {
  while (!keys.empty()) {
    const auto resource = kubernetes_prefix(keys.front().key);
    std::size_t count = 1;
    while (count < keys.size() && kubernetes_prefix(keys[count].key) == resource) ++count;
    const auto added = co_await add_missing_of_range(context, keys.first(count), plan);
    if (!added) co_return added.error();
    keys = keys.subspan(count);
  }
  co_return Result<void>{};
}

// Removes the encryptions that a value in `resource` has. Returns whether it has any values.
Task<Result<bool>> remove_used_encryptions(CommandContext& context, std::string resource,
                                           std::set<std::string_view>& encryptions) {
  etcd::GetOptions options{.range = etcd::KeyRange::prefix(std::move(resource))};
  KeyPages pages(context.cluster(), std::move(options), kSmallPageBytes);
  bool has_values = false;
  while (!pages.done() && !encryptions.empty()) {
    const auto page = co_await pages.next(context.deadline());
    if (!page) co_return page.error();
    has_values = has_values || !page->kvs().empty();
    for (const auto& live : page->kvs()) encryptions.erase(encryption_of(live.value()));
  }
  co_return has_values;
}

// One value that the API server cannot decrypt makes every list of its resource fail. Keys are
// configured for each resource, and the lack of encryption is a provider too.
Task<Result<void>> block_unknown_encryptions(CommandContext& context, UndeletePlan& plan) {
  std::map<std::string_view, std::set<std::string_view>> unknown;
  for (const auto& write : plan.writes) {
    if (write.is_kubernetes())
      unknown[kubernetes_prefix(write.entry.key)].insert(encryption_of(write.entry.value));
  }
  for (auto& [resource, encryptions] : unknown) {
    const auto has_values =
        co_await remove_used_encryptions(context, std::string(resource), encryptions);
    if (!has_values) co_return has_values.error();
    if (!*has_values) encryptions.erase(std::string_view());
  }
  plan.block([&unknown](const PlannedWrite& write) -> std::string {
    const auto encryption = encryption_of(write.entry.value);
    if (!write.is_kubernetes() || !unknown[kubernetes_prefix(write.entry.key)].contains(encryption))
      return {};
    if (encryption.empty()) {
      return "The value is not encrypted, unlike all others of its resource, so the API server may "
             "be unable to read it. Create the object from the output of `decode --file`";
    }
    return fmt::format(
        "No other value of the resource is encrypted with {}, so the API server may no longer have "
        "that key. If it still uses that key, create any object of the resource first",
        go_quoted(encryption));
  });
  co_return Result<void>{};
}

/// The objects outside a selection that its objects refer to.
class RelatedObjects {
 public:
  static Result<RelatedObjects> find(const etcd::KeyLog& log, std::int64_t revision) {
    RelatedObjects related;
    ETCDMON_TRY(related.namespaces_, resource_prefix_in(log, "namespaces"));
    ETCDMON_TRY(related.volumes_, resource_prefix_in(log, "persistentvolumes"));
    ETCDMON_TRY(const auto prefix, resource_prefix_in(log, "customresourcedefinitions"));
    if (prefix.empty()) return related;
    ETCDMON_TRY(auto definitions, candidates_in(log, etcd::KeyRange::prefix(prefix), revision));
    for (auto& each : definitions) {
      const auto resource = each.key.substr(prefix.size());
      related.definitions_.emplace(resource, std::move(each));
    }
    return related;
  }

  /// nullptr: not a custom resource.
  const Candidate* definition_of(const PlannedWrite& write) const {
    const auto found = definitions_.find(kubernetes_resource(kubernetes_prefix(write.entry.key)));
    return found == definitions_.end() ? nullptr : &found->second;
  }

  /// The keys of its namespace and its definition.
  std::vector<std::string> parents_of(const PlannedWrite& write) const {
    std::vector<std::string> keys;
    if (!write.is_kubernetes()) return keys;
    const auto name = namespace_of(write.entry.key);
    if (!name.empty() && !namespaces_.empty()) keys.push_back(namespaces_ + std::string(name));
    if (const auto* const definition = definition_of(write)) keys.emplace_back(definition->key);
    return keys;
  }

  std::string volume_key(const std::string& name) const { return volumes_ + name; }

 private:
  std::string namespaces_;  ///< their prefix; empty: another etcd has them
  std::string volumes_;
  std::map<std::string_view, Candidate> definitions_;  ///< by resource
};

std::set<std::string_view> planned_keys(const UndeletePlan& plan) {
  std::set<std::string_view> keys;
  for (const auto& write : plan.writes) keys.insert(write.entry.key);
  return keys;
}

// Without its definition, a custom resource cannot be read.
Task<Result<void>> add_definitions(CommandContext& context, const RelatedObjects& related,
                                   UndeletePlan& plan) {
  auto known = planned_keys(plan);
  for (const auto& each : plan.left_out) known.insert(each.key);
  std::vector<const Candidate*> needed;
  for (const auto& write : plan.writes) {
    const auto* const definition = related.definition_of(write);
    if (definition != nullptr && known.insert(definition->key).second) needed.push_back(definition);
  }
  for (const auto* const definition : needed) {
    const auto live = co_await read_live_object(context, std::string(definition->key));
    if (!live) co_return live.error();
    if (!*live) plan.add(*definition);
  }
  co_return Result<void>{};
}

// Empty: objects can be written below this namespace or definition.
Task<Result<std::string>> obstacle_of_parent(CommandContext& context, std::string key) {
  const auto live = co_await read_live_object(context, key);
  if (!live) co_return live.error();
  if (*live && !(*live)->is_terminating) co_return std::string();
  const auto prefix = kubernetes_prefix(key);
  const bool is_namespace = kubernetes_resource(prefix) == "namespaces";
  const auto name = fmt::format("The {} {}", is_namespace ? "namespace" : "definition",
                                go_quoted(std::string_view(key).substr(prefix.size())));
  if (!*live) co_return name + " does not exist: undelete it first";
  co_return name +
      " is terminating, so Kubernetes would delete the objects again: wait until it is gone";
}

// Returns the parents that exist in the cluster.
Task<Result<std::vector<std::string>>> block_orphans(CommandContext& context,
                                                     const RelatedObjects& related,
                                                     UndeletePlan& plan) {
  const auto planned = planned_keys(plan);
  std::map<std::string, std::string> obstacles;
  for (const auto& write : plan.writes) {
    for (auto& key : related.parents_of(write))
      if (!planned.contains(key)) obstacles.try_emplace(std::move(key));
  }
  std::vector<std::string> parents;
  for (auto& [key, reason] : obstacles) {
    auto obstacle = co_await obstacle_of_parent(context, key);
    if (!obstacle) co_return obstacle.error();
    reason = *std::move(obstacle);
    if (reason.empty()) parents.push_back(key);
  }
  plan.block([&](const PlannedWrite& write) {
    for (const auto& key : related.parents_of(write))
      if (!obstacles[key].empty()) return obstacles[key];
    return std::string();
  });
  co_return parents;
}

Task<Result<void>> note_lost_volumes(CommandContext& context, const RelatedObjects& related,
                                     UndeletePlan& plan) {
  const auto planned = planned_keys(plan);
  for (const auto& [entry, claim] : plan.writes) {
    if (!claim || claim->volume.empty()) continue;
    const auto key = related.volume_key(claim->volume);
    if (planned.contains(key)) continue;
    const auto live = co_await read_live_object(context, key);
    if (!live) co_return live.error();
    const auto& volume = *live;
    const bool exists = volume && !volume->is_terminating;
    if (exists && (volume->claim.empty() || volume->claim == claim->uid)) continue;
    plan.notes.push_back(fmt::format("The claim {} will be Lost: its volume {} {}.",
                                     go_quoted(entry.key), go_quoted(claim->volume),
                                     exists ? "belongs to another claim" : "was deleted"));
  }
  co_return Result<void>{};
}

Task<Result<void>> check_objects(CommandContext& context, const RelatedObjects& related,
                                 CheckedPlan& checked) {
  auto done = co_await add_definitions(context, related, checked.plan);
  if (done) done = co_await block_unknown_encryptions(context, checked.plan);
  if (!done) co_return done;
  auto parents = co_await block_orphans(context, related, checked.plan);
  if (!parents) co_return parents.error();
  checked.parents = *std::move(parents);
  co_return co_await note_lost_volumes(context, related, checked.plan);
}

}  // namespace

Task<Result<void>> check_parents(CommandContext& context, const std::vector<std::string>& parents) {
  for (const auto& key : parents) {
    auto obstacle = co_await obstacle_of_parent(context, key);
    if (!obstacle) co_return obstacle.error();
    if (!obstacle->empty()) co_return Error{ErrorCode::kFailedPrecondition, *std::move(obstacle)};
  }
  co_return Result<void>{};
}

Task<Result<CheckedPlan>> plan_undelete(CommandContext& context, const etcd::KeyLog& log,
                                        const Selection& selection) {
  if (!selection.namespace_key.empty()) {
    const auto live = co_await read_live_object(context, selection.namespace_key);
    if (!live) co_return live.error();
    if (*live && (*live)->is_terminating) {
      co_return Error{ErrorCode::kFailedPrecondition,
                      "the namespace is still terminating, so Kubernetes would delete its objects "
                      "again: wait until it is gone"};
    }
  }
  CheckedPlan checked{.plan = {.existing = selection.recreated, .notes = selection.notes}};
  auto done = co_await add_missing_keys(context, selection.keys, checked.plan);
  if (done && checked.plan.has_kubernetes_objects()) {
    const auto related = RelatedObjects::find(log, selection.revision);
    if (!related) co_return related.error();
    done = co_await check_objects(context, *related, checked);
  }
  if (!done) co_return done.error();
  checked.plan.finish();
  co_return checked;
}

}  // namespace etcdmon::ctl
