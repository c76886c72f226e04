#include "recovery/undo/cluster_checks.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "base/key_prefix.hpp"
#include "etcd/range_pages.hpp"
#include "recovery/undo/dependents.hpp"
#include "recovery/undo/write_order.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

namespace {

// Larger pages delay the member's other readers.
constexpr std::size_t kCheckedPageBytes = 1U << 20U;

// nullopt: the key does not exist. An encrypted object has no fields.
Task<Result<std::optional<StoredObject>>> read_live_object(etcd::MemberConnections& context,
                                                           std::string key) {
  etcd::Kv kv(context.cluster());
  etcd::GetOptions options{.range = etcd::KeyRange::one(std::move(key))};
  const auto reply = co_await kv.get(std::move(options), context.deadline());
  if (!reply) co_return reply.error();
  if (reply->kvs().empty()) co_return std::optional<StoredObject>();
  co_return std::optional(read_object(reply->kvs(0).value()).value_or(StoredObject()));
}

using LiveVisitor = std::function<void(const wire::KeyValue&)>;

Task<Result<void>> visit_live_keys(etcd::MemberConnections& context,
                                   const etcd::GetOptions& options, const LiveVisitor& visit) {
  etcd::RangePages pages(context.cluster(), options, kCheckedPageBytes);
  while (!pages.done()) {
    const auto page = co_await pages.next(context.deadline());
    if (!page) co_return page.error();
    if (!*page) break;
    for (const auto& live : (*page)->kvs()) visit(live);
  }
  co_return Result<void>{};
}

etcd::KeyRange range_through(std::string_view first, std::string_view last) {
  return {std::string(first), std::string(last) + '\0'};
}

using CandidateVisitor = std::function<void(const Candidate&, const wire::KeyValue& live)>;

// Calls `visit` for each of the sorted `keys` that the cluster has. Reads one range for each
// resource, since the keys of a namespace are spread over the whole database.
Task<Result<void>> visit_existing(etcd::MemberConnections& context, const KubernetesRoots& roots,
                                  std::span<const Candidate> keys, bool keys_only,
                                  const CandidateVisitor& visit) {
  const LiveVisitor visit_match = [&](const wire::KeyValue& live) {
    const auto found =
        std::ranges::lower_bound(keys, std::string_view(live.key()), {}, &Candidate::key);
    if (found != keys.end() && found->key == live.key()) visit(*found, live);
  };
  while (!keys.empty()) {
    const auto resource = roots.path_of(keys.front().key).prefix;
    std::size_t count = 1;
    while (count < keys.size() && roots.path_of(keys[count].key).prefix == resource) ++count;
    const etcd::GetOptions options{.range = range_through(keys.front().key, keys[count - 1].key),
                                   .keys_only = keys_only};
    const auto listed = co_await visit_live_keys(context, options, visit_match);
    if (!listed) co_return listed.error();
    keys = keys.subspan(count);
  }
  co_return Result<void>{};
}

// `keys`: sorted.
Task<Result<void>> compare_candidates(etcd::MemberConnections& context, const KeyHistory& history,
                                      const KubernetesRoots& roots, std::span<const Candidate> keys,
                                      UndeletePlan& plan) {
  std::vector<Candidate> existing;
  const CandidateVisitor collect = [&](const Candidate& each, const wire::KeyValue&) {
    existing.push_back(each);
  };
  const auto listed = co_await visit_existing(context, roots, keys, true, collect);
  if (!listed) co_return listed.error();
  for (const auto& each : keys) {
    if (!each.was_recreated && !std::ranges::binary_search(existing, each.key, {}, &Candidate::key))
      plan.add(each, roots, &history.objects);
  }
  plan.existing += existing.size();
  const CandidateVisitor compare = [&](const Candidate& each, const wire::KeyValue& live) {
    plan.compare(each, live.value(), history);
  };
  co_return co_await visit_existing(context, roots, existing, false, compare);
}

std::set<std::string_view> planned_keys(const UndeletePlan& plan) {
  std::set<std::string_view> keys;
  for (const auto& write : plan.writes) keys.insert(write.entry.key);
  return keys;
}

Result<Dependents> dependents_for(const KeyHistory& history, const Selection& selection,
                                  const UndeletePlan& plan) {
  // Also those of objects that exist, since an interrupted run may have written them.
  if (selection.includes_dependents) return find_dependents(history, selection, selection.keys);
  std::vector<Candidate> owners;
  for (const auto& write : plan.writes) {
    if (write.is_kubernetes())
      owners.push_back(
          *std::ranges::lower_bound(selection.keys, write.entry.key, {}, &Candidate::key));
  }
  return find_dependents(history, selection, owners);
}

Task<Result<void>> add_dependents(etcd::MemberConnections& context, const KeyHistory& history,
                                  const Selection& selection, UndeletePlan& plan) {
  const auto dependents = dependents_for(history, selection, plan);
  if (!dependents) co_return dependents.error();
  const auto& roots = selection.roots;
  // The commands must be run in the order in which undelete would write the objects.
  const auto offer = [&](const std::vector<Candidate>& missing, const char* reason) {
    constexpr auto kKind = LeftOutKey::Kind::kOptional;
    UndeletePlan offered;
    for (const auto& each : missing) offered.add(each, roots, &history.objects);
    offered.leave_out_orphans(history);
    order_writes(offered, false);
    for (const auto& write : offered.writes) {
      plan.left_out.push_back({write.entry.key, kKind,
                               fmt::format("{}. These commands restore them", reason),
                               command_to_undelete(history, write.entry)});
    }
    for (const auto& each : offered.left_out)
      if (each.kind != LeftOutKey::Kind::kIntended)
        plan.left_out.push_back({each.key, kKind, each.reason, each.command});
  };
  const auto undetermined = co_await find_missing_keys(context, roots, dependents->undetermined);
  if (!undetermined) co_return undetermined.error();
  offer(*undetermined,
        "Objects that are missing too may have belonged to the selected ones, but their owners "
        "are unknown because of encryption");
  if (selection.includes_dependents)
    co_return co_await compare_candidates(context, history, roots, dependents->owned, plan);
  const auto owned = co_await find_missing_keys(context, roots, dependents->owned);
  if (!owned) co_return owned.error();
  offer(*owned, "The selected objects owned others that are missing too");
  co_return Result<void>{};
}

// Removes the encryptions that a value in `resource` has. Returns whether it has any values.
Task<Result<bool>> remove_used_encryptions(etcd::MemberConnections& context, std::string resource,
                                           std::set<std::string>& encryptions) {
  etcd::GetOptions options{.range = etcd::KeyRange::prefix(std::move(resource))};
  // Usually all values are encrypted alike, so the first one decides.
  etcd::Kv kv(context.cluster());
  etcd::GetOptions one{.range = options.range, .limit = 1};
  const auto first = co_await kv.get(std::move(one), context.deadline());
  if (!first) co_return first.error();
  if (first->kvs().empty()) co_return false;
  encryptions.erase(encryption_of(first->kvs(0).value()));
  etcd::RangePages pages(context.cluster(), std::move(options), kCheckedPageBytes);
  while (!pages.done() && !encryptions.empty()) {
    const auto page = co_await pages.next(context.deadline());
    if (!page) co_return page.error();
    if (!*page) break;
    for (const auto& live : (*page)->kvs()) encryptions.erase(encryption_of(live.value()));
  }
  co_return true;
}

// One value that the API server cannot decrypt makes every list of its resource fail. Keys are
// configured for each resource, and the lack of encryption is a provider too.
Task<Result<void>> block_unknown_encryptions(etcd::MemberConnections& context,
                                             const KubernetesRoots& roots, UndeletePlan& plan) {
  std::map<std::string_view, std::set<std::string>> unknown;
  for (const auto& write : plan.writes) {
    if (write.is_kubernetes() && !write.path().prefix.empty())
      unknown[write.path().prefix].insert(encryption_of(write.entry.value));
  }
  for (auto& [resource, encryptions] : unknown) {
    const auto has_values =
        co_await remove_used_encryptions(context, std::string(resource), encryptions);
    if (!has_values) co_return has_values.error();
    if (*has_values) continue;
    encryptions.erase(std::string());
    if (encryptions.empty()) continue;
    // An API server that encrypts namespaces usually has the same keys for all resources.
    const auto root = roots.path_of(resource).root;
    auto namespaces =
        std::string(root.empty() ? path_prefix(resource, "", 1) : root) + "namespaces/";
    const auto checked =
        co_await remove_used_encryptions(context, std::move(namespaces), encryptions);
    if (!checked) co_return checked.error();
  }
  plan.block([&unknown](const PlannedWrite& write) -> std::string {
    const auto encryption = encryption_of(write.entry.value);
    if (!write.is_kubernetes() || !unknown[write.path().prefix].contains(encryption)) return {};
    if (encryption.empty()) {
      return "The value is not encrypted, unlike all others of its resource, so the API server may "
             "be unable to read it. Create the object from the output of `decode --manifest "
             "--file`";
    }
    return fmt::format(
        "No other value of the resource is encrypted with {}, so the API server may no longer have "
        "that key. If it still uses that key, create any object of the resource first",
        go_quoted(encryption));
  });
  const auto has_no_key_id = [](const PlannedWrite& write) {
    return encryption_of(write.entry.value).starts_with("kms:v1:");
  };
  if (std::ranges::any_of(plan.writes, has_no_key_id)) {
    plan.notes.emplace_back(
        "KMS v1 does not record its key, so it is unknown whether the values can still be "
        "decrypted. If listing their resource fails afterwards, remove them with `ctl del`.");
  }
  co_return Result<void>{};
}

// Only the API server's allocators keep addresses and node ports unique, and undelete bypasses
// them.
Task<Result<void>> block_taken_allocations(etcd::MemberConnections& context, std::string prefix,
                                           UndeletePlan& plan) {
  std::map<std::string, std::string> holders;
  std::size_t unreadable = 0;
  const LiveVisitor add_holder = [&](const wire::KeyValue& live) {
    const auto service = read_object(live.value());
    if (service) {
      for (const auto& each : service->allocations) holders.emplace(each, live.key());
    } else {
      ++unreadable;
    }
  };
  const etcd::GetOptions options{.range = etcd::KeyRange::prefix(prefix)};
  const auto listed = co_await visit_live_keys(context, options, add_holder);
  if (!listed) co_return listed.error();
  // Of two deleted Services with the same address, the later one returns.
  std::multimap<std::int64_t, const PlannedWrite*, std::greater<>> services;
  for (const auto& write : plan.writes) {
    if (write.path().prefix != prefix) continue;
    if (write.object()) services.emplace(write.entry.revision, &write);
    if (!write.object()) ++unreadable;
  }
  std::map<std::string_view, std::string> obstacles;
  for (const auto& [revision, write] : services) {
    const auto& wanted = write->object()->allocations;
    const auto taken = std::ranges::find_if(
        wanted, [&holders](const std::string& each) { return holders.contains(each); });
    if (taken == wanted.end()) {
      for (const auto& each : wanted) holders.emplace(each, write->entry.key);
      continue;
    }
    obstacles[write->entry.key] = fmt::format(
        "The {} now belongs to the Service {}. Create this one again with kubectl, and let "
        "Kubernetes choose another",
        *taken, go_quoted(holders[*taken].substr(prefix.size())));
  }
  plan.block([&obstacles](const PlannedWrite& write) { return obstacles[write.entry.key]; });
  if (unreadable > 0) {
    plan.notes.push_back(fmt::format(
        "Encrypted or unreadable Services: {}. It is unknown whether their cluster IPs and node "
        "ports conflict: check `kubectl get services -A` afterwards.",
        unreadable));
  }
  co_return Result<void>{};
}

/// The objects outside a selection that its objects refer to.
class RelatedObjects {
 public:
  static Result<RelatedObjects> find(const KeyHistory& history, std::int64_t revision,
                                     const UndeletePlan& plan) {
    RelatedObjects related;
    for (const auto& write : plan.writes) related.by_root_[write.path().root];
    for (auto& [root, found] : related.by_root_) {
      ETCDMON_TRY(found.namespaces, resource_prefix_in(history, root, "namespaces"));
      ETCDMON_TRY(found.volumes, resource_prefix_in(history, root, "persistentvolumes"));
      for (const auto* const resource : {"masterleases", "leases"}) {
        if (related.has_controllers_) break;
        ETCDMON_TRY(const auto leases, resource_prefix_in(history, root, resource));
        related.has_controllers_ = !leases.empty();
      }
      ETCDMON_TRY(const auto prefix, resource_prefix_in(history, root, "crds"));
      if (prefix.empty()) continue;
      // The selection may have objects whose definition is newer than its revision.
      for (const auto at : std::set<std::int64_t>{0, revision}) {
        ETCDMON_TRY(const auto all, candidates_in(history, etcd::KeyRange::prefix(prefix), at));
        for (const auto& each : all) found.definitions[each.key.substr(prefix.size())] = each;
      }
    }
    return related;
  }

