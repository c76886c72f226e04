// `bundle`: writes what a running monitor knows to one archive, without secrets, keys or values.
#include "cli/monitor/bundle.hpp"

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/run_on.hpp"
#include "base/moment.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "base/version.hpp"
#include "cli/command/time_flag.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/target/monitor_options.hpp"
#include "config/yaml.hpp"
#include "model/metric.hpp"
#include "net/http_get_client.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

constexpr int kMaxBundlePages = 10;               // of 1000 events or incidents
constexpr std::size_t kMetricsInOneRequest = 16;  // the limit of the API
constexpr std::chrono::hours kMaxBundlePeriod{30 * 24};
constexpr std::chrono::seconds kBundleScrapeTimeout{5};

struct BundleOptions : QueryOptions {
  TextFlag file{
      *this,
      {"file", "path", "Path of the archive to create. Default: etcd-monitor-bundle-TIME.tar.gz."},
      nonempty_text};
  ClusterFlag cluster{*this};
  TimeFlag from{*this, "from", "Start of the events and metrics", "At most 30d ago.", "6h"};

  void check(Issues& issues) override {
    if (!from) return;
    const auto now = SystemClock{}.now().wall;
    const auto start = parse_time(*from, now).value_or(now);
    if (start > now - std::chrono::minutes(1) || start < now - kMaxBundlePeriod)
      issues.push_back(from.issue(fmt::format("\"{}\" is not from 1m to 30d ago", from.text())));
  }
};

// Names come from the monitor and the members, and must not lead out of the archive's folder.
std::string bundle_file_name(std::string name) {
  name.resize(std::min<std::size_t>(name.size(), 63));
  const bool is_dots = name.find_first_not_of('.') == std::string::npos;
  std::ranges::replace_if(
      name,
      [is_dots](unsigned char c) {
        return is_dots || (std::isalnum(c) == 0 && c != '-' && c != '.');
      },
      '_');
  return name;
}

Result<std::string> scrape_for_bundle(const std::string& url, const net::TlsOptions& tls) {
  net::HttpGetClientOptions options;
  ETCDMON_TRY(options.url, net::parse_http_url(url));
  if (options.url.endpoint.tls) {
    ETCDMON_TRY(options.tls, net::TlsContext::client(tls));
  }
  Loop loop(1);
  net::Resolver resolver(loop.get_executor());
  net::HttpGetClient client(resolver, std::move(options));
  ETCDMON_TRY(const auto answer,
              run_on(loop, client.get(std::chrono::steady_clock::now() + kBundleScrapeTimeout)));
  if (answer.status == 200 && answer.body.starts_with("# ")) return std::string(answer.body);
  return Error{ErrorCode::kUnavailable,
               fmt::format("the response (HTTP {}) is not a metrics page", answer.status)};
}

/// Reads one part after the other, and notes those that cannot be read.
class BundleWriter {
 public:
  /// Lifetime: the references outlive it. `from`: "6h".
  BundleWriter(const MonitorClient& monitor, const app::Settings& local, TarArchive& archive,
               std::string folder, std::string from)
      : monitor_(monitor),
        local_(local),
        archive_(archive),
        folder_(std::move(folder)),
        from_(std::move(from)) {}

  void add_monitor(const std::vector<std::string>& clusters) {
    names_.insert(clusters.begin(), clusters.end());
    add_redacted("monitor.json", monitor_.get("/health"));
    const auto page = monitor_.get<openapi::Configuration>("/api/v1/config");
    if (!page && page.error().code == ErrorCode::kPermissionDenied)
      return add("config.yaml", Error{ErrorCode::kPermissionDenied,
                                      "only the admin role can read the monitor's configuration"});
    if (!page) return add("config.yaml", page.error());
    auto parsed = config::parse_yaml(page->text);
    if (!parsed) return add("config.yaml", Error{ErrorCode::kInternal, "it is not YAML"});
    configuration_ = *std::move(parsed);
    add("config.yaml", config::to_yaml(redact_configuration(configuration_)));
  }

