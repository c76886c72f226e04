// alert/words/advice/steps.hpp: next steps that depend on the state of the cluster.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "alert/words/advice/advice.hpp"
#include "alert/words/advice/command.hpp"
#include "alert/words/advice/own_command.hpp"

namespace etcdmon::alert {

/// Shows how busy the disk is and which programs wait for it. `iostat` is often not installed.
inline constexpr std::string_view kDiskCommand = "vmstat 1 5; ps -eo stat,pid,args | grep ^D";
/// Counts the connections of each client.
inline constexpr std::string_view kConnectionsCommand =
    "ss -tn state established '( sport = :{client_port} )' | awk '{print $4}' | sed 's/:[0-9]*$//' "
    "| sort | uniq -c | sort -n | tail";

/// The member that a case concerns; nullptr: none, or it has left the cluster.
const AdvisedMember* member_in(const AdviceCase& about);
/// URLs of the voters that answer; of all voters if none does; the configured endpoints if no
/// member is known.
std::vector<std::string> answering_urls(const AdviceFacts& facts);
/// `command` of this program, with the URLs of members if the configured endpoints will not do.
OwnCommand for_cluster(const AdviceCase& about, std::string command);
/// A step whose command only reads. `command` may be empty.
inline model::Advice look_on(std::string host, std::string text, std::string command) {
  if (command.empty()) return {.text = std::move(text)};
  return {std::move(text), std::move(host), std::move(command), "nothing"};
}
/// `step`, preceded by the sentences of its cause.
inline model::Advice after_cause(const std::string& cause, model::Advice step) {
  step.text.insert(0, cause + ' ');
  step.instruction_at = cause.size() + 1;
  return step;
}
/// A step whose `commands` are those of own_commands().
model::Advice own_step(const AdviceCase& about, std::string text,
                       const std::vector<OwnCommand>& commands,
                       std::string_view touches = "nothing");
/// `step`, followed by a second command of this program. `condition`: "If they are equal".
model::Advice with_fallback(const AdviceCase& about, model::Advice step, std::string_view condition,
                            std::string command);
/// Replaces placeholders such as `{member}`. Other braces, as in `awk '{print $4}'`, stay.
std::string fill_placeholders(std::string_view text, const AdviceCase& about);
/// The client port on the member's own host, which may differ from the published one.
std::string listening_port(const AdvisedMember& member);

// members.cpp: members that are down, were never started, or cannot reach each other.
/// The step that restores quorum, if the case is about one member while other voters are missing.
std::optional<model::Advice> end_outage(const AdviceCase& about);
/// The step for the voters that are down, for a case that does not name them. nullopt: none is.
std::optional<model::Advice> bring_back_voters(const AdviceCase& about);
model::Advice start_member(const AdviceCase& about, const AdvisedMember& member);
model::Advice look_at_hung_member(const AdviceCase& about, const AdvisedMember& member);
model::Advice find_why_connections_fail(const AdviceCase& about, const AdvisedMember& member);
model::Advice find_crash_reason(const AdviceCase& about, const AdvisedMember& member);
model::Advice correct_client_url(const AdviceCase& about);
model::Advice start_missing_voters(const AdviceCase& about);
model::Advice start_or_remove_unstarted(const AdviceCase& about, const AdvisedMember& member);
model::Advice promote_learner(const AdviceCase& about);
model::Advice add_members_again(const AdviceCase& about);
model::Advice repair_links(const AdviceCase& about);
model::Advice test_peer_ports(const AdviceCase& about);
model::Advice test_path_to_leader(const AdviceCase& about);
model::Advice test_reads(const AdviceCase& about, const AdvisedMember& member);
model::Advice find_failing_requests(const AdviceCase& about, const AdvisedMember& member);
model::Advice find_stopped_clients(const AdviceCase& about);

// start_failures.cpp: members that do not come up.
/// `text`, with `check --hosts` as its command. A monitor in a container cannot run that, and shows
/// the log of `member` instead, which may be null.
model::Advice find_cause_on_hosts(const AdviceCase& about, const AdvisedMember* member,
                                  std::string text);
/// `text`, with `check --hosts` as the command that prints how to copy the data of stopped members.
model::Advice copy_data_on_hosts(const AdviceCase& about, std::string text);
/// `step`, which starts etcd, followed by that command.
model::Advice if_etcd_does_not_start(const AdviceCase& about, model::Advice step);
model::Advice end_wait(const AdviceCase& about, const model::PeerFinding& finding);
/// It seems to hang, but the monitor has never seen it serve.
bool may_be_starting(const AdviceFacts& facts, const AdvisedMember& member);
model::Advice find_why_silent(const AdviceCase& about, const AdvisedMember* member,
                              const std::string& names);
/// For one of AdviceFacts::dead_endpoints.
model::Advice revive_endpoint(const AdviceCase& about);
/// False: the cluster that answers may not be the one with the data, so no member may be removed.
bool is_only_cluster(const AdviceFacts& facts);

// causes.cpp: what the diagnosis has found.
/// " Meanwhile, …", with the observations that belong to the case.
std::string meanwhile(const AdviceCase& about);
/// The step for AdviceFacts::cause if that explains the case, whatever its rule advises.
std::optional<model::Advice> end_cause(const AdviceCase& about);
/// The same for AdviceFacts::stated.
std::optional<model::Advice> end_stated_cause(const AdviceCase& about);
/// The step for AdviceFacts::cause. Unless that is confirmed, a voter that is down comes first.
/// Without either, it states the observations.
model::Advice find_why_slow(const AdviceCase& about);
model::Advice find_why_member_fails(const AdviceCase& about);
model::Advice look_at_disk(const AdviceCase& about);
model::Advice find_frozen_watcher(const AdviceCase& about);

// database.cpp: databases that are full, fragmented, damaged or different.
/// While data is at risk, this replaces every step that would start a stopped member.
std::optional<model::Advice> copy_stopped_members(const AdviceCase& about);
/// While data is at risk and a member may still have it, this replaces the steps of the loss and of
/// all rules whose steps would bring back or replace a member.
std::optional<model::Advice> save_last_copy(const AdviceCase& about);
/// `step`, followed by how to accept the loss if the case is about data at risk.
model::Advice or_accept_loss(const AdviceCase& about, model::Advice step);
model::Advice free_space_and_disarm(const AdviceCase& about);
model::Advice free_space(const AdviceCase& about);
/// nullopt: the member must not be restarted now, it has room again, or the monitor repairs the
/// database itself.
std::optional<model::Advice> raise_quota(const AdviceCase& about, const model::Diagnosis& cause);
model::Advice find_corrupt_member(const AdviceCase& about);
model::Advice compact_once(const AdviceCase& about);
model::Advice defragment_member(const AdviceCase& about);
model::Advice save_member_with_other_data(const AdviceCase& about);
model::Advice save_both_leaders(const AdviceCase& about);
model::Advice save_each_cluster(const AdviceCase& about);
model::Advice make_backup(const AdviceCase& about);
model::Advice inspect_prefix(const AdviceCase& about);
/// Keys that are only rewritten need a compaction instead.
model::Advice end_growth(const AdviceCase& about);

// clients.cpp: clients that etcd rejects.
model::Advice find_rejected_client(const AdviceCase& about);

// hosts.cpp: certificates and pages of one machine.
model::Advice renew_certificate(const AdviceCase& about);
model::Advice read_metrics_page(const AdviceCase& about, const AdvisedMember& member);
model::Advice correct_rule(const AdviceCase& about);
model::Advice test_endpoint(const AdviceCase& about);
model::Advice test_monitors_network(const AdviceCase& about);
model::Advice correct_login(const AdviceCase& about);
/// Prints the certificate that a server shows.
std::string certificate_command(std::string_view url);

}  // namespace etcdmon::alert
