// Disks and CPU as causes, and the compactions and defragmentations that keep them busy.
#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "alert/cause/searches.hpp"
#include "base/units.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

namespace {

using namespace std::chrono_literals;
using model::CauseKind;
using model::Certainty;
using model::Metric;

// As kSlowSync, for commits.
constexpr double kSlowCommit = 0.1;
// Only some syncs of a member without CPU are delayed.
constexpr double kDelayedSync = 0.02;
// A lack of CPU may make syncs this slow, but does not rule out the disk.
constexpr double kVerySlowSync = 0.3;
// A disk differs from the others if it takes this many times as long.
constexpr double kDiskStandsOut = 5;
// etcd commits at most once after each sync of its log. Only a compaction adds commits: one for
// each 1000 versions of keys that it removes.
constexpr double kManyMoreCommits = 50;
// A leader usually needs more than this many times the CPU of a follower.
constexpr double kLittleCpu = 1.5;
// Seconds. Smaller delays also occur on a host that is only busy.
constexpr double kClearDelay = 0.2;

// Seconds. Longer than an election timeout, and than most clients wait.
constexpr double kPausedSync = 2;
// Seconds. The default election timeout: a member whose syncs take longer drops out.
constexpr double kBlockingSync = 1;

// A single slow sync is no slow disk.
std::optional<double> sync_time(const Measurements& cluster, std::size_t i) {
  const auto& syncs = cluster.recent(i).syncs;
  return syncs && syncs->count >= 3 ? std::optional(syncs->p90) : std::nullopt;
}

std::optional<Highest> slowest_disk(const Measurements& cluster) {
  return cluster.highest(kSlowSync, [&cluster](std::size_t i) { return sync_time(cluster, i); });
}

// Whether applications notice anything. A cause without an effect is none.
bool has_effect(const Measurements& cluster) {
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    const auto& state = cluster.judged(i).state;
    if (cluster.reads_slowly(i) || state == model::State::kSlow ||
        (state == model::State::kFailing && !state.has_status()))
      return true;
  }
  return slowest_disk(cluster).has_value();
}

Diagnosis find_defragmentation(const Measurements& cluster) {
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    if (cluster.judged(i).reach != model::Reach::kDefragmenting &&
        cluster.view(i).values.get(Metric::kDefragInflight).value_or(0) == 0)
      continue;
    const auto name = cluster.name(i);
    return make_cause(
        {CauseKind::kDefragmentation, {name}},
        name + " is defragmenting its database and cannot serve requests until it finishes.",
        {name + " reports a defragmentation in progress"}, Certainty::kCertain);
  }
  return {};
}

// All members compact at the same time.
Diagnosis find_compaction(const Measurements& cluster) {
  const auto added = cluster.highest(kManyMoreCommits, [&cluster](std::size_t i) {
    const auto& recent = cluster.recent(i);
    const double syncs = recent.syncs ? recent.syncs->count : 0;
    return recent.commits ? std::optional(recent.commits->count - syncs) : std::nullopt;
  });
  const auto commit = cluster.highest(kSlowSync, [&cluster](std::size_t i) {
    const auto& commits = cluster.recent(i).commits;
    return commits ? std::optional(commits->p90) : std::nullopt;
  });
  if (!added || !commit || !has_effect(cluster)) return {};
  const auto& deletion = cluster.circumstances().deletion;
  return make_cause(
      {CauseKind::kCompaction},
      "A compaction is removing many old versions of keys, which keeps the disks busy." +
          (deletion.empty() ? "" : ' ' + deletion),
      {fmt::format("{} had {} more commits than WAL fsyncs within a minute",
                   cluster.name(added->member), human_number(added->value)),
       cluster.compare("The p90 commit latency", *commit)});
}

// What etcd measures within its own process. Empty: nothing shows a delay that is not the disk's.
std::string own_delay(const Measurements& cluster, const Highest& answer) {
  const auto& recent = cluster.recent(answer.member);
  const auto sync = sync_time(cluster, answer.member);
  // A slow disk delays most syncs, and by more than it delays anything else.
  if (sync && recent.syncs->p50 >= kSlowSync && sync > answer.value) return {};
  // Such syncs delay the heartbeats too.
  if (sync >= kVerySlowSync) return {};
  if (recent.failed_heartbeats > 0.1) return "It sends its heartbeats late";
  if (sync >= kDelayedSync && sync <= 2 * answer.value)
    return fmt::format("It also measures delays itself: its p90 fsync latency is {}",
                       human_seconds(*sync));
  return {};
}

// A follower with a fast disk measures no delay itself. But its kernel responds at once, which
// rules out the monitor's link, and its peers wait for it too, which rules out a proxy for clients.
// Lost packets would delay only some calls.
std::string delay_for_others(const Measurements& cluster, std::size_t i) {
  // Seconds.
  constexpr double kPromptHandshake = 0.02;
  constexpr double kSlowPeer = 0.02;
  const auto handshake = cluster.handshake(i);
  const auto pulse = cluster.usual_pulse(i);
  if (!handshake || *handshake >= kPromptHandshake || cluster.facts(i).path.losses > 0 ||
      !(pulse >= kSlowPulse) || !(cluster.fastest_link(i) >= kSlowPeer) ||
      sync_time(cluster, i) >= kSlowSync)
    return {};
  return fmt::format("Its host responds within {}, but etcd usually takes {}",
                     human_seconds(*handshake), human_seconds(*pulse));
}

