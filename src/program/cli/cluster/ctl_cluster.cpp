#include "cli/cluster/ctl_cluster.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/go_text.hpp"
#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "cli/cluster/backup/stored_clusters.hpp"
#include "cli/command/service_file.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/target.hpp"
#include "ctl/command_line/command_line.hpp"

namespace etcdmon::cli {

namespace {

using CtlClusterFlags = std::map<std::string, std::string>;

constexpr std::array<std::string_view, 4> kCtlMonitorFlags{"--config", "--cluster-name",
                                                           "--backup-directory", "--password-file"};
constexpr std::array<std::string_view, 1> kCtlUserFlag{"--user"};

// Words after "--" belong to the command that `lock` or `watch` runs.
Result<CtlClusterFlags> take_cluster_flags(std::vector<std::string>& arguments,
                                           std::span<const std::string_view> names) {
  CtlClusterFlags taken;
  for (auto word = arguments.begin(); word != arguments.end() && *word != "--";) {
    const auto equals = word->find('=');
    const auto name = word->substr(0, equals);
    if (std::ranges::count(names, name) == 0) {
      ++word;
      continue;
    }
    const bool has_value = equals != std::string::npos;
    if (!has_value && word + 1 == arguments.end())
      return Error{ErrorCode::kInvalidArgument, fmt::format("{} needs a value", name)};
    taken[name] = has_value ? word->substr(equals + 1) : *(word + 1);
    word = arguments.erase(word, word + (has_value ? 1 : 2));
  }
  return taken;
}

// Renames --cluster to --cluster-name where it selects a cluster. It remains etcdctl's switch if
// the command has that, and it stands alone or has a boolean value.
Result<void> rename_cluster_selection(std::vector<std::string>& arguments) {
  constexpr std::string_view kFlag = "--cluster";
  const auto is_valid = [](std::vector<std::string> words) {
    const bool is_taken = take_cluster_flags(words, kCtlMonitorFlags).has_value();
    return is_taken && ctl::parse_command_line(words, {}).has_value();
  };
  const auto end = std::ranges::find(arguments, "--");
  std::vector<std::string*> undecided;
  for (auto word = arguments.begin(); word != end; ++word) {
    if (word->substr(0, word->find('=')) != kFlag) continue;
    const bool has_value = word->size() > kFlag.size();
    if (has_value && !parse_go_bool(word->substr(kFlag.size() + 1))) {
      word->insert(kFlag.size(), "-name");
    } else if (has_value || (word + 1 != end && !(word + 1)->starts_with('-'))) {
      undecided.push_back(&*word);
    }
  }
  for (auto* const word : undecided) {
    if (is_valid(arguments)) break;
    const auto given = *word;
    word->insert(kFlag.size(), "-name");
    if (!is_valid(arguments)) *word = given;
  }
  auto words = arguments;
  const bool is_taken = take_cluster_flags(words, kCtlMonitorFlags).has_value();
  const auto line = ctl::parse_command_line(words, {});
  // etcdctl ignores such a word, and would defragment the cluster at the default endpoint.
  if (!is_taken || !line || !line->help.empty() || !line->flags.is_set("cluster") ||
      !line->command->arguments.empty() || line->arguments.empty() ||
      parse_go_bool(line->arguments[0]))
    return {};
  return Error{
      ErrorCode::kInvalidArgument,
      fmt::format(
          "for {}, --cluster alone means all members. To select a cluster, write --cluster={}",
          line->command->path, printable_line(line->arguments[0]))};
}

std::vector<std::string> connection_flags(const CtlClusterFlags& taken,
                                          const ctl::FlagValues& given) {
  std::vector<std::string> flags;
  for (const std::string_view name :
       {"endpoints", "discovery-srv", "discovery-srv-name", "cacert", "cert", "key", "user"}) {
    if (given.is_set(name)) flags.push_back(fmt::format("--{}={}", name, given.text(name)));
  }
  // Otherwise a misspelled name would select the configured cluster.
  const bool has_address = given.is_set("endpoints") || given.is_set("discovery-srv");
  if (const auto name = taken.find("--cluster-name"); name != taken.end() && has_address)
    flags.push_back("--cluster-name=" + name->second);
  return flags;
}

Result<app::ClusterSettings> load_ctl_cluster(CtlCall& call, const config::ReadFile& read_file) {
  const auto& taken = call.monitor_flags;
  app::LoadRequest request{
      .arguments = call.completing_flags, .environment = call.environment, .read_file = read_file};
  for (const char* const flag : {"--config", "--password-file"}) {
    if (const auto file = taken.find(flag); file != taken.end())
      request.arguments.push_back(fmt::format("{}={}", flag, file->second));
  }
  const auto loaded = app::load_settings(request);
  if (!loaded.issues.empty())
    return Error{ErrorCode::kInvalidArgument, config::to_string(loaded.issues.front())};
  const auto name = taken.find("--cluster-name");
  // If the file has only the backup location, the name is that of a folder there.
  const bool selects = name != taken.end() && !lacks_cluster_name(loaded);
  ETCDMON_TRY(const auto index,
              select_cluster(loaded.settings, selects ? &name->second : nullptr, "--cluster"));
  const auto& cluster = loaded.settings.clusters[index];
  if (cluster.distribution == "demo" && !loaded.files.empty())
    call.demo_directory = std::filesystem::path(loaded.files.front()).parent_path().string();
  return cluster;
}

// For a name that no other file has. `error` says so.
Result<app::ClusterSettings> load_service_cluster(CtlCall& call, const ctl::FlagValues& flags,
                                                  const Error& error,
                                                  const config::ReadFile& read_file) {
  const auto name = call.monitor_flags.find("--cluster-name");
  if (name == call.monitor_flags.end() || error.reason != ErrorReason::kUnknownCluster)
    return error;
  config::ParsedFlags given;
  for (const char* const flag : {"endpoints", "discovery-srv"})
    if (flags.is_set(flag)) given.values.push_back({flag, {}});
  if (call.monitor_flags.contains("--config")) given.values.push_back({"config", {}});
  ETCDMON_TRY(const bool is_found,
              finds_in_service_file(name->second, given, call.environment, read_file));
  if (!is_found) return error;
  call.monitor_flags["--config"] = app::kServiceConfigFile;
  call.completing_flags.clear();
  return load_ctl_cluster(call, read_file);
}

void select_demo_by_default(CtlCall& call) {
  const auto demo = call.environment.find(kDemoConfigVariable);
  if (demo == call.environment.end() || demo->second.empty() || !call.monitor_flags.empty()) return;
  const std::vector<std::pair<std::string, std::string>> variables(call.environment.begin(),
                                                                   call.environment.end());
  const auto line = ctl::parse_command_line(call.arguments, variables);
  if (line && line->help.empty() && !line->flags.is_set("endpoints") &&
      !line->flags.is_set("discovery-srv"))
    call.monitor_flags["--config"] = demo->second;
}

// ctl warns about a variable whose flag is given too, so those are left out.
void set_ctl_variables(CtlCall& call, const app::ClusterSettings& cluster,
                       const ctl::FlagValues& given) {
  const auto set = [&](std::string_view flag, const char* variable, const std::string& value) {
    call.environment.erase(variable);
    if (value.empty() || given.is_set(flag)) return;
    call.environment[variable] = value;
    call.configured_flags.emplace_back(flag);
  };
  const bool names_own = given.is_set("endpoints") || given.is_set("discovery-srv");
  const auto unless_named = [names_own](const std::string& value) {
    return names_own ? std::string() : value;
  };
  set("endpoints", "ETCDCTL_ENDPOINTS",
      unless_named(fmt::format("{}", fmt::join(cluster.endpoints, ","))));
  set("discovery-srv", "ETCDCTL_DISCOVERY_SRV",
      unless_named(cluster.endpoints.empty() ? cluster.discovery_srv : ""));
  set("discovery-srv-name", "ETCDCTL_DISCOVERY_SRV_NAME", unless_named(cluster.discovery_srv_name));
  set("cacert", "ETCDCTL_CACERT", cluster.tls.ca_file);
  set("cert", "ETCDCTL_CERT", cluster.tls.cert_file);
  set("key", "ETCDCTL_KEY", cluster.tls.key_file);
  set("tls-server-name", "ETCDCTL_TLS_SERVER_NAME", cluster.tls.server_name);
  set("insecure-skip-tls-verify", "ETCDCTL_INSECURE_SKIP_TLS_VERIFY",
      cluster.tls.insecure_skip_verify ? "true" : "");
  if (!call.environment.contains("ETCDCTL_DIAL_TIMEOUT"))
    set("dial-timeout", "ETCDCTL_DIAL_TIMEOUT", fmt::format("{}ms", cluster.dial_timeout.count()));
  if (given.is_set("user") || given.is_set("auth-jwt-token")) return;
  const auto login = root_login(cluster);
  set("auth-jwt-token", "ETCDCTL_AUTH_JWT_TOKEN", "");
  set("user", "ETCDCTL_USER", login.user);
  set("password", "ETCDCTL_PASSWORD", login.password.reveal());
}

}  // namespace

Result<CtlCall> with_configured_cluster(CtlCall call, const config::ReadFile& read_file) {
  if (const auto renamed = rename_cluster_selection(call.arguments); !renamed)
    return renamed.error();
  ETCDMON_TRY(call.monitor_flags, take_cluster_flags(call.arguments, kCtlMonitorFlags));
  select_demo_by_default(call);
  const auto& taken = call.monitor_flags;
  const bool has_password = taken.contains("--password-file");
  if (taken.empty() ||
      (taken.contains("--backup-directory") && !taken.contains("--config") && !has_password))
    return call;
  auto line = ctl::parse_command_line(call.arguments, {});
  // ctl prints the error or the help.
  if (!line || !line->help.empty()) return call;
  auto cluster = load_ctl_cluster(call, read_file);
  if (!cluster || has_password) {
    call.completing_flags = connection_flags(taken, line->flags);
    auto completed = load_ctl_cluster(call, read_file);
    if (!completed && !cluster)
      completed = load_service_cluster(call, line->flags, cluster.error(), read_file);
    if (!completed) return completed.error();
    cluster = std::move(completed);
    // The password of the configuration is for this user, so ctl must not ask for one.
    if (line->flags.is_set("user") && line->flags.text("user") == cluster->user &&
        !cluster->password.empty() && !line->flags.is_set("password")) {
      ETCDMON_TRY(auto user, take_cluster_flags(call.arguments, kCtlUserFlag));
      call.monitor_flags.merge(user);
      line = ctl::parse_command_line(call.arguments, {});
      if (!line) return call;
    }
  }
  set_ctl_variables(call, *cluster, line->flags);
  return call;
}

std::string ctl_command_line(const std::string& flag, const std::vector<std::string>& arguments) {
  auto text = "etcd-monitor ctl " + flag;
  const auto line = ctl::parse_command_line(arguments, {});
  const auto is_printable = [](const std::string& word) { return printable_line(word) == word; };
  if (!line || line->command == nullptr || !std::ranges::all_of(arguments, is_printable)) return {};
  const auto name_of = [](const std::string& login) { return login.substr(0, login.find(':')); };
  text += fmt::format(" {}", line->command->path);
  for (const auto& each : line->flags.flags()) {
    const bool is_switch = each.type == ctl::Flag::Type::kSwitch;
    const bool is_secret =
        !is_switch && (each.name.ends_with("password") || each.name.ends_with("token"));
    if (is_secret || !line->flags.is_set(each.name)) continue;
    const auto value = line->flags.text(each.name);
    text += fmt::format(" --{}", each.name);
    if (!is_switch || !line->flags.on(each.name))
      text += "=" + shell_word(each.name.ends_with("user") ? name_of(value) : value);
  }
  const bool has_logins = line->command->arguments.find("password") != std::string_view::npos;
  for (std::size_t i = 0; i < line->arguments.size(); ++i) {
    const auto& word = line->arguments[i];
    text += (line->separator == i ? " -- " : " ") + shell_word(has_logins ? name_of(word) : word);
  }
  return text;
}

}  // namespace etcdmon::cli
