#include "collect/member_scraper.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "collect/latency_probes.hpp"
#include "collect/request_counter.hpp"
#include "collect/url_pattern.hpp"
#include "etcd/count_leases.hpp"
#include "net/handshakes.hpp"

namespace etcdmon::collect {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

namespace {

MemberMetricsOptions metrics_options(const WatchContext& context) {
  const auto& options = context.options;
  const auto monitoring = context.paced_monitoring();
  MemberMetricsOptions metrics;
  metrics.pool = options.line_pool;
  // A value becomes unknown after three failed scrapes in a row.
  metrics.page_stale_after = 3 * monitoring.metrics_interval + monitoring.metrics_interval / 2;
  // A rate needs two pages, and one scrape may fail.
  metrics.rate_window = std::max<Duration>(metrics.rate_window, 3 * monitoring.metrics_interval);
  metrics.scrape_interval = monitoring.metrics_interval;
  metrics.probe_window = now_windows_of(monitoring).probes;
  metrics.data_dir = options.data_dir;
  metrics.status_stale_after =
      std::max<Duration>(metrics.status_stale_after, 3 * monitoring.pulse_interval);
  return metrics;
}

}  // namespace

MemberScraper::MemberScraper(WatchContext& context, model::MemberFacts& facts)
    : context_(context), facts_(facts), metrics_(metrics_options(context)) {
  wanted_.want(context_.options.wanted);
}

void MemberScraper::follow_pace() {
  metrics_.set_options(metrics_options(context_));
}

void MemberScraper::close() {
  closed_ = true;
  if (page_.client) page_.client->close();
  if (node_page_.client) node_page_.client->close();
}

// The client URL, unless etcd serves /metrics elsewhere: then the configured pattern says where.
void MemberScraper::update_urls() {
  const auto endpoint = net::parse_endpoint(facts_.endpoint);
  if (!endpoint) return;
  std::vector<std::string> urls = {endpoint->url() + "/metrics"};
  if (!context_.options.metrics_url.empty()) {
    urls.push_back(fill_url_pattern(context_.options.metrics_url, *endpoint, facts_.entry.name,
                                    facts_.entry.id, "/metrics"));
  }
  if (urls == urls_) return;
  urls_ = std::move(urls);
  url_index_ = 0;
}

Result<void> MemberScraper::connect(Page& page, const std::string& url) const {
  if (page.client && page.url == url) return {};
  ETCDMON_TRY(auto parsed, net::parse_http_url(url));
  net::HttpGetClientOptions options{.url = std::move(parsed),
                                    .tls = context_.options.tls,
                                    .max_body = context_.options.monitoring.max_body,
                                    .resume = resume_};
  page.client = std::make_unique<net::HttpGetClient>(context_.resolver, std::move(options));
  page.url = url;
  return {};
}

Task<std::optional<Error>> MemberScraper::fetch(std::size_t url_index, Deadline deadline) {
  const std::string url = urls_[url_index];
  if (const auto connected = connect(page_, url); !connected) co_return connected.error();
  const auto stopwatch = context_.schedule.time_request(deadline - steady_clock::now());
  metrics_.on_scrape_start();
  const auto answer = co_await page_.client->get(deadline);
  if (!answer) co_return answer.error();
  if (answer->status != 200) {
    co_return Error{ErrorCode::kUnavailable,
                    fmt::format("{} returned HTTP {}", url, answer->status), Cause::kNone};
  }
  const auto ended = steady_clock::now();
  const auto wall = SystemClock{}.now().wall;
  const auto took = stopwatch.stop(answer).outcome.rtt();
  if (!metrics_.on_page(answer->body, ended, wall, took, facts_.entry.id)) {
    const auto other = metrics_.other_member();
    if (!other.none()) {
      if (url_index == 0 && context_.seen) context_.seen(facts_.endpoint, other);
      // A new connection may lead to the right member.
      page_.client->close();
      page_.url.clear();
    }
    co_return Error{ErrorCode::kUnavailable,
                    other.none()
                        ? fmt::format("{} responds, but is not etcd", url)
                        : fmt::format("{} serves the metrics of member {}", url, to_hex(other)),
                    Cause::kProtocol};
  }
  keep_wanted(answer->body);
  co_return std::nullopt;
}

// Once for each start of etcd. The gateway refuses a GET itself, so etcd has no work with it.
Task<> MemberScraper::look_for_gateway(Deadline deadline) {
  const auto& page_facts = metrics_.facts();
  const auto start = page_facts ? page_facts->process_start_time : std::nullopt;
  // If the client URL does not serve /metrics, HTTP may have another port.
  if (url_index_ != 0 || std::exchange(gateway_start_, start) == start) co_return;
  // Another connection would cost a TLS handshake.
  scraping_ = true;
  const auto answer = co_await page_.client->get("/v3/maintenance/status", deadline);
  scraping_ = false;
  facts_.has_gateway = answer ? std::optional(answer->status != 404) : std::nullopt;
  if (facts_.has_gateway == false && !closed_) context_.changed(Urgency::kSoon);
}

// Right after a page, whose counters then belong to the list.
Task<> MemberScraper::list_leases() {
  constexpr std::chrono::seconds kTimeout{10};
  const auto endpoint = net::parse_endpoint(facts_.endpoint);
  // Learners refuse the call, and a member without a leader may be about to get a snapshot.
  const bool can_answer = endpoint && !facts_.entry.id.none() && !facts_.entry.learner &&
                          facts_.missed == 0 && facts_.metrics &&
                          facts_.metrics->has_leader == true;
  if (closed_ || !can_answer || net::are_handshakes_busy() ||
      !metrics_.leases().take_turn(steady_clock::now()))
    co_return;
  etcd::EndpointConnectionOptions options{
      .endpoint = *endpoint,
      .tls = context_.options.tls,
      .dial_timeout = context_.options.dial_timeout,
      .tokens = context_.tokens,
      .observer = std::make_shared<RequestCounter>(metrics_.own_requests())};
  const auto deadline = steady_clock::now() + kTimeout;
  auto counted = co_await etcd::count_leases(context_.executor, context_.resolver, options,
                                             context_.logger, deadline);
  if (!counted && etcd::is_not_authorised(counted.error()) &&
      context_.privileged_tokens != context_.tokens) {
    options.tokens = context_.privileged_tokens;
    counted = co_await etcd::count_leases(context_.executor, context_.resolver, options,
                                          context_.logger, deadline);
  }
  const bool is_own = counted && counted->member == facts_.entry.id;
  metrics_.leases().on_list(is_own ? std::optional(counted->leases) : std::nullopt,
                            steady_clock::now());
}

// The labels that Prometheus would add, and those of the monitor.
void MemberScraper::name_series() {
  const auto endpoint = net::parse_endpoint(facts_.endpoint);
  series::LabelledSeries::Labels labels{
      {"cluster", context_.options.cluster},
      {"job", "etcd"},
      {"instance", endpoint ? endpoint->authority() : facts_.endpoint},
      {"member", facts_.entry.name.empty() ? facts_.endpoint : facts_.entry.name}};
  if (!facts_.entry.id.none()) labels.emplace("member_id", to_hex(facts_.entry.id));
  wanted_.set_own_labels(std::move(labels));
}

void MemberScraper::keep_wanted(std::string_view body) {
  if (!wanted_.wants_any()) return;
  name_series();
  const auto now = SystemClock{}.now();
  auto own = metrics_.view(now, facts_.status).values;
  own.set(model::Metric::kUp, body.empty() ? 0 : 1);
  wanted_.on_scrape(body, now, own);
}

Task<> MemberScraper::scrape(milliseconds timeout) {
  if (scraping_ || closed_) co_return;
  update_urls();
  if (urls_.empty()) co_return;
  scraping_ = true;
  const auto stopwatch = context_.schedule.time_request(timeout);
  const auto deadline = stopwatch.deadline();
  auto error = co_await fetch(url_index_, deadline);
  if (error && urls_.size() > 1 && steady_clock::now() < deadline) {
    const auto other = (url_index_ + 1) % urls_.size();
    const auto second = co_await fetch(other, deadline);
    if (!second) {
      url_index_ = other;
      error.reset();
    } else {
      error->message += "; " + second->message;
    }
  }
  scraping_ = false;
  auto timed = stopwatch.stop(error);
  if (closed_ || timed.is_void) co_return;
  // Without reason for haste, the next regular judgement reads the page.
  const bool awaited = error || !facts_.metrics || facts_.missed != 0 || context_.metrics_awaited;
  facts_.metrics_url = urls_[url_index_];
  facts_.scrape = std::move(timed.outcome);
  if (error) {
    metrics_.on_failure();
    keep_wanted({});
  } else {
    facts_.metrics = metrics_.facts();
  }
  context_.skipped_rounds.on_page();
  if (awaited) context_.changed(Urgency::kSoon);
  if (error) co_return;
  co_await look_for_gateway(steady_clock::now() + timeout);
  co_await list_leases();
}

Task<> MemberScraper::scrape_node(milliseconds timeout) {
  const auto endpoint = net::parse_endpoint(facts_.endpoint);
  if (context_.options.node_exporter_url.empty() || !endpoint || closed_ || scraping_node_)
    co_return;
  const auto url = fill_url_pattern(context_.options.node_exporter_url, *endpoint,
                                    facts_.entry.name, facts_.entry.id, "/metrics");
  if (!connect(node_page_, url)) co_return;
  scraping_node_ = true;
  const auto answer = co_await node_page_.client->get(steady_clock::now() + timeout);
  scraping_node_ = false;
  if (!answer || answer->status != 200 || closed_) co_return;
  metrics_.on_node_page(answer->body, steady_clock::now());
}

const net::Certificate* MemberScraper::separate_certificate() const {
  if (!page_.client || page_.client->peer_certificates().empty()) return nullptr;
  if (urls_.size() < 2 || page_.url != urls_.back()) return nullptr;
  return &page_.client->peer_certificates().front();
}

void MemberScraper::drop_connection() {
  page_.client.reset();
}

}  // namespace etcdmon::collect