// It has work, but no completed sync rules out the disk.
bool may_wait_for_disk(const Measurements& cluster, std::size_t i) {
  const auto& since = cluster.recent(i).since_last_sync;
  return since.lasted > 0s &&
         (since.proposals_pending_for > 0s || since.sent_bytes < since.received_bytes);
}

// The measurement is the CPU time of a process that is behind with its work. If it got what it
// needs, it would use more than before, and more than its peers.
Diagnosis find_starved_process(const Measurements& cluster) {
  const auto answer =
      cluster.highest(kClearDelay, [&](std::size_t i) { return cluster.view(i).metrics_time_1m; });
  if (!answer || !cluster.slow_answer(answer->member) || !answer->stands_out(kAnswerStandsOut) ||
      !cluster.is_comparable(*answer))
    return {};
  const auto i = answer->member;
  const auto cores = cluster.recent(i).cpu_cores;
  const auto peer = cluster.highest(0, [&](std::size_t other) {
    return other == i ? std::nullopt : cluster.recent(other).cpu_cores;
  });
  if (!cores || !peer || *cores > kLittleCpu * peer->value || !cluster.trends(i).rises.empty())
    return {};
  auto delay = own_delay(cluster, *answer);
  if (delay.empty()) delay = delay_for_others(cluster, i);
  if (delay.empty() || may_wait_for_disk(cluster, i) || cluster.was_silent(i)) return {};
  const auto name = cluster.name(i);
  return make_cause(
      {CauseKind::kCpu, {name}}, name + " is not getting enough CPU.",
      {fmt::format("etcd is behind on {}, but uses only {:.3f} cores there, and {:.3f} on {}", name,
                   *cores, peer->value, cluster.name(peer->member)),
       delay,
       cluster.compare("The response time of /metrics, which does not use the disk,", *answer)},
      likely_if(*cores <= peer->value));
}

// A commit also waits for long reads and snapshots, so it proves less than a sync.
Diagnosis find_slow_commits(const Measurements& cluster) {
  const auto commit = cluster.highest(kSlowCommit, [&cluster](std::size_t i) {
    const auto& commits = cluster.recent(i).commits;
    return commits && commits->count >= 3 ? std::optional(commits->p50) : std::nullopt;
  });
  if (!commit || !commit->stands_out(kDiskStandsOut) || cluster.slow_answer(commit->member))
    return {};
  const auto name = cluster.name(commit->member);
  return make_cause({CauseKind::kDisk, {name}}, fmt::format("The disk of {} is slow.", name),
                    {cluster.compare("The median commit latency", *commit)}, Certainty::kPossible);
}

// A process that is slow at everything also measures slow syncs.
bool is_slow_without_disk(const Measurements& cluster, const Highest& sync) {
  const auto answer = cluster.slow_answer(sync.member);
  if (!answer || sync.value > 2 * *answer) return false;
  const bool are_few_slow = cluster.recent(sync.member).syncs->p50 < kSlowSync;
  const bool is_no_slower = sync.value <= *answer;
  return sync.value < kVerySlowSync ? are_few_slow || is_no_slower : are_few_slow && is_no_slower;
}

// Likely if two of three things confirm it: the other disks are fast, most syncs are slow, and work
// that needs no disk is faster.
Diagnosis find_slow_disks(const Measurements& cluster) {
  const auto sync = slowest_disk(cluster);
  if (!sync) return find_slow_commits(cluster);
  if (is_slow_without_disk(cluster, *sync)) return {};
  std::vector<std::string> slow;
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    if (cluster.judged(i).state.responds() &&
        sync_time(cluster, i) >= std::max(kSlowSync, sync->value / kDiskStandsOut))
      slow.push_back(cluster.name(i));
  }
  std::ranges::sort(slow);
  std::vector<std::string> evidence{cluster.compare("The p90 fsync latency", *sync)};
  if (const double median = cluster.recent(sync->member).syncs->p50; median >= kSlowSync)
    evidence.push_back("The median fsync latency is " + human_seconds(median));
  if (const auto answer = cluster.view(sync->member).metrics_time_1m;
      answer && sync->value > 2 * *answer)
    evidence.push_back("The member's metrics page, which needs no disk, loads in " +
                       human_seconds(*answer));
  const auto confirmations = evidence.size() - 1 + (sync->stands_out(kDiskStandsOut) ? 1 : 0);
  const auto* const text =
      slow.size() == 1 ? "The disk of {} is slow." : "The disks of {} are slow.";
  const std::string culprit(sync->value >= kBlockingSync ? model::culprits::kStall : "");
  auto cause = make_cause({CauseKind::kDisk, slow, culprit},
                          fmt::format(fmt::runtime(text), model::join_names(slow)),
                          std::move(evidence), likely_if(confirmations >= 2));
  if (slow.size() < cluster.size()) cause.member = slow.front();
  return cause;
}

}  // namespace

