// Certificates that expire soon, have expired, or are not valid yet.
#include <algorithm>

#include <fmt/format.h>

#include "base/units.hpp"
#include "collect/judge/checks.hpp"
#include "collect/options.hpp"

namespace etcdmon::collect {

using model::CertificateFacts;
using model::Check;
using model::Severity;
using std::chrono::hours;

namespace {

// As a fraction of the certificate's lifetime.
constexpr int kVerySoonPart = 12;

// In whole days or hours, so that the text seldom changes.
std::string describe_expiry(Duration left) {
  if (left <= Duration(0)) return "has expired, so connections fail";
  if (left < hours(1)) return "expires within an hour";
  const auto whole = std::chrono::floor<hours>(left);
  return fmt::format("expires in {}",
                     human_duration(whole < hours(48) ? whole : whole - whole % hours(24)));
}

std::string describe_use(const CheckContext& context, const Subject& subject,
                         std::string_view where) {
  if (where == CertificateFacts::kOwn)
    return fmt::format("This monitor's client certificate for {}", context.input.cluster());
  if (where == CertificateFacts::kAuthority)
    return fmt::format("The CA certificate of {}", context.input.cluster());
  if (where == CertificateFacts::kPeerUrl)
    return fmt::format("The peer certificate of {}", context.input.name_of(subject));
  return fmt::format("The TLS certificate of {}{}",
                     where == CertificateFacts::kMetricsUrl ? "the metrics URL of " : "",
                     context.input.name_of(subject));
}

}  // namespace

bool has_expired_certificate(const Subject& subject, WallTime now) {
  return std::ranges::any_of(subject.facts->certificates, [now](const auto& certificate) {
    return certificate.where == CertificateFacts::kClientUrl && certificate.not_after <= now;
  });
}

void report_certificates(const CheckContext& context, VerdictCollector& verdicts) {
  const WallTime now = context.input.observation.at.wall;
  for (const auto& subject : context.input.subjects) {
    // The first health check gives the member its name, and the verdict another subject.
    if (!subject.identified && !context.input.observation.last_health_check) continue;
    for (const auto& certificate : subject.facts->certificates) {
      const auto left = certificate.not_after - now;
      const auto life = certificate.not_after - certificate.not_before;
      const bool early = now < certificate.not_before;
      if (!early && left > expiry_warning_time(life)) continue;
      // The monitor's own certificate and the CA are used at every member, but are one verdict.
      const bool is_shared = certificate.where == CertificateFacts::kOwn ||
                             certificate.where == CertificateFacts::kAuthority;
      const auto what =
          is_shared ? certificate.where : fmt::format("{} {}", subject.label, certificate.where);
      const bool very_soon = left <= std::min<Duration>(kExpiresVerySoon, life / kVerySoonPart);
      const auto severity = early || very_soon ? Severity::kCritical : Severity::kWarning;
      verdicts.add(
          {Check::kCertificateExpiry,
           severity,
           is_shared ? MemberId{} : subject.facts->entry.id,
           what,
           fmt::format("{} {}.", describe_use(context, subject, certificate.where),
                       early ? "is not valid yet" : describe_expiry(left)),
           fmt::format("{}, valid from {} to {}: subject {}, issued by {}.", certificate.where,
                       to_rfc3339(certificate.not_before), to_rfc3339(certificate.not_after),
                       certificate.subject, certificate.issuer),
           {}});
    }
  }
}

}  // namespace etcdmon::collect
