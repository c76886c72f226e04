// collect/member_scraper.hpp: reads a member's /metrics, and those of node_exporter on its host.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "collect/scrape/member_metrics.hpp"
#include "collect/scrape/wanted_series.hpp"
#include "collect/watch_context.hpp"
#include "model/member.hpp"
#include "net/http_get_client.hpp"

namespace etcdmon::collect {

/// Updates `metrics`, `scrape`, `metrics_url` and `has_gateway` of the member's facts.
///
/// Threads:  the loop only; of each kind of page one scrape at a time.
/// Lifetime: context and facts outlive it.
class MemberScraper {
 public:
  MemberScraper(WatchContext& context, model::MemberFacts& facts);

  Task<> scrape(std::chrono::milliseconds timeout);
  Task<> scrape_node(std::chrono::milliseconds timeout);
  void close();
  /// Adapts the windows of the metrics to WatchContext::paced_monitoring().
  void follow_pace();
  bool scraping() const { return scraping_; }
  /// Gives the kept series the member's present name. To be called when it becomes known: until the
  /// next page, rules would name an endpoint.
  void name_series();

  MemberMetrics& metrics() { return metrics_; }
  const MemberMetrics& metrics() const { return metrics_; }
  WantedSeries& wanted() { return wanted_; }
  const WantedSeries& wanted() const { return wanted_; }

  /// Of the server that the last page came from; nullptr: it has no TLS, or is the client URL.
  const net::Certificate* separate_certificate() const;
  /// The next page comes over a new connection, so that the server shows its present certificate.
  void drop_connection();
  /// Whether new connections may resume a TLS session, which hides a renewed certificate.
  void allow_resumption(bool allowed) { resume_ = allowed; }

 private:
  /// A page that is fetched again and again over one connection.
  struct Page {
    std::string url;
    std::unique_ptr<net::HttpGetClient> client;
  };

  void update_urls();
  Result<void> connect(Page& page, const std::string& url) const;
  Task<std::optional<Error>> fetch(std::size_t url_index, Deadline deadline);
  Task<> look_for_gateway(Deadline deadline);
  Task<> list_leases();
  void keep_wanted(std::string_view body);

  WatchContext& context_;
  model::MemberFacts& facts_;
  MemberMetrics metrics_;
  WantedSeries wanted_;
  std::vector<std::string> urls_;        ///< that may serve /metrics
  std::size_t url_index_ = 0;            ///< of the one that last did
  std::optional<double> gateway_start_;  ///< start time of the process that was asked for it
  Page page_;
  Page node_page_;
  bool resume_ = true;
  bool scraping_ = false;
  bool scraping_node_ = false;
  bool closed_ = false;
};

}  // namespace etcdmon::collect
