// backup/jobs/encrypt_earlier.hpp: encrypts the files that were stored before encryption was on.
#pragma once

#include "backup/archive.hpp"
#include "backup/plain_files.hpp"
#include "etcd/client.hpp"

namespace etcdmon::backup {

/// Replaces the plain backups and segments of the job's cluster, if is_key_tested(). Each one is
/// deleted only after its replacement was stored and read back, and the next run completes what an
/// interrupted one has begun. No further file is begun after `until`. Returns what remains.
///
/// Errors: kFailedPrecondition: encryption is off; those of listing the archive.
Result<PlainFiles> encrypt_earlier_files(Archive& archive, Deadline until);

}  // namespace etcdmon::backup
