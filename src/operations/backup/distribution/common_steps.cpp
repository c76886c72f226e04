#include "backup/distribution/common_steps.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/etcd_release.hpp"
#include "model/restore_token.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::backup {

namespace {

std::string initial_cluster(const PlanFacts& facts) {
  std::vector<std::string> members;
  for (const auto& member : facts.voters)
    for (const auto& url : member.peer_urls) members.push_back(member.name + "=" + url);
  return fmt::format("{}", fmt::join(members, ","));
}

std::uint64_t applied_bump(const PlanFacts& facts) {
  return can_raise_revision(facts.etcd_version) ? facts.bump : 0;
}

std::optional<ClusterId> cluster_id_of(const PlanFacts& facts) {
  std::vector<MemberId> member_ids;
  for (const auto& member : facts.voters) {
    const auto id = restored_id(facts, member);
    if (!id) return std::nullopt;
    member_ids.push_back(*id);
  }
  return model::initial_cluster_id(member_ids);
}

}  // namespace

std::optional<MemberId> restored_id(const PlanFacts& facts, const model::MemberEntry& member) {
  return model::initial_member_id(member, facts.token);
}

// Peers may have a network of their own, which this machine does not reach.
std::string host_of(const model::MemberEntry& member) {
  for (const auto* const urls : {&member.client_urls, &member.peer_urls}) {
    for (const auto& url : *urls) {
      const auto endpoint = net::parse_endpoint(url);
      if (endpoint && !net::is_loopback(endpoint->host)) return endpoint->host;
    }
  }
  const auto peer = net::parse_endpoint(member.peer_urls.front());
  return peer ? peer->host : member.name;
}

std::string copy_of(const PlanFacts& facts) {
  const auto path = "/var/tmp/" + facts.backup;
  // The plan deletes the copy, and the host may be the machine that has the original.
  return path == facts.snapshot && facts.download.empty() ? path + ".copy" : path;
}

std::vector<std::string> concatenated(std::initializer_list<std::vector<std::string>> parts) {
  std::vector<std::string> lines;
  for (const auto& part : parts) lines.insert(lines.end(), part.begin(), part.end());
  return lines;
}

std::vector<PlanCommands> on_each(std::span<const model::MemberEntry> members,
                                  const LinesOfMember& lines) {
  std::vector<PlanCommands> commands;
  for (const auto& member : members)
    commands.push_back({member.name, host_of(member), lines(member)});
  return commands;
}

std::string require(std::string_view condition, std::string_view message) {
  return fmt::format("{} || {{ echo {} >&2; false; }}", condition, shell_word(message));
}

std::string require_program(std::string_view program, std::string_view source) {
  return require(fmt::format("command -v {} >/dev/null", program),
                 fmt::format("Install {} from {}.", program, source));
}

std::string check_hash(const PlanFacts& facts, const std::string& file) {
  if (facts.sha256.empty()) return "test -s " + shell_word(file);
  return fmt::format("echo {} | sha256sum --check", shell_word(facts.sha256 + "  " + file));
}

Result<void> require_main_etcd(const PlanFacts& facts, std::string_view distribution) {
  if (facts.is_main_etcd == true) return {};
  const auto why =
      facts.is_main_etcd
          ? std::string(
                "has no Kubernetes namespaces. If it is from a separate etcd, for example for "
                "events, use --distribution=systemd")
          : fmt::format(
                "may be from a separate etcd, for example for events: its record does not "
                "say. Fetch it, and pass the path of the file instead of its name: {}",
                facts.download);
  return Error{ErrorCode::kFailedPrecondition,
               fmt::format("the {} procedure replaces the main Kubernetes etcd, but {} {}",
                           distribution, facts.backup, why)};
}

PlanStep inspection_step(std::vector<PlanCommands> commands) {
  return {.title = "Inspect the installation of every member",
          .why =
              "This finds etcd's data directory, WAL directory and user, and records them for the "
              "other steps.",
          .commands = std::move(commands),
          .is_inspection = true};
}

