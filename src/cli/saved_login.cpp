#include "cli/detail/saved_login.hpp"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <unistd.h>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace etcdmon::cli {

std::string login_path(const config::Environment& environment) {
  const auto variable = [&environment](const char* name) {
    const auto found = environment.find(name);
    return found == environment.end() ? std::string() : found->second;
  };
  if (auto file = variable("ETCD_MONITOR_LOGIN_FILE"); !file.empty()) return file;
  if (const auto folder = variable("XDG_CONFIG_HOME"); folder.starts_with('/'))
    return folder + "/etcd-monitor/login.json";
  const auto home = variable("HOME");
  return home.empty() ? home : home + "/.config/etcd-monitor/login.json";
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
  const auto failure = [&path](int number) {
    return Error{ErrorCode::kUnavailable,
                 fmt::format("cannot write {}: {}; set ETCD_MONITOR_LOGIN_FILE to use another file",
                             path, std::strerror(number)),
                 Cause::kLocal};
  };
  std::error_code reported_below;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), reported_below);
  // mkstemp() creates the file with the mode 0600.
  auto temporary = path + ".XXXXXX";
  const int file = ::mkstemp(temporary.data());
  if (file < 0) return failure(errno);
  errno = ENOSPC;  // a short write does not set it
  const bool is_saved =
      ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size()) &&
      ::fsync(file) == 0 && std::rename(temporary.c_str(), path.c_str()) == 0;
  const int number = errno;
  ::close(file);
  if (is_saved) return {};
  ::unlink(temporary.c_str());
  return failure(number);
}

}  // namespace etcdmon::cli
