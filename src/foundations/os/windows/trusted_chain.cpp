#include "os/trusted_chain.hpp"

#include <memory>

#include <wincrypt.h>

#include "os/windows/system.hpp"

namespace etcdmon::os {

namespace {

constexpr DWORD kDownloadTimeoutMs = 5'000;

using Certificate = std::unique_ptr<const CERT_CONTEXT, decltype(&::CertFreeCertificateContext)>;
using Chain = std::unique_ptr<const CERT_CHAIN_CONTEXT, decltype(&::CertFreeCertificateChain)>;

Certificate add_certificate(HCERTSTORE store, const std::string& der) {
  PCCERT_CONTEXT added = nullptr;
  ::CertAddEncodedCertificateToStore(store, X509_ASN_ENCODING,
                                     reinterpret_cast<const BYTE*>(der.data()),
                                     static_cast<DWORD>(der.size()), CERT_STORE_ADD_ALWAYS, &added);
  return {added, &::CertFreeCertificateContext};
}

Chain build_chain(const CERT_CONTEXT& server, HCERTSTORE others) {
  std::string purpose = szOID_PKIX_KP_SERVER_AUTH;
  char* purposes = purpose.data();
  CERT_CHAIN_PARA wanted{.cbSize = sizeof(CERT_CHAIN_PARA),
                         .RequestedUsage = {USAGE_MATCH_TYPE_AND, {1, &purposes}},
                         .dwUrlRetrievalTimeout = kDownloadTimeoutMs};
  PCCERT_CHAIN_CONTEXT chain = nullptr;
  ::CertGetCertificateChain(nullptr, &server, nullptr, others, &wanted, 0, nullptr, &chain);
  return {chain, &::CertFreeCertificateChain};
}

}  // namespace

std::vector<std::string> trusted_chain(std::span<const std::string> sent) {
  const std::shared_ptr<void> store(::CertOpenStore(CERT_STORE_PROV_MEMORY, 0, 0, 0, nullptr),
                                    [](HCERTSTORE opened) { ::CertCloseStore(opened, 0); });
  if (!store || sent.empty()) return {};
  const auto server = add_certificate(store.get(), sent.front());
  if (!server) return {};
  for (const auto& der : sent.subspan(1)) add_certificate(store.get(), der);
  const auto chain = build_chain(*server, store.get());
  // The caller's error can name the date.
  constexpr DWORD kLeftToCaller = CERT_TRUST_IS_NOT_TIME_VALID;
  if (!chain || chain->cChain == 0 || (chain->TrustStatus.dwErrorStatus & ~kLeftToCaller) != 0)
    return {};
  std::vector<std::string> found;
  const auto& simple = *chain->rgpChain[0];
  for (const auto* element : std::span(simple.rgpElement, simple.cElement)) {
    const auto& certificate = *element->pCertContext;
    found.emplace_back(reinterpret_cast<const char*>(certificate.pbCertEncoded),
                       certificate.cbCertEncoded);
  }
  return found;
}

}  // namespace etcdmon::os
