#include "os/error.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <system_error>

#include <fmt/format.h>

#include "os/detail/dns_error.hpp"
#include "os/windows/system.hpp"

namespace etcdmon::os {

namespace {

using std::errc;

struct KnownError {
  errc condition;
  const char* text;
  std::array<int, 5> numbers;
};

// The texts are those of Linux: runbooks quote them, and those of Windows depend on its language.
// Overlapped operations report network errors with numbers outside Winsock's range.
constexpr auto kKnownErrors = std::to_array<KnownError>({
    {errc::no_such_file_or_directory,
     "No such file or directory",
     {ERROR_FILE_NOT_FOUND, ERROR_PATH_NOT_FOUND, ERROR_INVALID_NAME, ERROR_BAD_NETPATH,
      ERROR_INVALID_DRIVE}},
    {errc::not_a_directory, "Not a directory", {ERROR_DIRECTORY}},
    {errc::file_exists, "File exists", {ERROR_FILE_EXISTS, ERROR_ALREADY_EXISTS}},
    {errc::permission_denied, "Permission denied", {ERROR_ACCESS_DENIED, WSAEACCES}},
    {errc::device_or_resource_busy,
     "Another process is using the file",
     {ERROR_SHARING_VIOLATION, ERROR_LOCK_VIOLATION}},
    {errc::read_only_file_system, "Read-only file system", {ERROR_WRITE_PROTECT}},
    {errc::no_space_on_device,
     "No space left on device",
     {ERROR_DISK_FULL, ERROR_HANDLE_DISK_FULL, ERROR_DISK_QUOTA_EXCEEDED}},
    {errc::file_too_large, "File too large", {ERROR_FILE_TOO_LARGE}},
    {errc::executable_format_error,
     "Not a Windows program",
     {ERROR_BAD_EXE_FORMAT, ERROR_EXE_MACHINE_TYPE_MISMATCH}},
    {errc::not_enough_memory,
     "Cannot allocate memory",
     {ERROR_NOT_ENOUGH_MEMORY, ERROR_OUTOFMEMORY}},
    {errc::too_many_files_open, "Too many open files", {ERROR_TOO_MANY_OPEN_FILES, WSAEMFILE}},
    {errc::operation_canceled, "Operation canceled", {ERROR_OPERATION_ABORTED}},
    {errc::broken_pipe,
     "Broken pipe",
     {ERROR_BROKEN_PIPE, ERROR_NO_DATA, ERROR_PIPE_NOT_CONNECTED, WSAESHUTDOWN}},
    {errc::connection_refused,
     "Connection refused",
     {WSAECONNREFUSED, ERROR_CONNECTION_REFUSED, ERROR_PORT_UNREACHABLE}},
    {errc::connection_reset,
     "Connection reset by peer",
     {WSAECONNRESET, WSAENETRESET, ERROR_NETNAME_DELETED}},
    {errc::connection_aborted,
     "Software caused connection abort",
     {WSAECONNABORTED, ERROR_CONNECTION_ABORTED}},
    {errc::not_connected, "Transport endpoint is not connected", {WSAENOTCONN}},
    {errc::timed_out, "Connection timed out", {WSAETIMEDOUT, ERROR_SEM_TIMEOUT}},
    {errc::network_unreachable,
     "Network is unreachable",
     {WSAENETUNREACH, WSAENETDOWN, ERROR_NETWORK_UNREACHABLE}},
    {errc::host_unreachable,
     "No route to host",
     {WSAEHOSTUNREACH, WSAEHOSTDOWN, ERROR_HOST_UNREACHABLE, ERROR_HOST_DOWN}},
    {errc::address_in_use, "Address already in use", {WSAEADDRINUSE}},
    {errc::address_not_available, "Cannot assign requested address", {WSAEADDRNOTAVAIL}},
    {errc::no_such_device_or_address, "Name or service not known", {WSAHOST_NOT_FOUND, WSANO_DATA}},
    {errc::resource_unavailable_try_again, "Temporary failure in name resolution", {WSATRY_AGAIN}},
});

const KnownError* find_error(int number) {
  for (const auto& known : kKnownErrors) {
    if (number != 0 && std::ranges::count(known.numbers, number) != 0) return &known;
  }
  return nullptr;
}

class WindowsCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "windows"; }
  std::string message(int number) const override {
    if (const auto* const known = find_error(number)) return known->text;
    return fmt::format("{} (Windows error {})", std::system_category().message(number), number);
  }
  std::error_condition default_error_condition(int number) const noexcept override {
    if (const auto* const known = find_error(number)) return known->condition;
    return {number, *this};
  }
};

}  // namespace

std::error_code native_error(int number) {
  static const WindowsCategory kCategory;
  return {number, kCategory};
}

bool is_out_of_space(std::error_code error) {
  return error == errc::no_space_on_device || error == errc::file_too_large;
}

bool is_unreachable(std::error_code error) {
  return error == errc::network_unreachable || error == errc::host_unreachable;
}

std::string detail::lookup_failure(int result) {
  return native_error(result).message();
}

}  // namespace etcdmon::os
