// snapshot/kubernetes.hpp: decodes Kubernetes objects to JSON.
#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon::snapshot {

/// Returns the object in one line, with the fields and names that the API server uses. Decodes the
/// kinds of the stable APIs, and the metadata of all others; lists unknown fields under
/// "undecoded", with their number and size. Custom resources are stored as JSON.
/// An object that is stored in a beta version gets the stable one, if it can be converted.
///
/// Errors: kInvalidArgument: not a Kubernetes object; kPermissionDenied: the API server encrypted
///         it; kDataLoss: the object is damaged.
Result<std::string> kubernetes_json(std::string_view value);

/// The component that last changed an object, by its `managedFields`: "kube-controller-manager". Of
/// an Event, the component that reports it. Empty: unknown, or not a Kubernetes object.
std::string writer_of(std::string_view value);

}  // namespace etcdmon::snapshot
