#include "recovery/undo/object_patch.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "recovery/detail/managed_fields.hpp"
#include "recovery/history/stored_object.hpp"

namespace etcdmon::recovery {

namespace {

using nlohmann::json;

enum class FieldRule : std::uint8_t {
  kRevert,
  kMaintained,  ///< Kubernetes sets it, often without an entry in managedFields
  kAllocated,   ///< as kMaintained, but it comes and goes with the type of a Service
  kImmutable,
  kReclaimPolicy,
};

struct KnownField {
  std::string_view kind;     ///< empty: all
  std::string_view pattern;  ///< with at most one *
  FieldRule rule;
};

// The first match counts. If an immutable field is not listed, the API server rejects the patch.
constexpr auto kKnownFields = std::to_array<KnownField>({
    {"", "metadata.ownerReferences*", FieldRule::kMaintained},
    {"", "metadata.finalizers*", FieldRule::kMaintained},
    {"", "metadata.generateName", FieldRule::kMaintained},
    {"", "metadata.annotations.deployment.kubernetes.io/*", FieldRule::kMaintained},
    {"", "metadata.annotations.deprecated.daemonset.template.generation", FieldRule::kMaintained},
    {"", "metadata.annotations.pv.kubernetes.io/*", FieldRule::kMaintained},
    {"", "metadata.annotations.volume.kubernetes.io/*", FieldRule::kMaintained},
    {"ClusterRoleBinding", "roleRef*", FieldRule::kImmutable},
    {"CustomResourceDefinition", "spec.names.kind", FieldRule::kImmutable},
    {"CustomResourceDefinition", "spec.scope", FieldRule::kImmutable},
    {"DaemonSet", "spec.selector*", FieldRule::kImmutable},
    {"Deployment", "spec.selector*", FieldRule::kImmutable},
    {"IngressClass", "spec.controller", FieldRule::kImmutable},
    {"Job", "spec.completionMode", FieldRule::kImmutable},
    {"Job", "spec.selector*", FieldRule::kImmutable},
    {"Job", "spec.template*", FieldRule::kImmutable},
    {"Namespace", "spec.finalizers*", FieldRule::kMaintained},
    {"Node", "spec.podCIDR*", FieldRule::kMaintained},
    {"Node", "spec.providerID", FieldRule::kMaintained},
    {"PersistentVolume", "spec.claimRef*", FieldRule::kMaintained},
    {"PersistentVolume", "spec.capacity*", FieldRule::kMaintained},
    {"PersistentVolume", "spec.persistentVolumeReclaimPolicy", FieldRule::kReclaimPolicy},
    {"PersistentVolume", "spec.accessModes*", FieldRule::kRevert},
    {"PersistentVolume", "spec.mountOptions*", FieldRule::kRevert},
    {"PersistentVolume", "spec.storageClassName", FieldRule::kRevert},
    {"PersistentVolume", "spec.*", FieldRule::kImmutable},
    {"PersistentVolumeClaim", "spec.volumeName", FieldRule::kMaintained},
    {"PersistentVolumeClaim", "spec.volumeAttributesClassName", FieldRule::kRevert},
    {"PersistentVolumeClaim", "spec.*", FieldRule::kImmutable},
    {"Pod", "spec.nodeName", FieldRule::kMaintained},
    {"Pod", "spec.*].image", FieldRule::kRevert},
    {"Pod", "spec.*", FieldRule::kImmutable},
    {"PriorityClass", "preemptionPolicy", FieldRule::kImmutable},
    {"PriorityClass", "value", FieldRule::kImmutable},
    {"ReplicaSet", "spec.selector*", FieldRule::kImmutable},
    {"RoleBinding", "roleRef*", FieldRule::kImmutable},
    {"Secret", "type", FieldRule::kImmutable},
    {"Service", "spec.clusterIP*", FieldRule::kAllocated},
    {"Service", "spec.healthCheckNodePort", FieldRule::kAllocated},
    {"StatefulSet", "spec.podManagementPolicy", FieldRule::kImmutable},
    {"StatefulSet", "spec.selector*", FieldRule::kImmutable},
    {"StatefulSet", "spec.serviceName", FieldRule::kImmutable},
    {"StatefulSet", "spec.volumeClaimTemplates*", FieldRule::kImmutable},
    {"StorageClass", "parameters*", FieldRule::kImmutable},
    {"StorageClass", "provisioner", FieldRule::kImmutable},
    {"StorageClass", "reclaimPolicy", FieldRule::kImmutable},
    {"StorageClass", "volumeBindingMode", FieldRule::kImmutable},
});

bool matches_field(std::string_view pattern, std::string_view name) {
  const auto star = pattern.find('*');
  if (star == std::string_view::npos) return name == pattern;
  return name.starts_with(pattern.substr(0, star)) && name.ends_with(pattern.substr(star + 1));
}

// The kinds of custom resources may have the names of built-in ones.
bool is_built_in(const json& object) {
  const auto version = text_of(object, "apiVersion");
  return version.find('.') == std::string::npos || version.find(".k8s.io/") != std::string::npos;
}

FieldRule rule_for(const json& object, std::string_view name) {
  const auto kind = is_built_in(object) ? text_of(object, "kind") : std::string();
  const bool is_frozen =
      (kind == "ConfigMap" || kind == "Secret") && member_of(object, "immutable") == true;
  if (is_frozen && !name.starts_with("metadata.")) return FieldRule::kImmutable;
  for (const auto& each : kKnownFields)
    if ((each.kind.empty() || each.kind == kind) && matches_field(each.pattern, name))
      return each.rule;
  return FieldRule::kRevert;
}

std::string ascii_json(const json& value) {
  return value.dump(-1, ' ', true, json::error_handler_t::replace);
}

std::set<std::string> member_names(const json& one, const json& other) {
  std::set<std::string> names;
  for (const auto* const object : {&one, &other})
    for (const auto& item : object->items()) names.insert(item.key());
  return names;
}

// Other lists are replaced as a whole.
bool have_same_items(const json& one, const json& other) {
  const auto has_same_name = [](const json& left, const json& right) {
    return left.is_object() && right.is_object() &&
           member_of(left, "name") == member_of(right, "name");
  };
  return one.is_array() && other.is_array() &&
         std::equal(one.begin(), one.end(), other.begin(), other.end(), has_same_name);
}

/// Chooses the old or the present value of each field. Null stands for a field that is not set.
class FieldChooser {
 public:
  FieldChooser(const json& then, const json& now, bool is_autoscaled, ObjectPatch& patch)
      : now_(now),
        owners_then_(fields_of_controllers(then)),
        owners_now_(fields_of_controllers(now)),
        patch_(patch) {
    // Scaling leaves no entry in managedFields if the replicas had no manager. An autoscaler does
    // not start a workload that has been scaled to zero.
    if (is_autoscaled && member_of(member_of(now, "spec"), "replicas") != 0)
      owners_now_.insert_or_assign("spec.replicas", "a HorizontalPodAutoscaler");
  }

