// Rules on certificates that expire.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

namespace {

// A verdict names the member and the use of its certificate: "infra3 client url". Only the
// monitor's own certificate and the CA belong to no member.
bool has_expired(const model::Verdict& verdict, const model::Observation& seen) {
  return std::ranges::any_of(seen.members, [&](const model::MemberFacts& member) {
    if (!verdict.member.none() && verdict.member != member.entry.id) return false;
    return std::ranges::any_of(member.certificates, [&](const auto& certificate) {
      return verdict.subject.ends_with(certificate.where) && certificate.not_after <= seen.at.wall;
    });
  });
}

// Certificates that were issued together expire within seconds, and are one notification.
bool is_another_about_to_expire(const model::Observation& seen) {
  constexpr auto kTogether = 10s;
  auto first = WallTime::max();
  auto next = WallTime::max();
  for (const auto& member : seen.members) {
    for (const auto& certificate : member.certificates) {
      auto& earliest = certificate.not_after <= seen.at.wall ? first : next;
      earliest = std::min(earliest, certificate.not_after);
    }
  }
  return first != WallTime::max() && next <= first + kTogether;
}

void expired_certificates(const RuleInput& input, std::vector<Finding>& findings) {
  for (const auto& verdict : input.assessment.verdicts) {
    if (verdict.check != model::Check::kCertificateExpiry || !has_expired(verdict, input.seen))
      continue;
    findings.push_back({.subject = verdict.subject,
                        .member = verdict.member,
                        .severity = model::Severity::kCritical,
                        .summary = verdict.summary,
                        .detail = verdict.detail,
                        .stays_pending = is_another_about_to_expire(input.seen)});
  }
}

// The name of the cluster follows.
std::string describe_certificate(std::string_view subject) {
  using model::CertificateFacts;
  if (subject == CertificateFacts::kOwn) return "This monitor's client certificate for";
  // etcd reads its own CA file only when it starts, so the members may still use the old one.
  if (subject == CertificateFacts::kAuthority)
    return "This monitor's copy of the CA certificate of";
  if (subject.ends_with(CertificateFacts::kPeerUrl)) {
    subject.remove_suffix(CertificateFacts::kPeerUrl.size());
    return fmt::format("The peer certificate of {}of", subject);
  }
  const bool of_metrics = subject.ends_with(CertificateFacts::kMetricsUrl);
  const auto use = of_metrics ? CertificateFacts::kMetricsUrl : CertificateFacts::kClientUrl;
  return fmt::format("The TLS certificate of {}{} of", of_metrics ? "the metrics URL of " : "",
                     subject.substr(0, subject.rfind(fmt::format(" {}", use))));
}

}  // namespace

std::vector<Rule> certificate_rules() {
  return {
      // Each certificate that expires later takes another member from the applications.
      {.name = "CertificateExpired",
       .help = "A certificate has expired.",
       .tuning = after(0s, 60s),
       .find = &expired_certificates,
       .problem = ProblemKind::kExpiredCertificate,
       .meaning = {.kind = HeadlineKind::kCertificateExpired,
                   .headline = "A certificate has expired.",
                   .level = model::Impact::kSomeFail,
                   .impact = "New connections that use it have failed since {since}.",
                   .past = {"A certificate had expired.",
                            "New connections that used it failed for {lasted}."}},
       .ended = {Condition::kMemberConnects,
                 "{subject} {cluster} was replaced. It had been expired for {duration}.",
                 &describe_certificate},
       .next = {Procedure::kRenewCertificate},
       .relations = {.cause = CauseKind::kCertificate}},
      {.check = model::Check::kCertificateExpiry,
       .aliases = {"CertExpiry"},
       .help = "A certificate expires soon, or is not valid yet.",
       .tuning = after(0s, 60s),
       .problem = ProblemKind::kExpiringCertificate,
       .meaning = {.headline = "A certificate is valid only until {until}.",
                   .impact = "Applications work until then.",
                   .past = {"A certificate was expiring or not yet valid.",
                            "The warning lasted {lasted}."}},
       .ended = {Condition::kMemberConnects,
                 "{subject} {cluster} was replaced. The warning lasted {duration}.",
                 &describe_certificate},
       .next = {Procedure::kRenewCertificate},
       .relations = {.yields_to = {"CertificateExpired"}, .cause = CauseKind::kCertificate}},
  };
}

}  // namespace etcdmon::alert