  /// Whether a control plane uses this etcd, as its leases show.
  bool has_controllers() const { return has_controllers_; }

  /// nullptr: not a custom resource.
  const Candidate* definition_of(const PlannedWrite& write) const {
    const auto& definitions = by_root_.at(write.path().root).definitions;
    const auto found = definitions.find(write.path().resource());
    return found == definitions.end() ? nullptr : &found->second;
  }

  /// The keys of its namespace and its definition.
  std::vector<std::string> parents_of(const PlannedWrite& write) const {
    std::vector<std::string> keys;
    if (!write.is_kubernetes()) return keys;
    const auto& namespaces = by_root_.at(write.path().root).namespaces;
    const auto name = write.path().name_space;
    if (!name.empty() && !namespaces.empty()) keys.push_back(namespaces + std::string(name));
    if (const auto* const definition = definition_of(write)) keys.emplace_back(definition->key);
    return keys;
  }

  std::string volume_key(const ObjectPath& claim, const std::string& name) const {
    return by_root_.at(claim.root).volumes + name;
  }

 private:
  struct OfRoot {
    std::string namespaces;  ///< their prefix; empty: another etcd has them
    std::string volumes;
    std::map<std::string_view, Candidate> definitions;  ///< by resource
  };

  std::map<std::string_view, OfRoot> by_root_;
  bool has_controllers_ = false;
};

// Without its definition, a custom resource cannot be read.
Task<Result<void>> add_definitions(etcd::MemberConnections& context, const RelatedObjects& related,
                                   const KubernetesRoots& roots, UndeletePlan& plan) {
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
    if (!*live) plan.add(*definition, roots);
  }
  co_return Result<void>{};
}

