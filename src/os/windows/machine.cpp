#include "os/machine.hpp"

#include <array>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <bcrypt.h>
#include <fmt/format.h>

#include "os/windows/system.hpp"

namespace etcdmon::os {

using namespace windows;

std::string host_name() {
  std::array<wchar_t, 256> name{};
  DWORD size = name.size();
  return ::GetComputerNameExW(ComputerNameDnsHostname, name.data(), &size) ? to_utf8(name.data())
                                                                           : "";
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

// Windows cannot list them: see trusted_chain().
const std::optional<std::string>& system_authorities() {
  static const std::optional<std::string> kNone;
  return kNone;
}

}  // namespace etcdmon::os
