// snapshot/kubernetes.hpp: decodes Kubernetes objects to JSON.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::snapshot {

/// Returns the object in one line, with the fields and names that the API server uses. Decodes the
/// kinds of the stable APIs, and the metadata of all others; lists unknown fields that are not
/// empty under "undecoded", with their number and size. Custom resources are stored as JSON.
/// An object that is stored in a beta version gets the stable one, if it can be converted.
///
/// Errors: kInvalidArgument: not a Kubernetes object; kPermissionDenied: the API server encrypted
///         it; kDataLoss: the object is damaged.
Result<std::string> kubernetes_json(std::string_view value);
/// The same, but it skips the status and `managedFields` of an object in protobuf, which are most
/// of a node.
Result<std::string> brief_kubernetes_json(std::string_view value);

/// The components that last changed fields of a stored object, by its `managedFields`: "kubelet",
/// or "argocd or helm" if they did so within a second. Of an Event, the component that reports it.
/// Empty: unknown, or not a Kubernetes object.
std::string last_manager_of(std::string_view value);

/// Names the writers of a cluster's changes, which it must be given in their order.
///
/// Removing a field, scaling and binding leave no entry in `managedFields`, so the last manager of
/// an object may have had no part in a change. An entry counts only if it is within a second of the
/// newest time seen in any object, which stands in for the API server's clock.
class WriterClock {
 public:
  /// As last_manager_of(), but empty if no entry is that new. `now`: about when the change was
  /// made; the API server's clock may be five minutes off.
  std::string writer_of(std::string_view value, WallTime now);

 private:
  std::int64_t newest_ = 0;  ///< Unix time
};

}  // namespace etcdmon::snapshot