  void add_cluster(const std::string& cluster) {
    const auto folder = fmt::format("clusters/{}/", bundle_file_name(cluster));
    const auto query = "?cluster=" + url_escape(cluster);
    const auto period = fmt::format("{}&from={}", query, url_escape(from_));
    // These pages show only what the collector has seen, and it reads no keys.
    const auto members = monitor_.get("/api/v1/cluster/members" + query);
    add_json(folder + "members.json", members);
    add_json(folder + "leader.json", monitor_.get("/api/v1/cluster/leader" + query));
    add_json(folder + "peers.json", monitor_.get("/api/v1/cluster/peers" + query));
    const auto listed = openapi::read<openapi::Members>(members.value_or(json()));
    for (const auto& member : listed.members) add_member(folder, cluster, member);
    add_redacted(folder + "status.json", monitor_.get("/api/v1/cluster/status" + query));
    add_redacted(folder + "alerts.json", monitor_.get("/api/v1/alerts" + query));
    add_list(folder, "incidents", &openapi::Incidents::incidents, query);
    add_list(folder, "events", &openapi::Events::events, period);
    add(folder + "metrics.csv", read_history(period));
  }

  /// Returns the manifest.
  json add_manifest(WallTime now) {
    json manifest{{"version", version()}, {"compiler", compiler()}, {"created_at", to_rfc3339(now)},
                  {"from", from_},        {"files", files_},        {"missing", missing_}};
    add_json("manifest.json", manifest);
    return manifest;
  }

 private:
  // The reason of an error may quote the monitor's storage, so only the terminal shows it.
  void add(const std::string& name, const Result<std::string>& content) {
    if (!content) {
      fmt::print(stderr, "warning: {} is not included in the bundle: {}\n", name,
                 printable_line(content.error().message));
      missing_.push_back({{"file", name}, {"error", name_of(content.error().code)}});
      return;
    }
    archive_.add(fmt::format("{}/{}", folder_, name), *content);
    files_.push_back(name);
  }

  void add_json(const std::string& name, const Result<json>& page) {
    if (!page) return add(name, page.error());
    add(name, page->dump(1) + "\n");
  }

  void add_redacted(const std::string& name, const Result<json>& page) {
    if (!page) return add(name, page.error());
    add_json(name, redact_api_texts(*page, names_));
  }

  template <class Page, class List>
  void add_list(const std::string& folder, const std::string& kind, List Page::* list,
                const std::string& query) {
    const auto name = folder + kind + ".json";
    auto rows = json::array();
    std::string cursor;
    for (int i = 0; i < kMaxBundlePages && (i == 0 || !cursor.empty()); ++i) {
      const auto page =
          monitor_.get<Page>(fmt::format("/api/v1/{}{}&limit=1000{}{}", kind, query,
                                         i == 0 ? "" : "&cursor=", url_escape(cursor)));
      if (!page) return add(name, page.error());
      for (const auto& row : (*page).*list) rows.push_back(row.document());
      cursor = page->next_cursor;
    }
    add_redacted(name, json{{kind, std::move(rows)}, {"truncated", !cursor.empty()}});
  }

  void add_member(const std::string& folder, const std::string& cluster,
                  const openapi::Member& member) {
    const auto& name = member.name;
    names_.insert(name);
    const auto& url = member.metrics_url;
    add(fmt::format("{}members/{}.txt", folder,
                    bundle_file_name(name) + "-" + bundle_file_name(member.id_hex)),
        url.empty() ? Error{ErrorCode::kNotFound, "the member's metrics URL is unknown"}
                    : scrape_for_bundle(url, tls_of(cluster)));
  }

  // A monitor that was started with flags has no file here, but it names its certificates.
  net::TlsOptions tls_of(const std::string& cluster) const {
    const auto local = std::ranges::find(local_.clusters, cluster, &app::ClusterSettings::name);
    if (local != local_.clusters.end() && app::wants_tls(local->tls)) return local->tls;
    const auto text_of = [](const config::Node& section, std::string_view key) {
      const auto* const option = section.find(key);
      return option == nullptr ? std::string() : option->text;
    };
    const auto* const clusters = configuration_.find("clusters");
    if (clusters == nullptr) return {};
    for (const auto& each : clusters->children) {
      const auto* const tls = each.find("tls");
      if (tls == nullptr || text_of(each, "name") != cluster) continue;
      net::TlsOptions options;
      options.ca_file = text_of(*tls, "ca_file");
      options.cert_file = text_of(*tls, "cert_file");
      options.key_file = text_of(*tls, "key_file");
      options.server_name = text_of(*tls, "server_name");
      options.insecure_skip_verify = text_of(*tls, "insecure_skip_verify") == "true";
      return options;
    }
    return {};
  }

