#include "os/machine.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <bcrypt.h>
#include <fmt/format.h>
#include <wincrypt.h>

#include "os/windows/system.hpp"

namespace etcdmon::os {

using namespace windows;

namespace {

// Windows can limit an authority to other purposes, such as signing programs.
bool may_sign_servers(PCCERT_CONTEXT certificate) {
  DWORD size = 0;
  if (!::CertGetEnhancedKeyUsage(certificate, 0, nullptr, &size)) return false;
  std::vector<CERT_ENHKEY_USAGE> usage(size / sizeof(CERT_ENHKEY_USAGE) + 1);
  if (!::CertGetEnhancedKeyUsage(certificate, 0, usage.data(), &size)) return false;
  const std::span purposes(usage[0].rgpszUsageIdentifier, usage[0].cUsageIdentifier);
  if (purposes.empty()) return ::GetLastError() == static_cast<DWORD>(CRYPT_E_NOT_FOUND);
  return std::ranges::count(purposes, std::string_view(szOID_PKIX_KP_SERVER_AUTH)) != 0;
}

std::string to_pem(const CERT_CONTEXT& certificate) {
  DWORD size = 2 * certificate.cbCertEncoded + 128;
  std::string text(size, '\0');
  if (!::CryptBinaryToStringA(certificate.pbCertEncoded, certificate.cbCertEncoded,
                              CRYPT_STRING_BASE64HEADER, text.data(), &size))
    return {};
  return text.substr(0, size);
}

std::string read_root_store() {
  std::string pem;
  const HCERTSTORE store = ::CertOpenSystemStoreW(0, L"ROOT");
  if (store == nullptr) return pem;
  for (PCCERT_CONTEXT one = nullptr;
       (one = ::CertEnumCertificatesInStore(store, one)) != nullptr;) {
    if (may_sign_servers(one) && ::CertVerifyTimeValidity(nullptr, one->pCertInfo) == 0)
      pem += to_pem(*one);
  }
  ::CertCloseStore(store, 0);
  return pem;
}

}  // namespace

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

const std::optional<std::string>& system_authorities() {
  static const std::optional kRoots(read_root_store());
  return kRoots;
}

}  // namespace etcdmon::os
