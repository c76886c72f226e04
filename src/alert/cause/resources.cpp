// Disks and CPU as causes, and the work that keeps them busy.
#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "alert/cause/candidates.hpp"
#include "base/units.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

namespace {

using namespace std::chrono_literals;
using model::CauseKind;
using model::Certainty;
using model::Indicator;
using model::Metric;

// Seconds in which nine of ten syncs or commits end, beyond which they are slow.
constexpr double kSlowSync = 0.05;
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
// Bytes per second, and bytes of an average read. etcd reads, copies and encodes an answer at once.
constexpr double kMuchSent = 1e6;
constexpr double kLargeRead = 1e5;
constexpr double kMuchWritten = 5e6;
// A leader usually needs more than this many times the CPU of a follower.
constexpr double kLittleCpu = 1.5;
// Seconds. Smaller delays also occur on a host that is only busy.
constexpr double kClearDelay = 0.2;
// Seconds of the median Status call.
constexpr double kSlowPulse = 0.05;

// Seconds. Longer than an election timeout, and than most clients wait.
constexpr double kPausedSync = 2;
constexpr auto kStalledSync = 5s;
// Seconds. The default election timeout: a member whose syncs take longer drops out.
constexpr double kBlockingSync = 1;
// A stall is measured from the first page after its beginning to the last one.
constexpr auto kNoticedSync = 30s;
// Longer than an election timeout, after which a member without its peers knows no leader.
constexpr auto kStalledWithoutMessages = 15s;

std::string bytes_text(double bytes) {
  return human_bytes(static_cast<std::uint64_t>(bytes));
}

// A single slow sync is no slow disk.
std::optional<double> sync_time(const Patient& patient, std::size_t i) {
  const auto& syncs = patient.recent(i).syncs;
  return syncs && syncs->count >= 3 ? std::optional(syncs->p90) : std::nullopt;
}

std::optional<Highest> slowest_disk(const Patient& patient) {
  return patient.highest(kSlowSync, [&patient](std::size_t i) { return sync_time(patient, i); });
}

// Whether applications notice anything. A cause without an effect is none.
bool has_effect(const Patient& patient) {
  for (std::size_t i = 0; i < patient.size(); ++i) {
    const auto& state = patient.judged(i).state;
    if (patient.reads_slowly(i) || state == model::State::kSlow ||
        (state == model::State::kFailing && !state.has_status()))
      return true;
  }
  return slowest_disk(patient).has_value();
}

// A member may also receive messages that it cannot answer because its links are congested, or
// recover one direction at a time.
bool may_wait_for_links(const Patient& patient, std::size_t i) {
  constexpr double kCongested = 0.3;  // seconds of a round trip
  if (patient.fastest_link(i) >= kCongested) return true;
  const auto& assessment = patient.assessment();
  const auto cut =
      std::ranges::find(assessment.verdicts, model::Check::kPartition, &model::Verdict::check);
  const auto id = patient.judged(i).id;
  return cut != assessment.verdicts.end() &&
         patient.now() - cut->since > patient.recent(i).since_last_sync.lasted + kNoticedSync &&
         std::ranges::any_of(assessment.partition.cut_links, [id](const auto& link) {
           return link.first == id || link.second == id;
         });
}

// Raft answers each message of its leader, unless it waits for the disk. Empty: it does not wait.
std::string sign_of_waiting(const Patient& patient, std::size_t i) {
  const auto& since = patient.recent(i).since_last_sync;
  const auto& page = patient.facts(i).metrics;
  if (since.lasted < kStalledSync || !page || page->has_leader != true ||
      page->snapshot_apply_inflight == true || patient.judged(i).receives_snapshot ||
      may_wait_for_links(patient, i))
    return {};
  if (since.sent_bytes > 0 && since.sent_bytes < since.received_bytes)
    return "Its connections work and it receives raft messages, but it does not respond to them";
  const bool is_alone = patient.assessment().quorum.voters == 1;
  if (since.received_bytes == 0 &&
      since.proposals_pending_for >= (is_alone ? kStalledSync : kStalledWithoutMessages))
    return fmt::format("Writes have been pending there for {}",
                       human_duration(since.proposals_pending_for));
  return {};
}

void add_defragmentation(const Patient& patient, Candidates& candidates) {
  for (std::size_t i = 0; i < patient.size(); ++i) {
    if (patient.judged(i).reach != model::Reach::kDefragmenting &&
        patient.view(i).values.get(Metric::kDefragInflight).value_or(0) == 0)
      continue;
    const auto name = patient.name(i);
    auto& found = add_candidate(
        candidates, CauseKind::kDefragmentation, name,
        fmt::format("{} is defragmenting its database and cannot serve requests until it finishes.",
                    name));
    found.cause.certainty = Certainty::kCertain;
    found.weigh(2 * kExplainsOthers, fmt::format("{} reports a defragmentation in progress", name));
  }
}

// All members compact at the same time.
void add_compaction(const Patient& patient, Candidates& candidates) {
  const auto added = patient.highest(kManyMoreCommits, [&patient](std::size_t i) {
    const auto& recent = patient.recent(i);
    const double syncs = recent.syncs ? recent.syncs->count : 0;
    return recent.commits ? std::optional(recent.commits->count - syncs) : std::nullopt;
  });
  const auto commit = patient.highest(kSlowSync, [&patient](std::size_t i) {
    const auto& commits = patient.recent(i).commits;
    return commits ? std::optional(commits->p90) : std::nullopt;
  });
  if (!added || !commit) return;
  auto& found = add_candidate(
      candidates, CauseKind::kCompaction, {},
      "A compaction is removing many old versions of keys, which keeps the disks busy.");
  found.weigh(kSign, fmt::format("{} had {} more commits than WAL fsyncs within a minute",
                                 patient.name(added->member), human_number(added->value)));
  found.weigh(kExplainsOthers, patient.compare("The p90 commit latency", *commit));
}

// Bytes per second that its watchers may account for. Each of them receives at most what is written
// to the cluster, and only those that receive an event count.
double most_sent_to_watchers(const Patient& patient, std::size_t member) {
  const double events = patient.recent(member).events.value_or(0);
  if (events <= 0) return 0;
  double written = 0;
  for (std::size_t i = 0; i < patient.size(); ++i)
    written += patient.recent(i).client_received_bytes.value_or(0);
  const double puts = patient.view(member).values.get(Metric::kPutRate).value_or(0);
  return written * (puts > 0 ? std::max(1.0, events / puts) : 1);
}

void add_large_reads(const Patient& patient, Candidates& candidates) {
  const auto sent = patient.highest(
      kMuchSent, [&patient](std::size_t i) { return patient.recent(i).client_sent_bytes; });
  // In a full database, the monitor itself reads all keys to find those that fill it.
  const auto& verdicts = patient.assessment().verdicts;
  if (!sent ||
      std::ranges::count(verdicts, model::Check::kAlarmNospace, &model::Verdict::check) > 0)
    return;
  const auto& recent = patient.recent(sent->member);
  const double reads = recent.read_requests.value_or(0);
  if (reads <= 0 || sent->value / reads < kLargeRead) return;
  // The same counter has the bytes of watches and snapshots.
  const auto& trends = patient.trends(sent->member);
  if (trends.find(Indicator::kDownloads) != nullptr || recent.events > 10 * reads ||
      most_sent_to_watchers(patient, sent->member) > sent->value / 2)
    return;
  const auto name = patient.name(sent->member);
  auto& found = add_candidate(candidates, CauseKind::kLargeReads, name,
                              fmt::format("Clients are reading large ranges from {}.", name));
  found.work = Indicator::kSentBytes;
  found.weigh(kSign,
              fmt::format("{} sends {} per second to clients, and serves {} reads per second", name,
                          bytes_text(sent->value), human_number(reads)));
  if (patient.reads_slowly(sent->member) || patient.slow_answer(sent->member))
    found.weigh(kExplainsOthers, fmt::format("Small requests to {} are slow too", name));
  else
    found.weigh(-1, fmt::format("Small requests to {} are fast", name));
  // After a restart, clients fill their caches, and a new monitor counts the keys.
  const auto& view = patient.view(sent->member);
  const bool may_be_harmless = view.scrapes < kPagesForConfidence ||
                               (view.trends && trends.find(Indicator::kSentBytes) == nullptr);
  if ((may_be_harmless && sent->value < 10 * kMuchSent) || patient.has_just_restarted(sent->member))
    found.cause.certainty = Certainty::kPossible;
}

void add_large_writes(const Patient& patient, Candidates& candidates) {
  const auto written = patient.highest(
      kMuchWritten, [&patient](std::size_t i) { return patient.recent(i).client_received_bytes; });
  const auto disk = slowest_disk(patient);
  // All members store the same data.
  if (!written || !disk || disk->stands_out(kDiskStandsOut)) return;
  const auto name = patient.name(written->member);
  auto& found = add_candidate(candidates, CauseKind::kLoad, name,
                              "Clients are writing faster than the disks can handle.");
  found.identify({}, model::culprits::kWrites).work = Indicator::kReceivedBytes;
  found.weigh(kSign, fmt::format("{} receives {} per second from clients", name,
                                 bytes_text(written->value)));
  const bool has_risen = patient.trends(written->member).find(Indicator::kReceivedBytes) != nullptr;
  found.weigh(has_risen ? kExplainsOthers : 1, patient.compare("The p90 fsync latency", *disk));
}

// What etcd measures within its own process. Empty: nothing shows a delay that is not the disk's.
std::string own_delay(const Patient& patient, const Highest& answer) {
  const auto& recent = patient.recent(answer.member);
  const auto sync = sync_time(patient, answer.member);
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
std::string delay_for_others(const Patient& patient, std::size_t i) {
  // Seconds.
  constexpr double kPromptHandshake = 0.02;
  constexpr double kSlowPeer = 0.02;
  const auto handshake = patient.handshake(i);
  const auto pulse = patient.usual_pulse(i);
  if (!handshake || *handshake >= kPromptHandshake || patient.facts(i).path.losses > 0 ||
      !(pulse >= kSlowPulse) || !(patient.fastest_link(i) >= kSlowPeer) ||
      sync_time(patient, i) >= kSlowSync)
    return {};
  return fmt::format("Its host responds within {}, but etcd usually takes {}",
                     human_seconds(*handshake), human_seconds(*pulse));
}

// It has work, but no completed sync rules out the disk.
bool may_wait_for_disk(const Patient& patient, std::size_t i) {
  const auto& since = patient.recent(i).since_last_sync;
  return since.lasted > 0s &&
         (since.proposals_pending_for > 0s || since.sent_bytes < since.received_bytes);
}

// The measurement is the CPU time of a process that is behind with its work. If it got what it
// needs, it would use more than before, and more than its peers.
void add_starved_process(const Patient& patient, Candidates& candidates) {
  const auto answer = patient.slowest_answer();
  if (!answer || answer->value < kClearDelay || !answer->stands_out(kAnswerStandsOut) ||
      !patient.is_comparable(*answer))
    return;
  const auto i = answer->member;
  const auto cores = patient.recent(i).cpu_cores;
  const auto peer = patient.highest(0, [&](std::size_t other) {
    return other == i ? std::nullopt : patient.recent(other).cpu_cores;
  });
  if (!cores || !peer || *cores > kLittleCpu * peer->value || !patient.trends(i).rises.empty())
    return;
  auto delay = own_delay(patient, *answer);
  if (delay.empty()) delay = delay_for_others(patient, i);
  if (delay.empty() || may_wait_for_disk(patient, i) || patient.was_silent(i)) return;
  const auto name = patient.name(i);
  auto& found =
      add_candidate(candidates, CauseKind::kCpu, name, name + " is not getting enough CPU.");
  found.weigh(
      kSign, fmt::format("etcd is behind on {}, but uses only {:.3f} cores there, and {:.3f} on {}",
                         name, *cores, peer->value, patient.name(peer->member)));
  found.weigh(*cores <= peer->value ? 2 : 0, delay);
  found.weigh(
      0, patient.compare("The response time of /metrics, which does not use the disk,", *answer));
}

// A commit also waits for long reads and snapshots, so it proves less than a sync.
void add_slow_commits(const Patient& patient, Candidates& candidates) {
  const auto commit = patient.highest(kSlowCommit, [&patient](std::size_t i) {
    const auto& commits = patient.recent(i).commits;
    return commits && commits->count >= 3 ? std::optional(commits->p50) : std::nullopt;
  });
  if (!commit || !commit->stands_out(kDiskStandsOut) || patient.slow_answer(commit->member)) return;
  const auto name = patient.name(commit->member);
  add_candidate(candidates, CauseKind::kDisk, name, fmt::format("The disk of {} is slow.", name))
      .weigh(kSign + 1, patient.compare("The median commit latency", *commit));
}

void add_slow_disk(const Patient& patient, Candidates& candidates) {
  const auto sync = slowest_disk(patient);
  if (!sync) return add_slow_commits(patient, candidates);
  const bool stands_out = sync->stands_out(kDiskStandsOut);
  std::vector<std::string> slow;
  for (std::size_t i = 0; i < patient.size(); ++i) {
    if (patient.judged(i).state.responds() &&
        sync_time(patient, i) >= std::max(kSlowSync, sync->value / kDiskStandsOut))
      slow.push_back(patient.name(i));
  }
  std::ranges::sort(slow);
  const bool are_all = slow.size() > 1 && slow.size() == patient.size();
  auto& found = add_candidate(
      candidates, CauseKind::kDisk, are_all ? std::string() : slow.front(),
      fmt::format(
          fmt::runtime(slow.size() == 1 ? "The disk of {} is slow." : "The disks of {} are slow."),
          model::join_names(slow)));
  found.identify(slow, sync->value >= kBlockingSync ? model::culprits::kStall : "");
  found.weigh(stands_out ? kSign + 1 : kSign, patient.compare("The p90 fsync latency", *sync));
  const double median = patient.recent(sync->member).syncs->p50;
  if (median >= kSlowSync)
    found.weigh(1, fmt::format("The median fsync latency is {}", human_seconds(median)));
  const auto answer = patient.view(sync->member).metrics_time_1m;
  if (!answer) return;
  const auto text = fmt::format("Serving its metrics, which does not use the disk, takes {}",
                                human_seconds(*answer));
  // A process that is slow at everything also measures slow syncs.
  const bool are_some = median < kSlowSync;
  const bool is_no_slower = sync->value <= *answer;
  if (sync->value > 2 * *answer)
    found.weigh(1, text);
  else if (patient.slow_answer(sync->member) &&
           (sync->value < kVerySlowSync ? are_some || is_no_slower : are_some && is_no_slower))
    found.weigh(-kSign, text);
}

}  // namespace

void add_stalled_disks(const Patient& patient, Candidates& candidates) {
  std::vector<std::size_t> stalled;
  for (std::size_t i = 0; i < patient.size(); ++i) {
    const auto& scrape = patient.facts(i).scrape;
    // A process that is stopped, or has no CPU, does not sync either.
    if (scrape && scrape->ok() && scrape->rtt() < 1s && !sign_of_waiting(patient, i).empty())
      stalled.push_back(i);
  }
  if (stalled.empty()) return;
  const auto name = patient.name(stalled.front());
  auto& found = stalled.size() == 1
                    ? add_candidate(candidates, CauseKind::kDisk, name,
                                    fmt::format("The disk of {} has stalled.", name))
                    : add_candidate(candidates, CauseKind::kDisk, {},
                                    "The disks of several members have stalled.");
  found.cause.blocks = true;
  std::vector<std::string> names;
  for (const auto i : stalled) {
    names.push_back(patient.name(i));
    found.weigh(kSign, fmt::format("{} serves its metrics, but has not completed an fsync for {}",
                                   patient.name(i),
                                   human_duration(patient.recent(i).since_last_sync.lasted)));
    found.weigh(2, sign_of_waiting(patient, i));
  }
  found.identify(std::move(names), model::culprits::kStall);
}

// A process that was stopped during a sync measures the same, so this is never more than possible.
void add_disk_pauses(const Patient& patient, Candidates& candidates) {
  const auto pause_of = [&patient](std::size_t i) -> std::optional<double> {
    const auto& syncs = patient.recent(i).syncs;
    // Without CPU, everything takes about as long as a sync.
    if (!syncs || patient.slow_answer(i) > syncs->p99 / 2) return std::nullopt;
    return syncs->p99;
  };
  std::vector<std::size_t> pausing;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < patient.size(); ++i) {
    if (!patient.judged(i).state.is_up() || !(pause_of(i) >= kPausedSync)) continue;
    pausing.push_back(i);
    names.push_back(patient.name(i));
  }
  if (names.empty()) return;
  std::ranges::sort(names);
  const auto* const text =
      names.size() == 1 ? "The disk of {} stalls at times." : "The disks of {} stall at times.";
  auto& found = add_candidate(candidates, CauseKind::kDisk, names.front(),
                              fmt::format(fmt::runtime(text), model::join_names(names)))
                    .identify(names, model::culprits::kStall);
  for (const auto i : pausing) {
    found.weigh(i == pausing.front() ? kSign : 0,
                patient.compare("The p99 fsync latency", {i, pause_of(i).value_or(0), {}}));
  }
}

