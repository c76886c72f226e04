// k3s and RKE2, which is built on k3s, restore one server themselves. The others join it again with
// empty databases.
//
// The option `server` decides what a server does: with it, --cluster-reset is refused, and without
// it, a server without a database starts a new, empty cluster.
#include <string>

#include <fmt/format.h>

#include "backup/distribution/hosts.hpp"
#include "distribution/inspect/scripts.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::backup {

namespace {

struct RancherNames {
  std::string program;
  std::string service;  // on the servers
  std::string agent;    // service on the other nodes
  std::string variable_prefix;
  std::uint16_t join_port = 0;
};

// Rancher writes indented JSON.
std::string has_server_in_files(const RancherNames& names) {
  return fmt::format(
      R"(grep -qsE '^([^#]*[{{,])?[[:space:]]*"?server"? *: *"?.?https' /etc/rancher/{0}/config.yaml )"
      "/etc/rancher/{0}/config.yaml.d/*.y*ml",
      names.program);
}

// Rancher's agent rewrites the configuration and restarts the service.
std::string require_no_agent(const RancherNames& names) {
  return require(
      fmt::format("[ ! -e /etc/rancher/{}/config.yaml.d/50-rancher.yaml ] || ! systemctl is-active "
                  "--quiet rancher-system-agent",
                  names.program),
      "Rancher manages this cluster, so restore a snapshot in Rancher's Cluster Management. If "
      "Rancher is not available, run `systemctl stop rancher-system-agent` on every server first.");
}

// The reset is run by hand, so the flags and variables of the service do not apply to it.
std::string require_no_server(const RancherNames& names) {
  return require("! " + has_server_in_files(names),
                 fmt::format("Remove `server:` from /etc/rancher/{}/config.yaml and "
                             "config.yaml.d until the restore has finished.",
                             names.program));
}

std::string require_server(const PlanFacts& facts, const RancherNames& names) {
  const auto host = host_of(facts.voters.front());
  const net::Endpoint first{.tls = true, .host = host, .port = names.join_port};
  return require(
      fmt::format(
          "{} || grep -qsE '^[^#]*(--server|{}_URL=.?https)' /etc/systemd/system/{}.service* "
          "/etc/default/{}",
          has_server_in_files(names), names.variable_prefix, names.service, names.service),
      fmt::format("Add `server: {}` and the token to /etc/rancher/{}/config.yaml. Without them, "
                  "this server would start a second, empty cluster.",
                  first.url(), names.program));
}

// In a subshell, so that an error does not end the shell that it is pasted into.
PlanStep inspect_servers(const PlanFacts& facts, const RancherNames& names) {
  const auto script =
      fmt::format("(set -- {0} /var/lib/rancher/{1} /etc/rancher/{1}/config.yaml {2} {3}{4})",
                  shell_word(record_on_host(facts)), names.program, names.service,
                  names.variable_prefix, distribution::inspect::rancher());
  auto step = inspection_step(
      on_each(facts.voters, [&script](const model::MemberEntry&) { return std::vector{script}; }));
  step.why = "This finds the data-dir of the server, and records it for the other steps.";
  return step;
}

std::string server_data_link(const PlanFacts& facts) {
  return shell_word(record_on_host(facts) + "/data");
}

std::vector<std::string> check_server(const PlanFacts& facts, const RancherNames& names,
                                      const model::MemberEntry& member) {
  const std::vector common{require(fmt::format("[ -L {} ]", server_data_link(facts)),
                                   "The installation has not been inspected for this member."),
                           require_no_agent(names)};
  if (member.name != facts.voters.front().name)
    return concatenated({common, {require_server(facts, names)}});
  return concatenated({common,
                       {check_hash(facts, copy_of(facts)),
                        require_program(names.program, "its installer, or add it to PATH"),
                        require_no_server(names)}});
}

PlanSteps rancher_steps(const PlanFacts& facts, const RancherNames& names) {
  if (const auto is_main = require_main_etcd(facts, names.program); !is_main)
    return is_main.error();
  const auto first = std::span(facts.voters).first(1);
  const auto others = std::span(facts.voters).subspan(1);
  const auto start = "systemctl start " + names.service;
  const auto data = server_data_link(facts);
  const auto checks = [&](const model::MemberEntry& member) {
    return check_server(facts, names, member);
  };
  const auto after_checks = [&checks](std::vector<std::string> commands) {
    return [&checks, commands = std::move(commands)](const model::MemberEntry& member) {
      auto lines = checks(member);
      lines.insert(lines.end(), commands.begin(), commands.end());
      return lines;
    };
  };
  std::vector<PlanStep> steps{
      inspect_servers(facts, names),
      copy_step(facts, first),
      {.title = "Check every server",
       .why = fmt::format("{0} must not have `server:` in its configuration during the reset. All "
                          "other servers need it, with an address that points to {0}.",
                          first.front().name),
       .commands = on_each(facts.voters, checks)},
      {.title = fmt::format("Stop {} on every server", names.program),
       .why = "Continue only when the previous step has succeeded on all servers.",
       .commands = on_each(facts.voters, after_checks({"systemctl stop " + names.service}))},
      {.title = fmt::format("Restore {}, and start it", first.front().name),
       .why = fmt::format("The reset ends with \"Managed etcd cluster membership has been reset\". "
                          "Add --etcd-s3=false if {}'s configuration has `etcd-s3`, and "
                          "--token=TOKEN on a new machine.",
                          names.program),
       .commands = on_each(
           first,
           after_checks({fmt::format("{} server --cluster-reset --cluster-reset-restore-path={} "
                                     "--data-dir=\"$(readlink {})\"",
                                     names.program, shell_word(copy_of(facts)), data),
                         start}))}};
  if (!others.empty()) {
    steps.push_back(
        {.title = "Let the other servers join it, one at a time",
         .why = "Continue only when the previous step has succeeded. They copy the data from the "
                "first server.",
         .commands = on_each(
             others,
             after_checks(
                 {fmt::format("[ ! -e {0} ] || mv -T --backup=numbered {0} {0}.before-restore",
                              data + "/server/db"),
                  start}))});
  }
  steps.push_back(check_step(
      facts, {.revision = facts.revision},
      fmt::format("{} does not raise the revision, so clients with caches may miss changes: "
                  "restart {} on all other nodes, and the controllers in pods.",
                  names.program, names.agent)));
  steps.push_back(delete_copies_step(facts, first));
  return steps;
}

}  // namespace

PlanSteps k3s_steps(const PlanFacts& facts) {
  return rancher_steps(facts, {.program = "k3s",
                               .service = "k3s",
                               .agent = "k3s-agent",
                               .variable_prefix = "K3S",
                               .join_port = 6443});
}

PlanSteps rke2_steps(const PlanFacts& facts) {
  return rancher_steps(facts, {.program = "rke2",
                               .service = "rke2-server",
                               .agent = "rke2-agent",
                               .variable_prefix = "RKE2",
                               .join_port = 9345});
}

}  // namespace etcdmon::backup
