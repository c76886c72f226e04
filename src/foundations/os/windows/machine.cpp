#include "os/machine.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <bcrypt.h>
#include <fmt/format.h>

#include "os/detail/system_time.hpp"
#include "os/windows/system.hpp"

namespace etcdmon::os {

using namespace windows;

std::string host_name() {
  std::array<wchar_t, 256> name{};
  DWORD size = name.size();
  return ::GetComputerNameExW(ComputerNameDnsHostname, name.data(), &size) ? to_utf8(name.data())
                                                                           : "";
}

std::string full_host_name() {
  std::array<wchar_t, 256> name{};
  DWORD size = name.size();
  return ::GetComputerNameExW(ComputerNameDnsFullyQualified, name.data(), &size)
             ? to_utf8(name.data())
             : host_name();
}

Uptime read_uptime() {
  constexpr auto kKey =
      LR"(SYSTEM\CurrentControlSet\Control\Session Manager\Memory Management\PrefetchParameters)";
  DWORD boots = 0;
  DWORD size = sizeof boots;
  if (::RegGetValueW(HKEY_LOCAL_MACHINE, kKey, L"BootId", RRF_RT_REG_DWORD, nullptr, &boots,
                     &size) != ERROR_SUCCESS)
    return {};
  return {fmt::format("{}-{}", host_name(), boots), std::chrono::milliseconds(::GetTickCount64())};
}

std::string random_bytes(std::size_t count) {
  std::string bytes(count, '\0');
  if (::BCryptGenRandom(nullptr, reinterpret_cast<PUCHAR>(bytes.data()), static_cast<ULONG>(count),
                        BCRYPT_USE_SYSTEM_PREFERRED_RNG) != 0)
    std::abort();
  return bytes;
}

std::chrono::seconds detail::system_time_offset(std::chrono::sys_seconds time) {
  // The C library has no dates before 1970.
  const auto known = std::max<std::time_t>(time.time_since_epoch().count(), 86'400);
  std::tm parts{};
  return std::chrono::seconds(::localtime_s(&parts, &known) == 0 ? ::_mkgmtime(&parts) - known : 0);
}

// Windows cannot list them: see trusted_chain().
const std::optional<std::string>& system_authorities() {
  static const std::optional<std::string> kNone;
  return kNone;
}

}  // namespace etcdmon::os
