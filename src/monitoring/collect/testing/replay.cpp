#include "collect/testing/replay.hpp"

#include <algorithm>
#include <regex>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/etcd_error.hpp"
#include "collect/schedule.hpp"

namespace etcdmon::collect::test {

using namespace std::chrono_literals;
using model::ConnectionFacts;
using model::MemberFacts;

namespace {

const Error kConnectionRefused{ErrorCode::kUnavailable, "connect: connection refused",
                               Cause::kRefused};

const Error kNoLogin = etcd_error(ErrorCode::kInvalidArgument, "etcdserver: user name is empty");

std::vector<std::string> urls_of(const Recording& recording,
                                 const std::vector<std::string>& members) {
  std::vector<std::string> urls;
  for (const auto& member : recording.members) {
    if (members.empty() || std::ranges::find(members, member.name) != members.end())
      urls.push_back(member.url);
  }
  return urls;
}

// The newest answer at `now`; nullptr: the member was not asked yet.
template <class T>
const RecordedAnswer<T>* newest(const std::vector<RecordedAnswer<T>>& answers, SteadyTime now) {
  const auto after = std::ranges::upper_bound(answers, now, {}, &RecordedAnswer<T>::at);
  return after == answers.begin() ? nullptr : &*std::prev(after);
}

}  // namespace

Replay::Replay(const std::string& name, ReplayOptions options)
    : recording(load_recording(name)),
      options_(std::move(options)),
      membership_(urls_of(recording, options_.endpoints)) {
  observation.cluster = "recorded";
  // All members are asked at about the same time of each second; a judgement follows their answers.
  now_ = recording.members.front().status.front().at + 250ms + options_.start;
  health_check_due_ = now_;
  update_members();
}

const RecordedMember* Replay::member_at(const std::string& url) const {
  const auto found = std::ranges::find(recording.members, url, &RecordedMember::url);
  return found == recording.members.end() ? nullptr : &*found;
}

bool Replay::is_killed(const RecordedMember& member) const {
  return now_ >= kRecordingStart + options_.killed_at &&
         std::ranges::find(options_.killed, member.name) != options_.killed.end();
}

// The page that the member sent at `at`; nullopt: it refused the connection.
std::optional<std::string> Replay::page_of(const RecordedMember& member, SteadyTime at) const {
  const auto killed_at = kRecordingStart + options_.killed_at;
  if (options_.killed.empty() || at < killed_at) return newest(member.pages, at)->value;
  if (is_killed(member)) return std::nullopt;
  auto text = newest(member.pages, killed_at)->value;
  for (const std::string gauge :
       {"etcd_server_has_leader", "etcd_server_is_leader", "etcd_network_active_peers"}) {
    const std::regex line("\n(" + gauge + "[^\n]*) 1\n");
    for (int peers = 0; text && peers < 4; ++peers)
      text = std::regex_replace(*text, line, "\n$1 0\n");
  }
  return text;
}

// Done by the collector after a health check.
void Replay::identify_by_metrics() {
  std::vector<const MemberFacts*> watched;
  for (auto& facts : observation.members) {
    if (facts.entry.id.none()) scrape(facts);
    watched.push_back(&facts);
  }
  membership_.read_pages(watched);
}

void Replay::update_members() {
  auto old = std::exchange(observation.members, {});
  for (const auto& target : membership_.targets()) {
    const bool identified = !target.entry.id.none();
    auto known = std::ranges::find_if(old, [&](const MemberFacts& facts) {
      return identified && facts.entry.id == target.entry.id;
    });
    if (known == old.end() && !target.urls.empty()) {
      known = std::ranges::find_if(old, [&](const MemberFacts& facts) {
        return facts.entry.id.none() && facts.endpoint == target.urls.front();
      });
    }
    auto& facts = observation.members.emplace_back();
    if (known != old.end()) facts = std::exchange(*known, {});
    facts.entry = target.entry;
    if (!target.urls.empty() && std::ranges::find(target.urls, facts.endpoint) == target.urls.end())
      facts.endpoint = target.urls.front();
  }
  std::ranges::stable_sort(observation.members, [](const MemberFacts& a, const MemberFacts& b) {
    if (a.entry.id.none() != b.entry.id.none()) return b.entry.id.none();
    return a.entry.id < b.entry.id;
  });
}

void Replay::on_refused(MemberFacts& facts) {
  auto& connection = facts.connection;
  if (connection.state == ConnectionFacts::State::kUp) connection.last_ended = now_;
  connection.state = ConnectionFacts::State::kDown;
  connection.since = now_;
  connection.last_error = kConnectionRefused;
  ++connection.failures;
  ++facts.missed;
  facts.pulse = model::ProbeOutcome{now_, now_, kConnectionRefused};
  membership_.on_failure(facts.endpoint, kConnectionRefused);
}

// True if the member's view of the leader changed.
bool Replay::pulse(MemberFacts& facts) {
  const auto* member = member_at(facts.endpoint);
  const auto* answer = member ? newest(member->status, now_) : nullptr;
  if (!answer) return false;
  if (!answer->value || is_killed(*member)) {
    on_refused(facts);
    return false;
  }
  const auto& status = *answer->value;
  auto& connection = facts.connection;
  if (connection.state != ConnectionFacts::State::kUp) {
    connection.state = ConnectionFacts::State::kUp;
    connection.since = status.sent;
    connection.last_up = status.sent;
    connection.failures = 0;
    ++connection.connects;
  }
  if (!options_.login) {
    facts.pulse = model::ProbeOutcome{status.sent, status.received, kNoLogin};
    facts.missed = 0;
    return false;
  }
  if (membership_.on_answer(facts.endpoint, status)) health_check_due_ = now_;
  const bool changed = facts.status && (facts.status->leader != status.leader ||
                                        facts.status->raft_term != status.raft_term);
  facts.pulse = model::ProbeOutcome{status.sent, status.received, {}};
  facts.missed = 0;
  facts.status = status;
  ++facts.answers;
  return changed;
}

void Replay::read(MemberFacts& facts) {
  if (!options_.login && facts.missed == 0)
    facts.linearizable_read = facts.serializable_read = model::ProbeOutcome{now_, now_, kNoLogin};
  if (!facts.pulse || !facts.pulse->ok()) return;
  facts.serializable_read = model::ProbeOutcome{now_, now_, {}};
  if (facts.entry.learner) return;
  const bool ok = facts.status && !facts.status->leader.none();
  facts.linearizable_read = model::ProbeOutcome{now_, now_, {}};
  if (!ok) {
    facts.linearizable_read->error =
        Error{ErrorCode::kDeadlineExceeded, "no answer within 2s", Cause::kTimeout};
  }
}

// At the phases of the collector; every 2 s while the judgement needs metrics soon.
void Replay::scrape(MemberFacts& facts) {
  const auto* member = member_at(facts.endpoint);
  if (!member || (facts.entry.id.none() && options_.login)) return;
  const Duration interval = options_.monitoring.metrics_interval;
  const auto phase =
      phase_of(fmt::format("recorded/{}/metrics", to_hex(facts.entry.id)), interval) +
      options_.scrape_phase;
  const auto slot = [&](SteadyTime at) { return (at.time_since_epoch() - phase) / interval; };
  const bool due = !facts.scrape || slot(now_) != slot(facts.scrape->finished);
  const auto* page = newest(member->pages, now_);
  const bool is_new = page && (!facts.scrape || page->at > facts.scrape->finished);
  if (!is_new || !(due || metrics_needed_soon_ || facts.missed == 1)) return;
  facts.scrape = model::ProbeOutcome{page->at - 10ms, page->at, {}};
  const auto text = page_of(*member, page->at);
  if (!text) {
    facts.scrape->error = kConnectionRefused;
    return;
  }
  auto& metrics = metrics_[facts.entry.id];
  const auto wall = recording.start_wall + (page->at - kRecordingStart);
  if (metrics.on_page(*text, page->at, wall, 10ms, facts.entry.id)) facts.metrics = metrics.facts();
}

bool Replay::is_quorum_in_doubt() const {
  return std::ranges::any_of(observation.members, [](const MemberFacts& facts) {
    if (facts.entry.id.none() || facts.entry.learner || facts.endpoint.empty()) return false;
    return !facts.pulse || !facts.pulse->ok() || (facts.status && facts.status->leader.none()) ||
           (facts.linearizable_read && !facts.linearizable_read->ok());
  });
}

// The list of the first member that completes a linearizable read is that of the quorum.
void Replay::check_health() {
  health_check_due_ = now_ + Duration(options_.monitoring.health_check_interval);
  bool confirmed = false;
  for (auto& facts : observation.members) {
    read(facts);
    const auto* member = member_at(facts.endpoint);
    const auto* list = member ? newest(member->members, now_) : nullptr;
    if (!list || !list->value || !facts.pulse || !facts.pulse->ok()) continue;
    facts.local_members = *list->value;
    facts.local_members_at = now_;
    if (confirmed || !facts.linearizable_read || !facts.linearizable_read->ok()) continue;
    auto members = **list->value;
    for (const auto& other : observation.members) {
      if (other.local_members) add_missing_attributes(members, *other.local_members);
    }
    membership_.set_cluster_id(facts.status->cluster_id);
    membership_.confirm(std::move(members), now_);
    confirmed = true;
  }
  if (!options_.login) identify_by_metrics();
  update_members();
  observation.last_health_check = now_;
}

bool Replay::step() {
  if (now_ > recording.end) return false;
  bool leader_view_changed = false;
  for (auto& facts : observation.members) leader_view_changed |= pulse(facts);
  const bool in_doubt = is_quorum_in_doubt();
  const bool unstarted = std::ranges::any_of(
      observation.members, [](const MemberFacts& facts) { return facts.endpoint.empty(); });
  if (in_doubt != in_doubt_ || unstarted) {
    health_check_due_ = std::min(health_check_due_,
                                 std::max(now_, observation.last_health_check.value_or(now_) + 5s));
  }
  in_doubt_ = in_doubt;
  if (!options_.login && observation.membership.members.empty()) health_check_due_ = now_;
  if (now_ >= health_check_due_) {
    check_health();
  } else if (in_doubt) {
    for (auto& facts : observation.members) read(facts);
  }
  if (membership_.has_new_answers()) update_members();
  for (auto& facts : observation.members) scrape(facts);
  ++observation.pulse_rounds;
  judge_now();
  if (leader_view_changed) {
    // The collector repeats the pulse: two equal answers confirm a leader.
    for (auto& facts : observation.members) {
      if (facts.pulse && facts.pulse->ok()) ++facts.answers;
    }
    judge_now();
  }
  now_ += Duration(options_.monitoring.pulse_interval);
  return true;
}

void Replay::run_until(int seconds) {
  while (now_ < kRecordingStart + std::chrono::seconds(seconds) && step()) {
  }
}

void Replay::judge_now() {
  observation.membership = membership_.facts();
  observation.endpoints = membership_.endpoints();
  observation.at = Now{now_, recording.start_wall + (now_ - kRecordingStart)};
  auto result = judge(std::move(state_), observation, options_.monitoring);
  state_ = std::move(result.state);
  assessment = std::move(result.assessment);
  metrics_needed_soon_ = result.needs_metrics_soon;
  events.insert(events.end(), result.events.begin(), result.events.end());
}

double Replay::seconds_since(std::string_view event) const {
  return std::chrono::duration<double>(observation.at.steady - recording.time_of(event)).count();
}

std::string Replay::problems() const {
  std::string text;
  for (const auto& verdict : assessment.verdicts) {
    if (verdict.severity == model::Severity::kInfo) continue;
    text +=
        fmt::format("{}{}({})", text.empty() ? "" : " ", name_of(verdict.check), verdict.subject);
  }
  return text;
}

std::string Replay::cut_links() const {
  std::vector<std::string> links;
  const auto& peers = assessment.peers;
  for (std::size_t a = 0; a < peers.members.size(); ++a) {
    for (std::size_t b = a + 1; b < peers.members.size(); ++b) {
      if (peers.at(a, b) != model::LinkState::kCut && peers.at(b, a) != model::LinkState::kCut)
        continue;
      const auto [one, other] = std::minmax(peers.names[a], peers.names[b]);
      links.push_back(fmt::format("{}-{}", one, other));
    }
  }
  std::ranges::sort(links);
  return fmt::format("{}", fmt::join(links, " "));
}

}  // namespace etcdmon::collect::test
