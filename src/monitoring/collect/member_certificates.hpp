// collect/member_certificates.hpp: the certificates that are used with a member, and renewed ones.
#pragma once

#include <optional>
#include <string_view>

#include "collect/member_connection.hpp"
#include "collect/member_scraper.hpp"
#include "collect/watch_context.hpp"
#include "model/member.hpp"
#include "net/tls.hpp"

namespace etcdmon::collect {

/// Updates `certificates` of the member's facts.
///
/// A connection may last for months and only knows the certificate of its handshake. Only a new
/// connection shows whether the server has another one now.
///
/// Threads:  the loop only.
/// Lifetime: all references outlive it.
class MemberCertificates {
 public:
  MemberCertificates(WatchContext& context, model::MemberFacts& facts,
                     const MemberConnection& connection, MemberScraper& scraper)
      : context_(context), facts_(facts), connection_(connection), scraper_(scraper) {}

  void update();
  /// A new connection has the present certificate. If that is another one, the scraper's connection
  /// still has the old one.
  void on_connected();
  /// A further connection was shown this certificate, which may be newer than the known one.
  /// `is_accepted`: the member has answered on that connection.
  void on_handshake(const net::Certificate& shown, bool is_accepted);

 private:
  void add(std::string_view where, const net::Certificate& certificate);
  void add_metrics_certificate(const net::Certificate* shown,
                               const std::vector<model::CertificateFacts>& before);
  bool may_scraper_be_outdated(const net::Certificate& shown) const;
  /// Postponed while a scrape uses the connection.
  void renew_scraper();

  WatchContext& context_;
  model::MemberFacts& facts_;
  const MemberConnection& connection_;
  MemberScraper& scraper_;
  std::optional<net::Certificate> renewed_;  ///< newer than that of the present connection
  bool scraper_outdated_ = false;            ///< its connection must be closed
  SteadyTime scraper_renewed_at_;
};

}  // namespace etcdmon::collect
