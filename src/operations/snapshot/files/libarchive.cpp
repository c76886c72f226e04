#include "snapshot/files/libarchive.hpp"

#include <stdexcept>
#include <string_view>

#include "base/printable_text.hpp"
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
    ETCDMON_BIND(library, api.support_empty, archive_read_support_format_empty);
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
    ETCDMON_BIND(library, api.create_writer, archive_write_new);
    ETCDMON_BIND(library, api.destroy_writer, archive_write_free);
    ETCDMON_BIND(library, api.write_zstd, archive_write_add_filter_zstd);
    ETCDMON_BIND(library, api.set_filter_option, archive_write_set_filter_option);
    ETCDMON_BIND(library, api.write_raw, archive_write_set_format_raw);
    ETCDMON_BIND(library, api.set_block_size, archive_write_set_bytes_per_block);
    ETCDMON_BIND(library, api.open_writer, archive_write_open);
    ETCDMON_BIND(library, api.write_header, archive_write_header);
    ETCDMON_BIND(library, api.write, archive_write_data);
    ETCDMON_BIND(library, api.close_writer, archive_write_close);
    ETCDMON_BIND(library, api.create_entry, archive_entry_new);
    ETCDMON_BIND(library, api.destroy_entry, archive_entry_free);
    ETCDMON_BIND(library, api.set_file_type, archive_entry_set_filetype);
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

Error unpack_failure(const char* why) {
  std::string_view text = why == nullptr ? "it ends unexpectedly" : why;
  if (text.ends_with('\n')) text.remove_suffix(1);
  // libarchive cannot raise the limit of libzstd, and reports its errors only as text.
  if (text.ends_with("Frame requires too much memory for decoding")) {
    return {ErrorCode::kUnimplemented,
            "it is compressed with a zstd window above 128 MiB: unpack it first, with "
            "`zstd -d --long=31`"};
  }
  if (text.ends_with("not enough memory") || text.ends_with("Cannot allocate memory"))
    return {ErrorCode::kUnavailable, "there is not enough memory to unpack it"};
  return {ErrorCode::kDataLoss, "damaged or truncated: " + printable_line(text)};
}

Result<Archive> Archive::create() {
  const auto& loaded = libarchive();
  if (!loaded) return loaded.error();
  Archive made{&*loaded, {loaded->create(), loaded->destroy}};
  if (!made.handle) return unpack_failure("not enough memory");
  return made;
}

Result<archive_entry*> Archive::next_entry() const {
  archive_entry* entry = nullptr;
  const int status = api->next_entry(handle.get(), &entry);
  // A name that is not ASCII causes a warning.
  if (status != ARCHIVE_OK && status != ARCHIVE_WARN && status != ARCHIVE_EOF) return failure();
  return status == ARCHIVE_EOF ? nullptr : entry;
}

ReadBytes Archive::reader() const {
  return [self = *this](char* into, std::size_t size) -> Result<std::size_t> {
    const auto got = self.api->read(self.handle.get(), into, size);
    if (got < 0) return self.failure();
    return static_cast<std::size_t>(got);
  };
}

}  // namespace etcdmon::snapshot
