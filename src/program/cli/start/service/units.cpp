#include "cli/start/service/units.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "app/file_check.hpp"
#include "app/named_files.hpp"
#include "base/printable_text.hpp"
#include "base/service_copy.hpp"
#include "cli/command/exit.hpp"
#include "config/describe.hpp"
#include "config/yaml.hpp"

namespace etcdmon::cli::service {

namespace {

constexpr std::size_t kLongestCredentialName = 255;
// A chain that is cut between two certificates is valid, so validity does not prove that a file is
// complete.
constexpr std::chrono::seconds kCompleteAfter{10};

// The names of the credentials in the recipe of 0.8.0, and the variables that pointed to them.
constexpr auto kRecipeCopies = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{"config.yaml", "ETCD_MONITOR_CONFIG"},
     {"ca_file", "ETCD_MONITOR_CACERT"},
     {"cert_file", "ETCD_MONITOR_CERT"},
     {"key_file", "ETCD_MONITOR_KEY"},
     {"password_file", "ETCD_MONITOR_PASSWORD_FILE"}});

constexpr std::string_view kHeading = "# Written by `etcd-monitor service apply`. Do not edit.\n";

constexpr std::string_view kDropIn = R"([Unit]
Wants=etcd-monitor-renew.timer
[Service]
# A reload would only read the old copies again.
ExecReload=
)";

// A path unit would miss a key that is written while it handles the certificate, and files on NFS.
constexpr std::string_view kTimer = R"([Unit]
Description=Check for renewed certificates of etcd-monitor
PartOf=etcd-monitor.service
[Timer]
OnCalendar=minutely
AccuracySec=5s
)";

constexpr std::string_view kRenewal = R"([Unit]
Description=Pass renewed certificates to etcd-monitor
[Service]
Type=oneshot
ExecStart=etcd-monitor service apply --if-renewed
# Keeps the runs that find nothing out of the journal.
LogLevelMax=notice
SyslogLevel=notice
)";

void add_private_keys(const config::Node& node, std::set<std::string>& files) {
  if (node.key.ends_with("key_file") && !node.text.empty()) files.insert(node.text);
  for (const auto& child : node.children) add_private_keys(child, files);
}

std::vector<std::string> split_at(std::string_view text, char separator) {
  std::vector<std::string> parts;
  std::istringstream in{std::string(text)};
  for (std::string part; std::getline(in, part, separator);) parts.push_back(part);
  return parts;
}

bool is_recipe_variable(std::string_view assignment) {
  return std::ranges::any_of(kRecipeCopies, [assignment](const auto& copy) {
    return assignment == fmt::format("{}={}{}", copy.second, kCredentials, copy.first);
  });
}

bool is_recipe_line(std::string_view line) {
  constexpr std::string_view kEnvironment = "Environment=";
  if (line.starts_with(kEnvironment)) return is_recipe_variable(line.substr(kEnvironment.size()));
  const auto is_loaded = [line](const auto& copy) {
    return line.starts_with(fmt::format("LoadCredential={}:", copy.first));
  };
  return line == "[Service]" || line == "ExecStart=" ||
         line == fmt::format("ExecStart=etcd-monitor --config={}config.yaml", kCredentials) ||
         std::ranges::any_of(kRecipeCopies, is_loaded);
}

Result<std::string> credential_lines(const std::string& path) {
  const auto name = credential_name(path);
  if (path != printable_line(path) || path.ends_with(' ') || path.ends_with('\\') ||
      path != std::filesystem::path(path).lexically_normal().generic_string() ||
      name.size() > kLongestCredentialName) {
    return usage_error(
        "systemd cannot take the path \"{}\": use a shorter one without .., ./, // or special "
        "characters",
        printable_line(path));
  }
  auto line = fmt::format("LoadCredential={}:", name);
  for (const char c : path) line.append(c == '%' ? 2 : 1, c);
  return fmt::format("{}\nSetCredential={}:{}\n", line, name, kMissingCredential);
}

