// snapshot/files/libarchive.hpp: the functions of libarchive, which is loaded at its first use.
#pragma once

#include <memory>

#include <archive.h>
#include <archive_entry.h>

#include "base/result.hpp"
#include "snapshot/files/decompress.hpp"

namespace etcdmon::snapshot {

struct Libarchive {
  decltype(&archive_read_new) create = nullptr;
  decltype(&archive_read_free) destroy = nullptr;
  decltype(&archive_read_support_filter_xz) support_xz = nullptr;
  decltype(&archive_read_support_filter_zstd) support_zstd = nullptr;
  decltype(&archive_read_support_format_empty) support_empty = nullptr;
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

  decltype(&archive_write_new) create_writer = nullptr;
  decltype(&archive_write_free) destroy_writer = nullptr;
  decltype(&archive_write_add_filter_zstd) write_zstd = nullptr;
  decltype(&archive_write_set_filter_option) set_filter_option = nullptr;
  decltype(&archive_write_set_format_raw) write_raw = nullptr;
  decltype(&archive_write_set_bytes_per_block) set_block_size = nullptr;
  decltype(&archive_write_open) open_writer = nullptr;
  decltype(&archive_write_header) write_header = nullptr;
  decltype(&archive_write_data) write = nullptr;
  decltype(&archive_write_close) close_writer = nullptr;
  decltype(&archive_entry_new) create_entry = nullptr;
  decltype(&archive_entry_free) destroy_entry = nullptr;
  decltype(&archive_entry_set_filetype) set_file_type = nullptr;
};

/// Errors: kUnavailable, with the package to install.
const Result<Libarchive>& libarchive();

/// `why`: the message of a decompressor; nullptr: the data ends too early.
Error unpack_failure(const char* why);

/// A file that libarchive reads. Copies share it.
struct Archive {
  const Libarchive* api;
  std::shared_ptr<archive> handle;

  static Result<Archive> create();
  Error failure() const { return unpack_failure(api->error(handle.get())); }
  /// nullptr: the end.
  Result<archive_entry*> next_entry() const;
  /// Reads whichever entry is current.
  ReadBytes reader() const;
};

}  // namespace etcdmon::snapshot