Diagnosis find_stalled_disks(const Measurements& cluster) {
  std::vector<std::string> names;
  std::vector<std::string> evidence;
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    const auto wait = cluster.disk_wait(i);
    if (wait == DiskWait::kNone) continue;
    const auto& since = cluster.recent(i).since_last_sync;
    names.push_back(cluster.name(i));
    evidence.push_back(fmt::format("{} serves its metrics, but has not completed an fsync for {}",
                                   names.back(), human_duration(since.lasted)));
    evidence.push_back(wait == DiskWait::kPendingWrites
                           ? "Writes have been pending there for " +
                                 human_duration(since.proposals_pending_for)
                           : "Its connections work and it receives raft messages, but it does not "
                             "respond to them");
  }
  if (names.empty()) return {};
  auto cause =
      make_cause({CauseKind::kDisk, names, std::string(model::culprits::kStall)},
                 names.size() == 1 ? fmt::format("The disk of {} has stalled.", names.front())
                                   : "The disks of several members have stalled.",
                 std::move(evidence));
  cause.blocks = true;
  return cause;
}

// A process that was stopped during a sync measures the same, so this is never more than possible.
Diagnosis find_disk_pauses(const Measurements& cluster) {
  std::vector<std::string> names;
  std::vector<std::string> evidence;
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    const auto& syncs = cluster.recent(i).syncs;
    const bool drops_out =
        cluster.assessment().has_verdict(model::Check::kMemberFlapping, cluster.judged(i).id);
    // Without CPU, everything takes about as long as a sync.
    if (!cluster.judged(i).state.is_up() || !syncs ||
        syncs->p99 < (drops_out ? kBlockingSync : kPausedSync) ||
        cluster.slow_answer(i) > syncs->p99 / 2)
      continue;
    names.push_back(cluster.name(i));
    evidence.push_back(cluster.compare("The p99 fsync latency", {i, syncs->p99, {}}));
  }
  if (names.empty()) return {};
  std::ranges::sort(names);
  const auto* const text =
      names.size() == 1 ? "The disk of {} stalls at times." : "The disks of {} stall at times.";
  auto cause = make_cause({CauseKind::kDisk, names, std::string(model::culprits::kStall)},
                          fmt::format(fmt::runtime(text), model::join_names(names)),
                          std::move(evidence), Certainty::kPossible);
  cause.member = names.front();
  return cause;
}

// Status calls are the most frequent requests, so their median is the steadiest. Only reads show
// that a member waits for its peers.
Diagnosis find_slow_member(const Measurements& cluster) {
  const auto slow = [&cluster](std::string_view what, const Highest& time) {
    const auto name = cluster.name(time.member);
    return make_cause({CauseKind::kLatency, {name}}, name + " is responding slowly.",
                      {cluster.compare(what, time)});
  };
  const auto pulse =
      cluster.highest(kSlowPulse, [&cluster](std::size_t i) { return cluster.usual_pulse(i); });
  if (pulse && pulse->stands_out(kAnswerStandsOut) && cluster.is_comparable(*pulse) &&
      (cluster.reads_slowly(pulse->member) ||
       cluster.judged(pulse->member).state == model::State::kSlow))
    return slow("The median time of a Status call", *pulse);
  const auto read = cluster.highest(kClearDelay, [&](std::size_t i) -> std::optional<double> {
    const auto& median = cluster.view(i).read_probe_median_1m_ms;
    if (!median || cluster.judged(i).has_lossy_link) return std::nullopt;
    return *median / 1e3 - std::chrono::duration<double>(cluster.judged(i).distance).count();
  });
  if (!read || !cluster.is_comparable(*read) || !cluster.reads_slowly(read->member)) return {};
  if (read->stands_out(kAnswerStandsOut)) return slow("The median time of a read", *read);
  return make_cause({CauseKind::kLatency}, "Reads are slow.",
                    {cluster.compare("The median time of a read", *read)});
}

// A compaction or defragmentation makes a disk slow, unless the disk was slow before it began.
Diagnosis find_slow_resource(const Measurements& cluster) {
  auto upkeep = most_certain({find_defragmentation(cluster), find_compaction(cluster)});
  auto resource = has_effect(cluster)
                      ? most_certain({find_slow_disks(cluster), find_starved_process(cluster)})
                      : Diagnosis();
  if (!upkeep.is_known()) return resource;
  if (resource.kind == CauseKind::kDisk && cluster.circumstances().had_slow_disk) {
    resource.evidence.push_back({.text = "Meanwhile, " + upkeep.evidence.front().text});
    return resource;
  }
  if (cluster.circumstances().repair_since) upkeep.text += " This monitor is running a repair.";
  return upkeep;
}

}  // namespace etcdmon::alert
