#include "api/rest/rest_api.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/words/command/own_command.hpp"
#include "alert/words/runbooks/runbooks.hpp"
#include "api/http/caller.hpp"
#include "api/http/parameters.hpp"
#include "api/http/time_slice.hpp"
#include "api/metrics/process_stats.hpp"
#include "api/metrics/prometheus.hpp"
#include "api/openapi.hpp"
#include "api/rest/pages.hpp"
#include "api/rest/public_fields.hpp"
#include "base/json_writer.hpp"
#include "distribution/distribution.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api {

namespace {

using model::ClusterView;
using model::ClusterViewPtr;

net::Response text(std::string body) {
  net::Response response;
  response.content_type = "text/plain; charset=utf-8";
  response.headers = {{"Cache-Control", "no-store"}, {"Vary", "Accept"}};
  response.body = std::move(body);
  return response;
}

// The distribution that all of these clusters have. A null view has none.
const distribution::Distribution& common_distribution(
    const std::vector<model::ClusterViewPtr>& views) {
  std::set<std::string> names;
  for (const auto& view : views) names.insert(view ? view->observation.distribution : "");
  return names.size() == 1 ? distribution::find(*names.begin()) : distribution::unknown();
}

// Empty if no member has this name or hexadecimal id.
distribution::Member member_for_commands(const model::ClusterView& view, std::string_view wanted) {
  const auto facts = alert::advice_facts(view.observation, view.assessment);
  for (const auto& member : facts.members) {
    if (member.name == wanted || to_hex(member.id) == wanted)
      return {.name = member.name, .host = member.host};
  }
  return {};
}

/// `name` is "QuorumLost.md", as in links, or "QuorumLost". The request may name a `cluster` and a
/// `member`. A cluster that the caller may not read has no effect on the text.
net::Response runbook_page(const net::Request& request, std::string_view name, const Caller& caller,
                           const interfaces::ViewSource& source) {
  if (name.ends_with(".md")) name.remove_suffix(3);
  const auto* const page = alert::find_runbook(name);
  if (page == nullptr)
    return net::problem(
        404, net::reason_phrase(404),
        fmt::format("there is no runbook \"{}\"; /docs/runbooks/README.md lists them", name),
        request.path);

  const auto wanted_cluster = request.parameter("cluster");
  std::vector<model::ClusterViewPtr> views;
  const alert::EtcdAccess* access = nullptr;
  for (const auto& cluster : caller.visible(source.clusters())) {
    if (wanted_cluster && *wanted_cluster != cluster) continue;
    views.push_back(source.view(cluster));
    access = views.size() == 1 ? source.access(cluster) : nullptr;
  }
  distribution::Member member;
  if (const auto wanted = request.parameter("member"); wanted && views.size() == 1 && views.front())
    member = member_for_commands(*views.front(), *wanted);

  auto body = alert::runbook_for(*page, common_distribution(views), member);
  if (access != nullptr) body = alert::with_own_commands(body, *access);
  return text(std::move(body));
}

struct PageRow {
  std::string_view path;
  std::string_view about;
  std::string (*render)(const ClusterView&);
  rest::PublicFields (*public_fields)() = nullptr;  ///< null: the page has no public part
};

constexpr std::array kRows = std::to_array<PageRow>({
    {"/api/v1/cluster/status", "health of a cluster, with the findings of its checks",
     rest::status_page, rest::public_status_fields},
    {"/api/v1/cluster/members", "state of each member", rest::members_page},
    {"/api/v1/cluster/leader", "current leader and previous leader changes", rest::leader_page,
     rest::public_leader_fields},
    {"/api/v1/cluster/peers", "network links between the members", rest::peers_page},
    {"/api/v1/metrics/current", "latest metrics of a cluster and its members",
     rest::current_metrics_page, rest::public_metrics_fields},
    {"/api/v1/metrics/latency", "latencies by member and operation", rest::latency_page,
     rest::public_latency_fields},
});

constexpr std::size_t kPathColumn = 26;  // of the index

std::string joined(const std::vector<std::string>& names) {
  return fmt::format("{}", fmt::join(names, ", "));
}

}  // namespace

RestApi::RestApi(interfaces::ViewSource& source, RestApiOptions options)
    : source_(source), options_(std::move(options)), router_(source) {
  static_assert(kRows.size() == kPages);
  boot_ = fmt::format("{:x}", source_.monitor().started_at.time_since_epoch().count());
  using auth::Action;
  using net::Request;
  router_.add({"GET", "/", Access::open(), "list of all routes"}, this, &RestApi::index);
  router_.add({"GET", "/health", Access::open(),
               "health of the monitor itself; with ?ready 503 until the first health checks have "
               "completed"},
              this, &RestApi::health);
  router_.add({"GET", "/metrics", Access::monitor(Action::kRead).with_public_part(),
               "metrics for Prometheus"},
              this, &RestApi::metrics_page);
  router_.add({"GET", "/openapi.json", Access::open(), "this API as an OpenAPI 3.1 document"}, this,
              &RestApi::openapi_page);
  router_.add({"GET", "/docs/runbooks/{rule}", Access::open(),
               "runbook of an alert; notifications link to it"},
              [this](const Request& r, const PathParameters& path, const Caller& caller) {
                return runbook_page(r, path["rule"], caller, source_);
              });
  router_.add(
      {"GET", "/api/v1/clusters", Access::any_cluster(Action::kRead), "summary of all clusters"},
      this, &RestApi::clusters_page);
  for (std::size_t i = 0; i < kPages; ++i) {
    auto access = Access::cluster(Action::kRead);
    if (kRows[i].public_fields != nullptr) access = access.with_public_part();
    router_.add({"GET", std::string(kRows[i].path), access, std::string(kRows[i].about)},
                [this, i](const Request& r, const Caller& caller, const RequestedCluster& cluster) {
                  return cluster_page(r, caller, i, cluster.name);
                });
  }
}