  /// Only what differs between `then` and `end` is reverted.
  // NOLINTNEXTLINE(misc-no-recursion): whole_json_of() limits the depth
  json choose(const std::string& name, const json& then, const json& end, const json& now) {
    if (then == now || then == end || is_set_by_api_server(name)) return now;
    auto chosen = now;
    if (have_same_items(then, now) && have_same_items(end, now) && !owners_now_.contains(name)) {
      for (std::size_t i = 0; i < now.size(); ++i)
        chosen[i] = choose(name_of_item(name, i), then[i], end[i], now[i]);
      return chosen;
    }
    const auto is_map = [](const json& each) { return each.is_object() || each.is_null(); };
    // Some fields alone must not bring back a map that later work has removed.
    const bool is_removed_later = now.is_null() && !end.is_null();
    if (!is_map(then) || !is_map(end) || !is_map(now) || (then.empty() && now.empty()) ||
        is_removed_later)
      return choose_whole(name, then, end, now);
    chosen = json::object();
    for (const auto& key : member_names(then, now)) {
      auto value = choose(name_of_member(name, key), member_of(then, key), member_of(end, key),
                          member_of(now, key));
      if (!value.is_null() || (now.contains(key) && now[key].is_null()))
        chosen[key] = std::move(value);
    }
    const bool is_unset = chosen.empty() && (then.is_null() || now.is_null());
    return is_unset ? json() : chosen;
  }

 private:
  json choose_whole(const std::string& name, const json& then, const json& end, const json& now) {
    auto kept = reason_to_keep(name, then, now);
    if (!kept && end != now) kept = KeptField{printable_line(name), std::string(kChangedAgain)};
    if (kept) {
      patch_.kept.push_back(*std::move(kept));
      return now;
    }
    const auto text = [](const json& value) { return value.is_null() ? "" : ascii_json(value); };
    patch_.fields.push_back({printable_line(name), text(now), text(then)});
    return then;
  }

