#include "net/detail/tls_error.hpp"

#include <algorithm>

#include <boost/asio/ip/address.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/openssl.hpp"
#include "net/detail/socket_error.hpp"
#include "os/error.hpp"

namespace etcdmon::net::detail {

namespace {

constexpr std::size_t kNamesShown = 10;

std::string names_of(const Certificate& certificate) {
  if (certificate.names.empty()) return "no name at all";
  const auto shown = std::min(certificate.names.size(), kNamesShown);
  const auto end = certificate.names.begin() + static_cast<std::ptrdiff_t>(shown);
  auto text = fmt::format("{}", fmt::join(certificate.names.begin(), end, ", "));
  if (shown < certificate.names.size()) {
    text += fmt::format(" and {} more", certificate.names.size() - shown);
  }
  return text;
}

std::optional<boost::asio::ip::address> parse_address(std::string_view text) {
  boost::system::error_code no_address;
  const auto address = boost::asio::ip::make_address(text, no_address);
  return no_address ? std::nullopt : std::optional(address);
}

struct Explanation {
  std::string text;
  ErrorReason reason = ErrorReason::kOtherCertificateError;
};

Explanation wrong_name(const TlsFailure& failure, std::string_view whose) {
  const Certificate& refused = *failure.refused;
  // TLS ignores an address in a DNS name, and OpenSSL has compared all other addresses.
  const auto address = parse_address(failure.server_name);
  const bool is_dns_name = address && std::ranges::any_of(refused.names, [&](const auto& name) {
                             return parse_address(name) == address;
                           });
  if (is_dns_name) {
    return {fmt::format(
        "{} has {} as a DNS name, not as an IP address: issue it with the subject alternative "
        "name IP:{}",
        whose, failure.server_name, failure.server_name)};
  }
  return {fmt::format("{} is not valid for {}; it is valid for {}", whose, failure.server_name,
                      names_of(refused)),
          ErrorReason::kWrongHostName};
}

Explanation refusal(const TlsFailure& failure) {
  const Certificate& refused = *failure.refused;
  const std::string whose = failure.depth == 0
                                ? fmt::format("the server's certificate ({})", refused.subject)
                                : fmt::format("the certificate authority {}", refused.subject);
  switch (failure.verify_error) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return {fmt::format("{} expired on {}", whose, to_rfc3339(refused.not_after))};
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return {fmt::format("{} is not valid before {}: is a clock wrong?", whose,
                          to_rfc3339(refused.not_before))};
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return wrong_name(failure, whose);
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:
    case X509_V_ERR_CERT_UNTRUSTED: {
      const bool system = failure.options == nullptr || failure.options->ca_file.empty();
      return {fmt::format("{} is signed by an unknown authority ({}), which is not in {}", whose,
                          refused.issuer,
                          system ? std::string("the system's list of authorities")
                                 : failure.options->ca_file),
              ErrorReason::kUnknownAuthority};
    }
    case X509_V_ERR_INVALID_PURPOSE:
      return {fmt::format("{} is not valid for server authentication (extended key usage)", whose)};
    case X509_V_ERR_EE_KEY_TOO_SMALL:
    case X509_V_ERR_CA_KEY_TOO_SMALL:
    case X509_V_ERR_CA_MD_TOO_WEAK:
      return {fmt::format("{} is too weak ({})", whose,
                          X509_verify_cert_error_string(failure.verify_error))};
    default:
      return {fmt::format("{} was refused: {}", whose,
                          X509_verify_cert_error_string(failure.verify_error))};
  }
}

// The server's TLS alert, and what the client certificate itself shows.
Explanation rejected_own(const TlsFailure& failure, std::string_view why, WallTime now) {
  if (failure.own == nullptr)
    return {"the server requires a client certificate, but none is set",
            ErrorReason::kNoClientCertificate};
  if (failure.own->not_after < now) {
    return {fmt::format("the server rejected our client certificate ({}), which expired on {}",
                        failure.own->subject, to_rfc3339(failure.own->not_after))};
  }
  return {
      fmt::format("the server rejected our client certificate ({}): {}", failure.own->subject, why),
      failure.alert == SSL_AD_CERTIFICATE_EXPIRED ? ErrorReason::kOtherCertificateError
                                                  : ErrorReason::kClientCertificateRejected};
}

Explanation explain_alert(const TlsFailure& failure, WallTime now) {
  switch (failure.alert) {
    case SSL_AD_CERTIFICATE_REQUIRED:
    case SSL_AD_BAD_CERTIFICATE:
      return rejected_own(failure, "bad certificate", now);
    case SSL_AD_CERTIFICATE_EXPIRED:
      return rejected_own(failure,
                          "it or its CA has expired there; does the server still use an old CA, or "
                          "is a clock wrong?",
                          now);
    case SSL_AD_CERTIFICATE_REVOKED:
      return rejected_own(failure, "revoked", now);
    case SSL_AD_CERTIFICATE_UNKNOWN:
    case SSL_AD_UNSUPPORTED_CERTIFICATE:
      return rejected_own(failure, "not accepted (is it valid for client authentication?)", now);
    case SSL_AD_UNKNOWN_CA:
      return rejected_own(failure, "the server does not trust the authority that signed it", now);
    case SSL_AD_HANDSHAKE_FAILURE:
      if (failure.own == nullptr)
        return {"the server refused the handshake; perhaps it requires a client certificate",
                ErrorReason::kNoClientCertificate};
      return {
          "the server refused the handshake: no cipher or certificate is supported by both sides"};
    case SSL_AD_PROTOCOL_VERSION:
      return {"the server speaks neither TLS 1.2 nor TLS 1.3", ErrorReason::kNone};
    case SSL_AD_UNRECOGNIZED_NAME:
      return {fmt::format("the server has no certificate for {}", failure.server_name)};
    case SSL_AD_NO_APPLICATION_PROTOCOL:
      return {"the peer does not speak h2", ErrorReason::kNone};
    default:
      return {fmt::format("the server ended TLS with the alert \"{}\"",
                          SSL_alert_desc_string_long(failure.alert)),
              ErrorReason::kNone};
  }
}

// Every TLS record begins with its type, 20 to 24, and the major version.
bool is_tls(std::string_view bytes) {
  const auto first = static_cast<unsigned char>(bytes[0]);
  return first >= 20 && first <= 24 && (bytes.size() < 2 || bytes[1] == 3);
}

Error tls(std::string_view doing, const Explanation& why) {
  return Error{ErrorCode::kUnavailable, fmt::format("{}: TLS: {}", doing, why.text), Cause::kTls,
               why.reason};
}

}  // namespace

