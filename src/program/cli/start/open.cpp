// `open`: logs a browser in to the dashboard.
#include "cli/start/open.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <thread>

#include <fmt/format.h>

#include "app/invocations.hpp"
#include "async/subprocess.hpp"
#include "base/html_text.hpp"
#include "base/printable_text.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/target/monitor_options.hpp"
#include "net/endpoint.hpp"
#include "net/http_server_message.hpp"
#include "openapi/answers.hpp"
#include "os/machine.hpp"
#include "os/paths.hpp"
#include "os/temporary_file.hpp"
#include "os/terminal.hpp"

namespace etcdmon::cli {

namespace {

struct OpenOptions : QueryOptions {
  Switch no_browser{*this, "no-browser", "Only print the link."};
};

// A browser must not run as root because of sudo.
bool has_desktop(const config::Environment& environment) {
  return (environment.contains("DISPLAY") || environment.contains("WAYLAND_DISPLAY")) &&
         environment.contains(os::kHomeVariable) && !environment.contains("SUDO_USER") &&
         os::is_terminal(os::kStdout) && !os::find_program("xdg-open").empty();
}

// Other users can read the arguments of a process, so the browser gets a private file that
// redirects. It is in the home directory, since a browser in a sandbox has its own /tmp.
void open_in_browser(const std::string& link, const os::Path& home) {
  constexpr std::chrono::seconds kBrowserStartsWithin{10};
  const auto directory = os::create_unique_directory((home / "etcd-monitor-login-").string());
  if (!directory) return;
  const auto file = *directory / "login.html";
  const auto page = fmt::format(
      "<!doctype html><meta http-equiv=\"refresh\" content=\"0;url={}\">\n", html_escaped(link));
  if (!os::write_atomically(file, page)) {
    fmt::print(stderr, "Opening it in your browser...\n");
    Loop loop(1);
    auto opener = async::Subprocess::start(
        loop.get_executor(), {.argv = {"sh", "-c", "xdg-open \"$0\" &", file.string()},
                              .out = async::Stdio::null(),
                              .err = async::Stdio::null(),
                              .kill_with_parent = false});
    if (opener) std::this_thread::sleep_for(kBrowserStartsWithin);
  }
  std::error_code ignored;
  std::filesystem::remove(file, ignored);
  std::filesystem::remove(*directory, ignored);
}

// Where the monitor's own path begins in `path`, after that of a reverse proxy.
std::size_t find_own_path(std::string_view path) {
  const auto folder = std::string(path) + "/";
  const auto page = std::min(folder.find("/ui/"), folder.find("/docs/"));
  if (page != std::string::npos) return page;
  constexpr std::array<std::string_view, 7> kOthers{"/auth/login",    "/auth/logout", "/auth/link",
                                                    "/auth/callback", "/metrics",     "/health",
                                                    "/openapi.json"};
  for (const auto other : kOthers) {
    if (path.ends_with(other)) return path.size() - other.size();
  }
  return path.size();
}

// The page that a login page leads to. Empty: the start page.
std::string page_after_login(std::string_view target) {
  net::Request request;
  if (!net::parse_target(target.substr(0, target.find('#')), request.path, request.query))
    return {};
  return std::string(request.parameter("next").value_or(""));
}

Result<Exit> open_dashboard(const OpenOptions& options) {
  ETCDMON_TRY(const auto monitor, options.connect());
  const bool has_page = !options.arguments.empty();
  ETCDMON_TRY(const auto page,
              parse_dashboard_page(has_page ? options.arguments[0] : monitor.shown_url()));
  ETCDMON_TRY(const auto created,
              monitor.post<openapi::LoginLink>("/auth/link", nlohmann::json::object()));
  const auto link = page.login_link(created.code);
  const auto seconds = created.expires_in_seconds.value_or(0);
  if (options.output.is_json()) {
    print_as_json({{"url", link}, {"expires_in_seconds", seconds}});
    return Exit::kOk;
  }
  fmt::print("{}\n", link);
  std::fflush(stdout);
  fmt::print(stderr, "Open this link to log in. It works once, within {} minutes.\n", seconds / 60);
  const auto& environment = options.start.request.environment;
  const auto own = net::parse_endpoint(page.root);
  if (!options.no_browser && has_desktop(environment)) {
    open_in_browser(link, environment.at(os::kHomeVariable));
  } else if (!has_page && own && net::is_loopback(own->host) &&
             app::command_to_enter_container().empty()) {
    fmt::print(stderr, "If the browser is on another machine, first run there: ssh -L {}:{} {}\n",
               own->port, own->authority(), os::host_name());
  }
  return Exit::kOk;
}

}  // namespace

std::string DashboardPage::login_link(std::string_view code) const {
  const auto link = fmt::format("{}/auth/link?code={}", root, url_escape(code));
  return path.empty() ? link : with_parameter(link, "next", path);
}

Result<DashboardPage> parse_dashboard_page(std::string_view url) {
  const auto is_visible = [](char c) { return c > ' ' && c < '\x7F'; };
  if ((!url.starts_with("http://") && !url.starts_with("https://")) ||
      !std::ranges::all_of(url, is_visible))
    return usage_error("\"{}\" is not the URL of a page, such as http://localhost:8080/ui/",
                       printable_line(url));
  const auto end = std::min(url.find_first_of("?#"), url.size());
  const auto start = std::min(url.find('/', url.find("://") + 3), end);
  const auto own = start + find_own_path(url.substr(start, end - start));
  const auto path = own == end ? std::string_view() : url.substr(own);
  const bool is_login = path.starts_with("/auth/") || path.starts_with("/ui/login");
  return DashboardPage{.root = normalised_url(std::string(url.substr(0, own))),
                       .path = is_login ? page_after_login(path) : std::string(path)};
}

Command open_command() {
  return {.name = "open",
          .arguments = "[URL]",
          .summary = "print a link that logs a browser in to the dashboard",
          .action = open_dashboard,
          .about =
              "Prints a link that logs a browser in to the dashboard, and opens it on a Linux "
              "desktop. The link works once.\nRun it on the monitor's host as the monitor's user; "
              "for the systemd service, with sudo. URL is the page to show,\nat the address that "
              "the browser uses. Over plain HTTP from another address, the session can only "
              "read.\n\nExit code 0: done; 1: failed; 2: invalid flags or arguments.",
          .examples =
              "  etcd-monitor open\n"
              "  etcd-monitor open http://monitor.example.com:8080/ui/incidents\n"};
}

}  // namespace etcdmon::cli