bool has_same_settings(const HandedFile& file) {
  const auto running = config::parse_yaml(file.copy);
  const auto written = config::parse_yaml(file.original);
  return running && written && config::to_json(*running) == config::to_json(*written);
}

}  // namespace

std::vector<std::string> files_to_hand_over(const app::Loaded& loaded) {
  auto files = app::files_of(loaded);
  std::erase_if(files, [](const std::string& path) {
    return !path.starts_with('/') || path.starts_with(kCredentials);
  });
  return {files.begin(), files.end()};
}

std::vector<std::string> secret_files(const app::Loaded& loaded) {
  std::set<std::string> files(loaded.files.begin(), loaded.files.end());
  files.erase(loaded.config_file);
  for (const auto& pattern : loaded.settings.alerts.rule_files)
    for (const auto& name : app::files_named(pattern)) files.erase(name);
  add_private_keys(config::dump(loaded.settings), files);
  std::erase_if(files, [](const std::string& path) { return path.starts_with(kCredentials); });
  return {files.begin(), files.end()};
}

bool is_written_by_apply(std::string_view text) {
  return text.starts_with(kHeading);
}

Result<std::vector<UnitFile>> unit_files(const std::vector<std::string>& files,
                                         const std::vector<WritableDirectory>& directories,
                                         std::string_view mounts) {
  std::string drop_in(kDropIn);
  for (const auto& path : files) {
    ETCDMON_TRY(const auto line, credential_lines(path));
    drop_in += line;
  }
  ETCDMON_TRY(const auto writable, directory_settings(directories, mounts));
  drop_in += writable;
  const auto unit = [](std::string_view name, std::string_view text) {
    return UnitFile{fmt::format("/etc/systemd/system/{}", name),
                    fmt::format("{}{}", kHeading, text)};
  };
  return std::vector{unit("etcd-monitor.service.d/apply.conf", drop_in),
                     unit("etcd-monitor-renew.timer", kTimer),
                     unit("etcd-monitor-renew.service", kRenewal)};
}

app::LoadRequest request_of_service(std::string_view command_line, std::string_view environment) {
  app::LoadRequest request;
  auto& words = request.arguments;
  words = split_at(command_line, '\0');
  if (!words.empty()) words.erase(words.begin());
  if (!words.empty() && words.front() == "run") words.erase(words.begin());
  words.push_back(fmt::format("--config={}", app::kServiceConfigFile));
  for (const auto& assignment : split_at(environment, '\0')) {
    const auto equals = assignment.find('=');
    // The recipe's variables would hide the files that the configuration names.
    if (equals != std::string::npos && !is_recipe_variable(assignment))
      request.environment[assignment.substr(0, equals)] = assignment.substr(equals + 1);
  }
  return request;
}

bool is_unused_recipe(std::string_view drop_in, std::string_view others) {
  const auto is_used = [others](const auto& copy) {
    // Unit files may also write the directory as %d or $CREDENTIALS_DIRECTORY.
    return std::ranges::any_of(std::array{".service", "%d", "DIRECTORY}"}, [&](const char* end) {
      return others.find(fmt::format("{}/{}", end, copy.first)) != std::string_view::npos;
    });
  };
  return std::ranges::all_of(split_at(drop_in, '\n'), is_recipe_line) &&
         std::ranges::none_of(kRecipeCopies, is_used);
}

Renewal judge_renewal(const std::vector<HandedFile>& files) {
  bool is_renewed = false;
  bool is_edited = false;
  for (const auto& file : files) {
    if (file.copy == file.original) continue;
    if (std::chrono::abs(file.age) < kCompleteAfter) return Renewal::kNone;
    if (file.path == app::kServiceConfigFile)
      is_edited = !has_same_settings(file);
    else if (file.copy.find("-----BEGIN ") != std::string::npos)
      is_renewed = true;
  }
  if (!is_renewed) return Renewal::kNone;
  return is_edited ? Renewal::kBlocked : Renewal::kDue;
}

}  // namespace etcdmon::cli::service