// Status calls are the most frequent requests, so their median is the steadiest.
void add_slow_member(const Patient& patient, Candidates& candidates) {
  const auto pulse =
      patient.highest(kSlowPulse, [&patient](std::size_t i) { return patient.usual_pulse(i); });
  if (!pulse || !pulse->stands_out(kAnswerStandsOut) || !patient.is_comparable(*pulse)) return;
  const auto i = pulse->member;
  if (!patient.reads_slowly(i) && patient.judged(i).state != model::State::kSlow) return;
  const auto name = patient.name(i);
  add_candidate(candidates, CauseKind::kLatency, name, name + " is responding slowly.")
      .weigh(kLikely, patient.compare("The median time of a Status call", *pulse));
}

void add_slow_resources(const Patient& patient, Candidates& candidates) {
  add_defragmentation(patient, candidates);
  if (!has_effect(patient)) return;
  add_compaction(patient, candidates);
  add_large_reads(patient, candidates);
  add_large_writes(patient, candidates);
  // Those say more precisely what the load is.
  if (std::ranges::none_of(candidates, [](const auto& one) { return one.points >= kLikely; }))
    add_risen_load(patient, candidates);
  add_starved_process(patient, candidates);
  add_slow_disk(patient, candidates);
}

}  // namespace etcdmon::alert
