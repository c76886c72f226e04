#include "os/windows/system.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <system_error>

namespace etcdmon::os {

namespace {

DWORD piece_size(std::size_t size) {
  return static_cast<DWORD>(std::min<std::size_t>(size, 16U << 20U));
}

}  // namespace

std::wstring windows::to_wide(std::string_view text) {
  std::wstring out(text.size(), 0);
  const auto size = static_cast<int>(text.size());
  out.resize(static_cast<std::size_t>(
      ::MultiByteToWideChar(CP_UTF8, 0, text.data(), size, out.data(), size)));
  return out;
}

std::string windows::to_utf8(std::wstring_view text) {
  std::string out(3 * text.size(), 0);
  const auto size = static_cast<int>(text.size());
  out.resize(static_cast<std::size_t>(::WideCharToMultiByte(
      CP_UTF8, 0, text.data(), size, out.data(), 3 * size, nullptr, nullptr)));
  return out;
}

windows::Handle windows::open_path(const Path& path, DWORD access, DWORD disposition,
                                   SECURITY_ATTRIBUTES* security) {
  return own(::CreateFileW(
      path.c_str(), access, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, security,
      disposition,
      disposition == OPEN_EXISTING ? FILE_FLAG_BACKUP_SEMANTICS : FILE_ATTRIBUTE_NORMAL, nullptr));
}

Expected<std::size_t> windows::read_handle(HANDLE handle, std::span<char> into, OVERLAPPED* at) {
  DWORD size = 0;
  while (::ReadFile(handle, into.data(), piece_size(into.size()), &size, at)) {
    // An empty write to a pipe is not its end.
    if (size > 0 || into.empty() || !::PeekNamedPipe(handle, nullptr, 0, nullptr, nullptr, nullptr))
      return size;
  }
  if (::GetLastError() == ERROR_HANDLE_EOF || last_error() == std::errc::broken_pipe) return 0U;
  return tl::unexpected(last_error());
}

std::error_code windows::write_handle(HANDLE handle, std::string_view bytes) {
  for (DWORD size = 0; !bytes.empty(); bytes.remove_prefix(size)) {
    if (!::WriteFile(handle, bytes.data(), piece_size(bytes.size()), &size, nullptr))
      return last_error();
  }
  return {};
}

}  // namespace etcdmon::os
