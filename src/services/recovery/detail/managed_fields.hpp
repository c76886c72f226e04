// recovery/detail/managed_fields.hpp: which manager owns which field of a Kubernetes object. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

namespace etcdmon::recovery {

/// The field manager of the patches that `revert` prints.
inline constexpr std::string_view kRevertManager = "etcd-monitor-revert";

/// Null if `object` has no such member, or is not an object.
const nlohmann::json& member_of(const nlohmann::json& object, std::string_view name);
/// Empty if the member is not a string.
std::string text_of(const nlohmann::json& object, std::string_view name);

/// Field names look like "spec.containers[0].image".
std::string name_of_member(const std::string& parent, std::string_view member);
std::string name_of_item(const std::string& list, std::size_t index);

/// The fields that belong to Kubernetes' own controllers, to an autoscaler or to the writer of the
/// status, each with its manager.
std::map<std::string, std::string> fields_of_controllers(const nlohmann::json& object);

/// The entries to append to `managedFields` after kRevertManager has changed `now` to `reverted`.
/// They return the changed fields to their managers in `then`. Empty: the fields are not tracked.
nlohmann::json returned_ownership(const nlohmann::json& then, const nlohmann::json& now,
                                  const nlohmann::json& reverted);

}  // namespace etcdmon::recovery
