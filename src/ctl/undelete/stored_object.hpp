// ctl/undelete/stored_object.hpp: what `undelete` needs to know about a Kubernetes object.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::ctl {

struct StoredObject {
  std::string kind{};
  std::string uid{};
  std::vector<std::string> owners{};  ///< their uids
  bool is_terminating = false;        ///< it has a deletionTimestamp
  bool runs_pods = false;             ///< a pod, or an object with a template for pods
  std::string volume{};               ///< of a PersistentVolumeClaim: the name of its volume
  std::string claim{};                ///< of a PersistentVolume: the uid of its claim
};

/// nullopt: not a Kubernetes object, or encrypted.
std::optional<StoredObject> read_object(std::string_view value);

/// The provider and key with which an API server encrypted a value: "aescbc:v1:key1". Empty: the
/// value is not encrypted.
std::string_view encryption_of(std::string_view value);

/// "shop" for "/registry/pods/shop/web". Empty: not the key of an object in a namespace.
std::string_view namespace_of(std::string_view key);

}  // namespace etcdmon::ctl