  Result<std::string> read_history(const std::string& period) const {
    std::vector<std::string_view> names;
    for (const auto& metric : model::metric_definitions()) names.emplace_back(metric.name);
    // Groups are of equal size: with a single metric, the answer would lack the column of names.
    const auto groups = (names.size() + kMetricsInOneRequest - 1) / kMetricsInOneRequest;
    std::string table;
    for (std::size_t i = 0; i < groups; ++i) {
      const auto begin = i * names.size() / groups;
      const auto group = std::span(names).subspan(begin, (i + 1) * names.size() / groups - begin);
      ETCDMON_TRY(const auto part,
                  monitor_.text(fmt::format("/api/v1/metrics/history{}&format=csv&metric={}",
                                            period, fmt::join(group, ","))));
      table += part.substr(i == 0 ? 0 : part.find('\n') + 1);
    }
    return table;
  }

  const MonitorClient& monitor_;
  const app::Settings& local_;
  TarArchive& archive_;
  std::string folder_;
  std::string from_;
  config::Node configuration_;  ///< of the monitor
  std::set<std::string> names_;
  json files_ = json::array();
  json missing_ = json::array();
};

Result<Exit> write_bundle(const MonitorClient& monitor, const BundleOptions& options) {
  ETCDMON_TRY(auto clusters, monitor.clusters());
  if (options.cluster) clusters = {*options.cluster};
  const auto now = SystemClock{}.now().wall;
  auto time = to_rfc3339(std::chrono::floor<std::chrono::seconds>(now)).substr(0, 19);
  std::erase_if(time, [](char c) { return c == '-' || c == ':'; });
  const auto folder = fmt::format("etcd-monitor-bundle-{}Z", time);
  const auto path = options.file.value_or(folder + ".tar.gz");
  TarArchive archive(path, now);
  if (const auto created = archive.create(); !created)
    return Error{created.error().code, created.error().message + "; choose a path with --file"};
  BundleWriter writer(monitor, options.settings(), archive, folder, *options.from);
  writer.add_monitor(clusters);
  for (const auto& cluster : clusters) {
    fmt::print(stderr, "reading {}\n", printable_line(cluster));
    writer.add_cluster(cluster);
  }
  auto manifest = writer.add_manifest(now);
  if (const auto finished = archive.finish(); !finished) return finished.error();
  manifest["file"] = path;
  const auto missing = manifest["missing"].size();
  return print_answer(
      options.output, manifest,
      fmt::format("Wrote {} ({} files{}).\nIt contains the names and addresses of clusters and "
                  "members, but no secrets, keys or values.\n",
                  path, manifest["files"].size() + 1,
                  missing == 0 ? "" : fmt::format("; {} could not be read", missing)));
}

}  // namespace

Command bundle_command() {
  return {.name = "bundle",
          .summary = "write a support archive, without secrets or keys",
          .action = on_monitor(write_bundle),
          .about =
              "Writes a support archive for a maintainer or vendor: versions, configuration, "
              "status, alerts, incidents, events and\nmetrics history of a running monitor, and "
              "each member's /metrics. It does not contain secrets, keys or values:\nany text that "
              "could quote one is redacted. It does contain the names and addresses of clusters "
              "and members.\n\nAnything that cannot be read is listed in manifest.json. Exit code "
              "0: written; 1: failed; 2: invalid flags.",
          .examples =
              "  etcd-monitor bundle\n"
              "  etcd-monitor bundle --cluster=prod --from=24h --file=prod.tar.gz\n"};
}

}  // namespace etcdmon::cli
