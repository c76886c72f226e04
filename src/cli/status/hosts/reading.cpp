// Runs the scripts of backup/inspect that report on a member. They only read.
#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/subprocess.hpp"
#include "backup/inspect/scripts.hpp"
#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "cli/status/hosts/check_hosts.hpp"
#include "distribution/container_access.hpp"
#include "etcdlog/start/site_list.hpp"
#include "os/process.hpp"

namespace etcdmon::cli {

namespace {

struct ReportCommand {
  std::vector<std::string> argv;
  std::string input;
};

std::string printable_words() {
  return fmt::to_string(fmt::join(etcdlog::printable_settings(), " "));
}

// Without sudo, the script reads what it may. ssh must not ask: several run at once, without a
// terminal.
ReportCommand host_report_command(const distribution::Distribution& run_by, const std::string& host,
                                  const std::string& run_with) {
  const char* const service = std::getenv("ETCD_SERVICE");
  const auto remote = fmt::format(
      "$([ $(id -u) = 0 ] || ! sudo -n true 2>/dev/null || echo sudo -n) sh -s -- {} {} {}",
      shell_word(printable_words()), shell_word(run_by.name),
      shell_word(service == nullptr ? "" : service));
  const auto reach =
      !run_with.empty()
          ? run_with + R"( "$@")"
          : fmt::format(
                R"({}if is_this_machine "$1" && command -v systemctl >/dev/null; then echo local; exec sh -c "$2"; fi; )"
                R"(exec ssh -o BatchMode=yes -o ConnectTimeout=8 "$@")",
                backup::inspect::this_machine());
  return {{"sh", "-c", reach, "sh", host, remote}, std::string(backup::inspect::report_host())};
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
          fmt::format("{}{{\nsay 'kind {}'\n{}}} </dev/null\n", backup::inspect::report(),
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

etcdlog::HostReport unread_host(const std::string& reason) {
  return {.unread = {"its host: " + reason}};
}

}  // namespace

Task<etcdlog::HostReport> read_host(const distribution::Distribution& run_by,
                                    distribution::Member member, const HostsRequest& request) {
  const bool is_host = run_by.name.empty() || run_by.name == "systemd" || run_by.name == "kubeadm";
  if (!is_host && run_by.containers == nullptr && run_by.name != "demo")
    co_return unread_host(fmt::format("--hosts cannot read the hosts of {}", run_by.name));
  if (!etcdlog::is_host_name(member.host)) co_return unread_host("its address is not a host name");
  auto command = is_host ? host_report_command(run_by, member.host, request.run_with)
                         : local_report_command(run_by, member);
  async::Subprocess::Options options{.argv = std::move(command.argv)};
  const auto result = co_await async::capture(std::move(options), std::move(command.input),
                                              std::chrono::steady_clock::now() + request.timeout);
  if (!result) {
    co_return unread_host(
        result.error().code == ErrorCode::kDeadlineExceeded
            ? fmt::format("no answer within {} (--timeout)", human_duration(request.timeout))
            : result.error().message);
  }
  auto report = etcdlog::read_host_report(result->out, SystemClock().now().wall);
  if (!report.is_complete) co_return unread_host(reason_in(*result));
  if (!report.absent.empty()) co_return unread_host(report.absent);
  co_return report;
}

}  // namespace etcdmon::cli