// Empty: objects can be written below this namespace or definition.
Task<Result<std::string>> obstacle_of_parent(etcd::MemberConnections& context, std::string key) {
  const auto live = co_await read_live_object(context, key);
  if (!live) co_return live.error();
  if (*live && !(*live)->is_terminating) co_return std::string();
  const auto prefix = key.substr(0, key.rfind('/') + 1);
  const bool is_namespace = prefix.ends_with("/namespaces/");
  const auto name = fmt::format("The {} {}", is_namespace ? "namespace" : "definition",
                                go_quoted(std::string_view(key).substr(prefix.size())));
  if (!*live) co_return name + " does not exist: undelete it first";
  co_return name +
      " is terminating, so Kubernetes would delete the objects again: wait until it is gone";
}

Task<Result<void>> block_orphans(etcd::MemberConnections& context, const RelatedObjects& related,
                                 UndeletePlan& plan) {
  const auto planned = planned_keys(plan);
  std::map<std::string, std::string> obstacles;
  for (const auto& write : plan.writes) {
    for (auto& key : related.parents_of(write))
      if (!planned.contains(key)) obstacles.try_emplace(std::move(key));
  }
  for (auto& [key, reason] : obstacles) {
    auto obstacle = co_await obstacle_of_parent(context, key);
    if (!obstacle) co_return obstacle.error();
    reason = *std::move(obstacle);
  }
  plan.block([&](const PlannedWrite& write) {
    for (const auto& key : related.parents_of(write))
      if (!obstacles[key].empty()) return obstacles[key];
    return std::string();
  });
  co_return Result<void>{};
}

