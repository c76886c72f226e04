// recovery/history/stored_object.hpp: what `undelete` and `revert` need to know
// about a Kubernetes object.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::recovery {

struct StoredObject {
  std::string kind{};
  std::string uid{};
  std::vector<std::string> owners{};  ///< their uids
  bool is_terminating = false;        ///< it has a deletionTimestamp
  bool runs_pods = false;             ///< a pod, or an object with a template for pods
  std::string volume{};               ///< of a PersistentVolumeClaim: the name of its volume
  std::string claim{};                ///< of a PersistentVolume: the uid of its claim
  /// Of a Service, what no other one may have: "cluster IP 10.96.0.10", "node port 30080".
  std::vector<std::string> allocations{};
  std::optional<WallTime> deleted{};  ///< when its deletion was requested
  std::string release{};              ///< of Helm, which installed it: "NAMESPACE/NAME"
  bool is_uninstalling = false;       ///< of the record of a Helm release
  std::string scale_target{};         ///< of a HorizontalPodAutoscaler: "Deployment/web"

  bool is_owned_pod() const { return kind == "Pod" && !owners.empty(); }
  /// The API server creates and deletes one with each Service.
  bool is_ip_address() const { return kind == "IPAddress"; }
};

/// nullopt: not a Kubernetes object, or encrypted.
std::optional<StoredObject> read_object(std::string_view value);

/// Parses each value of one history once.
class ObjectCache {
 public:
  /// As read_object(). `value`: a view of a file. The result is valid until the next call.
  const std::optional<StoredObject>& of(std::string_view value, std::int64_t revision);

 private:
  struct Parsed {
    /// Another file may be mapped to the same address later.
    std::pair<std::int64_t, std::size_t> revision_and_size{};
    std::optional<StoredObject> object{};
  };

  std::unordered_map<const char*, Parsed> by_address_;
};

/// Where a client-side `kubectl apply` records its file.
inline constexpr std::string_view kLastAppliedAnnotation =
    "kubectl.kubernetes.io/last-applied-configuration";

/// Whether no client can set a field, such as "status" or "metadata.uid".
bool is_set_by_api_server(std::string_view field);

/// The object in JSON. nullopt: not a Kubernetes object, encrypted, nested too deeply, or with
/// fields outside its status that cannot be decoded.
std::optional<std::string> whole_json_of(std::string_view value);

/// As whole_json_of(), but only what is safe for `kubectl create`.
std::optional<std::string> manifest_of(std::string_view value);

/// What tells the work of a user from that of a controller.
struct ObjectOutline {
  std::size_t fingerprint = 0;  ///< stays the same in an update of the status; 0: not readable
  bool is_terminating = false;
};
ObjectOutline outline_of(std::string_view value);

bool is_terminating_object(std::string_view value);
std::optional<WallTime> deletion_time_of(std::string_view value);

/// Whether the value begins like Kubernetes' protobuf or encryption, even if it is damaged.
bool has_kubernetes_mark(std::string_view value);
bool is_cbor(std::string_view value);

/// The provider and key with which an API server encrypted a value: "aescbc:v1:key1", or
/// "kms:v2:vault:KEY_ID". Empty: the value is not encrypted, or its key ID is damaged.
std::string encryption_of(std::string_view value);

}  // namespace etcdmon::recovery
