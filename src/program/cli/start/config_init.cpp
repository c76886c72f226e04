// `config init`: tests the connection flags, and writes them to a new or an existing configuration.
#include "cli/start/config_init.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/rules/built_in/distance.hpp"
#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "cli/start/cluster_list.hpp"
#include "cli/start/etcdctl_variables.hpp"
#include "cli/start/existing_config.hpp"
#include "cli/start/initial_config.hpp"
#include "cli/status/check.hpp"
#include "cli/target/census.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/inspection.hpp"
#include "config/yaml.hpp"
#include "distribution/local_member.hpp"
#include "model/texts.hpp"
#include "os/process.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::cli {

namespace {

// Null if the cluster cannot be observed.
model::ClusterViewPtr observe_tested_cluster(const app::Settings& settings) {
  const std::atomic<bool> stop{false};
  std::vector<std::string> warnings;
  return inspect_cluster(settings, settings.clusters.front(), stop, warnings).value_or(nullptr);
}

// A higher latency limit if the members are far apart.
std::optional<app::Milliseconds> latency_limit_for_distance(const app::Settings& settings,
                                                            const model::ClusterViewPtr& view) {
  const auto usual = settings.monitoring.thresholds.max_latency;
  // etcd's round trips are a mean since its start, which a past overload may have raised.
  const auto is_slow = [usual](const model::MemberFacts& member) {
    return member.linearizable_read && member.linearizable_read->rtt() > usual / 2;
  };
  if (!view || std::ranges::none_of(view->observation.members, is_slow)) return std::nullopt;
  return alert::limit_for_distance(view->assessment, usual);
}

// `wanted`: with what was found on this host. `in_file`: what the file implies without the section.
std::string initial_monitoring_section(const app::Settings& wanted, const app::Settings& in_file,
                                       const model::ClusterViewPtr& view) {
  std::string lines;
  const auto timeout = wanted.monitoring.election_timeout;
  if (timeout != in_file.monitoring.election_timeout)
    lines = fmt::format("  election_timeout: {}\n", format_duration(timeout));
  if (const auto limit = latency_limit_for_distance(in_file, view)) {
    lines += fmt::format("  thresholds:\n    max_latency: {}ms  # the members are far apart\n",
                         limit->count());
  }
  return lines.empty() ? lines : "monitoring:\n" + lines;
}

// With -o json, standard output has only the result of the test.
void print_finding(const InitOptions& options, const std::string& text) {
  fmt::print(options.output.is_json() ? stderr : stdout, "{}", text);
}

// With all members, commands also work while one is down. The user's endpoints stay, since they may
// be the only way to a member.
Words endpoints_of_all_members(const InitOptions& options, const app::ClusterSettings& cluster) {
  if (!cluster.discovery_srv.empty()) return cluster.endpoints;
  const bool keeps_given = !options.start.loaded.has_default_endpoint;
  auto endpoints = keeps_given ? cluster.endpoints : Words();
  Words unreached;
  for (const auto& member : take_census(cluster)) {
    if (member.url.empty())
      unreached.push_back(member.name);
    else if (!keeps_given || !member.is_given)
      endpoints.push_back(member.url);
  }
  if (endpoints.empty()) endpoints = cluster.endpoints;
  auto text = "Endpoints: " + fmt::to_string(fmt::join(endpoints, ", "));
  if (!unreached.empty()) text += ". Could not reach " + model::join_names(unreached) + ".";
  print_finding(options, fmt::format("\n{}\n", printable_line(text)));
  return endpoints;
}

// Loading the settings has applied what this host has.
void report_local_member(const InitOptions& options) {
  if (!options.start.loaded.has_default_endpoint) return;
  const auto found = distribution::find_local_member(options.start.request.read_file);
  if (!found) {
    print_warning("{}", found.error().message);
    print_warning("run this command as root to use the etcd certificates of this host");
    return;
  }
  const auto& member = *found;
  if (!member) {
    print_finding(
        options,
        fmt::format("Found no etcd of kubeadm, Kubespray, k3s or RKE2 on this host. Trying {}; "
                    "--endpoints selects another address.\n\n",
                    app::kDefaultEndpoint));
    return;
  }
  const auto& cluster = options.settings().clusters.front();
  const std::pair<std::string_view, std::string> rows[] = {
      {"Endpoint", cluster.endpoints.front()},
      {"CA", cluster.tls.ca_file},
      {"Certificate", cluster.tls.cert_file},
      {"Key", cluster.tls.key_file},
      {"Metrics", cluster.metrics_url},
      {"Election timeout", format_duration(options.settings().monitoring.election_timeout)}};
  auto text = fmt::format("Found {} on this host. Using:\n", member->installer);
  for (const auto& [label, value] : rows)
    if (!value.empty()) text += fmt::format("  {:<18}{}\n", label, printable_line(value));
  print_finding(options, text + "\n");
}

// The test of the connection does not read the metrics.
void warn_about_hidden_metrics(const app::ClusterSettings& cluster,
                               const model::ClusterView& view) {
  const auto fix = distribution::find(cluster.distribution).expose_metrics;
  const auto lacks_metrics = [](const model::MemberFacts& member) {
    return member.answers > 0 && member.scrape && member.scrape->error;
  };
  if (!fix.empty() && std::ranges::any_of(view.observation.members, lacks_metrics))
    print_warning("cannot read the metrics of every member. {}", fix);
}

// Replaces a file only with a complete one, which only its owner can read.
Result<void> write_private_file(const std::string& path, const std::string& text) {
  // Only the package creates this directory.
  std::error_code error;
  if (path == app::kServiceConfigFile)
    std::filesystem::create_directory(std::filesystem::path(path).parent_path(), error);
  if (!error) error = os::write_atomically(path, text);
  if (!error) return {};
  return Error{ErrorCode::kUnavailable, fmt::format("cannot write {}: {}", path, error.message()),
               Cause::kLocal};
}

Result<void> refuse_to_replace(const std::string& path, const std::string& text,
                               const InitOptions& options) {
  std::error_code ignored;
  const auto existing = std::filesystem::status(path, ignored);
  if (!exists(existing)) return {};
  if (!is_regular_file(existing)) return command_error("--config: {} is not a regular file", path);
  if (options.force) return {};
  const auto content = config::read_file(path).value_or("");
  const auto present = config::parse_yaml(content);
  const auto wanted = config::parse_yaml(text);
  // The file has the members that were found through the default endpoint.
  const std::string_view found = options.start.loaded.has_default_endpoint ? "endpoints" : "";
  if (present && wanted && includes_settings(*present, *wanted, found))
    return command_error("{} already has these settings, and was not changed", path);
  return command_error(
      "{} exists; use --force to replace the whole file, {}or --config=FILE to write a different "
      "file",
      path, cluster_names_in(content).empty() ? "" : "a new --cluster to add a cluster to it, ");
}

// Only the file's owner can read it, so the next commands need sudo if this one did.
const char* program_as_typed() {
  return os::variable("SUDO_USER").empty() ? "etcd-monitor" : "sudo etcd-monitor";
}

std::string config_flag_for(const std::string& path) {
  return path == app::kDefaultConfigFile ? "" : " --config=" + shell_word(path);
}

void print_steps_after_init(const std::string& path, const config::Node& channels,
                            bool takes_backups) {
  const auto flag = config_flag_for(path);
  const auto* const program = program_as_typed();
  fmt::print("\nWrote {}. ", path);
  if (channels.children.empty()) {
    fmt::print(
        "No channel is configured, so alerts are only printed; the file shows how to add one.\n");
  } else {
    fmt::print("Send a test message:\n");
  }
  for (const auto& channel : channels.children)
    fmt::print("    {} alerts test {}{}\n", program, channel.key, flag);
  if (!takes_backups) fmt::print("Backups are off; --backup-directory=DIR turns them on.\n");
  // A monitor that root starts by hand would hold the service's port.
  if (path == app::kServiceConfigFile)
    fmt::print("Start the service:\n    {} service apply\n", program);
  else
    fmt::print("Start the monitor:\n    {}{}\n", program, flag);
  fmt::print("Then check that everything works:\n    {} doctor{}\n", program, flag);
}

void warn_about_failing_backups(const std::string& path, const std::string& cluster) {
  // This warning must be the last line, also in a pipe.
  std::fflush(stdout);
  print_warning(
      "every backup will fail without a login that has the root role: run `{} config init{} "
      "--cluster={} --privileged-user=NAME --privileged-password-file=FILE`",
      program_as_typed(), config_flag_for(path), shell_word(cluster));
}

struct TestedConnection {
  bool works = false;
  bool lacks_root = false;
  model::ClusterViewPtr view{};
};

// Tests the only cluster of `settings`. If it works, `cluster` gets the endpoints of all members.
Result<TestedConnection> test_connection(const InitOptions& options, const app::Settings& settings,
                                         app::ClusterSettings& cluster) {
  report_local_member(options);
  if (const auto ports = reject_peer_ports(settings.clusters.front()); !ports) {
    if (!options.force) return ports.error();
    print_error(ports.error());
  }
  const auto tested = check_permissions(settings, kCheckTimeout, options.output.is_json());
  if (!tested) print_error(tested.error());
  TestedConnection result{.works = tested && tested->exit == Exit::kOk,
                          .lacks_root = tested && tested->lacks_root};
  if (!result.works) return result;
  result.view = observe_tested_cluster(settings);
  if (result.view) warn_about_hidden_metrics(cluster, *result.view);
  cluster.endpoints = endpoints_of_all_members(options, settings.clusters.front());
  return result;
}

// Empty: the user has not named one.
std::string named_cluster(const InitOptions& options) {
  if (options.cluster) return *options.cluster;
  return flag_else_variable(options.given, "cluster-name", options.start.request.environment,
                            "ETCD_MONITOR_CLUSTER_NAME");
}

// The file at `path`, if the user has named a cluster that it lacks. That includes an invalid file,
// whose errors are more useful than the advice to replace it.
Result<std::optional<ExistingConfig>> config_to_extend(const InitOptions& options,
                                                       const std::string& path) {
  const auto& environment = options.start.request.environment;
  const auto name = named_cluster(options);
  std::error_code ignored;
  if (options.force || name.empty() || !std::filesystem::is_regular_file(path, ignored))
    return std::nullopt;
  ETCDMON_TRY(auto text, config::read_file(path));
  const auto names = cluster_names_in(text);
  if (std::ranges::count(names, name) > 0) return std::nullopt;
  if (names.empty() && config::parse_yaml(text)) {
    return command_error(
        "{} exists, but has no `clusters` to which {} could be added; use --force to replace the "
        "whole file, or --config=FILE to write a different file",
        path, name);
  }
  return ExistingConfig(path, std::move(text), environment);
}

// A flag for all clusters may only repeat what the file has.
Result<void> refuse_shared_settings(const InitOptions& options, const ExistingConfig& file) {
  auto wanted = config::Node::map();
  add_monitor_sections(options.settings(), wanted);
  if (auto channels = initial_channels(options); !channels.children.empty())
    wanted.set("alerts", std::move(channels));
  for (const auto& section : wanted.children) {
    if (file.includes(section)) continue;
    for (const auto& flag : options.given.values) {
      const bool is_channel = section.key == "alerts" && section.find(flag.name) != nullptr;
      if (!is_channel && !flag.name.starts_with(section.key + "-")) continue;
      return usage_error(
          "--{} applies to all clusters; leave it out to add this one, and edit `{}` in {} instead",
          flag.name, section.key, file.path());
    }
  }
  return {};
}

void print_how_to_apply(const ExistingConfig& file) {
  if (file.path() == app::kServiceConfigFile)
    fmt::print("Apply the change:\n    {} service apply\n", program_as_typed());
  else
    fmt::print("Restart the monitor to apply the change.\n");
  fmt::print("Then check that everything works:\n    {} doctor{}\n", program_as_typed(),
             config_flag_for(file.path()));
}

void print_steps_after_adding(const ExistingConfig& file, const std::string& name) {
  fmt::print("\nAdded {} to {}.\n", name, file.path());
  if (const auto& others = file.settings().clusters; others.size() == 1)
    fmt::print("Commands for one cluster now need its name: --cluster={}.\n", others.front().name);
  print_how_to_apply(file);
}

// Whether the flags say nothing but the privileged user, and where it belongs.
bool names_only_privileged_user(const InitOptions& options) {
  constexpr auto kAllowed = std::to_array<std::string_view>(
      {"config", "cluster", "cluster-name", "privileged-user", "privileged-password-file", "w"});
  return options.privileged_user &&
         std::ranges::all_of(options.given.values, [&kAllowed](const auto& flag) {
           return std::ranges::count(kAllowed, flag.name) > 0;
         });
}

Result<Exit> add_privileged_user(const InitOptions& options, const ExistingConfig& file) {
  if (const auto valid = file.check_validity(); !valid) return valid.error();
  const auto named = named_cluster(options);
  ETCDMON_TRY(const auto* const cluster,
              find_cluster(file.settings(), named.empty() ? nullptr : &named));
  if (const auto& user = cluster->privileged.user; !user.empty()) {
    return command_error("{} already has the privileged user {}; to change it, edit {}",
                         cluster->name, user, file.path());
  }
  const auto login = privileged_section(options);
  ETCDMON_TRY(const auto settings, file.settings_with(cluster->name, login));
  ETCDMON_TRY(const auto tested,
              check_permissions(settings, kCheckTimeout, options.output.is_json()));
  if (tested.exit != Exit::kOk || tested.lacks_root) {
    return command_error("{} could not use the root role, so {} was not changed",
                         *options.privileged_user, file.path());
  }
  if (const auto added = file.add(cluster->name, login); !added) return added.error();
  if (options.output.is_json()) return Exit::kOk;
  fmt::print("\nAdded the privileged user {} to {} in {}.\n", *options.privileged_user,
             cluster->name, file.path());
  print_how_to_apply(file);
  return Exit::kOk;
}

Result<Exit> add_cluster_to_config(const InitOptions& options, const ExistingConfig& file,
                                   app::ClusterSettings cluster) {
  ETCDMON_TRY(auto settings, file.settings_with(initial_cluster_section(options, cluster)));
  if (const auto shared = refuse_shared_settings(options, file); !shared) return shared.error();
  settings.clusters.erase(settings.clusters.begin(), std::prev(settings.clusters.end()));
  ETCDMON_TRY(const auto tested, test_connection(options, settings, cluster));
  // --force is no way out here: it would remove the other clusters.
  if (!tested.works) return command_error("the test failed, so {} was not changed", file.path());
  cluster.thresholds.max_latency = latency_limit_for_distance(settings, tested.view);
  if (const auto added = file.add(initial_cluster_section(options, cluster)); !added)
    return added.error();
  if (!options.output.is_json()) print_steps_after_adding(file, cluster.name);
  const auto shared = settings.monitoring.election_timeout;
  const auto longest = std::max(file.settings().monitoring.election_timeout,
                                options.settings().monitoring.election_timeout);
  if (shared < longest && longest != app::MonitoringSettings().election_timeout) {
    print_warning(
        "all clusters share `monitoring.election_timeout`, which is {}, but one of them uses {}",
        format_duration(shared), format_duration(longest));
  }
  if (tested.lacks_root && settings.backup.is_configured())
    warn_about_failing_backups(file.path(), cluster.name);
  return Exit::kOk;
}

Result<Exit> write_initial_configuration(const InitOptions& options) {
  auto path = flag_else_variable(options.given, "config", options.start.request.environment,
                                 "ETCD_MONITOR_CONFIG");
  if (path.empty()) path = app::kDefaultConfigFile;
  if (names_only_privileged_user(options)) {
    if (auto present = config::read_file(path)) {
      return add_privileged_user(
          options, ExistingConfig(path, *std::move(present), options.start.request.environment));
    }
  }
  const auto channels = initial_channels(options);
  auto cluster = options.settings().clusters.front();
  if (auto others = endpoints_beside_default(options.start); !others.empty()) {
    print_warning("{} is down; using the other members: {}", cluster.endpoints.front(),
                  printable_line(fmt::to_string(fmt::join(others, ", "))));
    cluster.endpoints = std::move(others);
  }
  auto text = initial_configuration(options, cluster, channels);
  const auto loaded = load_initial_configuration(text);
  if (!loaded.issues.empty()) {
    print_issues(loaded.issues);
    return Exit::kUsage;
  }
  ETCDMON_TRY(const auto file, config_to_extend(options, path));
  if (file) return add_cluster_to_config(options, *file, std::move(cluster));
  if (const auto free = refuse_to_replace(path, text, options); !free) return free.error();
  ETCDMON_TRY(const auto tested, test_connection(options, loaded.settings, cluster));
  if (!tested.works && !options.force) {
    return command_error("the test failed, so {} was not written; --force writes it anyway", path);
  }
  text = initial_configuration(options, cluster, channels);
  const auto written = write_private_file(
      path, text + initial_monitoring_section(options.settings(), loaded.settings, tested.view));
  if (!written) return written.error();
  if (!options.output.is_json())
    print_steps_after_init(path, channels, loaded.settings.backup.is_configured());
  if (tested.lacks_root && !loaded.settings.backup.directory.empty())
    warn_about_failing_backups(path, cluster.name);
  return Exit::kOk;
}

}  // namespace

