// `doctor`: asks the running monitor whether its set-up works.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <thread>

#include <fmt/format.h>

#include "app/settings_check.hpp"
#include "base/printable_text.hpp"
#include "base/version.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/start/doctor/judge_monitor.hpp"
#include "cli/start/doctor/judge_work.hpp"
#include "cli/target/monitor_options.hpp"
#include "cli/target/target.hpp"
#include "net/proxy_variable.hpp"
#include "net/tls_server.hpp"

namespace etcdmon::cli {

namespace doctor {

namespace {

using std::chrono::seconds;
using std::chrono::steady_clock;

constexpr std::chrono::milliseconds kAskEvery{500};
constexpr seconds kShowProgressAfter{2};
// Without systemd, nothing says whether a monitor is starting.
constexpr seconds kWaitForUnknownStart{10};
constexpr seconds kWaitForMembers{30};
// Longer than the default interval of health checks, each of which makes a handshake.
constexpr seconds kWaitForHandshake{45};
constexpr seconds kWaitForFleet{30};
// The monitor itself ends a request after 30 s by default.
constexpr seconds kSlowRequestTimeout{35};

struct DoctorOptions : QueryOptions {
  Flag<Duration> wait{
      *this,
      {"wait", "duration", "The longest total wait for the monitor's start and backups.", "10m"},
      positive_duration};
  ClusterFlag cluster{*this};
  Switch alerts_via_prometheus{*this, "alerts-via-prometheus",
                               "Pass without a channel, because Prometheus sends the alerts."};

  // An invalid file is a finding, and may be valid with the monitor's variables.
  void adjust(app::LoadRequest& request) const override {
    request.arguments.emplace_back(kNoConfigFile);
  }
};

bool names_server(const DoctorOptions& options) {
  const auto& environment = options.start.request.environment;
  const auto variable = environment.find(std::string(kServerVariable));
  return options.server || (variable != environment.end() && !variable->second.empty());
}

// Empty: there is none.
std::string choose_file(const DoctorOptions& options) {
  if (const auto* const flag = options.given.last("config")) return *flag;
  const auto& environment = options.start.request.environment;
  const auto variable = environment.find("ETCD_MONITOR_CONFIG");
  if (variable != environment.end() && !variable->second.empty()) return variable->second;
  for (const auto path : {app::kDefaultConfigFile, app::kServiceConfigFile}) {
    const auto text = config::read_file(std::string(path));
    if (text || text.error().code != ErrorCode::kNotFound) return std::string(path);
  }
  return {};
}

openapi::Health health_in(const net::HttpReply& reply) {
  auto health = openapi::read<openapi::Health>(nlohmann::json::parse(reply.body, nullptr, false));
  const bool is_monitor = !health.version.empty() && health.document().contains("uptime_seconds") &&
                          health.document().contains("clusters");
  return is_monitor ? health : openapi::Health();
}

// Without the token, since it is not known yet who listens there.
Result<net::HttpReply> ask_health(MonitorAddress address, const MonitorChoice& choice) {
  address.token = {};
  address.token_places.clear();
  return MonitorClient(std::move(address), choice).send("GET", "/health", {});
}

Contact make_contact(const MonitorAddress& address, const MonitorChoice& choice) {
  const auto reply = ask_health(address, choice);
  Contact contact;
  if (reply) {
    contact.health = health_in(*reply);
    contact.status = reply->status;
  } else {
    contact.error = reply.error();
  }
  const auto cause = reply ? Cause::kNone : reply.error().cause;
  if (contact.health || cause == Cause::kRefused || cause == Cause::kTimeout) return contact;
  const bool has_tls = address.url.starts_with("https://");
  MonitorAddress other{.url = (has_tls ? "http" : "https") + address.url.substr(has_tls ? 5 : 4),
                       .tls = {.insecure_skip_verify = true}};
  const auto second = ask_health(std::move(other), choice);
  contact.has_other_scheme = second && health_in(*second);
  return contact;
}

/// One run of the command: it asks, waits while an answer is pending, and prints each line as soon
/// as it is decided.
class Examination {
 public:
  explicit Examination(const DoctorOptions& options)
      : options_(options), end_(steady_clock::now() + *options.wait) {}

