#include "recovery/detail/managed_fields.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include <fmt/format.h>

namespace etcdmon::recovery {

namespace {

using nlohmann::json;

/// The keys that lead to a field in the format FieldsV1: "f:spec", "k:{\"name\":\"web\"}".
using OwnedPath = std::vector<std::string>;
/// True: the manager owns nothing below the field, so it owns the whole value.
using OwnedPaths = std::map<OwnedPath, bool>;

// NOLINTNEXTLINE(misc-no-recursion): whole_json_of() limits the depth
void collect_owned_paths(const json& fields, OwnedPath& path, OwnedPaths& found) {
  if (!fields.is_object()) return;
  if (!path.empty() && (fields.empty() || fields.contains("."))) found[path] = fields.empty();
  for (const auto& item : fields.items()) {
    if (item.key() == ".") continue;
    path.push_back(item.key());
    collect_owned_paths(item.value(), path, found);
    path.pop_back();
  }
}

OwnedPaths paths_of_entry(const json& entry) {
  OwnedPaths found;
  OwnedPath path;
  collect_owned_paths(member_of(entry, "fieldsV1"), path, found);
  return found;
}

json fields_v1_of(const OwnedPaths& paths) {
  auto fields = json::object();
  // A field is sorted before those below it.
  for (const auto& each : paths) {
    auto* node = &fields;
    for (const auto& key : each.first) {
      if (node->is_object() && node->empty() && node != &fields) (*node)["."] = json::object();
      node = &(*node)[key];
    }
    *node = json::object();
  }
  return fields;
}

struct LocatedField {
  const json* value = nullptr;  ///< nullptr: the object lacks the field
  std::string name{};
};

// An item of a list is named by some of its members ("k:") or by its value ("v:").
LocatedField locate_field(const json& object, const OwnedPath& path) {
  LocatedField field{&object};
  for (const std::string_view key : path) {
    const auto& parent = *field.value;
    const auto rest = key.substr(std::min<std::size_t>(2, key.size()));
    if (key.starts_with("f:")) {
      field = {&member_of(parent, rest), name_of_member(field.name, rest)};
      if (field.value->is_null()) return {};
      continue;
    }
    const auto wanted = json::parse(rest, nullptr, false);
    const auto matches = [&](const json& item) {
      if (!key.starts_with("k:") || !wanted.is_object()) return item == wanted;
      for (const auto& each : wanted.items())
        if (member_of(item, each.key()) != each.value()) return false;
      return true;
    };
    if (!parent.is_array()) return {};
    const auto item = std::find_if(parent.begin(), parent.end(), matches);
    if (item == parent.end()) return {};
    field = {&*item, name_of_item(field.name, static_cast<std::size_t>(item - parent.begin()))};
  }
  return field;
}

const json& entries_of(const json& object) {
  static const json kNone = json::array();
  const auto& entries = member_of(member_of(object, "metadata"), "managedFields");
  return entries.is_array() ? entries : kNone;
}

bool is_controller_entry(const json& entry) {
  constexpr std::array<std::string_view, 7> kControllers{"cloud-controller-manager",
                                                         "clusterrole-aggregation-controller",
                                                         "k3s",
                                                         "kube-apiserver",
                                                         "kube-controller-manager",
                                                         "kube-scheduler",
                                                         "kubelet"};
  // These also scale workloads that no HorizontalPodAutoscaler targets.
  constexpr std::array<std::string_view, 3> kAutoscalers{"cluster-autoscaler",
                                                         "cluster-proportional-autoscaler", "keda"};
  const auto manager = text_of(entry, "manager");
  if (manager.starts_with("kubectl")) return false;
  if (std::ranges::count(kControllers, manager) > 0) return true;
  const auto subresource = text_of(entry, "subresource");
  // People scale with many tools, each of which uses its own name.
  if (subresource == "scale") return std::ranges::count(kAutoscalers, manager) > 0;
  return !subresource.empty();
}

bool is_applier(const json& entry) {
  return text_of(entry, "operation") == "Apply";
}

// The API server keeps an entry for each version in which a manager has updated the object.
bool is_same_manager(const json& one, const json& other) {
  const auto has_same = [&](std::string_view name) {
    return text_of(one, name) == text_of(other, name);
  };
  return has_same("manager") && has_same("operation") && has_same("subresource") &&
         (is_applier(one) || has_same("apiVersion"));
}

}  // namespace

const json& member_of(const json& object, std::string_view name) {
  static const json kMissing;
  const auto found = object.find(name);
  return found == object.end() ? kMissing : *found;
}

std::string text_of(const json& object, std::string_view name) {
  const auto& value = member_of(object, name);
  return value.is_string() ? value.get<std::string>() : std::string();
}

std::string name_of_member(const std::string& parent, std::string_view member) {
  return fmt::format("{}{}{}", parent, parent.empty() ? "" : ".", member);
}

std::string name_of_item(const std::string& list, std::size_t index) {
  return fmt::format("{}[{}]", list, index);
}

std::map<std::string, std::string> fields_of_controllers(const json& object) {
  std::map<std::string, std::string> fields;
  for (const auto& entry : entries_of(object)) {
    if (!is_controller_entry(entry)) continue;
    for (const auto& [path, is_whole] : paths_of_entry(entry)) {
      auto field = locate_field(object, path);
      if (is_whole && field.value != nullptr)
        fields.emplace(std::move(field.name), text_of(entry, "manager"));
    }
  }
  return fields;
}

// A patch always makes its own manager the only owner of what it changes, even if it also sets
// `managedFields`. The next server-side apply of another value would then fail with a conflict.
// Of two entries for one manager, the API server keeps the later one, and it drops an empty one.
// Appending therefore needs no index, which a controller could shift at any time.
json returned_ownership(const json& then, const json& now, const json& reverted) {
  const auto& present = entries_of(now);
  auto entries = json::array();
  if (present.empty()) return entries;
  const auto is_reverted = [&](const OwnedPaths::value_type& owned) {
    const auto* const before = locate_field(now, owned.first).value;
    const auto* const after = locate_field(reverted, owned.first).value;
    if (before == nullptr || after == nullptr) return before != after;
    return owned.second && *before != *after;
  };
  const bool is_same_object =
      text_of(member_of(then, "metadata"), "uid") == text_of(member_of(now, "metadata"), "uid");
  for (const auto& old : entries_of(then)) {
    auto paths = paths_of_entry(old);
    std::erase_if(paths, [&](const auto& each) {
      return !is_reverted(each) || locate_field(reverted, each.first).value == nullptr;
    });
    const auto same = std::find_if(present.begin(), present.end(),
                                   [&old](const json& each) { return is_same_manager(old, each); });
    const bool is_listed = same != present.end();
    // A manager that has left would only cause conflicts. But an applier also loses its entry if
    // the accident took all its fields.
    if (paths.empty() || !(is_listed || (is_same_object && is_applier(old)))) continue;
    auto entry = is_listed ? *same : old;
    if (member_of(entry, "apiVersion") != member_of(old, "apiVersion")) continue;
    if (is_listed) {
      for (const auto& each : paths_of_entry(entry))
        if (!is_reverted(each)) paths.insert(each);
    }
    entry["fieldsV1"] = fields_v1_of(paths);
    entries.push_back(std::move(entry));
  }
  entries.push_back({{"manager", kRevertManager},
                     {"operation", "Update"},
                     {"apiVersion", text_of(now, "apiVersion")},
                     {"fieldsType", "FieldsV1"},
                     {"fieldsV1", json::object()}});
  return entries;
}

}  // namespace etcdmon::recovery
