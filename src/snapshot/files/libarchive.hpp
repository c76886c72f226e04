// snapshot/files/libarchive.hpp: the functions of libarchive, which is loaded at its first use.
#pragma once

#include <archive.h>
#include <archive_entry.h>

#include "base/result.hpp"

namespace etcdmon::snapshot {

struct Libarchive {
  decltype(&archive_read_new) create = nullptr;
  decltype(&archive_read_free) destroy = nullptr;
  decltype(&archive_read_support_filter_xz) support_xz = nullptr;
  decltype(&archive_read_support_filter_zstd) support_zstd = nullptr;
  decltype(&archive_read_support_format_raw) support_raw = nullptr;
  decltype(&archive_read_support_format_tar) support_tar = nullptr;
  decltype(&archive_read_support_format_zip) support_zip = nullptr;
  decltype(&archive_read_open) open = nullptr;
  decltype(&archive_read_open_fd) open_descriptor = nullptr;
  decltype(&archive_read_next_header) next_entry = nullptr;
  decltype(&archive_read_data) read = nullptr;
  decltype(&archive_error_string) error = nullptr;
  decltype(&archive_entry_pathname) entry_name = nullptr;
  decltype(&archive_entry_is_encrypted) is_encrypted = nullptr;
};

/// Errors: kUnavailable, with the package to install.
const Result<Libarchive>& libarchive();

}  // namespace etcdmon::snapshot
