#include "collect/member_watch.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "collect/calm.hpp"
#include "etcd/kv.hpp"
#include "model/slow_answer.hpp"
#include "net/handshakes.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::collect {

using std::chrono::milliseconds;
using std::chrono::steady_clock;
using enum etcd::Consistency;

namespace {

constexpr milliseconds kPulseDeadline{900};
constexpr milliseconds kPatienceIfOverloaded{5'000};
constexpr milliseconds kUrgentScrapeTimeout{1'500};
// Does not exist, so that reading it costs etcd only a read index or a lookup.
constexpr std::string_view kProbeKey = "health";
constexpr std::string_view kWriteProbeKey = "etcd-monitor/write-probe";
constexpr std::size_t kReconnectAfterOthers = 5;
// The pause between two attempts while new connections fail, or are likely to fail soon.
constexpr std::chrono::seconds kNewConnectionAgain{5};
constexpr std::uint32_t kMissesOfLostMember = 3;

// Closing a connection cancels its calls, which says nothing about the member.
bool is_cancelled(const Error& error) {
  return error.code == ErrorCode::kCancelled;
}

Task<Result<wire::RangeResponse>> read_probe(etcd::Client& client, etcd::Consistency consistency,
                                             Deadline deadline) {
  etcd::GetOptions options{.limit = 1, .consistency = consistency, .keys_only = true};
  options.range.key = kProbeKey;
  return etcd::Kv(client).get(std::move(options), deadline);
}

// A scrape needs a connection of its own, and without a page the descriptors are unknown.
bool has_timed_out(const std::optional<model::ProbeOutcome>& scrape) {
  return scrape && scrape->error && scrape->error->cause == Cause::kTimeout;
}

Error no_connection() {
  return {ErrorCode::kUnavailable, "no connection", Cause::kLocal};
}

bool is_tls_failing(const model::ConnectionFacts& connection) {
  return connection.state != model::ConnectionFacts::State::kUp && connection.last_error &&
         connection.last_error->cause == Cause::kTls;
}

}  // namespace

Task<bool> reads_with_quorum(etcd::Client& client, Deadline deadline) {
  const auto reply = co_await read_probe(client, kLinearizable, deadline);
  // etcd checks the permission after it has found the quorum.
  co_return reply || etcd::is_not_authorised(reply.error());
}

MemberWatch::MemberWatch(WatchContext& context, WatchTarget target)
    : context_(context),
      connection_(context, facts_, std::move(target.urls)),
      scraper_(context, facts_),
      certificates_(context, facts_, connection_, scraper_),
      advertised_(context, facts_, connection_) {
  facts_.entry = std::move(target.entry);
  advertised_.set_own_addresses(std::move(target.own_addresses));
  connection_.count_requests_in(scraper_.metrics().own_requests());
}

void MemberWatch::start() {
  connection_.start(weak_from_this(),
                    [this](const etcd::ConnectionEvent& event) { on_connection_event(event); });
}

Task<> MemberWatch::retire() {
  retired_ = true;
  scraper_.close();
  co_await connection_.close();
}

void MemberWatch::update(WatchTarget target) {
  facts_.entry = std::move(target.entry);
  if (scraper_.wanted().wants_any()) scraper_.name_series();
  // A member that starts again with its old id has no URL in the list yet: the old one stays.
  if (target.urls.empty()) return;
  advertised_.set_own_addresses(std::move(target.own_addresses));
  if (target.urls == connection_.urls()) return;
  const auto before = facts_.endpoint;
  connection_.set_urls(std::move(target.urls));
  if (facts_.endpoint == before) return;
  forget_old_endpoint();
  if (facts_.scrape && !facts_.metrics) scrape_now();
}

// It may have been a load balancer.
void MemberWatch::forget_old_endpoint() {
  facts_.path = {};
  advertised_.forget();
}

void MemberWatch::on_connection_event(const etcd::ConnectionEvent& event) {
  using Kind = etcd::ConnectionEvent::Kind;
  if (event.kind == Kind::kConnected) {
    facts_.new_connection.reset();
    certificates_.on_connected();
    if (advertised_.is_outdated()) {
      forget_old_endpoint();
      context_.scope.spawn("advertised url", shared_from_this(), check_advertised());
    }
    if (facts_.connection.connects > 1 && scraper_.wanted().wants_any()) scrape_now();
  }
  if (event.kind == Kind::kFailed) {
    context_.failed(url(), event.error);
    if (facts_.connection.failures == 1 && scraper_.wanted().wants_any()) scrape_now();
    // While several URLs are tried in turn, no pulse may end.
    check_path_if_slow();
  }
  context_.changed(event.kind == Kind::kConnecting ? Urgency::kSoon : Urgency::kNow);
}

// Users' rules read `up` from the last scrape, so a member that fails or returns is scraped at
// once.
void MemberWatch::scrape_now() {
  context_.scope.spawn("urgent scrape", shared_from_this(), scraper_.scrape(kUrgentScrapeTimeout));
}

bool MemberWatch::answering() const {
  return facts_.pulse && (facts_.pulse->ok() || facts_.pulse->error->cause == Cause::kNone);
}

bool MemberWatch::refuses_login() const {
  return std::ranges::any_of(
      std::array{&facts_.pulse, &facts_.linearizable_read, &facts_.serializable_read},
      [](const std::optional<model::ProbeOutcome>* request) {
        return *request && (*request)->error && etcd::is_not_authorised(*(*request)->error);
      });
}

Task<> MemberWatch::pulse() {
  const auto connection = connection_.current();
  const bool is_in_doubt = std::exchange(discarded_pulse_, false) || facts_.missed > 0;
  if (!connection || facts_.asked_since) co_return;
  const auto stopwatch = context_.schedule.time_request(kPulseDeadline);
  facts_.asked_since = stopwatch.sent();
  // An overloaded monitor may use up every timeout itself, and would never notice a hung member.
  auto deadline = stopwatch.deadline();
  if (is_in_doubt && context_.schedule.pace().is_overloaded()) deadline += kPatienceIfOverloaded;
  auto status = co_await connection_.status(*connection, deadline);
  if (!status && etcd::is_not_authorised(status.error()) && read_by_other_member_) {
    auto other = co_await find_other_member(connection, stopwatch.sent(), stopwatch.deadline());
    if (other) status = *std::move(other);
  }
  facts_.asked_since.reset();
  if (connection != connection_.current()) co_return;
  const auto timed = stopwatch.stop(status);
  bool is_news = true;
  if (status) {
    status->received = std::clamp(timed.outcome.finished, status->sent, status->received);
    is_news = !is_routine(*status, facts_);
    const bool has_new_page =
        facts_.metrics && facts_.status && facts_.metrics->at > facts_.status->received;
    losses_.add_pulse(connection->packet_counts(), status->sent, status->received, facts_);
    on_status(*status, timed.is_measured);
    if (has_timed_out(facts_.scrape) ||
        (has_new_page && scraper_.metrics().may_lack_descriptors(steady_clock::now())))
      context_.scope.spawn("new connection", shared_from_this(), check_new_connections());
  } else {
    if (is_cancelled(status.error())) co_return;
    discarded_pulse_ = timed.is_void || connection_.awaits_handshake(status.error());
    if (discarded_pulse_) co_return;
    on_missed(timed.outcome);
  }
  check_path_if_slow();
  if (is_news || !context_.skipped_rounds.may_skip()) context_.changed(Urgency::kSoon);
}

void MemberWatch::check_path_if_slow() {
  if (needs_path_check(facts_, steady_clock::now()))
    context_.scope.spawn("path check", shared_from_this(), check_own_path());
}

Task<> MemberWatch::check_own_path() {
  co_await check_path(context_.resolver, facts_);
  context_.path_checked();
}

// Where Status needs the root role, only reads show that another member or cluster answers.
Task<std::optional<model::StatusSample>> MemberWatch::find_other_member(
    MemberConnection::Ptr connection, SteadyTime sent, Deadline deadline) {
  const auto reply = co_await read_probe(connection->client(), kSerializable, deadline);
  if (!reply) co_return std::nullopt;
  if (facts_.entry.id.none() || MemberId{reply->header().member_id()} == facts_.entry.id) {
    read_by_other_member_ = false;
    forget_other_member();
    co_return std::nullopt;
  }
  model::StatusSample sample;
  sample.sent = sent;
  sample.received = steady_clock::now();
  sample.cluster_id = ClusterId{reply->header().cluster_id()};
  sample.member_id = MemberId{reply->header().member_id()};
  sample.revision = reply->header().revision();
  co_return sample;
}

void MemberWatch::forget_other_member() {
  other_members_ = 0;
  facts_.answered_by = {};
  facts_.answered_cluster = {};
}

void MemberWatch::on_status(const model::StatusSample& sample, bool is_measured) {
  context_.answered(url(), sample);
  connection_.on_answer(sample.member_id);
  if (!facts_.entry.id.none() && sample.member_id != facts_.entry.id) {
    on_other_member(sample);
    return;
  }
  forget_other_member();
  facts_.pulse = model::ProbeOutcome{sample.sent, sample.received, std::nullopt};
  facts_.missed = 0;
  facts_.second_probe.reset();
  if (!facts_.status || facts_.status->leader != sample.leader ||
      facts_.status->raft_term != sample.raft_term) {
    leader_view_changed_ = facts_.status.has_value();
  }
  if (is_measured) scraper_.metrics().on_probe(ProbeKind::kStatus, sample.rtt(), sample.received);
  facts_.status = sample;
  ++facts_.answers;
}

void MemberWatch::add_latency(ProbeKind kind, const TimedRequest& probe) {
  if (probe.is_measured)
    scraper_.metrics().on_probe(kind, probe.outcome.rtt(), probe.outcome.finished);
}

// Another member answers, for instance behind a load balancer. This counts once all URLs were
// tried.
void MemberWatch::on_other_member(const model::StatusSample& sample) {
  const auto urls = connection_.urls().size();
  if (++other_members_ >= urls) {
    facts_.pulse = model::ProbeOutcome{sample.sent, sample.received, std::nullopt};
    facts_.missed = 0;
    facts_.second_probe.reset();
    facts_.answered_by = sample.member_id;
    facts_.answered_cluster = sample.cluster_id;
    facts_.status.reset();
  }
  // The only address may be a name that leads to the member again.
  if (urls > 1 || other_members_ % kReconnectAfterOthers == 0) connection_.try_next_url();
}

void MemberWatch::on_missed(const model::ProbeOutcome& pulse) {
  const auto& error = *pulse.error;
  facts_.pulse = pulse;
  scraper_.metrics().on_failed_probe(ProbeKind::kStatus);
  if (error.cause == Cause::kNone) {
    // An answer with an error proves that the member is alive.
    facts_.missed = 0;
    return;
  }
  ++facts_.missed;
  context_.failed(url(), error);
  if (error.cause != Cause::kTimeout) return;
  // A new page may come from another host, to which the member has moved.
  const bool has_new_page = facts_.missed > kMissesOfLostMember && facts_.metrics &&
                            facts_.second_probe &&
                            facts_.metrics->at > facts_.second_probe->finished;
  if (facts_.missed == 1 || has_new_page)
    context_.scope.spawn("second probe", shared_from_this(), second_probe());
  if (facts_.missed == 1) scrape_now();
}

Task<> MemberWatch::second_probe() {
  const auto connection = connection_.current();
  if (probing_ || !connection) co_return;
  probing_ = true;
  const auto stopwatch = context_.schedule.time_request(kPulseDeadline);
  const auto status = co_await connection_.status_on_new_connection(url(), stopwatch.deadline());
  probing_ = false;
  if (connection != connection_.current() || facts_.missed == 0) co_return;
  facts_.second_probe = stopwatch.stop(status).outcome;
  // The member answers on a new connection, so only the old one is dead.
  if (status) connection->reconnect();
  context_.changed(Urgency::kNow);
}

Task<> MemberWatch::health_check() {
  const auto connection = connection_.current();
  if (!connection) co_return;
  std::vector<Task<>> requests;
  if (!facts_.entry.learner) {
    requests.push_back(read_local_members(std::chrono::seconds(2)));
    requests.push_back(linearizable_read());
  }
  requests.push_back(read(connection, kSerializable));
  co_await async::when_all(std::move(requests));
  co_await check_advertised();
  certificates_.update();
  context_.scope.spawn("new connection", shared_from_this(), check_new_connections());
  if (!facts_.entry.id.none() && is_tls_failing(facts_.connection))
    context_.scope.spawn("rejected certificate", shared_from_this(), read_rejected_certificate());
}

// Without a connection, only a handshake of its own shows that the certificate has expired.
Task<> MemberWatch::read_rejected_certificate() {
  (void)co_await try_new_connection(read_timeout());
  context_.changed(Urgency::kSoon);
}

// The monitor's connections last for months, while applications need new ones all the time.
Task<> MemberWatch::check_new_connections() {
  const auto now = SystemClock{}.now();
  const auto interval = context_.paced_monitoring().health_check_interval;
  // Health checks are more frequent while the cluster is in trouble.
  Duration pause = interval / 2;
  const bool is_urgent = scraper_.metrics().may_lack_descriptors(now.steady) ||
                         (!facts_.new_connection && has_timed_out(facts_.scrape));
  if (is_urgent) pause = std::min<Duration>(pause, kNewConnectionAgain);
  const bool is_due = now.steady - last_new_connection(facts_) >= pause;
  if (checks_new_connections_ || !is_due || !answering()) co_return;
  const bool takes_turns = !is_urgent && !facts_.certificates.empty();
  if (takes_turns && !context_.schedule.handshakes().is_turn_of(facts_, interval, now)) co_return;
  checks_new_connections_ = true;
  // A single failure proves nothing, so the first attempt need not wait for the dial timeout.
  auto attempt = co_await try_new_connection(read_timeout());
  if (attempt.ok()) facts_.new_connection = attempt;
  while (!attempt.ok() && !retired_ && facts_.missed < kMissesOfLostMember) {
    attempt = co_await try_new_connection(context_.options.dial_timeout);
    facts_.new_connection = attempt;
    context_.changed(Urgency::kSoon);
    if (!attempt.ok()) co_await async::sleep_for(kNewConnectionAgain);
  }
  checks_new_connections_ = false;
}

// Only an answer proves that a client is accepted. The kernel completes a TCP handshake without
// etcd, and with TLS 1.3 etcd checks the client's certificate after the client's handshake.
Task<model::ProbeOutcome> MemberWatch::try_new_connection(Duration timeout) {
  const auto stopwatch = context_.schedule.time_request(timeout);
  const auto connection = connection_.current();
  const auto chain = std::make_shared<std::vector<net::Certificate>>();
  const auto status =
      co_await connection_.status_on_new_connection(url(), stopwatch.deadline(), chain);
  auto timed = stopwatch.stop(status);
  if (connection == connection_.current() && !chain->empty())
    certificates_.on_handshake(chain->front(), status || status.error().cause == Cause::kNone);
  auto& error = timed.outcome.error;
  // If the monitor was late, the attempt proves nothing, and the last result still holds.
  if (timed.is_void || (error && error->cause == Cause::kTimeout && net::are_handshakes_busy()))
    error = facts_.new_connection ? facts_.new_connection->error : std::nullopt;
  // Either etcd sent the error, or it lies with the monitor.
  if (error && (error->cause == Cause::kNone || error->cause == Cause::kLocal)) error.reset();
  // A DNS server that does not respond uses up the timeout too.
  if (error && error->cause == Cause::kTimeout && !retired_) {
    auto of_name = co_await connection_.error_of_name(steady_clock::now() + kPulseDeadline);
    if (of_name) error = std::move(of_name);
  }
  co_return std::move(timed.outcome);
}

Task<> MemberWatch::read_local_members(Duration timeout) {
  const auto connection = connection_.current();
  if (!connection) co_return;
  const auto reply =
      co_await connection->client().member_list(kSerializable, steady_clock::now() + timeout);
  if (!reply || retired_) co_return;
  facts_.grpc_proxy =
      !reply->members.empty() &&
      std::ranges::all_of(reply->members, [](const auto& entry) { return entry.id.none(); });
  if (facts_.grpc_proxy) co_return;
  if (reply->header.member_id != facts_.entry.id && !facts_.entry.id.none()) co_return;
  auto& shared = context_.member_list;
  if (!shared || *shared != reply->members)
    shared = std::make_shared<const std::vector<model::MemberEntry>>(reply->members);
  facts_.local_members = shared;
  facts_.local_members_at = steady_clock::now();
}

Task<> MemberWatch::linearizable_read() {
  const auto connection = connection_.current();
  if (!connection || reading_ || facts_.entry.learner) co_return;
  reading_ = true;
  co_await read(connection, kLinearizable);
  reading_ = false;
}

Task<bool> MemberWatch::works_with_quorum(Deadline deadline) {
  const auto connection = connection_.current();
  if (!connection) co_return false;
  co_return co_await reads_with_quorum(connection->client(), deadline);
}

Duration MemberWatch::read_timeout() const {
  return std::max<milliseconds>(milliseconds(2'000),
                                2 * context_.options.monitoring.election_timeout);
}

Task<> MemberWatch::read(MemberConnection::Ptr connection, etcd::Consistency consistency) {
  const bool linearizable = consistency == kLinearizable;
  auto& result = linearizable ? facts_.linearizable_read : facts_.serializable_read;
  // Applications wait longer than the monitor, so a slow read must not be taken for a failed one.
  const bool may_be_slow = (!result || result->rtt() >= model::kSlowAnswer) && facts_.missed == 0 &&
                           facts_.status && !facts_.status->leader.none();
  const auto stopwatch = context_.schedule.time_request((may_be_slow ? 2 : 1) * read_timeout());
  const auto reply = co_await read_probe(connection->client(), consistency, stopwatch.deadline());
  const auto timed = stopwatch.stop(reply);
  if (connection != connection_.current() || timed.is_void) co_return;
  if (!reply && is_cancelled(reply.error())) co_return;
  // A proxy may send each request to another member.
  const auto expected = facts_.entry.id;
  if (reply && !expected.none() && MemberId{reply->header().member_id()} != expected) {
    read_by_other_member_ = true;
    co_return;
  }
  const bool was_ok = result && result->ok();
  result = timed.outcome;
  // Otherwise the slowest member would have no measurement at all.
  const bool is_still_slow =
      !reply && linearizable && steady_clock::now() >= stopwatch.deadline() &&
      facts_.missed < kMissesOfLostMember &&
      view(SystemClock{}.now()).read_probe_median_1m_ms >= model::kSlowAnswer.count();
  const auto kind = linearizable ? ProbeKind::kLinearizableRead : ProbeKind::kSerializableRead;
  if (reply || is_still_slow)
    add_latency(kind, timed);
  else if (!linearizable || !add_sample(kind, timed))
    scraper_.metrics().on_failed_probe(kind);
  if (reply && linearizable) reads_answered_until_ = SteadyTime::max();
  // The next regular judgement reads another success.
  if (!was_ok || !reply) context_.changed(Urgency::kSoon);
}

Task<std::optional<model::ProbeOutcome>> MemberWatch::write(WriteProbe kind) {
  const auto connection = connection_.current();
  if (!connection) co_return std::nullopt;
  const auto stopwatch = context_.schedule.time_request(read_timeout());
  const auto deadline = stopwatch.deadline();
  ++context_.write_probes;
  TimedRequest timed;
  if (kind == WriteProbe::kEmpty) {
    const auto reply = co_await connection->client().empty_write(deadline);
    timed = stopwatch.stop(reply);
  } else {
    const auto reply =
        co_await connection->client().write_probe(std::string(kWriteProbeKey), deadline);
    timed = stopwatch.stop(reply);
  }
  if (connection != connection_.current()) co_return std::nullopt;
  const auto& error = timed.outcome.error;
  if (timed.is_void || (error && is_cancelled(*error))) co_return std::nullopt;
  facts_.write_probe = timed.outcome;
  if (facts_.write_probe->ok()) {
    add_latency(ProbeKind::kWrite, timed);
  } else if (!add_sample(ProbeKind::kWrite, timed)) {
    scraper_.metrics().on_failed_probe(ProbeKind::kWrite);
  }
  co_return facts_.write_probe;
}

// A probe that fails after a long wait counts with that time, or the slowest would be missing.
// One that never had a connection has measured nothing.
bool MemberWatch::add_sample(ProbeKind kind, const TimedRequest& timed) {
  const auto& probe = timed.outcome;
  if (!probe.ok() && (probe.rtt() < ProbeWindow::kStall || !facts_.connection.last_up))
    return false;
  if (timed.is_measured) scraper_.metrics().on_sample(kind, probe.rtt(), probe.finished);
  return true;
}

bool MemberWatch::answers_reads(SteadyTime now) const {
  return now < reads_answered_until_ && facts_.answered_by.none();
}

Task<std::optional<std::int64_t>> MemberWatch::sample_read() {
  const auto connection = connection_.current();
  if (!connection) co_return std::nullopt;
  const auto stopwatch = context_.schedule.time_request(model::kLongestStall);
  reads_answered_until_ = std::min(reads_answered_until_, stopwatch.deadline());
  const auto reply = co_await read_probe(connection->client(), kLinearizable, stopwatch.deadline());
  const auto timed = stopwatch.stop(reply);
  if (timed.is_void) co_return std::nullopt;
  if (reply && !id().none() && reply->header().member_id() != id().value) co_return std::nullopt;
  add_sample(ProbeKind::kLinearizableRead, timed);
  if (!reply && etcd::is_not_authorised(reply.error())) reads_answered_until_ = {};
  if (!reply) co_return std::nullopt;
  reads_answered_until_ = SteadyTime::max();
  co_return reply->header().revision();
}

Task<std::optional<model::ProbeOutcome>> MemberWatch::sample_write() {
  const auto connection = connection_.current();
  if (!connection) co_return std::nullopt;
  const auto stopwatch = context_.schedule.time_request(model::kLongestStall);
  ++context_.write_probes;
  const auto reply = co_await connection->client().empty_write(stopwatch.deadline());
  auto timed = stopwatch.stop(reply);
  if (timed.is_void) co_return std::nullopt;
  add_sample(ProbeKind::kWrite, timed);
  co_return std::move(timed.outcome);
}

Task<Result<model::StatusSample>> MemberWatch::privileged_status(Deadline deadline) {
  const auto connection = connection_.current();
  if (!connection) co_return no_connection();
  auto client = connection->client_as(context_.privileged_tokens);
  co_return co_await client.status(deadline);
}

Task<Result<model::HashSample>> MemberWatch::hash(std::int64_t revision, Deadline deadline) {
  const auto connection = connection_.current();
  if (!connection) co_return no_connection();
  auto client = connection->client_as(context_.privileged_tokens);
  const auto reply = co_await client.hash_kv(revision, deadline);
  if (!reply) co_return reply.error();
  if (reply->header.member_id != facts_.entry.id) {
    co_return Error{ErrorCode::kUnavailable, fmt::format("member {} responds at this address",
                                                         to_hex(reply->header.member_id))};
  }
  co_return model::HashSample{steady_clock::now(),
                              revision != 0 ? revision : reply->header.revision,
                              reply->compact_revision, reply->hash};
}

Task<Result<etcd::MemberListReply>> MemberWatch::quorum_members(Deadline deadline) {
  const auto connection = connection_.current();
  if (!connection) co_return no_connection();
  co_return co_await connection->client().member_list(kLinearizable, deadline);
}

Task<Result<etcd::AlarmReply>> MemberWatch::alarms(bool is_privileged, Deadline deadline) {
  const auto connection = connection_.current();
  if (!connection) co_return no_connection();
  auto client = connection->client_as(is_privileged ? context_.privileged_tokens : context_.tokens);
  co_return co_await client.alarm_list(deadline);
}

void MemberWatch::record_hash(model::HashSample sample) {
  constexpr std::size_t kKept = 8;
  if (facts_.status) sample.version = facts_.status->version;
  facts_.hash = sample;
  auto history = std::vector(facts_.hash_history.begin(), facts_.hash_history.end());
  history.push_back(std::move(sample));
  if (history.size() > kKept) history.erase(history.begin());
  facts_.hash_history = std::move(history);
}

void MemberWatch::restore_hashes(const model::MemberFacts& before) {
  facts_.hash = before.hash;
  facts_.hash_history = before.hash_history;
}

}  // namespace etcdmon::collect
