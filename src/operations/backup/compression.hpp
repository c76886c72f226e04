// backup/compression.hpp: compresses backups with gzip or zstd.
#pragma once

#include <string>

#include "async/task.hpp"
#include "backup/record.hpp"

namespace etcdmon::backup {

/// Writes `to`, which only this user can read, and syncs it to the disk. Memory use does not depend
/// on the size of the file.
///
/// Errors: kResourceExhausted: the disk is full; kUnavailable: zstd needs libarchive; kNotFound,
///         kPermissionDenied.
/// Cancel: as after an error, `to` is deleted.
Task<Result<Compression>> compress_file(CompressionFormat format, std::string from, std::string to);

/// Writes the snapshot of a compressed backup to `to`. `from` is not encrypted.
///
/// Errors: kDataLoss: `from` is damaged, or its content does not have the recorded size; those of
///         compress_file().
/// Cancel: as after an error, `to` is deleted.
Task<Result<void>> decompress_file(BackupRecord record, std::string from, std::string to);

}  // namespace etcdmon::backup
