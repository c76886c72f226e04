#include "collect/member_certificates.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "net/endpoint.hpp"

namespace etcdmon::collect {

using model::CertificateFacts;

void MemberCertificates::add(std::string_view where, const net::Certificate& certificate) {
  facts_.certificates.push_back({std::string(where), certificate.subject, certificate.issuer,
                                 certificate.not_before, certificate.not_after});
}

void MemberCertificates::add_metrics_certificate(const net::Certificate* shown,
                                                 const std::vector<CertificateFacts>& before) {
  const bool page_pending =
      scraper_outdated_ || !facts_.scrape || facts_.scrape->finished < scraper_renewed_at_;
  if (page_pending) {
    const auto known =
        std::ranges::find(before, CertificateFacts::kMetricsUrl, &CertificateFacts::where);
    if (known != before.end()) facts_.certificates.push_back(*known);
    return;
  }
  const auto* found = scraper_.separate_certificate();
  const bool differs =
      found && (!shown || found->subject != shown->subject || found->not_after != shown->not_after);
  if (differs) add(CertificateFacts::kMetricsUrl, *found);
}

void MemberCertificates::update() {
  if (scraper_outdated_) renew_scraper();
  const auto before = std::exchange(facts_.certificates, {});
  const auto& connection = connection_.current();
  const auto endpoint = net::parse_endpoint(facts_.endpoint);
  if (!connection || !endpoint || !endpoint->tls) return;
  const auto& chain = connection->peer_certificates();
  const auto* shown = renewed_ ? &*renewed_ : chain.empty() ? nullptr : &chain.front();
  if (shown) add(CertificateFacts::kClientUrl, *shown);
  add_metrics_certificate(shown, before);
  const auto& tls = context_.options.tls;
  if (tls && tls->own_certificate()) add(CertificateFacts::kOwn, *tls->own_certificate());
  if (shown && shown->authority) add(CertificateFacts::kAuthority, *shown->authority);
}

void MemberCertificates::on_connected() {
  renewed_.reset();
  scraper_.allow_resumption(true);
  const auto& chain = connection_.current()->peer_certificates();
  const auto known = std::ranges::find(facts_.certificates, CertificateFacts::kClientUrl,
                                       &CertificateFacts::where);
  const bool renewed = known != facts_.certificates.end() && !chain.empty() &&
                       known->not_after != chain.front().not_after;
  if (renewed) renew_scraper();
  update();
}

void MemberCertificates::renew_scraper() {
  scraper_outdated_ = scraper_.scraping();
  if (scraper_outdated_) return;
  scraper_.allow_resumption(false);
  scraper_.drop_connection();
  scraper_renewed_at_ = std::chrono::steady_clock::now();
}

void MemberCertificates::on_handshake(const net::Certificate& shown, bool is_accepted) {
  // Otherwise the scraper could not replace its connection.
  if (is_accepted && may_scraper_be_outdated(shown)) renew_scraper();
  renewed_ = shown;
  update();
}

bool MemberCertificates::may_scraper_be_outdated(const net::Certificate& shown) const {
  const auto now = SystemClock{}.now();
  // The metrics URL may have a certificate of its own, which is renewed at another time.
  const bool is_due =
      now.steady - scraper_renewed_at_ >= 10 * context_.options.monitoring.health_check_interval;
  return std::ranges::any_of(facts_.certificates, [&](const CertificateFacts& known) {
    if (known.where == CertificateFacts::kClientUrl) return known.not_after != shown.not_after;
    return known.where == CertificateFacts::kMetricsUrl && is_due &&
           known.not_after <= now.wall + kCertificateExpiresSoon;
  });
}

}  // namespace etcdmon::collect
