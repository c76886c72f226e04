#include "collect/testing/test_cluster.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/etcd_error.hpp"
#include "base/testing/text_fault.hpp"
#include "collect/scrape/derive.hpp"
#include "model/service.hpp"

namespace etcdmon::collect::test {

using model::ConnectionFacts;
using model::MemberFacts;

namespace {

const Error kRefusedError{ErrorCode::kUnavailable, "connect: connection refused", Cause::kRefused};
const Error kTimeoutError{ErrorCode::kDeadlineExceeded, "no answer within 900ms", Cause::kTimeout};
const Error kDenied = etcd_error(ErrorCode::kPermissionDenied, "etcdserver: permission denied");
const Error kUnknownToken =
    etcd_error(ErrorCode::kUnauthenticated, "etcdserver: invalid auth token");

bool refuses(Mode mode) {
  return mode == Mode::kNotAllowed || mode == Mode::kNoToken;
}

model::MemberEntry entry_of(MemberId id, const std::string& name, bool learner, bool started) {
  const auto host = "10.0.0." + std::to_string(id.value);
  model::MemberEntry entry{id, started ? name : "", {"http://" + host + ":2380"}, {}, learner};
  if (started) entry.client_urls = {"http://" + host + ":2379"};
  return entry;
}

}  // namespace

model::MetricValues SimMember::healthy_values() {
  using enum model::Metric;
  model::MetricValues values;
  for (const auto& [metric, value] : std::initializer_list<std::pair<model::Metric, double>>{
           {kOpenFds, 90},         {kMaxFds, 65'536},
           {kRequestRate, 150},    {kErrorRatio, 0},
           {kWalFsyncP99, 0.003},  {kBackendCommitP99, 0.008},
           {kProbeReadP99, 0.005}, {kProbeStatusP99, 0.003},
           {kPeerRttP99, 0.002},   {kDbSize, 400e6},
           {kDbSizeInUse, 300e6},  {kDbQuota, 2'147'483'648},
           {kDbGrowthRate, 0},     {kDbSizeIn4h, 400e6},
           {kProposalsPending, 0}, {kProposalsFailedRate, 0},
           {kApplyLag, 0},         {kHeartbeatFailureRate, 0},
           {kSlowWatchers, 0},     {kPendingEvents, 0},
           {kCompactRevision, 1},  {kDefragInflight, 0},
       })
    values.set(metric, value);
  return values;
}

MemberId TestCluster::id(const std::string& name) {
  if (name.size() > 1) return MemberId{std::stoull(name.substr(1))};
  return MemberId{static_cast<std::uint64_t>(name[0] - 'a') + 1};
}

TestCluster::TestCluster(const std::string& cluster, const std::vector<std::string>& voters) {
  observation.cluster = cluster;
  observation.distribution = "systemd";
  observation.membership.cluster_id = ClusterId{77};
  for (const auto& name : voters) add(name, false, true);
}

TestCluster::TestCluster(int voters, int learners) {
  observation.cluster = "test";
  observation.membership.cluster_id = ClusterId{77};
  for (int i = 0; i < voters + learners; ++i) {
    add(std::string(1, static_cast<char>('a' + i)), i >= voters, true);
  }
}

void TestCluster::add(const std::string& name, bool learner, bool started) {
  SimMember member;
  member.entry = entry_of(id(name), name, learner, started);
  member.mode = started ? Mode::kUp : Mode::kUnstarted;
  member.leader = members_.empty() ? id(name) : members_.front().leader;
  member.term = members_.empty() ? 5 : members_.front().term;
  member.applied = 100;
  member.revision = 50;
  MemberFacts facts;
  facts.entry = member.entry;
  if (started) facts.endpoint = member.entry.client_urls.front();
  facts.connection.since = now_;
  observation.members.push_back(facts);
  observation.membership.members.push_back(member.entry);
  members_.push_back(std::move(member));
}

void TestCluster::remove(const std::string& name) {
  std::erase_if(members_, [&](const SimMember& m) { return m.entry.id == id(name); });
  std::erase_if(observation.members, [&](const MemberFacts& f) { return f.entry.id == id(name); });
  std::erase_if(observation.membership.members,
                [&](const model::MemberEntry& e) { return e.id == id(name); });
}

void TestCluster::hide_url(const std::string& name) {
  auto& member = (*this)[name];
  auto& facts = facts_of(member);
  member.entry.client_urls = {};
  facts.endpoint.clear();
  facts.entry = member.entry;
  *std::ranges::find(observation.membership.members, member.entry.id, &model::MemberEntry::id) =
      member.entry;
}

SimMember& TestCluster::operator[](const std::string& name) {
  return *std::ranges::find_if(members_,
                               [&](const SimMember& m) { return m.entry.id == id(name); });
}

MemberFacts& TestCluster::facts_of(const SimMember& member) {
  return *std::ranges::find_if(observation.members,
                               [&](const MemberFacts& f) { return f.entry.id == member.entry.id; });
}

void TestCluster::follow(const std::vector<std::string>& followers, const std::string& leader,
                         std::uint64_t term) {
  for (const auto& name : followers) {
    (*this)[name].leader = leader.empty() ? MemberId{} : id(leader);
    (*this)[name].term = term;
  }
}

void TestCluster::cut_one_way(const std::string& from, const std::string& to) {
  cuts_.emplace(id(from), id(to));
}

void TestCluster::cut(const std::string& a, const std::string& b) {
  cut_one_way(a, b);
  cut_one_way(b, a);
}

void TestCluster::heal() {
  cuts_.clear();
}

void TestCluster::kill(const std::string& name) {
  auto& member = (*this)[name];
  auto& facts = facts_of(member);
  member.mode = Mode::kDead;
  now_ = std::max(now_, observation.at.steady) + 5ms;
  facts.connection.last_ended = now_;
  facts.connection.state = ConnectionFacts::State::kDown;
  facts.connection.since = now_;
  facts.connection.failures = 1;
  facts.connection.last_error = kRefusedError;
  judge_now(1ms);
}

void TestCluster::start(const std::string& name) {
  auto& member = (*this)[name];
  if (member.mode == Mode::kUnstarted) {
    member.entry = entry_of(member.entry.id, name, member.entry.learner, true);
    *std::ranges::find(observation.membership.members, member.entry.id, &model::MemberEntry::id) =
        member.entry;
  }
  member.mode = Mode::kUp;
  member.start_time += 100;
  heartbeat_bytes_.erase(member.entry.id);
  std::erase_if(peers_, [&](const auto& link) { return link.first.first == member.entry.id; });
}

void TestCluster::set_connected(MemberFacts& facts) {
  if (facts.connection.state == ConnectionFacts::State::kUp) return;
  facts.connection.state = ConnectionFacts::State::kUp;
  facts.connection.since = now_;
  facts.connection.last_up = now_;
  facts.connection.failures = 0;
  ++facts.connection.connects;
}

void TestCluster::answer(SimMember& member, MemberFacts& facts) {
  set_connected(facts);
  member.silent_steps = 0;
  facts.missed = 0;
  facts.pulse = model::ProbeOutcome{now_, now_ + member.answer_time, {}};
  facts.answered_by = member.other_member.first;
  facts.answered_cluster = member.other_member.second;
  if (!member.other_member.first.none()) {
    facts.status.reset();
    return;
  }
  model::StatusSample status;
  status.sent = now_;
  status.received = facts.pulse->finished;
  status.cluster_id = member.cluster.value_or(*observation.membership.cluster_id);
  status.member_id = member.entry.id;
  status.version = member.version;
  status.leader = member.leader;
  status.raft_term = member.term;
  status.raft_index = status.raft_applied_index = member.applied;
  status.revision = member.revision;
  status.learner = member.entry.learner;
  const auto bytes = [&member](model::Metric metric) {
    return static_cast<std::uint64_t>(member.values.get(metric).value_or(0));
  };
  status.db_size = bytes(model::Metric::kDbSize);
  status.db_size_in_use = bytes(model::Metric::kDbSizeInUse);
  status.errors = member.errors;
  if (member.leader.none()) status.errors.emplace_back("etcdserver: no leader");
  facts.status = std::move(status);
  ++facts.answers;
}

void TestCluster::miss(SimMember& member, MemberFacts& facts) {
  ++member.silent_steps;
  ++facts.missed;
  if (member.mode == Mode::kDead || member.mode == Mode::kRefusing) {
    if (facts.connection.state == ConnectionFacts::State::kUp) facts.connection.last_ended = now_;
    facts.connection.state = ConnectionFacts::State::kDown;
    facts.connection.since = now_;
    ++facts.connection.failures;
    facts.connection.last_error = kRefusedError;
    facts.connection.last_error->cause = member.refusal;
    facts.pulse = model::ProbeOutcome{now_, now_ + 1ms, facts.connection.last_error};
    return;
  }
  facts.pulse = model::ProbeOutcome{now_, now_ + 900ms, kTimeoutError};
  if (member.loses_handshakes) {
    if (member.silent_steps % 10 == 1) facts.path.tried_at = facts.pulse->finished;
    if (member.silent_steps % 10 == 4) facts.path.silent_at = facts.path.tried_at;
  }
  // After a while TCP closes the connection, and new attempts time out.
  if (member.mode == Mode::kBlackHoled && member.silent_steps > 10) {
    if (facts.connection.state == ConnectionFacts::State::kUp) facts.connection.last_ended = now_;
    facts.connection.state = ConnectionFacts::State::kDown;
    facts.connection.since = now_;
    ++facts.connection.failures;
    facts.connection.last_error = kTimeoutError;
  }
}

void TestCluster::pulse(SimMember& member, MemberFacts& facts) {
  if (facts.endpoint.empty()) return;
  switch (member.mode) {
    case Mode::kUp:
      return answer(member, facts);
    case Mode::kNotAllowed:
    case Mode::kNoToken:
      set_connected(facts);
      facts.missed = 0;
      facts.pulse = model::ProbeOutcome{now_, now_ + 2ms,
                                        member.mode == Mode::kNoToken ? kUnknownToken : kDenied};
      return;
    default:
      return miss(member, facts);
  }
}

void TestCluster::scrape(SimMember& member, MemberFacts& facts) {
  const bool answers =
      member.mode == Mode::kUp || member.mode == Mode::kBusy || refuses(member.mode);
  if (!answers || !member.metrics) {
    facts.scrape = model::ProbeOutcome{now_, now_ + 500ms,
                                       member.mode == Mode::kDead ? kRefusedError : kTimeoutError};
    return;
  }
  model::MetricsFacts page;
  page.at = now_ + 5ms;
  page.process_start_time = member.start_time;
  page.has_leader = !member.leader.none();
  page.is_leader = member.leader == member.entry.id;
  page.defrag_inflight = member.defragmenting;
  page.watchers = member.watchers;
  page.leader_transfers = member.leader_transfers;
  page.put_bytes = member.put_bytes;
  page.leases = member.leases;
  page.client_connections = member.connections;
  page.proposals_pending = member.pending_writes;
  page.long_syncs = member.long_syncs;
  page.rejections = member.rejections;
  for (const auto& other : members_) {
    if (other.entry.id == member.entry.id || other.mode == Mode::kUnstarted) continue;
    const std::pair link{member.entry.id, other.entry.id};
    auto& peer = peers_[link];
    peer.id = other.entry.id;
    const bool alive =
        other.mode != Mode::kDead && (counts_cut_peers_active || other.mode != Mode::kStopped);
    const bool active = alive && other.entry.id != member.counted_inactive &&
                        (counts_cut_peers_active || !cuts_.contains(link));
    if (peer.active.value_or(0) > 0 && !active) ++peer.disconnected_total;
    peer.active = active ? 1 : 0;
    peer.rtt_sum_seconds = peer.rtt_count.value_or(0) * other.round_trip;
    peer.receives_snapshot = other.receives_snapshot;
    page.peers.push_back(peer);
  }
  page.link_heartbeat_bytes = heartbeat_bytes_[member.entry.id];
  facts.metrics = std::move(page);
  facts.scrape = model::ProbeOutcome{now_, now_ + 5ms, {}};
}

// Two probers for each peer: both count every 30 s while they succeed, and one that fails every
// 5 s. Where all packets are lost, only one of them fails: the other waits without a timeout.
void TestCluster::count_probes(MemberId from, MemberId to, bool answers) {
  const std::pair link{from, to};
  const bool lost = cuts_.contains({to, from});
  const bool answer_lost = cuts_.contains(link);
  const bool works = answers && !lost && !answer_lost;
  const int counts = works || !answers || (lost && !answer_lost) ? 2 : 1;
  auto& due = probes_due_.try_emplace(link, now_ + 5s).first->second;
  for (; due <= now_; due += works ? 30s : 5s)
    peers_[link].rtt_count = peers_[link].rtt_count.value_or(0) + counts;
}

void TestCluster::count_traffic() {
  const auto until = [](SteadyTime at) {
    constexpr std::chrono::milliseconds kBeat{1'667};
    return static_cast<double>(at.time_since_epoch() / kBeat);
  };
  const double heartbeats = until(now_) - until(traffic_counted_at_);
  const double seconds = std::chrono::duration<double>(now_ - traffic_counted_at_).count();
  traffic_counted_at_ = now_;
  const auto runs = [](const SimMember& member) {
    return member.mode != Mode::kDead && member.mode != Mode::kStopped &&
           member.mode != Mode::kUnstarted;
  };
  for (const auto& to : members_) {
    for (const auto& from : members_) {
      const std::pair link{to.entry.id, from.entry.id};
      if (link.first == link.second || !runs(to)) continue;
      if (from.mode != Mode::kUnstarted) count_probes(link.first, link.second, runs(from));
      if (!runs(from) || cuts_.contains(link)) continue;
      heartbeat_bytes_[link.first] += heartbeat_size * heartbeats;
      const bool one_leads = to.leader == link.first || from.leader == link.second;
      const bool seeks = from.leader.none() && !from.entry.learner;
      if (!from.disk_stuck && (one_leads || seeks))
        peers_[link].received_bytes_total += std::floor((one_leads ? 470 : 47) * seconds);
    }
  }
}

bool TestCluster::reads_succeed(const SimMember& member) {
  if (member.reads) return *member.reads;
  if (member.leader.none()) return false;
  int voters = 0;
  int followers = 0;
  for (const auto& other : members_) {
    if (other.entry.learner) continue;
    ++voters;
    const bool works = other.mode == Mode::kUp || other.mode == Mode::kBusy ||
                       refuses(other.mode) || other.mode == Mode::kBlackHoled;
    if (works && other.leader == member.leader) ++followers;
    if (other.entry.id == member.leader && !works) return false;
  }
  return followers > voters / 2;
}

void TestCluster::read(SimMember& member, MemberFacts& facts) {
  if (refuses(member.mode)) {
    facts.linearizable_read = facts.serializable_read = model::ProbeOutcome{
        now_, now_ + 2ms, member.mode == Mode::kNoToken ? kUnknownToken : kDenied};
    return;
  }
  if (member.mode != Mode::kUp) return;
  facts.serializable_read = model::ProbeOutcome{now_, now_ + 2ms, {}};
  if (member.entry.learner) return;
  const bool ok = reads_succeed(member);
  facts.linearizable_read = model::ProbeOutcome{now_, now_ + (ok ? member.read_time : 800ms),
                                                ok ? std::nullopt : std::optional(kTimeoutError)};
}

bool TestCluster::in_doubt() {
  const auto claims = std::ranges::count_if(observation.members, [](const MemberFacts& facts) {
    return facts.status && facts.status->is_leader();
  });
  if (claims > 1) return true;
  return std::ranges::any_of(observation.members, [](const MemberFacts& facts) {
    if (facts.entry.learner || facts.endpoint.empty()) return false;
    if (!facts.pulse || !facts.pulse->ok() || !facts.answered_by.none()) return true;
    if (facts.status && facts.status->leader.none()) return true;
    return facts.linearizable_read && !facts.linearizable_read->ok();
  });
}

void TestCluster::step(std::chrono::milliseconds interval) {
  now_ += interval;
  count_traffic();
  const bool all_due = interval >= 10s;
  const bool health = steps_ % 30 == 0 || all_due;
  // As the collector: while a member is silent or leaderless, every pulse is followed by reads.
  const bool doubt = health || in_doubt();
  for (auto& member : members_) {
    auto& facts = facts_of(member);
    facts.entry = member.entry;
    if (facts.endpoint.empty() && !member.entry.client_urls.empty())
      facts.endpoint = member.entry.client_urls.front();
    pulse(member, facts);
    if (facts.endpoint.empty()) continue;
    const bool closer = metrics_needed_ && facts.scrape && now_ - facts.scrape->sent >= 2s;
    const bool urgent = facts.missed == 1 || closer || all_due;
    if (steps_ % 10 == static_cast<int>(member.entry.id.value) % 10 || urgent || steps_ == 0)
      scrape(member, facts);
    if (doubt) read(member, facts);
  }
  if (health) {
    observation.membership.confirmed_at = now_;
    observation.last_health_check = now_;
  }
  ++observation.pulse_rounds;
  judge_now(910ms);
  observation.round_void = false;
  observation.loop_lag = Duration(0);
  ++steps_;
}

void TestCluster::run(int steps) {
  for (int i = 0; i < steps; ++i) step(1s);
}

void TestCluster::advance(std::chrono::milliseconds interval) {
  const auto usual =
      std::exchange(options.pulse_interval, std::max(options.pulse_interval, interval));
  step(interval);
  options.pulse_interval = usual;
}

std::vector<model::MemberView> TestCluster::member_views() const {
  std::vector<model::MemberView> views;
  for (const auto& facts : observation.members) {
    auto& view = views.emplace_back();
    const auto member = std::ranges::find_if(
        members_, [&](const SimMember& m) { return m.entry.id == facts.entry.id; });
    const auto is_new = [&](SteadyTime at) { return observation.at.steady - at <= 35s; };
    if (facts.metrics && is_new(facts.metrics->at)) {
      view.values = member->values;
      view.read_probe_median_1m_ms = member->read_median_ms;
      view.durations = member->durations;
      view.recent = member->recent;
    }
    if (facts.status && is_new(facts.status->received)) apply_status(*facts.status, view.values);
    view.scrapes = facts.answers;
  }
  if (judges_) model::copy_states(assessment, views);
  return views;
}

void TestCluster::judge_again() {
  now_ = std::max(now_, observation.at.steady);
  judge_now(0ms);
}

void TestCluster::stall(std::chrono::seconds duration) {
  now_ = std::max(now_, observation.at.steady) + duration;
  count_traffic();
  for (auto& facts : observation.members) facts.asked_since = now_ - duration;
  judge_now(1ms);  // by a timer that fires before the pulse
  observation.round_void = true;
  observation.loop_lag = duration;
  ++observation.voided_rounds;
  judge_now(2ms);
  for (auto& facts : observation.members) facts.asked_since.reset();
}

void TestCluster::judge_now(std::chrono::milliseconds after) {
  const SteadyTime at = now_ + after;
  observation.at = Now{at, WallTime(at.time_since_epoch() + wall_offset_)};
  if (!judges_) return;
  auto result = judge(std::move(state_), observation, options);
  state_ = std::move(result.state);
  events_.insert(events_.end(), result.events.begin(), result.events.end());
  set_judgement(result.assessment, result.needs_metrics_soon);
}

void TestCluster::set_judgement(const model::Assessment& judged, bool needs_metrics_soon) {
  assessment = judged;
  metrics_needed_ = needs_metrics_soon;
  check_invariants();
}

void TestCluster::check_verdict(const model::Verdict& verdict) {
  using enum model::CheckSubject;
  const auto& check = model::definition_of(verdict.check);
  const auto expect = [&](bool valid, const std::string& rule) {
    if (!valid) broken_invariants += fmt::format("{}: {}; ", check.name, rule);
  };
  const auto fault = text_fault(verdict.summary, observation.cluster, verdict.subject);
  expect(fault.empty(), "the summary " + fault);
  expect(verdict.since <= observation.at.steady, "since lies in the future");
  if (check.subject == kCluster || check.subject == kMonitor)
    expect(verdict.subject.empty(), "its row in checks.def says that it has no subject");
  if (check.effect == model::CheckEffect::kInfoOnly)
    expect(verdict.severity == model::Severity::kInfo, "its row in checks.def says kInfoOnly");
}

void TestCluster::check_invariants() {
  std::set<std::pair<model::Check, std::string>> keys;
  const auto expect = [this](bool valid, const std::string& rule) {
    if (!valid) broken_invariants += rule + "; ";
  };
  for (const auto& verdict : assessment.verdicts) {
    check_verdict(verdict);
    expect(keys.emplace(verdict.check, verdict.subject).second,
           "two verdicts " + std::string(name_of(verdict.check)));
  }
  expect(std::ranges::is_sorted(assessment.verdicts, std::greater<>(), &model::Verdict::severity),
         "verdicts are not sorted");
  expect(assessment.members.size() == observation.members.size(), "members are missing");
  expect(assessment.quorum.failures_tolerated >= 0 &&
             assessment.quorum.available <= assessment.quorum.voters,
         "quorum numbers");
  const auto n = assessment.peers.members.size();
  expect(assessment.peers.cells.size() == n * n && assessment.peers.rtt_ms.size() == n * n,
         "matrix size");
}

bool TestCluster::has(model::Check check, const std::string& subject) const {
  return std::ranges::any_of(
      assessment.verdicts, [&](const auto& v) { return v.check == check && v.subject == subject; });
}

const model::Verdict& TestCluster::verdict(model::Check check, const std::string& subject) const {
  static const model::Verdict kNoSuch{};
  const auto it = std::ranges::find_if(
      assessment.verdicts, [&](const auto& v) { return v.check == check && v.subject == subject; });
  if (it == assessment.verdicts.end())
    ADD_FAILURE() << "no " << name_of(check) << "(" << subject << ") in " << problems();
  return it == assessment.verdicts.end() ? kNoSuch : *it;
}

std::string TestCluster::problems() const {
  std::string text;
  for (const auto& verdict : assessment.verdicts) {
    if (verdict.severity == model::Severity::kInfo) continue;
    if (!text.empty()) text += " ";
    text += std::string(name_of(verdict.check)) + "(" + verdict.subject + ")";
  }
  return text;
}

model::Reach TestCluster::reach(const std::string& name) const {
  const auto it = std::ranges::find(assessment.members, id(name), &model::MemberAssessment::id);
  return it == assessment.members.end() ? model::Reach::kUnknown : it->reach;
}

std::vector<model::EventKind> TestCluster::events() const {
  std::vector<model::EventKind> kinds;
  for (const auto& event : events_) kinds.push_back(event.kind);
  return kinds;
}

std::string TestCluster::event_texts() const {
  std::string text;
  for (const auto& event : events_) text += event.text + "\n";
  return text;
}

void expect_healthy(const TestCluster& cluster) {
  EXPECT_EQ(cluster.problems(), "");
  EXPECT_EQ(cluster.assessment.healthy, true);
  EXPECT_EQ(cluster.assessment.quorum.has_quorum, true);
  EXPECT_TRUE(cluster.assessment.leader.leader.has_value());
  EXPECT_EQ(cluster.assessment.partition.kind, model::PartitionKind::kNone);
  EXPECT_FALSE(cluster.assessment.partition.suspected);
  EXPECT_EQ(cluster.broken_invariants, "");
}

}  // namespace etcdmon::collect::test
