#include "app/settings_check.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/about_monitor.hpp"
#include "app/cluster_options.hpp"
#include "async/run_on.hpp"
#include "auth/accounts.hpp"
#include "backup/encryption.hpp"
#include "base/result.hpp"
#include "config/describe.hpp"
#include "config/time_zones.hpp"
#include "net/tls_server.hpp"
#include "os/paths.hpp"
#include "os/permissions.hpp"
#include "os/platform.hpp"

namespace etcdmon::app {

namespace {

using config::Node;

constexpr std::size_t kLongestFirstLine = 255;  // the kernel reads no more of a script
// systemd's. The monitor may have another PATH than the user who checks its configuration.
constexpr std::array kServicePath{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin",
                                  "/usr/bin",        "/sbin",          "/bin"};

Error not_found(std::string message) {
  return {ErrorCode::kNotFound, std::move(message), Cause::kLocal};
}

// `name` stands for a program that does not exist.
Result<std::string> locate(const std::string& program, std::string_view name) {
  if (os::has_directory(program)) {
    if (auto file = os::as_program(program); !file.empty()) return file;
    std::error_code failure;
    const bool exists = std::filesystem::exists(program, failure);
    return not_found(exists ? program + " cannot be executed"
                            : fmt::format("{} does not exist", name));
  }
  auto directories = os::program_directories();
  if (os::kPlatform == os::Platform::kLinux)
    directories.insert(directories.end(), kServicePath.begin(), kServicePath.end());
  if (auto file = os::find_program(program, directories); !file.empty()) return file;
  return not_found(fmt::format("{} was not found in PATH", name));
}

/// The first line of a script has its interpreter and at most one argument.
std::array<std::string, 2> interpreter_of(const std::string& file) {
  std::array<char, kLongestFirstLine> start{};
  std::ifstream in(file, std::ios::binary);
  in.read(start.data(), start.size());
  std::string_view line(start.data(), static_cast<std::size_t>(in.gcount()));
  if (!line.starts_with("#!")) return {};
  line = line.substr(2, line.find('\n') - 2);
  std::istringstream words{std::string(line)};
  std::array<std::string, 2> interpreter;
  words >> interpreter[0] >> interpreter[1];
  return interpreter;
}

// Errors: `program` does not exist, is not executable, or is a script whose interpreter does not
// exist. It is not started.
Result<void> check_program(const std::string& program) {
  // What is not a program may be a whole command line, with its token.
  const auto file = locate(program, "the program in its first entry");
  if (!file) {
    const bool has_arguments = program.find(' ') != std::string::npos;
    return not_found(file.error().message +
                     (has_arguments ? "; put each argument in an entry of its own" : ""));
  }
  const auto [interpreter, argument] = interpreter_of(*file);
  if (interpreter.empty()) return {};
  auto found = locate(interpreter, interpreter);
  const bool by_name = interpreter.ends_with("/env") && !argument.starts_with('-');
  if (found && by_name && !argument.empty()) found = locate(argument, argument);
  if (found) return {};
  constexpr auto kNoShell =
      ". This container image has no shell and cannot run scripts: use the image with the -debian "
      "tag";
  return not_found(fmt::format("{} is a script, and {}{}", program, found.error().message,
                               os::is_executable("/bin/sh") ? "" : kNoShell));
}

class ErrorList {
 public:
  template <class T>
  void add(const std::string& option, const Result<T>& result) {
    if (!result) errors_.push_back(fmt::format("{}: {}", option, result.error().message));
  }
  void add(std::string error) { errors_.push_back(std::move(error)); }
  std::vector<std::string> take() { return std::move(errors_); }

 private:
  std::vector<std::string> errors_;
};

Result<void> check_directory(const std::string& directory, std::vector<std::string>& warnings) {
  if (directory.empty()) return {};
  std::error_code failure;
  std::filesystem::path existing = directory;
  while (!std::filesystem::exists(existing, failure) && existing.has_parent_path() &&
         existing != existing.parent_path())
    existing = existing.parent_path();
  if (existing.empty() || !std::filesystem::exists(existing, failure)) existing = ".";
  if (!std::filesystem::is_directory(existing, failure)) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("{} is not a directory", existing.string()), Cause::kLocal};
  }
  if (os::check_writable(existing)) {
    warnings.push_back(
        fmt::format("storage.directory: the current user cannot write to {}; the user that runs "
                    "the monitor needs write access",
                    existing.string()));
  }
  return {};
}