PlanStep copy_step(const PlanFacts& facts, std::span<const model::MemberEntry> members) {
  PlanStep step{.title = "Copy the backup to every member"};
  if (members.size() == 1) {
    step.title = "Copy the backup to " + members.front().name;
  } else {
    step.why = "All members must be restored from the same file.";
  }
  PlanCommands copies;
  if (!facts.download.empty()) copies.lines.push_back(facts.download);
  for (const auto& member : members)
    copies.uploads.push_back(
        {.from = facts.snapshot, .host = host_of(member), .to = copy_of(facts)});
  step.commands.push_back(std::move(copies));
  return step;
}

std::string about_revision(const PlanFacts& facts, const std::string& program) {
  if (facts.rehearsal != nullptr) {
    return applied_bump(facts) > 0 ? "The revision is raised, as in a real restore."
                                   : "The revision is that of the backup.";
  }
  const auto revision = expected_after_prepare(facts).revision;
  if (facts.bump > 0 && !can_raise_revision(facts.etcd_version)) {
    return fmt::format(
        "{0} {1} cannot raise the revision. Clients with caches, such as Kubernetes' controllers "
        "and kubelets, may miss changes: restart them all after the restore. Or use {0} {2} or "
        "newer, and add --bump-revision={3} --mark-compacted.",
        program, facts.etcd_version, is_before(facts.etcd_version, 5) ? "3.4.27" : "3.5.10",
        facts.bump);
  }
  if (facts.bump >= facts.safe_bump) {
    return "--bump-revision raises the revision above any that a client has seen, so that clients "
           "with caches reload all data. To restore again later, print a new plan.";
  }
  const auto known = facts.last_revision > revision
                         ? fmt::format(", but clients may have seen {}", facts.last_revision)
                         : std::string(", and clients may have seen a higher one");
  if (facts.has_login) return fmt::format("The new revision is {}{}.", revision, known);
  const auto raise =
      can_raise_revision(facts.etcd_version)
          ? fmt::format(", or print the plan with --bump-revision={}", facts.safe_bump)
          : std::string();
  return fmt::format("The new revision is {}{}. Restart clients that watch or cache keys{}.",
                     revision, known, raise);
}

// A simple token contains the raft index of its login. etcd holds a request until it has reached
// that index, and a restore begins the raft log anew.
std::string about_clients(const PlanFacts& facts) {
  if (facts.has_login) {
    return "Restart every client of etcd. One that is still logged in can wait for answers "
           "forever, without an error.";
  }
  if (applied_bump(facts) > 0 && facts.bump >= facts.safe_bump) {
    return "Check that the clients of etcd work, and restart those that do not. The raised "
           "revision makes them reload their data, but their newer leases and locks are gone.";
  }
  return "Restart the clients of etcd that watch or cache keys, or hold locks. They do not notice "
         "that the data was replaced.";
}

std::string restore_command(const PlanFacts& facts, const std::string& program,
                            const model::MemberEntry& member, const std::string& file,
                            const std::string& directory) {
  const auto bump = applied_bump(facts) > 0
                        ? fmt::format(" --bump-revision={} --mark-compacted", facts.bump)
                        : std::string();
  // Its log is of interest only if it fails.
  return fmt::format(
      "log=$({}{} snapshot restore {} --name={} --data-dir={} --initial-cluster={} "
      "--initial-cluster-token={} --initial-advertise-peer-urls={}{}{} 2>&1) || "
      R"({{ printf '%s\n' "$log" >&2; false; }})",
      program == "etcdctl" ? "ETCDCTL_API=3 " : "", program, shell_word(file),
      shell_word(member.name), directory, shell_word(initial_cluster(facts)),
      shell_word(facts.token), shell_word(fmt::format("{}", fmt::join(member.peer_urls, ","))),
      facts.has_checksum ? "" : " --skip-hash-check", bump);
}

