// Next steps for members that are down, were never started, cannot reach each other, or join a
// cluster.
#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "alert/rules/rule.hpp"
#include "alert/words/advice/steps.hpp"
#include "base/url.hpp"
#include "distribution/process_name.hpp"
#include "model/peer_finding.hpp"

namespace etcdmon::alert {

using model::Reach;
using model::Verb;

namespace {

constexpr std::string_view kPeerPort = "2380";
constexpr std::string_view kClientPort = "2379";

Members missing_voters_of(const AdviceFacts& facts) {
  return members_that(facts, [](const AdvisedMember& member) {
    return member.voter && !member.runs && member.reach != Reach::kUnstarted &&
           member.state.contact != model::Contact::kUntried;
  });
}

Address peer_address(const AdvisedMember& member) {
  auto address = member.peer_urls.empty() ? Address{} : address_of(member.peer_urls.front());
  if (address.host.empty()) address.host = member.host;
  if (address.port.empty()) address.port = kPeerPort;
  return address;
}

std::string test_port(const Address& address) {
  return fmt::format("nc -vz -w 3 {} {}", shell_word(address.host), shell_word(address.port));
}

std::string test_peer_ports_of(const Members& members) {
  std::string command;
  for (const auto* member : members) {
    // Without a login, /metrics names the members, but not their addresses.
    if (member->peer_urls.empty() && member->host == member->name) continue;
    if (!command.empty()) command += "; ";
    command += test_port(peer_address(*member));
  }
  return command;
}

Address client_address(const AdvisedMember& member) {
  auto address = address_of(member.url);
  if (address.port.empty()) address.port = kClientPort;
  return address;
}

std::string check_published_port(const AdvisedMember& member) {
  return fmt::format(
      "Check the published port or the tunnel at {}, and the path from there to the member.",
      member.url);
}

// Only the monitor cannot reach it.
Step repair_own_path(const AdvisedMember& member, const EtcdAccess& access) {
  const auto address = client_address(member);
  const auto advise = [&](std::string_view how, std::string command) {
    return look_on(access.monitor_host,
                   fmt::format("{} is up: its peers can reach it. {}", member.name, how),
                   std::move(command));
  };
  const bool has_certificates = !access.ca_file.empty() || !access.cert_file.empty();
  if (member.cause == Cause::kTls && !has_certificates) {
    return advise(
        "It requires TLS: give this monitor the certificates with `--cacert`, `--cert` and "
        "`--key`.",
        certificate_command(member.url));
  }
  if (member.cause == Cause::kTls) {
    return advise(
        "The TLS connection fails: check whether its certificate has expired or is for a different "
        "host name, and whether it accepts this monitor's certificate.",
        certificate_command(member.url));
  }
  if (member.cause == Cause::kDns) {
    return advise(
        "This monitor cannot resolve its host name: add a reachable address for the member to this "
        "monitor's endpoints.",
        "getent hosts " + shell_word(address.host));
  }
  if (is_local_host(address.host) && !member.advertises_url) {
    auto step = advise(check_published_port(member), {});
    return own_step(std::move(step.instruction), {{Verb::kCtlEndpointStatus, {}, {member.url}}});
  }
  if (is_local_host(address.host)) {
    return advise(fmt::format("It advertises {}, which only its own machine can use: add a "
                              "reachable address for it to this monitor's endpoints.",
                              member.url),
                  test_port({member.host, address.port}));
  }
  return advise(
      fmt::format("Repair the network between this monitor and {}, and do not restart it.",
                  member.name),
      test_port(address));
}

// It prints its plan and asks before it changes anything. It has the ID, because the replacement
// may have the same name when someone runs it again.
model::Command give_up_command(const AdviceFacts& facts, const AdvisedMember& member) {
  return {facts.run_by->rejoin.empty() ? Verb::kMemberReplace : Verb::kMemberRemove,
          {to_hex(member.id)}};
}

Step replace_member(const AdviceCase& about, const AdvisedMember& member) {
  const auto rejoin = about.facts.run_by->rejoin;
  return own_step(
      fmt::format("Start the host of {}, and do not restart any other member. If the host is "
                  "permanently lost, {}",
                  member.name,
                  !rejoin.empty()
                      ? fmt::format("remove the member with this command. {}", rejoin)
                      : "replace the member with this command, which also prints how to start etcd "
                        "on the new host. If its address is different, add `--peer-urls=URL`."),
      {for_cluster(about, give_up_command(about.facts, member))},
      fmt::format("the member list: {} leaves the cluster", member.name));
}

// etcd refuses a change of members while others are down.
bool can_be_replaced(const AdviceFacts& facts, const AdvisedMember& member) {
  return facts.has_quorum == true && facts.voters > 2 && !member.peer_urls.empty() &&
         member.voter && missing_voters_of(facts).size() == 1 && is_only_cluster(facts);
}

bool is_starting(const AdvisedMember* member) {
  return member->state == model::State::kStarting;
}

Step advise_on_start(const AdviceCase& about, const AdvisedMember& member) {
  const auto* const finding = model::peer_finding_of(about.facts.peer_findings, member.id);
  if (finding != nullptr && finding->waits()) return end_wait(about, *finding);
  return find_cause_on_hosts(
      about, &member,
      member.state.cannot_join
          ? fmt::format("Find out why {} cannot join: often its peers reject its certificate, or "
                        "it cannot reach them. Do not restart any member.",
                        member.name)
          : fmt::format("Wait, and do not restart {}: it is still starting. If that takes long, "
                        "find out what it is waiting for.",
                        member.name));
}

bool hangs(const AdvisedMember* member) {
  return member->reach == Reach::kHung;
}

// A member that hangs has a process, which must end first.
std::string describe_start(const Members& missing) {
  Members hung;
  Members down;
  for (const auto* member : missing) (hangs(member) ? hung : down).push_back(member);
  if (hung.empty())
    return fmt::format("Start {}, and do not restart anything else.", names_of(down));
  const auto who =
      fmt::format("{}, which {} hanging", names_of(hung), hung.size() == 1 ? "is" : "are");
  if (down.empty()) return fmt::format("Restart {}. Do not restart anything else.", who);
  return fmt::format("Start {}. If that is not enough, restart {}.", names_of(down), who);
}

// The host where a member answers clients, if its peer URL names another one although all other
// members use one host for both: it has moved. Empty: it has not.
std::string new_host_of(const AdviceFacts& facts, const AdvisedMember& member) {
  const auto moved = [](const AdvisedMember& one) {
    const auto host = address_of(one.url).host;
    return !is_local_host(host) && !one.peer_urls.empty() && host != peer_address(one).host;
  };
  const auto elsewhere = members_that(facts, moved);
  const bool only_this = elsewhere.size() == 1 && elsewhere.front() == &member;
  return only_this && facts.members.size() > 1 ? address_of(member.url).host : std::string();
}

Step update_peer_url(const AdviceCase& about, const AdvisedMember& member,
                     const std::string& host) {
  const auto& old_url = member.peer_urls.front();
  const auto scheme = split_url(old_url).scheme;
  const auto url = fmt::format("{}://{}:{}", scheme, host_in_url(host), peer_address(member).port);
  const model::Command command{Verb::kCtlMemberUpdate,
                               {to_hex(member.id), model::flag("peer-urls", url)}};
  return own_step(fmt::format("{} has probably moved: it responds at {}, but the other members "
                              "expect it at {}. Give them its new peer URL with this command.",
                              member.name, host, old_url),
                  {for_cluster(about, command)},
                  fmt::format("the member list: the peer URL of {}", member.name));
}

Step show_status(const AdviceCase& about, std::string text) {
  return own_step(std::move(text), {for_cluster(about, as_table(Verb::kCtlEndpointStatus))});
}

}  // namespace

Step start_member(const AdviceCase& about, const AdvisedMember& member) {
  const auto& name = member.name;
  if (is_starting(&member)) return advise_on_start(about, member);
  for (const auto& [subject, fix] : about.facts.endpoint_fixes) {
    if (subject == name) return {.instruction = fix};
  }
  if (member.runs) return repair_own_path(member, about.access);
  if (member.is_undecided) {
    return look_on(about.access.monitor_host,
                   fmt::format("Test the network between this monitor and {}. Do not restart "
                               "anything.",
                               name),
                   test_port(client_address(member)));
  }
  const bool is_replaceable = can_be_replaced(about.facts, member);
  if (member.may_be_lost && is_replaceable) return replace_member(about, member);
  auto text = fmt::format("Start {}, and do not restart anything else.", name);
  switch (member.cause) {
    case Cause::kDns:
      text += " A stopped container loses its DNS name. If etcd is running, check DNS.";
      break;
    case Cause::kTls:
      return look_on(
          about.access.monitor_host,
          fmt::format("The TLS connection to {} fails. Check whether its certificate has "
                      "expired or is for a different host name. Do not restart anything.",
                      name),
          certificate_command(member.url));
    case Cause::kTimeout:
    case Cause::kUnreachable:
      text = fmt::format(
          "Start the host of {} or repair its network, then start etcd there. Do not restart "
          "anything else.",
          name);
      break;
    default:
      break;
  }
  auto step = start_etcd(about.facts, {&member}, std::move(text));
  if (!member.stays_away || !is_replaceable) return if_etcd_does_not_start(about, std::move(step));
  return with_fallback(about, std::move(step), "If the host is permanently lost",
                       give_up_command(about.facts, member));
}

Step or_remove_displaced_voter(const AdviceCase& about, Step step) {
  const auto& facts = about.facts;
  const auto silent = members_that(
      facts, [](const AdvisedMember& each) { return each.voter && !each.state.has_status(); });
  if (facts.has_quorum != true || facts.protects_data() || silent.size() != 1) return step;
  const auto& member = *silent.front();
  const auto is_there = [own = client_address(member)](const AdvisedMember& server) {
    const auto address = client_address(server);
    return address.host == own.host && address.port == own.port;
  };
  if (std::ranges::none_of(facts.clusters, is_there)) return step;
  // The configured endpoints may lead to the other cluster.
  model::Command command{Verb::kMemberRemove, {to_hex(member.id)}};
  for (const auto& each : facts.members)
    if (each.voter && &each != &member) command.endpoints.push_back(each.url);
  step.then = {fmt::format("If the host of {} was given to the other cluster on purpose, this one "
                           "has lost a voter. To remove it",
                           member.name),
               {std::move(command)}};
  return step;
}

Step look_at_hung_member(const AdviceCase& about, const AdvisedMember& member) {
  const auto& facts = about.facts;
  if (is_starting(&member)) return advise_on_start(about, member);
  if (may_be_starting(facts, member)) return find_why_silent(about, &member, member.name);
  if (!facts.run_by->has_shell || (member.runs && facts.cause.member == member.name))
    return find_why_member_fails(about);
  auto step = explain_log(
      facts, member,
      fmt::format("Find out why etcd on {} is hanging: STAT T means that it is stopped, D that it "
                  "is waiting for its disk. Do not restart any other member.{}",
                  member.name, meanwhile(about)));
  step.script.lines.insert(
      0, fmt::format("ps -o pid,stat,wchan:20,etime,cmd -C {}; df -h {}; ",
                     distribution::process_name(*facts.run_by), shell_word(about.access.data_dir)));
  return step;
}

Step test_reads(const AdviceCase& /*about*/, const AdvisedMember& member) {
  return own_step(
      fmt::format("Check which reads fail on {}. If only the second one does, it cannot "
                  "reach the leader.",
                  member.name),
      {{Verb::kCtlGetHealth, {model::flag("consistency", "s")}, {member.url}},
       {Verb::kCtlGetHealth, {}, {member.url}}});
}

Step find_failing_requests(const AdviceCase& about, const AdvisedMember& member) {
  const auto url = member.metrics_url.empty() ? member.url + "/metrics" : member.metrics_url;
  // Otherwise curl or the certificates are only on the monitor's machine.
  const bool runs_there = about.facts.run_by->has_shell && curl_flags(about.access).empty();
  return look_on(runs_there ? member.host : about.access.monitor_host,
                 fmt::format("Check which requests are failing on {}, and why.", member.name),
                 curl(about.access, url) +
                     " | grep grpc_server_handled_total | grep -v -e 'code=\"OK\"' -e ' 0$'");
}

Step find_stopped_clients(const AdviceCase& about) {
  const auto* const voter = about.facts.find_member(&AdvisedMember::runs, true);
  const auto host = voter == nullptr ? std::string() : voter->host;
  if (const auto api_server_log = about.facts.run_by->api_server_log) {
    return look_on(host,
                   "Check why the API servers are exiting. If etcd's certificates were renewed or "
                   "replaced, "
                   "they may need the new ones.",
                   api_server_log(20));
  }
  const auto port = voter == nullptr ? std::string() : address_of(voter->url).port;
  return look_on(
      host,
      "Start the clients that were watching this cluster (in Kubernetes, the API servers), "
      "or restore their access to it. This command shows who is connected.",
      fmt::format("ss -tn state established '( sport = :{} )'", port.empty() ? "2379" : port));
}

// The steps for one member say to leave the others alone, which is right only with a quorum.
std::optional<Step> end_outage(const AdviceCase& about) {
  const auto* const rule = find_rule(about.rule);
  if (about.facts.has_quorum != false || rule == nullptr ||
      (!kinds::kLostMember.has(rule->problem) && rule->problem != ProblemKind::kCutOffMember))
    return std::nullopt;
  const auto is_other = [&about](const AdvisedMember* voter) { return voter->id != about.member; };
  if (std::ranges::none_of(missing_voters_of(about.facts), is_other)) return std::nullopt;
  return start_missing_voters(about);
}

std::optional<Step> bring_back_voters(const AdviceCase& about) {
  auto down = missing_voters_of(about.facts);
  std::erase_if(down,
                [](const AdvisedMember* voter) { return voter->state != model::State::kDown; });
  if (down.empty()) return std::nullopt;
  // A silent host may only have lost its network.
  const bool have_stopped = std::ranges::all_of(
      down, [](const AdvisedMember* voter) { return voter->cause == Cause::kRefused; });
  auto found =
      fmt::format("{} of {} {} {}.", names_of(down), about.facts.cluster,
                  down.size() == 1 ? "is" : "are", have_stopped ? "down" : "not responding");
  // The step for a member that hangs states the observations itself.
  if (std::ranges::none_of(down, hangs)) found += meanwhile(about);
  return after_cause(found, start_missing_voters(about));
}

Step find_why_connections_fail(const AdviceCase& about, const AdvisedMember& member) {
  if (member.new_connection == Cause::kTls) {
    return look_on(about.access.monitor_host,
                   fmt::format("Correct the certificate that the TLS error names. This command "
                               "shows the one that {} presents now. "
                               "Restart members only for a renewed CA, one at a time: etcd reads "
                               "other files without a restart.",
                               member.name),
                   certificate_command(member.url));
  }
  if (member.new_connection == Cause::kDns) {
    return look_on(
        about.access.monitor_host,
        fmt::format("Repair the DNS record of {}, or the resolver of this monitor. Until then, do "
                    "not restart members or clients: they may not be able to connect again.",
                    member.name),
        "getent hosts " + shell_word(client_address(member).host));
  }
  const auto leak =
      fmt::format("If a client leaks connections to {}, restart that client.", member.name);
  const bool may_be_cut_off = !member.advertises_url && !member.state.responds();
  return look_on(member.host,
                 may_be_cut_off ? fmt::format("{} {}", check_published_port(member), leak)
                                : leak + " Otherwise check the firewall.",
                 fill_placeholders(kConnectionsCommand, about));
}

Step find_crash_reason(const AdviceCase& about, const AdvisedMember& member) {
  return find_cause_on_hosts(
      about, &member,
      fmt::format("Find out why etcd on {} keeps exiting.{}", member.name, meanwhile(about)));
}

Step correct_client_url(const AdviceCase& about) {
  const auto* const member = member_in(about);
  if (member != nullptr && member->url.empty()) {
    return look_on(member->host,
                   fmt::format("Add the client URL of {} to this monitor's endpoints. This "
                               "command shows the flags that etcd runs with there.",
                               member->name),
                   "ps -ww -o args -C etcd");
  }
  return own_step(fmt::format("Set `--advertise-client-urls` of {} to an address that clients can "
                              "reach.",
                              member == nullptr ? "the member" : member->name),
                  {for_cluster(about, as_table(Verb::kCtlMemberList))});
}

Step start_missing_voters(const AdviceCase& about) {
  if (auto copy = copy_stopped_members(about)) return *std::move(copy);
  const auto& facts = about.facts;
  // Reads prove only seconds later that a cluster without a leader has lost its quorum.
  if (about.rule == "NoLeader" && facts.has_quorum != false) {
    auto proven = facts;
    proven.has_quorum = false;
    return start_missing_voters(
        {proven, about.access, about.rule, about.subject, about.member, about.revision});
  }
  auto missing = missing_voters_of(facts);
  if (!missing.empty() && std::ranges::all_of(missing, is_starting))
    return advise_on_start(about, *missing.front());
  std::erase_if(missing, is_starting);
  const auto is_unproven = [&facts](const auto* voter) { return may_be_starting(facts, *voter); };
  if (!missing.empty() && std::ranges::all_of(missing, is_unproven))
    return find_why_silent(about, missing.front(), names_of(missing));
  std::erase_if(missing, is_unproven);
  if (missing.empty()) {
    const auto unstarted = members_that(facts, [](const AdvisedMember& member) {
      return member.voter && member.reach == Reach::kUnstarted;
    });
    if (!unstarted.empty()) return start_or_remove_unstarted(about, *unstarted.front());
    if (!facts.cut_links.empty()) return repair_links(about);
    if (facts.has_quorum == false) {
      // A login needs a quorum, so the addresses of the missing members may be unknown.
      const auto is_unasked = [](const AdvisedMember& each) { return each.voter && !each.runs; };
      if (std::ranges::none_of(facts.members, is_unasked)) return test_peer_ports(about);
      return find_cause_on_hosts(about, nullptr, "Start the members that are stopped.");
    }
    if (facts.voters > 0 && facts.voters <= 2) {
      return {.instruction =
                  "Add members when you can: a cluster of three voters survives the loss of one."};
    }
    return show_status(about, "Wait until all members are healthy, and do not restart anything.");
  }
  const auto& first = *missing.front();
  if (missing.size() == 1 && facts.has_quorum != false) {
    const auto one = about.with_member(first.id);
    return hangs(&first) ? look_at_hung_member(one, first) : start_member(one, first);
  }
  auto text = describe_start(missing);
  if (facts.has_quorum == false)
    text += " Do not delete any data, and do not add or remove members.";
  if (std::ranges::all_of(missing, hangs)) return restart_etcd(facts, missing, std::move(text));
  // The restart becomes the next step if it is still needed after this one.
  std::erase_if(missing, hangs);
  return if_etcd_does_not_start(about, start_etcd(facts, missing, std::move(text)));
}

Step promote_learner(const AdviceCase& about) {
  const auto* const member = member_in(about);
  if (member == nullptr || about.facts.has_quorum == false)
    return {.instruction = "Promote the learner when the cluster has quorum, or remove it."};
  if (auto copy = copy_stopped_members(about); copy && !member->runs) return *std::move(copy);
  auto step = own_step(fmt::format("Promote {} with this command.", member->name),
                       {for_cluster(about, {Verb::kCtlMemberPromote, {to_hex(member->id)}})},
                       fmt::format("the member list: {} becomes a voting member", member->name));
  return with_fallback(about, std::move(step), "To remove it instead",
                       {Verb::kMemberRemove, {to_hex(member->id)}});
}

Step repair_links(const AdviceCase& about) {
  const auto& facts = about.facts;
  const auto cut_from = [&facts](const AdvisedMember& member) {
    return members_that(facts, [&](const AdvisedMember& other) {
      return std::ranges::any_of(facts.cut_links, [&](const auto& link) {
        return link == std::pair(member.id, other.id) || link == std::pair(other.id, member.id);
      });
    });
  };
  for (const auto& member : facts.members) {
    const auto host = cut_from(member).empty() ? std::string() : new_host_of(facts, member);
    if (!host.empty()) return update_peer_url(about, member, host);
  }
  // The member with the most cut links, which is on the smaller side. The leader's side works.
  const auto worst = std::ranges::max_element(facts.members, {}, [&](const AdvisedMember& member) {
    const auto cuts = cut_from(member).size();
    return std::tuple(cuts > 0, !member.leader, cuts);
  });
  const auto others = worst == facts.members.end() ? Members{} : cut_from(*worst);
  if (others.empty()) {
    if (facts.cause.kind == model::CauseKind::kNetwork) return find_why_slow(about);
    return show_status(
        about,
        "Wait a minute: the monitor is determining which links are cut. Do not restart anything.");
  }
  const bool uses_tls = !worst->peer_urls.empty() && worst->peer_urls.front().starts_with("https:");
  // A connection needs only small packets. The kernel splits a large ping into full-size ones.
  const auto other = shell_word(peer_address(*others.front()).host);
  return look_on(
      worst->host,
      fmt::format(
          "Repair the network of {}: its {} to {} {} cut. If only the large ping "
          "fails, check the MTU.{} Do not restart anything.",
          worst->name, others.size() > 1 ? "links" : "link", names_of(others),
          others.size() > 1 ? "are" : "is",
          uses_tls ? " If all tests pass, check its log for rejected peer certificates." : ""),
      fmt::format("{0}; ping -c 1 -W 2 {1}; ping -c 1 -W 2 -s 4000 {1}", test_peer_ports_of(others),
                  other));
}

Step test_peer_ports(const AdviceCase& about) {
  const auto voters = members_that(
      about.facts, [](const AdvisedMember& member) { return member.voter && member.runs; });
  return look_on(hosts_of(voters),
                 "Test the peer ports from each of these hosts, then look at the disks. Do not "
                 "restart anything or delete any data.",
                 test_peer_ports_of(voters));
}

Step test_path_to_leader(const AdviceCase& about) {
  const auto* const member = member_in(about);
  const auto leaders = members_that(about.facts, [member](const AdvisedMember& other) {
    return other.leader && &other != member;
  });
  if (member == nullptr || leaders.empty()) return test_peer_ports(about);
  return look_on(
      member->host,
      fmt::format("Test the network between {} and the leader, {}. Do not restart anything.",
                  member->name, leaders.front()->name),
      test_peer_ports_of(leaders));
}

Step start_or_remove_unstarted(const AdviceCase& about, const AdvisedMember& member) {
  const auto id = to_hex(member.id);
  const auto* const finding = model::peer_finding_of(about.facts.peer_findings, member.id);
  if (finding != nullptr && finding->waits()) return end_wait(about, *finding);
  // `member add` takes no name. One of the first members may be missing because it has formed a
  // cluster of its own, with all the data.
  if (member.name != id) {
    return find_cause_on_hosts(
        about, &member,
        fmt::format("Start etcd on {} if it is not running. Do not remove {} before you know why "
                    "it has not joined.",
                    member.host, member.name));
  }
  const auto start =
      fmt::format("Start etcd on {} with the settings that `member add` printed.", member.host);
  if (about.facts.has_quorum == false)
    return find_cause_on_hosts(about, &member,
                               start + " Members cannot be removed without quorum.");
  if (!is_only_cluster(about.facts)) return find_cause_on_hosts(about, &member, start);
  return if_etcd_does_not_start(
      about, own_step(start + " If this member is not wanted, remove it with this command.",
                      {for_cluster(about, {Verb::kCtlMemberRemove, {id}})},
                      fmt::format("the member list: {} leaves the cluster", id)));
}

Step add_members_again(const AdviceCase& about) {
  auto step = make_backup(about);
  step.cause.clear();
  step.instruction =
      "Take a backup now, because there are fewer copies of the data. Do not start the old members "
      "with their old data: they would form a second cluster.";
  return with_fallback(about, std::move(step),
                       "Then, for each new member with an empty data directory",
                       {Verb::kMemberAdd, {"NAME", model::flag("peer-urls", "URL")}});
}

}  // namespace etcdmon::alert
