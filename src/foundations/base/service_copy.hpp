// base/service_copy.hpp: the copies of private files that systemd hands to the service.
//
// The sandboxed service cannot open most files that its configuration names. So `service apply`
// passes each one as a credential whose name encodes the file's path. Settings and messages keep
// that path, and only the code that opens a file asks where to read it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace etcdmon {

/// The content of a credential whose file did not exist when the service started. Without such a
/// default, systemd would not start the service.
inline constexpr std::string_view kMissingCredential = "etcd-monitor-file-is-missing";

/// "+etc+pki+client.key" for /etc/pki/client.key. Other special characters become "=20".
std::string credential_name(std::string_view path);
/// The inverse. Empty: this credential is not the copy of a file.
std::string path_of_credential(std::string_view name);

/// The copy of `path` if this process was given one, otherwise `path`.
std::string readable_path(const std::string& path);
/// Whether `service apply` has passed `path`, and the file was deleted afterwards.
bool was_missing_at_start(const std::string& path);
/// The original paths of the copies that match a pattern with *, ? and [].
std::vector<std::string> copied_files_matching(const std::string& pattern);

}  // namespace etcdmon