  Result<Exit> run() {
    if (const auto found = find_monitor(); !found) return found.error();
    const auto first = wait_for(Duration::max(), [this] { return check_configuration(); });
    report("configuration", {}, first);
    // The answers of another monitor, or with another configuration, would mislead.
    if (first.outcome != Outcome::kFailed && setup_) {
      if (const auto checked = check_work(); !checked) return checked.error();
    } else {
      for (const auto* const condition : {"members", "permissions", "channels", "backups"})
        report(condition, {}, unknown("Not checked."));
    }
    if (options_.output.is_json()) print_as_json(to_json(lines_));
    return exit_code(lines_);
  }

 private:
  Result<void> find_monitor() {
    const auto file = choose_file(options_);
    auto request = options_.start.request;
    request.arguments.pop_back();  // kNoConfigFile
    if (!file.empty()) request.arguments.push_back("--config=" + file);
    auto loaded = app::load_settings(request);
    std::error_code ignored;
    if (!file.empty() && !std::filesystem::exists(file, ignored) && !ignored)
      return usage_error("{}", loaded.issues.front().message);
    if (!file.empty())
      expected_.file = std::filesystem::absolute(file, ignored).lexically_normal().string();
    expected_.version = version();
    expected_.digests = loaded.digests;
    settings_ = loaded.settings;
    if (!loaded.issues.empty()) {
      const auto& issue = loaded.issues.front();
      expected_.file_error = loaded.digests.empty() ? issue.message : config::to_string(issue);
    }
    auto target = resolve_target(options_.choice(), loaded, request.environment);
    if (!target) {
      // The API's certificate may be a credential, which exists only while the service is running.
      if (expected_.file_error.empty()) expected_.file_error = target.error().message;
      loaded.settings.api.tls = {};
      target = resolve_target(options_.choice(), loaded, request.environment);
      if (!target) return target.error();
    }
    address_ = std::move(target->address);
    expected_.url = client().shown_url();
    return {};
  }

  MonitorClient client() const {
    auto choice = options_.choice();
    if (!options_.timeout.is_given()) choice.timeout = kSlowRequestTimeout;
    return {address_, std::move(choice)};
  }

  // A login names the monitor by its public URL, and its token is sent only there.
  void use_login_of_same_monitor() {
    if (!address_.token.empty() || names_server(options_)) return;
    const auto& environment = options_.start.request.environment;
    const auto login = read_saved_login(environment, config::read_file);
    if (!login || !*login) return;
    const auto reply = ask_health(**login, options_.choice());
    if (reply && health_in(*reply).started_at == health_.started_at) address_ = **login;
  }

  Finding check_configuration() {
    const auto contact = make_contact(address_, options_.choice());
    if (expected_.file == app::kServiceConfigFile && !names_server(options_))
      expected_.unit = ask_systemd();
    auto finding = judge_contact(expected_, contact);
    if (!finding) {
      health_ = contact.health;
      auto setup = ask_setup();
      if (!setup && setup.error().code == ErrorCode::kPermissionDenied) {
        use_login_of_same_monitor();
        setup = ask_setup();
      }
      if (setup) setup_ = *setup;
      finding = judge_configuration(expected_, health_, setup);
    }
    const auto waited = steady_clock::now() - began_;
    if (contact.health ? waited > kWaitForFleet : !expected_.unit && waited > kWaitForUnknownStart)
      finding->is_pending = false;
    return *finding;
  }

  Result<openapi::Setup> ask_setup() const {
    auto digests = nlohmann::json::array();
    for (const auto& each : expected_.digests) digests.push_back(each.sha256);
    return client().post<openapi::Setup>("/api/v1/setup", {{"digests", digests}});
  }

  // Errors: the monitor does not know the cluster that the user has named.
  Result<Words> chosen_clusters() const {
    ETCDMON_TRY(auto all, client().clusters());
    if (!options_.cluster) return all;
    ETCDMON_TRY(const auto index, select_cluster(all, &*options_.cluster));
    return Words{all[index]};
  }