Result<void> check_existing_directory(const std::string& directory) {
  std::error_code failure;
  if (directory.empty() || std::filesystem::is_directory(directory, failure)) return {};
  const bool exists = std::filesystem::exists(directory, failure);
  if (failure) return {};  // another user may be allowed to read it
  return Error{ErrorCode::kNotFound,
               fmt::format("{} {}", directory, exists ? "is not a directory" : "does not exist"),
               Cause::kLocal};
}

std::string text_in(const Node& section, std::string_view key) {
  const auto* const found = section.find(key);
  return found == nullptr ? std::string() : found->text;
}

// Checks the certificates in a section and in those below it, unless they are turned off.
void check_certificates(const Node& node, const std::string& path, ErrorList& errors) {
  if (text_in(node, "enabled") == "false") return;
  const net::TlsOptions tls{.ca_file = text_in(node, "ca_file"),
                            .cert_file = text_in(node, "cert_file"),
                            .key_file = text_in(node, "key_file")};
  if (!tls.ca_file.empty() || !tls.cert_file.empty() || !tls.key_file.empty())
    errors.add(path, net::TlsContext::client(tls));
  std::size_t index = 0;
  for (const auto& child : node.children) {
    const bool in_list = node.kind == Node::Kind::kList;
    check_certificates(
        child,
        in_list ? fmt::format("{}[{}]", path, index++) : fmt::format("{}.{}", path, child.key),
        errors);
  }
}

// A section without a route is not reported: it may be meant for the alerts about the monitor.
std::vector<std::string> unreachable_channel_warnings(const Settings& settings) {
  const auto routing = settings.alerts.routes();
  if (!routing || settings.alerts.channels.empty()) return {};
  std::set<std::string> reached;
  alert::add_channels_of_cluster(routing->root, std::string(alert::kThisMonitor), reached);
  for (const auto& cluster : settings.clusters)
    alert::add_channels_of_cluster(routing->root, cluster.name, reached);
  std::vector<std::string> warnings;
  for (const auto& channel : settings.alerts.enabled_channels()) {
    if (channel.is_section() || reached.contains(channel.name)) continue;
    warnings.push_back(
        fmt::format("{}: no route can reach the channel {}; add it to the `channels` of a route in "
                    "`alerts.routing`",
                    channel.key, channel.name));
  }
  return warnings;
}

}  // namespace

std::vector<config::Issue> environment_issues() {
  const char* const zone = std::getenv("TZ");
  if (zone == nullptr) return {};
  auto error = config::tz_error(zone);
  if (!error) return {};
  return {{{"TZ", 0}, {}, *std::move(error)}};
}

std::vector<std::string> start_errors(const Settings& settings,
                                      std::vector<std::string>& warnings) {
  ErrorList errors;
  for (std::size_t i = 0; i < settings.clusters.size(); ++i)
    errors.add(fmt::format("clusters[{}].tls", i),
               cluster_options(settings, settings.clusters[i], warnings));
  if (const auto& tls = settings.api.tls; !tls.cert_file.empty()) {
    errors.add("api.tls",
               net::TlsServerContext::make({.cert_file = tls.cert_file,
                                            .key_file = tls.key_file,
                                            .client_ca_file = tls.client_ca_file,
                                            .client_cert_required = tls.client_cert_required}));
  }
  if (settings.api.auth.enabled) errors.add("api.auth", auth::accounts_of(settings.api.auth, {}));
  if (settings.queue.type == notify::QueueType::kRedis) {
    const auto address = notify::parse_redis_url(settings.queue.redis.url);
    errors.add("queue.redis.url", address);
    if (address && address->endpoint.tls)
      errors.add("queue.redis.tls", net::TlsContext::client(settings.queue.redis.tls.to_tls()));
  }
  for (const auto& channel : settings.alerts.all_channels()) {
    const auto warning = notify::email_warning(channel.options->email);
    if (channel.type->name == "email" && !warning.empty())
      warnings.push_back(fmt::format("{}.password: {}", channel.key, warning));
  }
  for (const auto& issue : environment_issues()) errors.add(config::to_string(issue));
  errors.add("storage.directory", check_directory(settings.storage.directory, warnings));
  return errors.take();
}

