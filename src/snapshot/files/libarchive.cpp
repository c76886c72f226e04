#include "snapshot/files/libarchive.hpp"

#include <stdexcept>

#include "os/shared_library.hpp"

namespace etcdmon::snapshot {

namespace {

Result<Libarchive> load_libarchive() {
  try {
    const auto library = ETCDMON_LOAD("libarchive13");
    Libarchive api;
    ETCDMON_BIND(library, api.create, archive_read_new);
    ETCDMON_BIND(library, api.destroy, archive_read_free);
    ETCDMON_BIND(library, api.support_xz, archive_read_support_filter_xz);
    ETCDMON_BIND(library, api.support_zstd, archive_read_support_filter_zstd);
    ETCDMON_BIND(library, api.support_raw, archive_read_support_format_raw);
    ETCDMON_BIND(library, api.support_tar, archive_read_support_format_tar);
    ETCDMON_BIND(library, api.support_zip, archive_read_support_format_zip);
    ETCDMON_BIND(library, api.open, archive_read_open);
    ETCDMON_BIND(library, api.open_descriptor, archive_read_open_fd);
    ETCDMON_BIND(library, api.next_entry, archive_read_next_header);
    ETCDMON_BIND(library, api.read, archive_read_data);
    ETCDMON_BIND(library, api.error, archive_error_string);
    ETCDMON_BIND(library, api.entry_name, archive_entry_pathname);
    ETCDMON_BIND(library, api.is_encrypted, archive_entry_is_encrypted);
    return api;
  } catch (const std::runtime_error& missing) {
    return Error{ErrorCode::kUnavailable, missing.what(), Cause::kLocal};
  }
}

}  // namespace

const Result<Libarchive>& libarchive() {
  static const auto kLoaded = load_libarchive();
  return kLoaded;
}

}  // namespace etcdmon::snapshot