  Result<void> check_work() {
    const auto clusters = chosen_clusters();
    if (!clusters && clusters.error().code == ErrorCode::kInvalidArgument) return clusters.error();
    if (!clusters) {
      for (const auto* const condition : {"members", "permissions"})
        report(condition, {}, not_answered(clusters.error()));
      check_channels();
      report("backups", {}, not_answered(clusters.error()));
      return {};
    }
    for (const auto& name : *clusters) {
      report("members", name, wait_for(kWaitForMembers, [&] { return check_members(name); }));
      const auto certificate = wait_for(kWaitForHandshake, [&] { return check_certificate(name); });
      if (certificate.outcome != Outcome::kOk) report("certificate", name, certificate);
    }
    Words permitted;
    for (const auto& name : *clusters) {
      const auto answer = client().post<openapi::Permissions>(
          with_parameter("/api/v1/cluster/permissions", "cluster", name), nlohmann::json::object());
      const auto finding = answer ? judge_permissions(*answer) : not_answered(answer.error());
      if (finding.outcome == Outcome::kOk) permitted.push_back(name);
      report("permissions", name, finding);
    }
    check_channels();
    if (setup_.has_routes == true) report("routes", {}, judge_routes(setup_));
    check_access();
    check_silences(*clusters);
    if (!check_servers()) permitted.clear();
    for (const auto& name : *clusters) {
      const bool can_tell = setup_.backups == "off" || std::ranges::count(permitted, name) > 0;
      report("backups", name, can_tell ? check_backups(name) : unknown("Not checked."));
      if (setup_.backups != "off") check_encryption(name);
    }
    return {};
  }

  // What TLS and logins have broken for others.
  void check_access() {
    if (auto links = app::link_warning(settings_); !links.empty()) {
      links.front() = 'T';
      report("links", {}, warning(links + ".", {}));
    }
    if (!settings_.api.auth.enabled || setup_.was_scraped != false) return;
    report("scrape", {},
           warning("Nothing has read /metrics since the monitor started. With logins, Prometheus "
                   "needs a token.",
                   fmt::format("If you use Prometheus, {}.", app::scrape_fix(settings_))));
  }

  void check_encryption(const std::string& cluster) {
    const auto alerts =
        client().get<openapi::Alerts>(with_parameter("/api/v1/alerts", "cluster", cluster));
    auto finding = alerts ? judge_encryption(*alerts) : not_answered(alerts.error());
    if (finding) report("encryption", cluster, *std::move(finding));
  }

  Finding check_members(const std::string& cluster) const {
    const auto status = client().get<openapi::ClusterStatus>(
        with_parameter("/api/v1/cluster/status", "cluster", cluster));
    if (!status) return not_answered(status.error());
    const auto members = client().get<openapi::Members>(
        with_parameter("/api/v1/cluster/members", "cluster", cluster));
    return members ? judge_members(*status, *members) : not_answered(members.error());
  }

  Finding check_certificate(const std::string& cluster) const {
    const auto found = std::ranges::find(settings_.clusters, cluster, &app::ClusterSettings::name);
    // A standby answers with the certificate of the active monitor, which has files of its own.
    if (found == settings_.clusters.end() || found->tls.cert_file.empty() ||
        health_.status == "standby")
      return passed({});
    const auto members = client().get<openapi::Members>(
        with_parameter("/api/v1/cluster/members", "cluster", cluster));
    if (!members) return not_answered(members.error());
    const auto& file = found->tls.cert_file;
    return judge_certificate(*members, file, net::read_certificate(file),
                             expected_.unit.has_value())
        .value_or(passed({}));
  }

  void check_silences(const Words& clusters) {
    const auto silences = client().get<openapi::Silences>("/api/v1/silences");
    if (!silences) return report("silences", {}, not_answered(silences.error()));
    for (const auto& name : clusters)
      for (auto& finding : judge_silences(*silences, name))
        report("silences", name, std::move(finding));
  }

  // False: the bucket does not work, so it is pointless to wait for a backup.
  bool check_servers() {
    const auto setup = client().post<openapi::Setup>("/api/v1/setup", {{"test_servers", true}});
    if (!setup) {
      report("servers", {}, not_answered(setup.error()));
      return true;
    }
    for (const auto& test : setup->servers) report(test.server, {}, judge_server(test));
    return std::ranges::none_of(setup->servers, [](const openapi::ServerTest& test) {
      return test.server == "bucket" && !test.error.empty();
    });
  }

  void check_channels() {
    const auto all = client().get<openapi::Channels>("/api/v1/alerts/channels");
    if (!all) return report("channels", {}, not_answered(all.error()));
    if (all->channels.empty() && options_.alerts_via_prometheus) {
      report("channels", {}, passed("None is enabled. The alerts of Prometheus were not tested."));
    } else if (all->channels.empty()) {
      report(
          "channels", {},
          failed("No channel is enabled, so alerts do not reach anyone.",
                 "Enable one under `alerts`, such as `slack: {enabled: true, webhook_url: URL}`. "
                 "If Prometheus sends your alerts, add --alerts-via-prometheus."));
    }
    for (const auto& each : all->channels) {
      const auto trial =
          client().post<openapi::Trial>("/api/v1/alerts/test", {{"channel", each.channel}});
      report("channels", each.channel,
             trial ? judge_channel(*trial, setup_, net::proxy_variable())
                   : not_answered(trial.error()));
    }
  }

