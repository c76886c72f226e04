// alert/words/advice/steps.hpp: next steps that depend on the state of the cluster.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "alert/words/advice/advice.hpp"
#include "alert/words/advice/host_commands.hpp"
#include "alert/words/command/own_command.hpp"

namespace etcdmon::alert {

/// The member that a case concerns; nullptr: none, or it has left the cluster.
const AdvisedMember* member_in(const AdviceCase& about);
/// URLs of the voters that answer; of all voters if none does; the configured endpoints if no
/// member is known.
std::vector<std::string> answering_urls(const AdviceFacts& facts);
/// The command with the URLs of members if the configured endpoints will not do, and with the name
/// of the cluster if it asks the monitor.
model::Command for_cluster(const AdviceCase& about, model::Command command);
/// A step whose script only reads. `lines` may be empty.
Step look_on(std::vector<std::string> hosts, std::string text, std::string lines);
/// `host` may be empty.
Step look_on(std::string_view host, std::string text, std::string lines);
/// `step`, for this reason. A reason that it has becomes part of its instruction.
Step after_cause(std::string cause, Step step);
inline Step own_step(std::string text, std::vector<model::Command> commands,
                     std::string_view touches = "nothing") {
  return {.instruction = std::move(text),
          .commands = std::move(commands),
          .touches = std::string(touches)};
}
/// `step`, followed by a second command of this program. `condition`: "If they are equal".
Step with_fallback(const AdviceCase& about, Step step, std::string condition,
                   model::Command command);
/// Replaces placeholders such as `{member}`. Other braces, as in `awk '{print $4}'`, stay.
std::string fill_placeholders(std::string_view text, const AdviceCase& about);
/// The client port on the member's own host, which may differ from the published one.
std::string listening_port(const AdvisedMember& member);

// members.cpp: members that are down, were never started, or cannot reach each other.
/// The step that restores quorum, if the case is about one member while other voters are missing.
std::optional<Step> end_outage(const AdviceCase& about);
/// The step for the voters that are down, for a case that does not name them. nullopt: none is.
std::optional<Step> bring_back_voters(const AdviceCase& about);
Step start_member(const AdviceCase& about, const AdvisedMember& member);
Step look_at_hung_member(const AdviceCase& about, const AdvisedMember& member);
Step find_why_connections_fail(const AdviceCase& about, const AdvisedMember& member);
Step find_crash_reason(const AdviceCase& about, const AdvisedMember& member);
Step correct_client_url(const AdviceCase& about);
Step start_missing_voters(const AdviceCase& about);
Step start_or_remove_unstarted(const AdviceCase& about, const AdvisedMember& member);
Step promote_learner(const AdviceCase& about);
Step add_members_again(const AdviceCase& about);
Step repair_links(const AdviceCase& about);
Step test_peer_ports(const AdviceCase& about);
Step test_path_to_leader(const AdviceCase& about);
Step test_reads(const AdviceCase& about, const AdvisedMember& member);
Step find_failing_requests(const AdviceCase& about, const AdvisedMember& member);
Step find_stopped_clients(const AdviceCase& about);

// start_failures.cpp: members that do not come up.
/// `text`, with `check --hosts` as its command. A monitor in a container cannot run that, and shows
/// the log of `member` instead, which may be null.
Step find_cause_on_hosts(const AdviceCase& about, const AdvisedMember* member, std::string text);
/// `text`, with `check --hosts` as the command that prints how to copy the data of stopped members.
Step copy_data_on_hosts(const AdviceCase& about, std::string text);
/// `step`, which starts etcd, followed by that command.
Step if_etcd_does_not_start(const AdviceCase& about, Step step);
Step end_wait(const AdviceCase& about, const model::PeerFinding& finding);
/// It seems to hang, but the monitor has never seen it serve.
bool may_be_starting(const AdviceFacts& facts, const AdvisedMember& member);
Step find_why_silent(const AdviceCase& about, const AdvisedMember* member,
                     const std::string& names);
/// For one of AdviceFacts::dead_endpoints.
Step revive_endpoint(const AdviceCase& about);
/// False: the cluster that answers may not be the one with the data, so no member may be removed.
bool is_only_cluster(const AdviceFacts& facts);

// causes.cpp: what the diagnosis has found.
/// " Meanwhile, …", with the observations that belong to the case.
std::string meanwhile(const AdviceCase& about);
/// The step for AdviceFacts::cause if that explains the case, whatever its rule advises.
std::optional<Step> end_cause(const AdviceCase& about);
/// The same for AdviceFacts::stated.
std::optional<Step> end_stated_cause(const AdviceCase& about);
/// The step for AdviceFacts::cause. Unless that is confirmed, a voter that is down comes first.
/// Without either, it states the observations.
Step find_why_slow(const AdviceCase& about);
Step find_why_member_fails(const AdviceCase& about);
Step look_at_disk(const AdviceCase& about);
Step find_frozen_watcher(const AdviceCase& about);

// database.cpp: databases that are full, fragmented, damaged or different.
/// While data is at risk, this replaces every step that would start a stopped member.
std::optional<Step> copy_stopped_members(const AdviceCase& about);
/// While data is at risk and a member may still have it, this replaces the steps of the loss and of
/// all rules whose steps would bring back or replace a member.
std::optional<Step> save_last_copy(const AdviceCase& about);
/// `step`, followed by how to accept the loss if the case is about data at risk.
Step or_accept_loss(const AdviceCase& about, Step step);
Step free_space_and_disarm(const AdviceCase& about);
Step free_space(const AdviceCase& about);
/// nullopt: the member must not be restarted now, it has room again, or the monitor repairs the
/// database itself.
std::optional<Step> raise_quota(const AdviceCase& about, const model::Diagnosis& cause);
Step find_corrupt_member(const AdviceCase& about);
Step compact_once(const AdviceCase& about);
Step defragment_member(const AdviceCase& about);
Step save_member_with_other_data(const AdviceCase& about);
Step save_both_leaders(const AdviceCase& about);
/// If another cluster answers at the address of one voter, adds how to remove that voter.
Step or_remove_displaced_voter(const AdviceCase& about, Step step);
Step save_each_cluster(const AdviceCase& about);
Step make_backup(const AdviceCase& about);
Step inspect_prefix(const AdviceCase& about);
/// Keys that are only rewritten need a compaction instead.
Step end_growth(const AdviceCase& about);
Step recover_data(const AdviceCase& about);
Step restart_clients(const AdviceCase& about);

// clients.cpp: clients that etcd rejects.
Step find_rejected_client(const AdviceCase& about);

// hosts.cpp: certificates and pages of one machine.
Step renew_certificate(const AdviceCase& about);
Step read_metrics_page(const AdviceCase& about, const AdvisedMember& member);
Step correct_rule(const AdviceCase& about);
Step test_endpoint(const AdviceCase& about);
Step test_monitors_network(const AdviceCase& about);
Step correct_login(const AdviceCase& about);
/// Prints the certificate that a server shows.
std::string certificate_command(std::string_view url);

}  // namespace etcdmon::alert