std::vector<std::string> service_errors(const Settings& settings) {
  ErrorList errors;
  const auto all = config::dump(settings);
  for (const auto* section : {"alerts", "export"})
    check_certificates(*all.find(section), section, errors);
  check_certificates(*all.find("api")->find("auth"), "api.auth", errors);
  for (const auto& channel : settings.alerts.enabled_channels()) {
    const auto& command = channel.options->exec.command;
    if (channel.type->name == "exec" && !command.empty())
      errors.add(channel.key + ".command", check_program(command.front().reveal()));
  }
  return errors.take();
}

Loaded load_and_check(const LoadRequest& request) {
  auto loaded = load_settings(request);
  if (!loaded.issues.empty()) return loaded;
  const auto add = [&](std::vector<std::string> errors) {
    for (auto& error : errors) loaded.issues.push_back({{}, {}, std::move(error)});
  };
  add(start_errors(loaded.settings, loaded.warnings));
  add(service_errors(loaded.settings));
  return loaded;
}

bool uses_example_key(const Settings& settings) {
  constexpr std::string_view kExample =
      "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";
  const auto& encryption = settings.backup.encryption;
  return encryption.enabled && std::ranges::count(encryption.recipients, kExample) > 0;
}

std::string link_warning(const Settings& settings) {
  constexpr std::string_view kPlain = "http://";
  const auto& url = settings.alerts.external_url;
  if (!url.starts_with(kPlain) || settings.api.tls.cert_file.empty()) return {};
  // Another port may be that of a proxy.
  const auto authority = url.substr(0, url.find('/', kPlain.size()));
  if (!authority.ends_with(fmt::format(":{}", settings.api.port))) return {};
  return fmt::format(
      "the links in messages do not work, because that port requires TLS: set "
      "`alerts.external_url` to https://{}",
      url.substr(kPlain.size()));
}

std::string scrape_fix(const Settings& settings) {
  return fmt::format(
      "save the output of `etcd-monitor token create prometheus --role=viewer` in a file, and add "
      "{}`authorization: {{credentials_file: FILE}}` to the scrape job",
      settings.api.tls.cert_file.empty() ? "" : "`scheme: https` and ");
}

std::vector<std::string> unused_channel_warnings(const Settings& settings) {
  const auto given = config::dump(settings.alerts);
  const auto defaults = config::dump(AlertSettings{});
  auto warnings = unreachable_channel_warnings(settings);
  for (const auto& row : notify::registry()) {
    const bool sends_reports =
        row.name == "email" && settings.reports.schedule != ReportSchedule::kOff;
    if (row.common(settings.alerts).enabled || sends_reports ||
        *given.find(row.name) == *defaults.find(row.name))
      continue;
    warnings.push_back(
        fmt::format("alerts.{0} is configured but not enabled, so it will not receive alerts: set "
                    "`alerts.{0}.enabled: true`",
                    row.name));
  }
  return warnings;
}

std::vector<std::string> backup_errors(const Settings& settings) {
  ErrorList errors;
  for (std::size_t i = 0; i < settings.clusters.size(); ++i)
    errors.add(fmt::format("clusters[{}].backup_directory", i),
               check_existing_directory(settings.clusters[i].backup_directory));
  const auto& directories = settings.backup.verify.etcd_dir;
  for (std::size_t i = 0; i < directories.size(); ++i)
    errors.add(fmt::format("backup.verify.etcd_dir[{}]", i),
               check_existing_directory(directories[i]));
  if (const auto& encryption = settings.backup.encryption; encryption.enabled) {
    if (!settings.backup.is_configured()) {
      errors.add(
          "backup.encryption: backups are not enabled: set `backup.directory` or "
          "`backup.s3.bucket`");
    }
    Loop loop{1};
    errors.add("backup.encryption.recipients",
               run_on(loop, backup::check_recipients(encryption.recipients)));
  }
  return errors.take();
}

}  // namespace etcdmon::app