Command config_init_command() {
  return {
      .name = "init",
      .summary = "test the connection flags, and write a configuration or add a cluster to it",
      .action = write_initial_configuration,
      .about =
          "Tests the connection to etcd, then writes the settings and all members that it can "
          "reach to ./config.yaml, or to --config. The file is readable only by its owner. Channel "
          "flags also accept @FILE, which keeps the secret in that file.\n\nIf the file exists, a "
          "new --cluster adds that cluster to it, and --privileged-user alone gives an existing "
          "cluster that user.\n\nWithout --endpoints, "
          "it uses the ETCDCTL_* variables, or else the etcd of kubeadm, Kubespray, k3s or RKE2 on "
          "this host, which requires root.\n\nExit code 0: written; 1: the test failed, or the "
          "file "
          "exists or cannot be written; 2: invalid flags.",
      .examples =
          "  etcd-monitor config init --cluster=prod --config=/etc/etcd-monitor/config.yaml\n"
          "  etcd-monitor config init --endpoints=etcd1:2379 --backup-directory=backups \\\n"
          "      --slack=https://hooks.slack.com/services/...\n"
          "  etcd-monitor config init --endpoints=https://etcd1:2379 --cacert=ca.crt "
          "--cert=client.crt --key=client.key \\\n"
          "      --user=etcd-monitor --password-file=password --pagerduty=@routing-key \\\n"
          "      --backup-directory=backups --privileged-user=root "
          "--privileged-password-file=root-password\n",
      .skips_destructors = true};
}

}  // namespace etcdmon::cli
