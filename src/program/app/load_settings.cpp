#include "app/load_settings.hpp"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <map>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "alert/routing/known_alerts.hpp"
#include "alert/rules/user/rule_file.hpp"
#include "alert/words/runbooks/runbooks.hpp"
#include "app/fleet_settings.hpp"
#include "app/named_files.hpp"
#include "app/settings.hpp"
#include "app/settings_check.hpp"
#include "base/digest.hpp"
#include "base/service_copy.hpp"
#include "base/split.hpp"
#include "config/loader.hpp"
#include "config/yaml.hpp"
#include "distribution/local_member.hpp"
#include "distribution/presets.hpp"

namespace etcdmon::app {

namespace {

// use_local_member() and use_presets() do not change a value that `loader` has set.
bool is_set_by_user(const config::Loader& loader, const std::string& path) {
  return !loader.origin_of(path).source.empty();
}

// For the only cluster of `settings`, if it is on this host: takes the certificates, the
// distribution and the election timeout from the files of its installer.
void use_local_member(const config::ReadFile& read_file, const config::Loader& loader,
                      Settings& settings) {
  const auto found = distribution::find_local_member(read_file).value_or(
      std::optional<distribution::LocalMember>());
  if (!found) return;
  auto& cluster = settings.clusters.front();
  if (!wants_tls(cluster.tls)) {
    cluster.tls.ca_file = found->ca_file;
    cluster.tls.cert_file = found->cert_file;
    cluster.tls.key_file = found->key_file;
  }
  if (cluster.distribution.empty()) cluster.distribution = found->distribution;
  if (found->election_timeout && !is_set_by_user(loader, "monitoring.election_timeout"))
    settings.monitoring.election_timeout = *found->election_timeout;
}

// Applies the preset of each cluster's `distribution`.
void use_presets(const config::Loader& loader, Settings& settings) {
  auto& monitoring = settings.monitoring;
  // All clusters share one election timeout. A longer one would delay the alerts of the others.
  auto shortest = std::chrono::milliseconds::max();
  auto largest = monitoring.max_body;
  for (std::size_t i = 0; i < settings.clusters.size(); ++i) {
    auto& cluster = settings.clusters[i];
    const auto* const found = distribution::find_preset(cluster.distribution);
    const auto preset = found != nullptr ? *found : distribution::Preset{.run_by = nullptr};
    shortest = std::min(shortest, preset.election_timeout.value_or(monitoring.election_timeout));
    largest = std::max(largest, preset.max_metrics_size.value_or(largest));
    if (!is_set_by_user(loader, fmt::format("clusters[{}].metrics_url", i)) &&
        !is_set_by_user(loader, "etcd.metrics_url"))
      cluster.metrics_url = preset.metrics_url;
  }
  if (!is_set_by_user(loader, "monitoring.election_timeout"))
    monitoring.election_timeout = shortest;
  if (!is_set_by_user(loader, "monitoring.max_body")) monitoring.max_body = largest;
}

std::vector<config::FlagSpec> general_flags() {
  return {{"config", "file", "Configuration file. If not set, ./config.yaml is read if it exists.",
           "", "ETCD_MONITOR_CONFIG", "General"},
          {"run-benchmark", "",
           "Benchmark the cluster and exit: same as `etcd-monitor bench`, with its flags.", "", "",
           "Benchmark"},
          {"version", "", "Print the version and exit.", "", "", "General"},
          {"help", "", "Print this help and exit.", "", "", "General"}};
}

std::string variable(std::string_view name) {
  return fmt::format("{}{}", config::kEnvironmentPrefix, name);
}

// "name:password", as in etcdctl, if the password is not set otherwise.
void split_user_flag(std::vector<config::FlagValue>& flags) {
  const auto is_password = [](const config::FlagValue& flag) {
    return flag.name == "password" || flag.name == "password-file";
  };
  if (std::ranges::any_of(flags, is_password)) return;
  const auto user = std::find_if(flags.rbegin(), flags.rend(),
                                 [](const config::FlagValue& flag) { return flag.name == "user"; });
  if (user == flags.rend()) return;
  const auto colon = user->value.find(':');
  if (colon == std::string::npos) return;
  config::FlagValue password{"password", user->value.substr(colon + 1)};
  user->value.resize(colon);
  flags.push_back(std::move(password));
}

void split_user_variable(config::Environment& environment) {
  const auto given = [&environment](const std::string& name) {
    const auto it = environment.find(name);
    return it != environment.end() && !it->second.empty();
  };
  if (given(variable("PASSWORD")) || given(variable("PASSWORD_FILE"))) return;
  const auto user = environment.find(variable("USER"));
  if (user == environment.end()) return;
  const auto colon = user->second.find(':');
  if (colon == std::string::npos) return;
  environment[variable("PASSWORD")] = user->second.substr(colon + 1);
  user->second.resize(colon);
}

// The file's name and how it was asked for; an empty name stands for "if it is there".
struct ConfigFile {
  std::string path;
  std::string asked_by;
};

ConfigFile config_file(const Loaded& loaded, const config::Environment& environment) {
  if (const auto* path = loaded.flags.last("config")) return {*path, "--config"};
  const auto it = environment.find(variable("CONFIG"));
  if (it != environment.end() && !it->second.empty()) return {it->second, it->first};
  return {std::string(kDefaultConfigFile), {}};
}

// `{}` is not empty: a full disk or a failed template does not leave that.
bool is_empty_document(std::string_view text) {
  const auto has_braces = [](std::string_view line) { return line.find('{') < line.find('#'); };
  if (std::ranges::any_of(split_at(text, "\n"), has_braces)) return false;
  const auto root = config::parse_yaml(text);
  return root && root->kind == config::Node::Kind::kMap && root->children.empty();
}

void apply_file(const LoadRequest& request, Loaded& loaded, config::Loader& loader) {
  const auto [path, asked_by] = config_file(loaded, request.environment);
  const auto text = request.read_file(path);
  if (text) {
    loader.apply_yaml(*text, path);
    loaded.files.push_back(path);
    loaded.config_file = path;
    loaded.is_file_empty = path != "/dev/null" && is_empty_document(*text);
    return;
  }
  if (asked_by.empty() && text.error().code == ErrorCode::kNotFound) return;
  loaded.issues.push_back(config::Issue{{asked_by, 0}, {}, text.error().message});
}

// A cluster that no file mentions is the one on this machine, unless flags say where it is.
void complete_clusters(const LoadRequest& request, Loaded& loaded, const config::Loader& loader) {
  auto& settings = loaded.settings;
  if (settings.clusters.empty()) settings.clusters.emplace_back();
  const auto in_file = [&loader](const char* path) {
    return !loader.origin_of(path).source.empty();
  };
  if (in_file("clusters[0]") || in_file("etcd")) return;
  auto& only = settings.clusters.front();
  loaded.has_default_endpoint = only.endpoints.empty() && only.discovery_srv.empty();
  if (!loaded.has_default_endpoint) return;
  only.endpoints.emplace_back(kDefaultEndpoint);
  use_local_member(request.read_file, loader, settings);
}

void read_rule_files(const LoadRequest& request, Loaded& loaded) {
  auto& alerts = loaded.settings.alerts;
  alerts.file_rules.clear();
  for (std::size_t i = 0; i < alerts.rule_files.size(); ++i) {
    const auto names = files_named(alerts.rule_files[i]);
    if (names.empty())
      loaded.missing_rules.push_back(fmt::format(
          "alerts.rule_files[{}]: no readable file matches {}", i, alerts.rule_files[i]));
    for (const auto& name : names) {
      const auto text = request.read_file(name);
      // The service may be restarting unattended, and the other rules must keep working.
      if (!text && was_missing_at_start(name)) {
        loaded.missing_rules.push_back(fmt::format(
            "alerts.rule_files[{}]: {} was deleted, so its rules are not evaluated", i, name));
        continue;
      }
      if (!text) {
        loaded.issues.push_back(
            {{name, 0}, fmt::format("alerts.rule_files[{}]", i), text.error().message});
        continue;
      }
      loaded.files.push_back(name);
      // A file with comments may have been emptied on purpose.
      if (text->find_first_not_of(" \t\r\n") == std::string::npos)
        loaded.missing_rules.push_back(fmt::format("alerts.rule_files[{}]: {} is empty", i, name));
      auto file = alert::parse_rule_file(*text, name);
      for (auto& issue : file.issues) loaded.issues.push_back(std::move(issue));
      for (auto& rule : file.rules) alerts.file_rules.push_back(std::move(rule));
    }
  }
}

std::vector<alert::UserRulePtr> user_rules(const Settings& settings) {
  std::vector<alert::UserRulePtr> rules;
  const auto add = [&rules](std::span<const alert::RuleSettings> own,
                            std::span<const alert::UserRuleText> files) {
    for (auto& active : alert::tuned_rules({}, own, {}, files))
      if (active.user) rules.push_back(std::move(active.user));
  };
  add(settings.alerts.rules, settings.alerts.file_rules);
  for (const auto& cluster : settings.clusters)
    if (!cluster.rules.empty()) add(cluster.rules, {});
  return rules;
}

void add_labels(const alert::UserRule& rule, alert::KnownAlerts& known) {
  for (const auto& [name, value] : rule.text().labels) known.labels.push_back(name);
  const auto& expr = rule.text().expr;
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  for (auto at = expr.begin(); at != expr.end();) {
    const auto begin = std::find_if(at, expr.end(), is_in_word);
    at = std::find_if_not(begin, expr.end(), is_in_word);
    if (begin != at) known.words.emplace_back(begin, at);
  }
}

alert::KnownAlerts known_alerts(const Settings& settings,
                                std::span<const alert::UserRulePtr> rules) {
  alert::KnownAlerts known{
      .clusters = {}, .rules = {}, .severities = {"info", "warning", "critical"}};
  for (const auto& page : alert::runbooks()) known.rules.emplace_back(page.name);
  for (const auto& cluster : settings.clusters) {
    known.clusters.push_back(cluster.name);
    for (const auto& [name, value] : cluster.labels) {
      if (std::ranges::count(known.labels, name) == 0) known.labels.push_back(name);
    }
  }
  bool computed = false;
  for (const auto& rule : rules) {
    known.rules.push_back(rule->text().alert);
    add_labels(*rule, known);
    const auto severity = rule->text().labels.find("severity");
    if (severity == rule->text().labels.end()) continue;
    computed = computed || severity->second.find("{{") != std::string::npos;
    known.severities.push_back(severity->second);
  }
  if (!rules.empty()) known.labels.insert(known.labels.end(), {"job", "member"});
  if (computed) known.severities.clear();
  return known;
}

// Conditions that no alert can meet: such an alert would reach no channel.
std::vector<std::string> unmet_conditions(const Settings& settings) {
  const auto options = settings.alerts.routes();
  if (!options) return {};
  const auto rules = user_rules(settings);
  const auto known = known_alerts(settings, rules);
  auto warnings = alert::unmet_matchers(*options, known);
  for (auto& warning : warnings) warning.insert(0, "alerts.routing: ");
  for (const auto& rule : rules)
    std::ranges::move(alert::unmet_conditions(*rule, known), std::back_inserter(warnings));
  return warnings;
}

using FileContents = std::map<std::string, std::string>;

std::vector<ConfigDigest> digests_of(const Loaded& loaded, const FileContents& contents) {
  std::vector<ConfigDigest> digests;
  const auto main = contents.find(loaded.config_file);
  if (main == contents.end() || main->first == "/dev/null") return digests;
  const auto root = config::parse_yaml(main->second);
  digests.push_back({{}, sha256_hex(root ? config::to_json(*root) : main->second)});
  if (!root) return digests;
  for (const auto& section : root->children)
    digests.push_back({section.key, sha256_hex(section.key + config::to_json(section))});
  // Without this salt, anyone who may compare digests could test guesses of a password.
  const auto salt = digests.front().sha256;
  for (const auto& path : loaded.files) {
    if (const auto file = contents.find(path); file != contents.end() && file != main)
      digests.push_back({path, sha256_hex(salt + file->second), true});
  }
  return digests;
}

template <class T>
void append(std::vector<T>& to, const std::vector<T>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

Loaded load_from(const LoadRequest& request) {
  Loaded loaded;
  loaded.flags = config::parse_flags(settings_flags(), request.arguments);
  auto flags = loaded.flags.values;
  split_user_flag(flags);
  auto environment = request.environment;
  split_user_variable(environment);

  config::Loader loader(loaded.settings, request.read_file);
  apply_file(request, loaded, loader);
  loader.apply_environment(environment);
  loader.apply_flags(flags);
  complete_clusters(request, loaded, loader);
  use_presets(loader, loaded.settings);
  for (const auto key : backup::kRetentionKeys) {
    if (is_set_by_user(loader, fmt::format("backup.{}", key)))
      loaded.settings.backup.stated_keys.insert(key);
  }
  for (const auto& cluster : loaded.settings.clusters) {
    if (!cluster.labels.empty())
      loaded.settings.alerts.cluster_labels[cluster.name] = cluster.labels;
  }
  loader.check();

  append(loaded.issues, loader.issues());
  append(loaded.issues, loaded.flags.issues);
  for (const auto& argument : loaded.flags.arguments)
    loaded.issues.push_back({{argument, 0}, {}, "unexpected argument"});
  append(loaded.files, loader.files());
  loaded.warnings = loader.warnings();
  append(loaded.warnings, loaded.settings.alerts.channel_warnings());
  append(loaded.warnings, fleet_warnings(loaded.settings));
  if (uses_example_key(loaded.settings)) {
    loaded.warnings.emplace_back(
        "backup.encryption.recipients has the example key age1ql3z7hjy…, whose secret key you do "
        "not have: replace it with a public key from `age-keygen`");
  }
  read_rule_files(request, loaded);
  append(loaded.warnings, loaded.missing_rules);
  append(loaded.warnings, unmet_conditions(loaded.settings));
  return loaded;
}

}  // namespace

std::vector<std::string> unmet_routes(const Settings& settings) {
  const auto options = settings.alerts.routes();
  if (!options) return {};
  return alert::unmet_matchers(*options, known_alerts(settings, user_rules(settings)));
}

std::vector<config::FlagSpec> settings_flags() {
  auto flags = config::flags_of(Settings::schema());
  append(flags, general_flags());
  return flags;
}

Loaded load_settings(const LoadRequest& request) {
  FileContents contents;
  auto recording = request;
  recording.read_file = [&request, &contents](const std::string& path) {
    auto text = request.read_file(path);
    if (text) contents[path] = *text;
    return text;
  };
  auto loaded = load_from(recording);
  loaded.digests = digests_of(loaded, contents);
  return loaded;
}

}  // namespace etcdmon::app
