#include "os/file.hpp"

#include <bit>
#include <chrono>
#include <cstdint>
#include <fcntl.h>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <tuple>

#include "os/detail/remove_file.hpp"
#include "os/terminal.hpp"
#include "os/windows/system.hpp"

namespace etcdmon::os {

using namespace windows;

namespace {

Expected<File> file_of(Handle handle) {
  if (!handle) return tl::unexpected(last_error());
  const int descriptor =
      ::_open_osfhandle(reinterpret_cast<std::intptr_t>(handle.get()), _O_BINARY | _O_NOINHERIT);
  if (descriptor < 0) return tl::unexpected(native_error(ERROR_TOO_MANY_OPEN_FILES));
  std::ignore = handle.release();
  return File(descriptor);
}

Expected<FileStatus> status_of(HANDLE handle) {
  if (::GetFileType(handle) != FILE_TYPE_DISK) return FileStatus{};
  BY_HANDLE_FILE_INFORMATION facts{};
  if (!::GetFileInformationByHandle(handle, &facts)) return tl::unexpected(last_error());
  const bool is_directory = (facts.dwFileAttributes & FILE_ATTRIBUTE_DIRECTORY) != 0;
  return FileStatus{.is_regular = !is_directory,
                    .is_directory = is_directory,
                    .size = std::uint64_t{facts.nFileSizeHigh} << 32U | facts.nFileSizeLow,
                    .id = std::uint64_t{facts.nFileIndexHigh} << 32U | facts.nFileIndexLow,
                    .modified = std::bit_cast<std::int64_t>(facts.ftLastWriteTime)};
}

OVERLAPPED position(std::uint64_t offset) {
  OVERLAPPED at{};
  at.Offset = static_cast<DWORD>(offset);
  at.OffsetHigh = static_cast<DWORD>(offset >> 32U);
  return at;
}

}  // namespace

Expected<File> File::open(const Path& path) {
  if (path == kStandardInputPath) return duplicate(kStdin);
  return file_of(open_path(path == "/dev/null" ? "NUL" : path, GENERIC_READ));
}

Expected<File> File::open_without_waiting(const Path& path) {
  return open(path);
}

Expected<File> File::create_private(const Path& path, IfExists if_exists) {
  // A truncated file would keep its access control list.
  if (if_exists == IfExists::kTruncate) ::DeleteFileW(path.c_str());
  return file_of(open_path(path, GENERIC_READ | GENERIC_WRITE,
                           if_exists == IfExists::kKeep ? OPEN_ALWAYS : CREATE_NEW,
                           private_access()));
}

Expected<File> File::duplicate(int descriptor) {
  HANDLE copy = nullptr;
  ::DuplicateHandle(::GetCurrentProcess(), handle_of(descriptor), ::GetCurrentProcess(), &copy, 0,
                    FALSE, DUPLICATE_SAME_ACCESS);
  return file_of(own(copy));
}

std::error_code File::close() {
  return error_unless(!is_open() || ::_close(release()) == 0);
}

Expected<FileStatus> File::status() const {
  return status_of(handle_of(descriptor_));
}

Expected<std::size_t> File::read(std::span<char> into) const {
  auto size = read_handle(handle_of(descriptor_), into);
  if (size || !status().value_or(FileStatus{}).is_directory) return size;
  return tl::unexpected(make_error_code(std::errc::is_a_directory));
}

Expected<std::size_t> File::read_at(std::uint64_t offset, std::span<char> into) const {
  const HANDLE handle = handle_of(descriptor_);
  LARGE_INTEGER before{};
  if (::GetFileType(handle) != FILE_TYPE_DISK ||
      !::SetFilePointerEx(handle, {}, &before, FILE_CURRENT))
    return tl::unexpected(make_error_code(std::errc::invalid_seek));
  auto at = position(offset);
  auto size = read_handle(handle, into, &at);
  ::SetFilePointerEx(handle, before, nullptr, FILE_BEGIN);
  return size;
}

// Anonymous pipes cannot be waited for.
bool File::wait_readable(std::chrono::milliseconds timeout) const {
  const auto until = std::chrono::steady_clock::now() + timeout;
  DWORD size = 0;
  while (::PeekNamedPipe(handle_of(descriptor_), nullptr, 0, nullptr, &size, nullptr) &&
         size == 0) {
    if (std::chrono::steady_clock::now() >= until) return false;
    ::Sleep(1);
  }
  return true;
}

std::error_code File::rewind() const {
  return error_unless(::SetFilePointerEx(handle_of(descriptor_), {}, nullptr, FILE_BEGIN));
}

std::error_code File::write(std::string_view bytes) const {
  return write_handle(handle_of(descriptor_), bytes);
}

std::error_code File::sync() const {
  return error_unless(::FlushFileBuffers(handle_of(descriptor_)));
}

Expected<bool> File::try_lock(Lock kind) const {
  // Locked bytes cannot be read, so bbolt locks the last possible one.
  auto at = position(~std::uint64_t{0});
  const DWORD flags =
      LOCKFILE_FAIL_IMMEDIATELY | (kind == Lock::kShared ? 0 : LOCKFILE_EXCLUSIVE_LOCK);
  if (::LockFileEx(handle_of(descriptor_), flags, 0, 1, 0, &at)) return true;
  if (::GetLastError() == ERROR_LOCK_VIOLATION) return false;
  return tl::unexpected(last_error());
}

Expected<FileStatus> file_status(const Path& path) {
  const auto handle = open_path(path, FILE_READ_ATTRIBUTES);
  return handle ? status_of(handle.get()) : tl::unexpected(last_error());
}

// Directories cannot be locked. The lock is a file beside it that only one process can open.
Expected<File> lock_directory(const Path& path) {
  if (!file_status(path).value_or(FileStatus{}).is_directory)
    return tl::unexpected(native_error(ERROR_DIRECTORY));
  const auto name = path.native() + L".lock";
  return file_of(own(::CreateFileW(name.c_str(), GENERIC_WRITE, 0, private_access(), OPEN_ALWAYS,
                                   FILE_FLAG_DELETE_ON_CLOSE, nullptr)));
}

std::error_code sync_file(const Path& path) {
  const auto handle = open_path(path, GENERIC_WRITE);
  return error_unless(handle && ::FlushFileBuffers(handle.get()));
}

// replace_file() has already written the new name to the disk.
std::error_code sync_directory(const Path& path) {
  const auto status = file_status(path / ".");
  return status ? std::error_code() : status.error();
}

// DeleteFileW() fails while the file is mapped.
void detail::remove_file(const Path& path) {
  own(::CreateFileW(path.c_str(), 0, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE,
                    nullptr, OPEN_EXISTING, FILE_FLAG_DELETE_ON_CLOSE, nullptr));
}

std::error_code replace_file(const Path& from, const Path& to) {
  // It fails while a reader, such as a virus scanner, has one of the files open.
  for (DWORD pause_ms = 1;; pause_ms *= 2) {
    const auto error = error_unless(::MoveFileExW(
        from.c_str(), to.c_str(), MOVEFILE_REPLACE_EXISTING | MOVEFILE_WRITE_THROUGH));
    const bool may_be_open =
        error == std::errc::permission_denied || error == std::errc::device_or_resource_busy;
    if (!may_be_open || pause_ms > 1'024) return error;
    ::Sleep(pause_ms);
  }
}

std::error_code append_uncached(const File& file, std::uint64_t /*size*/, std::string_view bytes) {
  return file.write(bytes);
}

void start_writeback(const File& /*file*/) {}

void drop_from_cache(const File& /*file*/) {}

std::string descriptor_path(const File& /*file*/) {
  return {};
}

}  // namespace etcdmon::os
