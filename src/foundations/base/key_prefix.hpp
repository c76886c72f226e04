// base/key_prefix.hpp: groups keys by their path, and by the Kubernetes resource that they store.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace etcdmon {

/// The first `depth` path segments of `key` below `under`: "/registry/pods/" for
/// "/registry/pods/default/web" and 2. Shorter if the key has fewer segments.
std::string_view path_prefix(std::string_view key, std::string_view under, std::size_t depth);

/// The prefix under which an API server stores all objects of the key's kind: "/registry/pods/",
/// "/registry/cert-manager.io/certificates/". Empty: not a key of Kubernetes or OpenShift.
std::string_view kubernetes_prefix(std::string_view key);

/// The resource with such a prefix, named as in kubectl: "pods", "certificates.cert-manager.io".
/// Empty: it is not the prefix of exactly one resource.
std::string kubernetes_resource(std::string_view prefix);

/// The reverse: under which prefixes API servers may store a resource that is named as in kubectl,
/// in singular, plural or short: "pods", "po", "deployment.apps", "widgets.example.com". The first
/// one with keys is right. Empty: not the name of a resource.
std::vector<std::string> resource_prefixes(std::string_view resource);

}  // namespace etcdmon