Task<Result<void>> note_lost_volumes(etcd::MemberConnections& context,
                                     const RelatedObjects& related, UndeletePlan& plan) {
  const auto planned = planned_keys(plan);
  for (const auto& write : plan.writes) {
    const auto* const claim = write.object();
    if (!claim || claim->volume.empty()) continue;
    const auto key = related.volume_key(write.path(), claim->volume);
    if (planned.contains(key)) continue;
    const auto live = co_await read_live_object(context, key);
    if (!live) co_return live.error();
    const auto& volume = *live;
    const bool exists = volume && !volume->is_terminating;
    if (exists && (volume->claim.empty() || volume->claim == claim->uid)) continue;
    plan.notes.push_back(fmt::format("The claim {} will be Lost: its volume {} {}.",
                                     go_quoted(write.entry.key), go_quoted(claim->volume),
                                     exists ? "belongs to another claim" : "was deleted"));
  }
  co_return Result<void>{};
}

Task<Result<void>> check_objects(etcd::MemberConnections& context, const KeyHistory& history,
                                 const Selection& selection, UndeletePlan& plan) {
  const auto related = RelatedObjects::find(history, selection.revision, plan);
  if (!related) co_return related.error();
  auto done = co_await add_definitions(context, *related, selection.roots, plan);
  if (done) done = co_await block_unknown_encryptions(context, selection.roots, plan);
  if (done) done = co_await block_orphans(context, *related, plan);
  std::set<std::string> services;
  for (const auto& write : plan.writes) {
    if (write.is_kubernetes() && write.path().resource() == "services")
      services.emplace(write.path().prefix);
  }
  for (const auto& prefix : services)
    if (done) done = co_await block_taken_allocations(context, prefix, plan);
  plan.leave_out_orphans(history);
  if (done) done = co_await note_lost_volumes(context, *related, plan);
  if (!plan.has_kubernetes_objects()) co_return done;
  order_writes(plan, related->has_controllers());
  plan.releases = doubtful_releases(plan.writes);
  plan.note_external_data();
  co_return done;
}

}  // namespace