  std::optional<KeptField> reason_to_keep(const std::string& name, const json& then,
                                          const json& now) const {
    const auto keep = [&name](std::string reason, bool is_obstacle) {
      return KeptField{printable_line(name), std::move(reason), is_obstacle};
    };
    const auto rule = rule_for(now_, name);
    const bool is_allocated = rule == FieldRule::kAllocated && !then.is_null() && !now.is_null();
    if (rule == FieldRule::kMaintained || is_allocated)
      return keep("maintained by Kubernetes or a controller", false);
    // Nothing records who has removed a field, but it was most likely its owner.
    const auto& owners = now.is_null() ? owners_then_ : owners_now_;
    if (const auto owner = owners.find(name); owner != owners.end())
      return keep("maintained by " + printable_line(owner->second), false);
    if (rule == FieldRule::kImmutable) return keep("Kubernetes does not allow this change", true);
    if (rule == FieldRule::kReclaimPolicy && then != "Retain")
      return keep("the old policy could delete the data", true);
    return std::nullopt;
  }

  const json& now_;
  std::map<std::string, std::string> owners_then_;
  std::map<std::string, std::string> owners_now_;
  ObjectPatch& patch_;
};

// A client-side apply removes the fields that its last file had, and its next one lacks. The old
// record must not claim the replicas if an autoscaler has taken them over since.
void drop_applied_replicas(const std::vector<KeptField>& kept, json& reverted) {
  const auto& annotations = member_of(member_of(reverted, "metadata"), "annotations");
  const auto applied_text = text_of(annotations, kLastAppliedAnnotation);
  auto applied = json::parse(whole_json_of(applied_text).value_or("null"));
  const bool keeps_replicas =
      std::ranges::find(kept, "spec.replicas", &KeptField::name) != kept.end();
  if (!keeps_replicas || !member_of(applied, "spec").contains("replicas")) return;
  applied["spec"].erase("replicas");
  reverted["metadata"]["annotations"][kLastAppliedAnnotation] = applied.dump() + '\n';
}

// `is_guarded`: the operations must test the values that they replace.
// NOLINTNEXTLINE(misc-no-recursion): whole_json_of() limits the depth
void append_operations(const json::json_pointer& at, const json& from, const json& to,
                       bool is_guarded, json& operations) {
  if (from == to) return;
  if (have_same_items(from, to)) {
    for (std::size_t i = 0; i < from.size(); ++i)
      append_operations(at / i, from[i], to[i], is_guarded, operations);
    return;
  }
  if (from.is_object() && to.is_object()) {
    for (const auto& key : member_names(from, to)) {
      // The generation covers all but the metadata. The record of kubectl only follows the rest.
      const bool tests =
          is_guarded && (at.empty() ? key == "metadata" : key != kLastAppliedAnnotation);
      append_operations(at / key, member_of(from, key), member_of(to, key), tests, operations);
    }
    return;
  }
  const auto path = at.to_string();
  if (is_guarded) operations.push_back({{"op", "test"}, {"path", path}, {"value", from}});
  if (to.is_null()) {
    operations.push_back({{"op", "remove"}, {"path", path}});
  } else {
    operations.push_back({{"op", "add"}, {"path", path}, {"value", to}});
  }
}

json test_of_metadata(const json& object, const std::string& name) {
  return {{"op", "test"},
          {"path", "/metadata/" + name},
          {"value", member_of(member_of(object, "metadata"), name)}};
}

json patch_of_values(const json& now, const json& reverted, std::int64_t revision) {
  auto operations = json::array({test_of_metadata(now, "uid")});
  // Every update of the status changes the resource version, and a failing workload has many.
  const bool uses_generation =
      now.contains("status") && member_of(now, "metadata").contains("generation");
  if (uses_generation) {
    operations.push_back(test_of_metadata(now, "generation"));
  } else {
    operations.push_back({{"op", "replace"},
                          {"path", "/metadata/resourceVersion"},
                          {"value", std::to_string(revision)}});
  }
  append_operations(json::json_pointer(), now, reverted, uses_generation, operations);
  return operations;
}

std::string patch_of_ownership(const json& then, const json& now, const json& reverted) {
  auto operations = json::array({test_of_metadata(now, "uid")});
  for (const auto& entry : returned_ownership(then, now, reverted))
    operations.push_back({{"op", "add"}, {"path", "/metadata/managedFields/-"}, {"value", entry}});
  return operations.size() == 1 ? std::string() : ascii_json(operations);
}

// With the stored version, since the paths of fields may differ in another one.
std::string kubectl_arguments(const json& object) {
  auto type = text_of(object, "kind");
  const auto version = text_of(object, "apiVersion");
  if (const auto slash = version.find('/'); slash != std::string::npos)
    type += fmt::format(".{}.{}", version.substr(slash + 1), version.substr(0, slash));
  const auto& metadata = member_of(object, "metadata");
  const auto name_space = text_of(metadata, "namespace");
  return shell_word(type + '/' + text_of(metadata, "name")) +
         (name_space.empty() ? "" : " -n " + shell_word(name_space));
}

std::vector<std::string> notes_on_patch(const json& now, const json& reverted,
                                        const ObjectPatch& patch) {
  std::vector<std::string> notes;
  const auto& metadata = member_of(now, "metadata");
  for (const auto& owner : member_of(metadata, "ownerReferences")) {
    if (member_of(owner, "controller") != true) continue;
    notes.push_back(
        printable_line(fmt::format("The controller of its owner {}/{} may change it again.",
                                   text_of(owner, "kind"), text_of(owner, "name"))));
  }
  if (member_of(metadata, "annotations").contains("meta.helm.sh/release-name")) {
    notes.emplace_back(
        "The next `helm upgrade` sets the values of the chart again. If an upgrade made this "
        "change, use `helm rollback` instead.");
  }
  const auto changes = [&patch](std::string_view start) {
    return std::ranges::any_of(
        patch.fields, [start](const RevertedField& each) { return each.name.starts_with(start); });
  };
  if (text_of(now, "kind") == "CustomResourceDefinition" && changes("spec.versions")) {
    notes.emplace_back(
        "Warning: custom resources lose the fields that the old schema does not have.");
  }
  const auto& retention =
      member_of(member_of(reverted, "spec"), "persistentVolumeClaimRetentionPolicy");
  if (text_of(retention, "whenScaled") == "Delete" &&
      (changes("spec.replicas") || changes("spec.persistentVolumeClaimRetentionPolicy")))
    notes.emplace_back(
        "Warning: Kubernetes deletes the volume claims of pods above the old number of replicas.");
  return notes;
}

}  // namespace

std::string field_manager_flag() {
  return fmt::format("--field-manager={}", kRevertManager);
}

std::optional<ObjectPatch> patch_to_revert(std::string_view then, std::string_view now,
                                           std::int64_t revision, bool is_autoscaled,
                                           std::string_view end) {
  const auto old_text = whole_json_of(then);
  const auto present_text = whole_json_of(now);
  const auto end_text = end.empty() ? present_text : whole_json_of(end);
  if (!old_text || !present_text || !end_text) return std::nullopt;
  const auto old = json::parse(*old_text);
  const auto present = json::parse(*present_text);
  const auto at_end = json::parse(*end_text);
  for (const auto* const other : {&old, &at_end})
    if (member_of(*other, "apiVersion") != member_of(present, "apiVersion")) return std::nullopt;
  ObjectPatch patch{.arguments = kubectl_arguments(present)};
  auto reverted = FieldChooser(old, present, is_autoscaled, patch).choose("", old, at_end, present);
  // The old values were meant for another object: its subjects could get another role, for example.
  const bool is_other_object =
      member_of(old["metadata"], "uid") != member_of(present["metadata"], "uid");
  if (is_other_object && std::ranges::any_of(patch.kept, &KeptField::is_obstacle))
    patch.fields.clear();
  if (patch.fields.empty()) return patch;
  const auto record = name_of_member("metadata.annotations", kLastAppliedAnnotation);
  if (std::ranges::find(patch.fields, record, &RevertedField::name) != patch.fields.end())
    drop_applied_replicas(patch.kept, reverted);
  patch.notes = notes_on_patch(present, reverted, patch);
  patch.values = ascii_json(patch_of_values(present, reverted, revision));
  patch.ownership = patch_of_ownership(old, present, reverted);
  return patch;
}

}  // namespace etcdmon::recovery
