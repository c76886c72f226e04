#include "etcd/files/libarchive.hpp"

#include <stdexcept>

#include "os/shared_library.hpp"

namespace etcdmon::etcd {

namespace {

Result<Libarchive> load_libarchive() {
  try {
    const os::SharedLibrary library(ETCDMON_LIBRARY, "libarchive13");
    Libarchive api;
    library.bind(api.create, "archive_read_new");
    library.bind(api.destroy, "archive_read_free");
    library.bind(api.support_xz, "archive_read_support_filter_xz");
    library.bind(api.support_zstd, "archive_read_support_filter_zstd");
    library.bind(api.support_raw, "archive_read_support_format_raw");
    library.bind(api.support_tar, "archive_read_support_format_tar");
    library.bind(api.support_zip, "archive_read_support_format_zip");
    library.bind(api.open, "archive_read_open");
    library.bind(api.open_descriptor, "archive_read_open_fd");
    library.bind(api.next_entry, "archive_read_next_header");
    library.bind(api.read, "archive_read_data");
    library.bind(api.error, "archive_error_string");
    library.bind(api.entry_name, "archive_entry_pathname");
    library.bind(api.is_encrypted, "archive_entry_is_encrypted");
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

}  // namespace etcdmon::etcd
