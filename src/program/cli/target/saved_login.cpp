#include "cli/target/saved_login.hpp"

#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "os/paths.hpp"
#include "os/temporary_file.hpp"

namespace etcdmon::cli {

std::string login_path(const config::Environment& environment) {
  const auto variable = [&environment](const char* name) {
    const auto found = environment.find(name);
    return found == environment.end() ? std::string() : found->second;
  };
  if (auto file = variable("ETCD_MONITOR_LOGIN_FILE"); !file.empty()) return file;
  const auto folder = os::config_directory(variable);
  return folder.empty() ? "" : (folder / "etcd-monitor" / "login.json").generic_string();
}

Result<std::optional<MonitorAddress>> read_saved_login(const config::Environment& environment,
                                                       const config::ReadFile& read_file) {
  const auto path = login_path(environment);
  if (path.empty()) return std::optional<MonitorAddress>();
  const auto content = read_file(path);
  if (!content) return std::optional<MonitorAddress>();
  const auto saved = nlohmann::json::parse(*content, nullptr, false);
  const auto text = [&saved](const char* name) {
    const auto found = saved.find(name);
    return found != saved.end() && found->is_string() ? found->get<std::string>() : std::string();
  };
  if (text("server").empty()) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("the saved login {} is corrupt; run `etcd-monitor login URL` or "
                             "`etcd-monitor logout`",
                             path),
                 Cause::kLocal};
  }
  const auto insecure = saved.find("insecure_skip_verify");
  return std::optional(
      MonitorAddress{.url = text("server"),
                     .tls = {.ca_file = text("ca_file"),
                             .cert_file = text("cert_file"),
                             .key_file = text("key_file"),
                             .insecure_skip_verify = insecure != saved.end() && *insecure == true},
                     .token = Secret(text("token"))});
}

Result<void> save_login(const std::string& path, const MonitorAddress& monitor) {
  const auto& tls = monitor.tls;
  const nlohmann::json saved{
      {"server", monitor.url},    {"token", monitor.token.reveal()},
      {"ca_file", tls.ca_file},   {"cert_file", tls.cert_file},
      {"key_file", tls.key_file}, {"insecure_skip_verify", tls.insecure_skip_verify}};
  const auto text = saved.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";

  std::error_code reported_below;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), reported_below);
  const auto error = os::write_atomically(path, text);
  if (!error) return {};
  return Error{ErrorCode::kUnavailable,
               fmt::format("cannot write {}: {}; set ETCD_MONITOR_LOGIN_FILE to use another file",
                           path, error.message()),
               Cause::kLocal};
}

}  // namespace etcdmon::cli