Error explain(std::string_view doing, const TlsFailure& failure, WallTime now) {
  if (failure.refused && failure.verify_error != X509_V_OK) return tls(doing, refusal(failure));
  if (failure.alert >= 0) return tls(doing, explain_alert(failure, now));
  if (!failure.first_bytes.empty() && !is_tls(failure.first_bytes)) {
    return tls(doing,
               {"the peer does not speak TLS (is it plain http?)", ErrorReason::kMayLackTls});
  }
  const bool unanswered = failure.in_handshake && failure.first_bytes.empty();
  const Explanation hung_up{
      "the peer closed the connection without responding (does it speak TLS?)",
      ErrorReason::kMayLackTls};
  if (os::native_error(failure.socket_error) == std::errc::connection_reset && unanswered) {
    auto error = tls(doing, hung_up);
    error.cause = Cause::kReset;
    return error;
  }
  if (failure.socket_error != 0) return socket_error(doing, failure.socket_error);
  if (failure.ended) {
    if (unanswered) return tls(doing, hung_up);
    return Error{ErrorCode::kUnavailable,
                 fmt::format("{}: the connection ended {}", doing,
                             failure.in_handshake ? "during the TLS handshake" : "unexpectedly"),
                 Cause::kReset};
  }
  return tls(doing,
             {std::string(failure.reason.empty() ? "failed" : failure.reason), ErrorReason::kNone});
}

}  // namespace etcdmon::net::detail
