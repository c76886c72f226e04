// recovery/undo/object_patch.hpp: the patch that gives a Kubernetes object its earlier values.
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::recovery {

struct RevertedField {
  std::string name{};  ///< "spec.containers[0].image"
  std::string now{};   ///< JSON; empty: not set
  std::string then{};
};

/// The reason for a field that was changed in the reverted period, and again after it.
inline constexpr std::string_view kChangedAgain = "changed again after the period";

/// A field that differs, but keeps its present value.
struct KeptField {
  std::string name{};
  std::string reason{};
  bool is_obstacle = false;  ///< false: it belongs to a controller, so it should not be reverted
};

struct ObjectPatch {
  std::string arguments{};              ///< name the object for kubectl: "ConfigMap/a -n shop"
  std::vector<RevertedField> fields{};  ///< empty: there is no patch
  std::vector<KeptField> kept{};
  std::vector<std::string> notes{};
  /// A JSON patch, in ASCII. It fails if the object was replaced or edited in the meantime.
  std::string values{};
  /// A second one, which returns the fields to their managers. Empty: not needed.
  std::string ownership{};
};

/// The flag with which kubectl must send `ObjectPatch::values`.
std::string field_manager_flag();

/// `then`, `now`: stored values. `revision`: of `now`. `is_autoscaled`: an autoscaler targets the
/// object. `end`: the value at the end of a period, if only the changes up to then are reverted.
/// nullopt: a value cannot be fully decoded, or they are stored in different API versions.
std::optional<ObjectPatch> patch_to_revert(std::string_view then, std::string_view now,
                                           std::int64_t revision, bool is_autoscaled = false,
                                           std::string_view end = {});

}  // namespace etcdmon::recovery
