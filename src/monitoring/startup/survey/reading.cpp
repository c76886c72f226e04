// Runs the scripts of distribution/inspect that report on a member. They only read.
#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/subprocess.hpp"
#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "distribution/container_access.hpp"
#include "distribution/inspect/scripts.hpp"
#include "distribution/installation.hpp"
#include "os/process.hpp"
#include "startup/census.hpp"
#include "startup/survey/host_shell.hpp"
#include "startup/survey/sources.hpp"
#include "startup/yaml_facts.hpp"

namespace etcdmon::startup {

namespace {

struct ReportCommand {
  std::vector<std::string> argv;
  std::string input;
};

std::string printable_words() {
  return fmt::to_string(fmt::join(etcdlog::printable_settings(), " "));
}

// Without sudo, the script reads what it may.
ReportCommand host_report_command(const distribution::Distribution& run_by, const Site& site,
                                  const SurveyOptions& options) {
  const char* const service = std::getenv("ETCD_SERVICE");
  const auto remote = fmt::format(
      "{}sh -s -- {} {} {} {}",
      options.is_local_only ? ""
                            : "$([ $(id -u) = 0 ] || ! sudo -n true 2>/dev/null || echo sudo -n) ",
      shell_word(printable_words()), shell_word(run_by.name),
      shell_word(service == nullptr ? "" : service),
      shell_word(port_in(site.peer_url.empty() ? site.client.url : site.peer_url)));
  const auto reach =
      !options.run_with.empty()
          ? options.run_with + R"( "$@")"
          : fmt::format(
                R"({}if is_this_machine "$1" && command -v systemctl >/dev/null; then echo local; exec sh -c "$2"; fi; {})",
                distribution::inspect::this_machine(),
                options.is_local_only ? "false" : fmt::format(R"(exec {} "$@")", kSsh));
  return {{"sh", "-c", reach, "sh", site.host, remote},
          std::string(distribution::inspect::report_host())};
}

// The settings and the log stay in variables, since only a part of them may be printed.
std::string container_script(const distribution::Distribution& run_by,
                             const distribution::Member& member) {
  const auto& access = *distribution::container_access(run_by);
  auto script = fmt::format("state=$({}) || exit\nsay \"$state\"\n", access.print_state(member));
  script +=
      "[ \"$(say \"$state\" | grep '^state ' | tail -n 1)\" != 'state missing' ] || { say end; "
      "exit; }\n";
  script += fmt::format("settings=$({}; echo; {})\n",
                        access.print_variables == nullptr ? ":" : access.print_variables(member),
                        run_by.containers->print_settings({member}));
  if (access.print_archive != nullptr) {
    script += fmt::format("print_archive() {{ {}; }}\nprint_changes() {{ {}; }}\n",
                          access.print_archive(member), access.print_changes(member));
  }
  if (access.print_volumes != nullptr)
    script += fmt::format("print_volumes() {{ {}; }}\n", access.print_volumes(member));
  auto logs = access.print_logs(member, "$lines");
  const auto newest = logs.back();
  logs.pop_back();
  for (const auto& older : logs)
    script += fmt::format("log=$(say \"$log\"; {} 2>/dev/null | thin_log; say '{}')\n", older,
                          etcdlog::StartLog::kSeparator);
  script += fmt::format(
      "newest=$({{ {} 2>&1 || echo 'cannot read'; }} | thin_log)\n"
      "if [ \"$(say \"$newest\" | tail -n 1)\" = 'cannot read' ]; then say \"$newest\" | each "
      "'unread its log:' 1; "
      "else log=$(say \"$log\" && say \"$newest\"); fi\nreport_container\nsay end\n",
      newest);
  return script;
}

ReportCommand local_report_command(const distribution::Distribution& run_by,
                                   const distribution::Member& member) {
  const auto script =
      run_by.containers != nullptr
          ? container_script(run_by, member)
          : fmt::format("PATH={}:$PATH\nlog=$({} | thin_log)\nreport_log\nsay end\n",
                        shell_word(os::program_path().parent_path().string()),
                        run_by.log(member, 10'000));
  return {{"sh", "-s", "--", printable_words()},
          fmt::format("{}{{\nsay 'kind {}'\n{}}} </dev/null\n", distribution::inspect::report(),
                      run_by.name, script)};
}

// The last line of ssh, kubectl and docker has the reason, unless a hint follows it.
std::string reason_in(const async::ProcessResult& result) {
  std::string_view text = result.err;
  text = text.substr(0, text.find_last_not_of("\r\n") + 1);
  text = text.substr(text.rfind('\n') + 1);
  return text.empty() ? fmt::format("the script ended early ({})", async::to_string(result.status))
                      : etcdlog::excerpt_of(text);
}

HostReport unread_host(const std::string& reason) {
  return {.unread = {"its host: " + reason}};
}

// The assignments with which a script is run again after it has asked to parse a file. Empty: it
// has not asked. The file may have secrets, so it never becomes part of a report.
std::string parse_requested_file(std::string_view output) {
  std::string kind;
  std::string text;
  while (!output.empty()) {
    auto line = output.substr(0, output.find('\n'));
    output.remove_prefix(std::min(output.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line == "parse manifest" || line == "parse config") kind = line.substr(6);
    if (line.starts_with("text ")) text += fmt::format("{}\n", line.substr(5));
  }
  if (kind.empty()) return {};
  const auto facts = kind == "manifest" ? facts_of_manifest(text) : facts_of_config_file(text);
  // shell_word() would join the lines.
  std::string words;
  for (auto rest = facts ? std::string_view(*facts) : std::string_view(); !rest.empty();) {
    const auto line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    words += " " + shell_word(line);
  }
  return fmt::format("{0}_facts=$(printf '%s\\n'{1}) {0}_error={2}\n", kind, words,
                     shell_word(facts ? "" : etcdlog::excerpt_of(facts.error().message)));
}

// The ports of a daemon on another machine are not those of this one.
void forget_remote_ports(HostReport& report) {
  if (std::getenv("DOCKER_HOST") == nullptr && std::getenv("DOCKER_CONTEXT") == nullptr) return;
  report.published.clear();
  report.container_addresses.clear();
}

HostReport report_from(const async::ProcessResult& result) {
  auto report = read_host_report(result.out, SystemClock().now().wall);
  if (!report.is_complete) return unread_host(reason_in(result));
  if (!report.absent.empty()) return unread_host(report.absent);
  if (!is_inspected(*report.run_by))
    report.unread.push_back(fmt::format("its host: it runs {}", report.run_by->name));
  forget_remote_ports(report);
  return report;
}

}  // namespace

Task<HostReport> read_host(const distribution::Distribution& run_by, const Site& site,
                           const SurveyOptions& options) {
  if (!is_inspected(run_by)) co_return unread_host(fmt::format("it runs {}", run_by.name));
  if (!is_host_name(site.host)) co_return unread_host("its address is not a host name");
  if (options.is_local_only && !run_by.has_shell) co_return unread_host("it is a container");
  const auto command = run_by.has_shell ? host_report_command(run_by, site, options)
                                        : local_report_command(run_by, {site.name, site.host});
  const auto deadline = std::chrono::steady_clock::now() + options.timeout;
  std::string variables = site.client.has_quorum && site.client.keys > 0 ? "is_serving=yes\n" : "";
  // A manifest may name a configuration file.
  constexpr int kMostRuns = 3;
  for (int run = 0; run < kMostRuns; ++run) {
    async::Subprocess::Options process{.argv = command.argv};
    auto input = variables + command.input;
    const auto result = co_await async::capture(std::move(process), std::move(input), deadline);
    if (!result) {
      co_return unread_host(
          result.error().code == ErrorCode::kDeadlineExceeded
              ? fmt::format("no answer within {} (--timeout)", human_duration(options.timeout))
              : result.error().message);
    }
    const auto parsed = parse_requested_file(result->out);
    if (parsed.empty()) co_return report_from(*result);
    variables += parsed;
  }
  co_return unread_host("the script does not take its parsed settings");
}

}  // namespace etcdmon::startup