Task<Result<std::vector<Candidate>>> find_missing_keys(etcd::MemberConnections& context,
                                                       const KubernetesRoots& roots,
                                                       std::span<const Candidate> keys) {
  std::set<std::string_view> existing;
  const CandidateVisitor collect = [&existing](const Candidate& each, const wire::KeyValue&) {
    existing.insert(each.key);
  };
  const auto listed = co_await visit_existing(context, roots, keys, true, collect);
  if (!listed) co_return listed.error();
  std::vector<Candidate> missing;
  for (const auto& each : keys)
    if (!existing.contains(each.key)) missing.push_back(each);
  co_return missing;
}

Task<Result<std::vector<std::string_view>>> find_recreated_keys(etcd::MemberConnections& context,
                                                                const KubernetesRoots& roots,
                                                                std::span<const Candidate> keys) {
  std::vector<std::string_view> recreated;
  const CandidateVisitor compare = [&recreated](const Candidate& each, const wire::KeyValue& live) {
    if (each.value == live.value()) return;
    const auto old = read_object(each.value);
    const auto now = read_object(live.value());
    if (!old || !now || old->uid != now->uid) recreated.push_back(each.key);
  };
  const auto listed = co_await visit_existing(context, roots, keys, false, compare);
  if (!listed) co_return listed.error();
  co_return recreated;
}

Task<Result<std::vector<std::string_view>>> find_superseded(
    etcd::MemberConnections& context, const UndeletePlan& plan,
    std::span<const PlannedWrite* const> gone, std::int64_t since) {
  std::map<std::string_view, std::vector<const PlannedWrite*>> by_folder;
  for (const auto* const write : gone) {
    const auto key = write->entry.key;
    if (write->object() && !write->object()->owners.empty())
      by_folder[key.substr(0, key.rfind('/') + 1)].push_back(write);
  }
  std::vector<std::string_view> superseded;
  if (by_folder.empty()) co_return superseded;
  const auto planned = planned_keys(plan);
  for (const auto& [folder, writes] : by_folder) {
    std::set<std::string> owners;
    const LiveVisitor add_owners = [&](const wire::KeyValue& live) {
      if (live.create_revision() <= since || planned.contains(live.key())) return;
      if (const auto object = read_object(live.value()))
        owners.insert(object->owners.begin(), object->owners.end());
    };
    const etcd::GetOptions options{.range = etcd::KeyRange::prefix(std::string(folder))};
    const auto listed = co_await visit_live_keys(context, options, add_owners);
    if (!listed) co_return listed.error();
    const auto has_new_object = [&owners](const std::string& uid) { return owners.contains(uid); };
    for (const auto* const write : writes) {
      if (std::ranges::any_of(write->object()->owners, has_new_object))
        superseded.push_back(write->entry.key);
    }
  }
  std::ranges::sort(superseded);
  co_return superseded;
}

Task<Result<UndeletePlan>> plan_undelete(etcd::MemberConnections& context,
                                         const KeyHistory& history, const Selection& selection) {
  if (!selection.namespace_key.empty()) {
    const auto live = co_await read_live_object(context, selection.namespace_key);
    if (!live) co_return live.error();
    if (*live && (*live)->is_terminating) {
      co_return Error{ErrorCode::kFailedPrecondition,
                      "the namespace is still terminating, so Kubernetes would delete its objects "
                      "again: wait until it is gone"};
    }
  }
  UndeletePlan plan{.notes = selection.notes};
  plan.writes.reserve(selection.keys.size());
  auto done = co_await compare_candidates(context, history, selection.roots, selection.keys, plan);
  if (done) done = co_await add_dependents(context, history, selection, plan);
  if (done && plan.has_kubernetes_objects())
    done = co_await check_objects(context, history, selection, plan);
  if (!done) co_return done.error();
  co_return plan;
}

}  // namespace etcdmon::recovery