net::Response RestApi::cluster_page(const net::Request& request, const Caller& caller,
                                    std::size_t page, const std::string& name) {
  const auto view = source_.view(name);
  const bool is_full = caller.may_see(name);
  auto& pages = pages_of(name);
  auto& cached = is_full ? pages.full[page] : pages.public_parts[page];
  const auto version = view ? view->version : 0;
  if (!cached.body || cached.version != version) {
    ClusterView none_yet;
    none_yet.cluster = name;
    auto body = kRows[page].render(view ? *view : none_yet);
    if (!is_full) body = rest::public_part(body, kRows[page].public_fields());
    render(cached, version, std::move(body));
    // A client that has logged in must not keep the public part. The dashboard reads this prefix.
    if (!is_full) cached.etag.insert(1, "public-");
  }
  return conditional(request, cached);
}

RestApi::Pages& RestApi::pages_of(const std::string& cluster) {
  const auto found = pages_.find(cluster);
  if (found != pages_.end()) return found->second;
  // A reload may have removed clusters.
  const auto& names = source_.clusters();
  std::erase_if(pages_, [&](const auto& entry) {
    return std::ranges::find(names, entry.first) == names.end();
  });
  return pages_[cluster];
}

net::Response RestApi::clusters_page(const net::Request& request, const Caller& caller) {
  const auto& all = source_.clusters();
  if (rows_.update(all, source_.views())) overviews_.clear();
  const auto names = caller.visible(all);
  auto& page = overviews_[names];
  if (!page.body) render(page, ++overviews_rendered_, rows_.page(names));
  return conditional(request, page);
}

void RestApi::render(Page& page, std::uint64_t version, std::string body) const {
  page.version = version;
  page.body = std::make_shared<const std::string>(std::move(body += '\n'));
  page.etag = fmt::format("\"{}-{}\"", boot_, version);
}

net::Response RestApi::conditional(const net::Request& request, const Page& page) const {
  net::Response response;
  response.headers.push_back({"ETag", page.etag});
  response.headers.push_back({"Cache-Control", "no-cache"});
  const auto known = request.header("if-none-match");
  if (known && matches_etag(*known, page.etag)) {
    response.status = 304;
  } else {
    response.shared_body = page.body;
  }
  return response;
}

net::Response RestApi::health(const net::Request& request, const Caller& caller) const {
  const auto asks_ready = boolean_parameter(request, "ready");
  if (!asks_ready) return refusal(request, asks_ready.error());
  const auto all = source_.views();
  const auto names = caller.listed(source_.clusters());
  auto visible = all;
  if (names.size() != all.size()) {
    visible.clear();
    for (const auto& name : names) visible.push_back(source_.view(name));
  }
  const bool is_ready = std::ranges::all_of(all, rest::is_ready);
  return json_response(*asks_ready && !is_ready ? 503 : 200,
                       rest::health_page(source_.monitor(), is_ready, names, visible));
}

// Browsers get the dashboard instead.
net::Response RestApi::index(const Caller& caller) const {
  std::string body = fmt::format("etcd-monitor {}\n\n", source_.monitor().version);
  for (const auto& route : router_.routes())
    body += fmt::format("{:<6} {:<{}} {}\n", route.method, route.pattern, kPathColumn, route.about);
  body += "\nRoutes for a single cluster take ?cluster=NAME";
  const auto names = joined(caller.listed(source_.clusters()));
  body += names.empty() ? ".\n" : fmt::format("; clusters: {}.\n", names);
  return text(std::move(body));
}

// Rendered on the first request, when all routes have been added.
net::Response RestApi::openapi_page(const net::Request& request) {
  if (!openapi_.body)
    render(openapi_, 1, openapi_document(router_.routes(), source_.monitor().version));
  return conditional(request, openapi_);
}

Task<> RestApi::write_series(ExpositionWriter& out) const {
  const ClusterExposition clusters(source_.views());
  TimeSlice slice;
  for (std::size_t part = 0; part < clusters.parts(); ++part) {
    clusters.append(out, part);
    if (!slice.is_over()) continue;
    co_await async::yield();
    slice = {};
  }
  write_own_series(out);
}

void RestApi::write_own_series(ExpositionWriter& out) const {
  const auto monitor = source_.monitor();
  append_build(out, monitor.version, monitor.build,
               std::chrono::duration<double>(monitor.uptime).count());
  if (options_.registry != nullptr) append_registry(out, *options_.registry);
  if (options_.http_counts) append_http_counts(out, options_.http_counts());
  append_process_stats(out, ProcessStats::read());
}

net::Response RestApi::metrics_page(const net::Request& request) {
  was_scraped_ = true;
  constexpr std::string_view kOpenMetrics = "application/openmetrics-text";
  const auto accepted = request.header("accept").value_or("");
  const bool open = accepted.find(kOpenMetrics) != std::string_view::npos;
  const auto format = open ? TextFormat::kOpenMetrics : TextFormat::kPrometheus;
  net::Response response;
  const auto body = std::make_shared<MetricsBody>(
      source_.views(), format, [this](ExpositionWriter& out) { write_own_series(out); });
  response.body = body->next().value_or("");
  if (!body->is_rendered()) {
    body->put_back(std::exchange(response.body, {}));
    metrics_readers_.add(body);
    response.stream = body;
  }
  response.content_type = open ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
                               : "text/plain; version=0.0.4; charset=utf-8";
  response.headers = {{"Cache-Control", "no-store"}, {"Vary", "Accept"}};
  return response;
}

}  // namespace etcdmon::api