  // After a failure the monitor waits for minutes, while the user may have removed the cause.
  Finding check_backups(const std::string& cluster) const {
    if (app::uses_example_key(settings_)) {
      return failed(
          "The backups are encrypted for the example key age1ql3z7hjy…, whose secret key you do "
          "not have.",
          "Replace it in `backup.encryption.recipients` with a public key from `age-keygen`.");
    }
    const auto path = with_parameter("/api/v1/backups", "cluster", cluster);
    const auto look = [&] {
      const auto page = client().get<openapi::Backups>(path);
      if (!page) return not_answered(page.error());
      if (setup_.backups != "off" || !page->watched)
        return judge_backups(*page, setup_, active_since());
      const auto rules =
          client().get<openapi::Rules>(with_parameter("/api/v1/rules", "cluster", cluster));
      return rules ? judge_watched_backups(*page, *rules, SystemClock{}.now().wall)
                   : not_answered(rules.error());
    };
    auto finding = wait_for(Duration::max(), look);
    if (setup_.backups == "off") return finding;
    const bool cannot_improve =
        finding.outcome == Outcome::kUnknown && !finding.fix.empty() && !finding.is_pending;
    if (finding.outcome == Outcome::kOk || finding.is_pending || cannot_improve) return finding;
    // If this is refused, a backup has begun meanwhile.
    static_cast<void>(client().post(path, nlohmann::json::object()));
    return wait_for(Duration::max(), look);
  }

  // The start of a standby says nothing about the backups of the active monitor.
  WallTime active_since() const {
    return health_.status == "standby" ? WallTime() : health_.started_at.value_or(WallTime());
  }

  template <class Check>
  Finding wait_for(Duration limit, const Check& check) const {
    const auto began = steady_clock::now();
    std::string shown;
    while (true) {
      auto finding = check();
      const auto now = steady_clock::now();
      if (!finding.is_pending || now >= end_ || now - began >= limit) return finding;
      if (now - began >= kShowProgressAfter && finding.summary != shown) {
        shown = finding.summary;
        fmt::print(stderr, "waiting: {}\n", printable_line(shown));
      }
      std::this_thread::sleep_for(kAskEvery);
    }
  }

  static Finding not_answered(const Error& error) {
    return unknown(fmt::format("The monitor did not answer: {}.", error.message));
  }

  void report(std::string condition, std::string subject, Finding finding) {
    lines_.push_back({std::move(condition), std::move(subject), std::move(finding)});
    if (options_.output.is_json()) return;
    fmt::print("{}", to_text(lines_.back()));
    std::fflush(stdout);
  }

  const DoctorOptions& options_;
  SteadyTime began_ = steady_clock::now();
  SteadyTime end_;
  Expectation expected_;
  app::Settings settings_;  ///< of the expected file
  MonitorAddress address_;
  openapi::Health health_;
  openapi::Setup setup_;  ///< false: the monitor has not told it
  std::vector<Line> lines_;
};

Result<Exit> examine(const DoctorOptions& options) {
  return Examination(options).run();
}

}  // namespace

}  // namespace doctor

Command doctor_command() {
  return {.name = "doctor",
          .summary = "ask the running monitor whether its set-up works",
          .action = doctor::examine,
          .about =
              "Asks the running monitor whether it has loaded its configuration file, sees every "
              "member, has the permissions that it needs, can send to each channel, and has "
              "verified a backup. Also tests the routes, the heartbeat, PostgreSQL, Redis and the "
              "bucket if they are configured, and warns about a silence of a whole cluster. Prints "
              "the fix for each problem.\n\n"
              "The monitor sends a real test message through every channel, and takes a backup if "
              "necessary. The file is --config, ./config.yaml or /etc/etcd-monitor/config.yaml. "
              "With authentication, the command needs the role operator.\n"
              "To check etcd itself, see `etcd-monitor status`.\n\n"
              "Exit code 0: all checks passed; 1: a check failed; 2: a result is unknown, or "
              "invalid flags.",
          .examples =
              "  etcd-monitor doctor\n"
              "  etcd-monitor doctor --config=/srv/monitor.yaml --wait=30m -o json\n",
          .on_error = Exit::kUnknown};
}

}  // namespace etcdmon::cli
