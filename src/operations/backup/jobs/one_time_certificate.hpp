// backup/jobs/one_time_certificate.hpp: the TLS certificate of a test restore.
#pragma once

#include <filesystem>

#include "base/result.hpp"
#include "launcher/local_etcd.hpp"

namespace etcdmon::backup {

/// A new self-signed certificate for server and client on 127.0.0.1, valid for a day. A server
/// that requires it from clients rejects all other users of this machine. `directory` must be
/// readable by this user only. Errors: kInternal: the files cannot be written.
Result<launcher::LocalEtcd::Tls> make_one_time_certificate(const std::filesystem::path& directory);

}  // namespace etcdmon::backup
