// launcher/etcd_binary.hpp: finds the installed etcd.
#pragma once

#include <string>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::launcher {

struct EtcdBinary {
  std::string etcd;
  std::string etcdctl;
  std::string version;  ///< "3.4.23"
  int major = 0;
  int minor = 0;

  bool at_least(int want_major, int want_minor) const {
    return major > want_major || (major == want_major && minor >= want_minor);
  }
};

/// Determines the version of the etcd at `path` (the program or its folder). Uses etcdctl from the
/// same folder. Errors: kNotFound: no etcd there; kFailedPrecondition: unexpected output.
Task<Result<EtcdBinary>> query_etcd(std::string path, Deadline deadline);

/// The etcd to use: $ETCD_BIN, else from PATH, else from .deps/etcd-3.5 of the working directory.
/// Errors: kNotFound, with what was tried; those of query_etcd.
Task<Result<EtcdBinary>> find_etcd(Deadline deadline);

}  // namespace etcdmon::launcher