std::string require_release(const PlanFacts& facts, const std::string& program) {
  const auto release = model::parse_release(facts.etcd_version);
  const auto minors = release && facts.is_release_known
                          ? fmt::format("({}|{})", release->minor, release->minor + 1)
                          : std::string();
  return require(
      fmt::format("ETCDCTL_API=3 {} version | grep -E ' version: 3[.]{}'", program, minors),
      fmt::format("Install {} from etcd {}.", program, facts.etcd_version));
}

std::string wait_until(std::string_view condition, int seconds) {
  return fmt::format(
      "(end=$(($(date +%s) + {})); until {}; do [ \"$(date +%s)\" -lt $end ] || exit 1; sleep 1; "
      "done)",
      seconds, condition);
}

Expected expected_after_prepare(const PlanFacts& facts) {
  const auto bump = static_cast<std::int64_t>(applied_bump(facts));
  return {.revision = std::max(facts.revision, bump > 0 ? facts.newest_entry + bump : 0),
          .cluster_id = cluster_id_of(facts)};
}

PlanStep check_step(const PlanFacts& facts, const Expected& expected, const std::string& why) {
  auto command = fmt::format("etcd-monitor check restore{} --revision={} --keys={}",
                             facts.check_flags, expected.revision, facts.keys);
  if (!facts.new_endpoints.empty())
    command += " --new-endpoints=" + shell_word(facts.new_endpoints);
  if (facts.spares_old_hosts) command += " --only-endpoints";
  if (expected.cluster_id) command += " --cluster-id=" + to_hex(*expected.cluster_id);
  command += fmt::format(" --snapshot={} --disarm", shell_word(facts.snapshot));
  PlanStep step{.phase = Phase::kVerify,
                .title = facts.spares_old_hosts ? "Check the new cluster"
                                                : "Check the new cluster, then restart its clients",
                .why =
                    "The check waits for all members, compares their data with the backup, and "
                    "disarms the alarms that came with it.",
                .commands = {{.lines = {std::move(command)}}}};
  if (!why.empty()) step.why += " " + why;
  if (!facts.learners.empty()) {
    step.why += fmt::format(" {} {}: add {} to the cluster again.", fmt::join(facts.learners, ", "),
                            facts.learners.size() == 1 ? "was a learner" : "were learners",
                            facts.learners.size() == 1 ? "it" : "them");
  }
  return step;
}

PlanStep delete_copies_step(const PlanFacts& facts, std::span<const model::MemberEntry> members) {
  return {.phase = Phase::kCleanUp,
          .title = "Delete the copies of the backup",
          .why = "They contain all of the cluster's data.",
          .commands = on_each(members, [&facts](const model::MemberEntry&) {
            return std::vector{fmt::format("rm -f {}", shell_word(copy_of(facts)))};
          })};
}

PlanStep check_rollback_step(const PlanFacts& facts) {
  // The configured endpoints are not those of the new hosts.
  if (facts.spares_old_hosts && facts.run_by->containers == nullptr)
    return {.phase = Phase::kVerify,
            .title = "Check the hosts yourself",
            .why = "They have their own data again, which the plan does not know."};
  const auto check = "etcd-monitor check" + facts.check_flags;
  return {
      .phase = Phase::kVerify,
      .title = "Check the cluster, then restart its clients",
      .why = "Clients that watch or cache keys may have seen the restored data.",
      .commands = {{.lines = {wait_until(check + " >/dev/null 2>&1", 300) + " || true", check}}}};
}

// etcd's changelogs name these releases.
bool can_raise_revision(const std::string& etcd_version) {
  const auto release = model::parse_release(etcd_version);
  if (!release || release->minor > 5) return true;
  return release->patch >= (release->minor == 5 ? 10 : 27) && release->minor >= 4;
}

bool is_before(const std::string& etcd_version, int minor) {
  const auto release = model::parse_release(etcd_version);
  return release && *release < model::Release{3, minor};
}

}  // namespace etcdmon::backup
