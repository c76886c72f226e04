// A member whose data is lost, damaged, or not what the member list expects.
#include <algorithm>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "etcdlog/start/data_fixes.hpp"
#include "etcdlog/start/pattern.hpp"
#include "etcdlog/start/rules.hpp"
#include "etcdlog/start/steps.hpp"

namespace etcdmon::etcdlog {

namespace {

// An empty data directory may only be the wrong one.
StartFinding without_data(const Situation& situation, const Subject& subject) {
  const auto& report = subject.report();
  if (!report.unmounted.empty()) {
    auto finding = finding_for(subject, "volume-not-mounted",
                               fmt::format("The data of {} is on {}, which is not mounted.",
                                           subject.name(), report.unmounted));
    finding.evidence.push_back({fmt::format("/etc/fstab has {}.", report.unmounted)});
    finding.fix.summary = "Mount it. The data there is untouched.";
    add_stop(finding.fix.steps, subject);
    finding.fix.steps.push_back(
        step_for(subject, "Mount the volume.", "mount " + shell_word(report.unmounted)));
    add_start(finding.fix.steps, subject);
    return finding;
  }
  if (report.other_data.size() == 1 && subject.run_by().name == "systemd") {
    const auto& other = report.other_data.front();
    auto finding = finding_for(subject, "wrong-data-dir",
                               fmt::format("{} uses the data directory {}, but its data is in {}.",
                                           subject.name(), report.data, other));
    finding.evidence.push_back(
        {fmt::format("{} has a write-ahead log, and a database with its peer URL.", other)});
    finding.fix =
        change_settings("Use the directory that has the data.", subject, {{"data-dir", other}});
    return finding;
  }
  auto finding =
      finding_for(subject, "data-lost",
                  fmt::format("{} has no data, but the cluster knows it as a member that had some.",
                              subject.name()));
  finding.fix = get_data_back(situation, subject, Remains::kNothing);
  if (!report.wal_dir.empty() && report.db_bytes) {
    finding.fix.summary = fmt::format(
        "If --wal-dir is new and the old log is still in {}/member/wal, remove that setting "
        "instead. {}",
        report.data, finding.fix.summary);
  } else if (report.lacks_volume) {
    finding.evidence.push_back(
        {"Its data directory is not on a persistent volume, so it is lost with each new "
         "container."});
    finding.fix.summary += " Give it a persistent volume, or this will happen again.";
  } else if (report.files == HostReport::Files::kUnknown || !report.other_data.empty()) {
    finding.fix.summary = "If it only has the wrong volume or --data-dir, correct that instead. " +
                          finding.fix.summary;
  }
  return finding;
}

MaybeFinding emptied(const Situation& situation, const Subject& subject) {
  const auto& start = subject.start();
  const bool began_empty = start.had_data == false || start.failed_with("[lastIndex(0)]");
  const auto* const keeper = situation.quorum_for(subject);
  // Bitnami's scripts try to add a member that has no data, although it is still listed.
  const bool is_listed_twice = start.is_bitnami && began_empty && start.has_failed() &&
                               (start.failed_with("new_member_envs") ||
                                (keeper != nullptr && start.failed_with("Error: etcdserver") &&
                                 entry_of(subject, keeper->site().client.members) != nullptr));
  if (start.failed_with("has already been bootstrapped") || is_listed_twice ||
      (began_empty && start.failed_with("is out of range [lastIndex")))
    return without_data(situation, subject);
  return {};
}

// Each start with that option removes the others again, and the forced member may have lagged.
MaybeFinding forced_out(const Situation& situation, const Subject& subject) {
  if (!subject.start().failed_with("permanently removed")) return {};
  const auto* const keeper = situation.quorum_for(subject);
  if (keeper == nullptr || keeper->setting("force-new-cluster") != "true") return {};
  auto finding = finding_for(
      subject, "forced-new-cluster",
      fmt::format("{} was started with --force-new-cluster, which has removed all other members.",
                  keeper->name()));
  finding.fix = change_settings(
      "Remove that setting, restart it, and run this check again. Do not move the data of the "
      "others: they may have newer writes.",
      *keeper, {{"force-new-cluster", ""}});
  return finding;
}

MaybeFinding removed(const Situation& situation, const Subject& subject) {
  const auto& start = subject.start();
  const bool has_unknown_id = start.is_bitnami && (start.failed_with("member not found") ||
                                                   start.failed_with("bad member ID arg"));
  if (!start.failed_with("permanently removed") && !has_unknown_id) return {};
  auto finding = finding_for(
      subject, "removed",
      has_unknown_id
          ? fmt::format("The cluster does not know the ID in the file member_id of {}. Usually, "
                        "the preStop hook of "
                        "Bitnami's chart has removed the member.",
                        subject.name())
          : fmt::format("{} was removed from the cluster, and still starts with its old ID.",
                        subject.name()));
  finding.fix = get_data_back(situation, subject, Remains::kNothing);
  if (has_unknown_id) {
    finding.fix.summary += " To prevent this, set removeMemberOnContainerTermination=false.";
    return finding;
  }
  finding.fix.summary += " If it was removed on purpose, leave it stopped instead.";
  return finding;
}

MaybeFinding damaged(const Situation& situation, const Subject& subject) {
  const auto& start = subject.start();
  const auto* const message = start.failure_message;
  const auto is_named = [message](std::string_view name) {
    return message != nullptr && message->name() == name;
  };
  // Only some errors name the log. Others are those of its records, which are read before the ids.
  const bool has_bad_record =
      start.had_data == true && start.member.none() && !start.failed_with("unmarshal") &&
      (start.failed_with("proto: ") || start.failed_with("unexpected EOF") ||
       start.failed_with("unexpected block type"));
  const bool has_bad_wal = has_bad_record || is_named("walpb: crc mismatch") ||
                           start.failed_with("wal: ") || start.failed_with("failed to open WAL") ||
                           start.failed_with("failed to read WAL");
  const bool is_old = start.failed_with("is out of range [lastIndex");
  const bool has_bad_db =
      message != nullptr && message->kind == model::CauseKind::kData &&
      (!is_named("failed to open database") || start.failed_with("invalid database") ||
       start.failed_with("checksum error") || start.failed_with("file size too small"));
  if (!has_bad_wal && !is_old && !has_bad_db) return {};
  auto finding =
      is_old ? finding_for(subject, "data-rolled-back",
                           fmt::format("The data of {} is older than what it had confirmed, as "
                                       "after the rollback of a machine or a disk.",
                                       subject.name()))
      : has_bad_wal
          ? finding_for(subject, "wal-damaged",
                        fmt::format("The write-ahead log of {} is damaged.", subject.name()))
          : finding_for(
                subject, "database-damaged",
                fmt::format("The database of {} is damaged, or does not fit its write-ahead log.",
                            subject.name()));
  // A database that merely lags behind a raft snapshot still holds its keys.
  const bool is_readable = has_bad_wal || is_old || start.failed_with("snapshot file");
  finding.fix =
      get_data_back(situation, subject, is_readable ? Remains::kDatabase : Remains::kNothing);
  return finding;
}

// etcd prints the list that it got from the cluster.
std::vector<model::MemberEntry> members_in_failure(std::string_view failure) {
  static const Pattern kMember(
      R"(ID:([0-9a-f]+) RaftAttributes:\{PeerURLs:\[([^ ]+)\][^}]*\} Attributes:\{Name:(\S*) ClientURLs:\[([^ ]*)(?: |\]\})(.*))");
  std::vector<model::MemberEntry> members;
  std::string rest(failure);
  std::string id, peer, name, client;
  for (std::string next; kMember.find(rest, id, peer, name, client, next); rest = next) {
    members.push_back({MemberId{parse_hex(id).value_or(0)}, name, {peer}, {}});
    if (!client.empty()) members.back().client_urls = {client};
  }
  return members;
}

// From logs alone. Adding a member loses nothing, so it needs no further proof.
Fix add_from_log(const Situation& situation, const Subject& subject,
                 const std::vector<model::MemberEntry>& members) {
  std::vector<std::string> endpoints;
  for (const auto& entry : members)
    if (!entry.client_urls.empty()) endpoints.push_back(entry.client_urls.front());
  const auto add = fmt::format("member add {} --peer-urls={}", shell_word(subject.name()),
                               shell_word(subject.peer_url()));
  return {"Add the member before you start it.",
          {{.text = "Add it, with your certificates if the cluster needs them. The command says "
                    "when to start etcd.",
            .command = situation.own_command(add, endpoints)}}};
}

MaybeFinding not_as_listed(const Situation& situation, const Subject& subject) {
  if (!subject.start().failed_with("error validating peerURLs") ||
      subject.start().failed_with("no such host"))
    return {};
  const auto* const keeper = situation.quorum_for(subject);
  const auto members = keeper != nullptr ? keeper->site().client.members
                                         : members_in_failure(subject.start().failure);
  if (members.empty()) return {};
  const auto* const entry = entry_of(subject, members);
  if (entry != nullptr && !entry->client_urls.empty()) return without_data(situation, subject);

  const auto own_list = subject.initial_cluster();
  const auto stray = std::ranges::find_if(members, [&](const model::MemberEntry& each) {
    return each.name.empty() && !each.peer_urls.empty() &&
           std::ranges::count(own_list, each.peer_urls.front(), &ListedPeer::url) == 0;
  });
  if (entry == nullptr && stray != members.end() && members.size() == own_list.size()) {
    auto finding =
        finding_for(subject, "added-with-other-url",
                    fmt::format("{} has the peer URL {}, but was added with {}.", subject.name(),
                                subject.peer_url(), stray->peer_urls.front()));
    finding.fix = change_host("Correct the member list. Do not add the member again.", subject,
                              {.text = "Write the right peer URL into the member list.",
                               .command = situation.own_command(
                                   fmt::format("ctl member update {} --peer-urls={}",
                                               to_hex(stray->id), shell_word(subject.peer_url())),
                                   keeper)});
    return finding;
  }
  auto finding =
      entry == nullptr
          ? finding_for(subject, "not-added",
                        fmt::format("{} has not been added to the cluster.", subject.name()))
          : finding_for(
                subject, "list-differs",
                fmt::format("The --initial-cluster of {} differs from the cluster's member list.",
                            subject.name()));
  PeerList listed;
  for (const auto& each : members)
    for (const auto& url : each.peer_urls)
      listed.push_back({&each == entry ? subject.name() : each.name, url});
  finding.evidence.push_back({fmt::format("The cluster has {}.", to_text(listed))});
  finding.fix = keeper != nullptr  ? join_cluster(situation, {&subject}, *keeper)
                : entry == nullptr ? add_from_log(situation, subject, members)
                                   : change_settings("Use the cluster's list.", subject,
                                                     {{"initial-cluster", to_text(listed)}});
  return finding;
}

StartFinding missing_pod(const Subject& subject) {
  const bool is_ordered = subject.report().policy == "OrderedReady";
  if (subject.run_by().name == "docker" || !is_ordered) {
    auto finding =
        finding_for(subject, "stopped", fmt::format("{} has no container.", subject.name()));
    finding.evidence.push_back({fmt::format("{} was not found.", subject.site().host)});
    finding.fix.summary =
        "Create it, or remove the member from the cluster if it is no longer wanted.";
    if (subject.run_by().name == "docker")
      add_start(finding.fix.steps, subject);
    else
      finding.fix.steps.push_back({.text = "Scale the StatefulSet so that it has this pod."});
    return finding;
  }
  StartFinding finding{"pods-start-in-order",
                       {subject.name()},
                       "The StatefulSet has not created all pods: it waits until the earlier ones "
                       "are ready, or has too few replicas."};
  finding.evidence.push_back({fmt::format(
      "There is no pod for {}, and podManagementPolicy is OrderedReady.", subject.name())});
  finding.fix = {"A member is ready only with a quorum, so all pods must start at the same time.",
                 {{.text = "Set podManagementPolicy to Parallel, and replicas to the number of "
                           "members. The policy cannot "
                           "be edited: remove the StatefulSet with --cascade=orphan, which keeps "
                           "its pods and volumes, "
                           "and apply it again."}}};
  return finding;
}

}  // namespace

MaybeFinding find_data_cause(const Situation& situation, const Subject& subject) {
  for (const auto rule : {&forced_out, &removed, &emptied, &not_as_listed, &damaged})
    if (auto finding = rule(situation, subject)) return finding;
  return {};
}

// A start without data would create a cluster of its own, unless the others expect just that.
MaybeFinding find_idle_cause(const Situation& situation, const Subject& subject) {
  const auto& report = subject.report();
  if (!situation.was_asked() || subject.progress() != Progress::kDown ||
      subject.start().has_failed())
    return {};
  if (report.state == HostReport::State::kMissing) return missing_pod(subject);
  if (report.state == HostReport::State::kUnknown && report.starts.empty()) return {};
  if (const auto* const keeper = situation.quorum_for(subject)) {
    const auto* const entry = entry_of(subject, keeper->site().client.members);
    const bool is_empty =
        subject.has_data() == false && report.files != HostReport::Files::kUnknown;
    if (is_empty && entry != nullptr && !entry->client_urls.empty())
      return without_data(situation, subject);
    if (entry == nullptr || (is_empty && entry->name.empty())) {
      auto finding =
          entry == nullptr
              ? finding_for(subject, "not-added",
                            fmt::format("{} is stopped, and is not a member of the cluster.",
                                        subject.name()))
              : finding_for(subject, "stopped",
                            fmt::format("{} was added, but has not been started.", subject.name()));
      finding.evidence.push_back(
          {fmt::format("The member list of {} has {} for it.", keeper->name(),
                       entry == nullptr ? "no entry" : "an entry without a name")});
      finding.fix = join_cluster(situation, {&subject}, *keeper);
      return finding;
    }
  }
  const bool is_new = report.starts.empty() && subject.has_data() == false;
  auto finding = finding_for(
      subject, "stopped",
      fmt::format("{} {}.", subject.name(), is_new ? "has not been started" : "is stopped"));
  const auto ending = subject.start().ending;
  finding.evidence.push_back(
      {is_new                         ? "It has no process, no log and no data."
       : ending == Ending::kRequested ? "It was stopped with systemctl, and logged no failure."
       : ending == Ending::kSignal    ? "It was ended by a signal, and logged no failure."
       : report.starts.empty()        ? "It has no process. Its log is empty or was not read."
                                      : "It has no process, and logged no failure."});
  finding.fix.summary = "Start it. If it stops again, run this check again.";
  // The cluster may lack a quorum just because this member was added.
  for (const auto& other : situation.subjects()) {
    const auto& members = other.site().client.members.empty() ? other.site().peer.members
                                                              : other.site().client.members;
    const auto* const entry = entry_of(subject, members);
    if (&other != &subject && entry != nullptr && entry->name.empty() &&
        subject.has_data() == false) {
      finding.fix = join_cluster(situation, {&subject}, other);
      return finding;
    }
  }
  add_start(finding.fix.steps, subject);
  return finding;
}

}  // namespace etcdmon::etcdlog
