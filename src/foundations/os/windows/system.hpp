// os/windows/system.hpp: what the sources for Windows share.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <system_error>

#include <io.h>

#include "os/file.hpp"
#include "os/windows/macros.hpp"

namespace etcdmon::os::windows {

struct HandleCloser {
  void operator()(HANDLE handle) const { ::CloseHandle(handle); }
};
using Handle = std::unique_ptr<void, HandleCloser>;

/// Null for both values with which Windows reports a failure.
inline Handle own(HANDLE handle) {
  return Handle(handle == INVALID_HANDLE_VALUE ? nullptr : handle);
}

inline HANDLE handle_of(int descriptor) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the C library returns handles as integers
  return reinterpret_cast<HANDLE>(::_get_osfhandle(descriptor));
}

inline std::error_code last_error() {
  return native_error(static_cast<int>(::GetLastError()));
}

inline std::error_code error_unless(BOOL succeeded) {
  return succeeded ? std::error_code() : last_error();
}

std::wstring to_wide(std::string_view text);
std::string to_utf8(std::wstring_view text);

/// Also opens directories. As on POSIX, others may read, write and delete the file meanwhile.
Handle open_path(const Path& path, DWORD access, DWORD disposition = OPEN_EXISTING,
                 SECURITY_ATTRIBUTES* security = nullptr);
/// 0: the end of the file or pipe.
Expected<std::size_t> read_handle(HANDLE handle, std::span<char> into, OVERLAPPED* at = nullptr);
std::error_code write_handle(HANDLE handle, std::string_view bytes);

/// Access only for this user, the system and administrators.
SECURITY_ATTRIBUTES* private_access();
/// The event that replaces a signal to a process. All signals but kSigWake share that of SIGTERM.
std::wstring signal_event_name(DWORD process, int number);
/// As if this process had received SIGTERM. False: it has no StopRequests.
bool request_termination();

}  // namespace etcdmon::os::windows
