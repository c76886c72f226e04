#include "collect/collector.hpp"

#include <algorithm>
#include <utility>

#include "async/when_all.hpp"
#include "collect/discovery.hpp"
#include "collect/judge/durations.hpp"
#include "collect/request_counter.hpp"
#include "collect/schedule.hpp"
#include "distribution/distribution.hpp"
#include "net/handshakes.hpp"

namespace etcdmon::collect {

using std::chrono::milliseconds;
using std::chrono::seconds;
using std::chrono::steady_clock;

namespace {

// Even if a cluster changes all the time, health checks start no more often than this.
constexpr seconds kShortestHealthInterval{5};
constexpr seconds kDiscoveryInterval{10};
// Later, another cluster at an endpoint is a fault of that endpoint.
constexpr seconds kEndpointsDecideWithin{10};
// The first answers show which members have a vote.
constexpr seconds kFirstLatencyProbe{1};
// After a member names another leader, a second pulse follows this soon: two equal answers confirm
// the leader.
constexpr milliseconds kRepeatAfter{50};

Task<> scrape_of(WatchPtr watch, milliseconds timeout) {
  co_await watch->scraper().scrape(timeout);
}

std::shared_ptr<etcd::TokenSource> tokens_for(const etcd::Credentials& credentials) {
  return credentials.user.empty() ? nullptr : etcd::make_token_source(credentials);
}

// The voter answers Status itself, but no linearizable read through it has a result yet.
bool awaits_first_read(const model::MemberFacts& member) {
  return !member.entry.id.none() && !member.entry.learner && member.pulse && member.pulse->ok() &&
         member.answered_by.none() && !member.linearizable_read;
}

}  // namespace

Collector::Collector(Executor executor, net::Resolver& resolver, Schedule& schedule,
                     CollectOptions options, const Logger& logger)
    : schedule_(schedule),
      logger_(logger.with({"cluster", options.cluster})),
      scope_(executor, logger_),
      context_{.executor = executor,
               .resolver = resolver,
               .options = std::move(options),
               .tokens = nullptr,
               .privileged_tokens = nullptr,
               .logger = logger_,
               .scope = scope_,
               .schedule = schedule,
               .member_list = {},
               .changed = {},
               .answered = {},
               .failed = {}},
      membership_(context_.options.endpoints),
      watches_(context_),
      hashes_(logger_),
      latencies_(context_, watches_) {
  context_.tokens = tokens_for(context_.options.credentials);
  context_.privileged_tokens = tokens_for(context_.options.privileged);
  if (!context_.privileged_tokens) context_.privileged_tokens = context_.tokens;
  const auto known = std::exchange(context_.options.known, {});
  if (known.members.empty() || !known.is_of(context_.options.endpoints)) return;
  membership_.remember(known, steady_clock::now() + kEndpointsDecideWithin);
  distribution_.restore(known.distribution);
}

void Collector::restore(const model::Observation& observation) {
  membership_.restore(observation);
  watches_.restore(observation.members);
}

void Collector::start(std::function<void(Urgency)> on_change) {
  on_change_ = std::move(on_change);
  context_.changed = [this](Urgency urgency) { changed(urgency); };
  context_.answered = [this](const std::string& url, const model::StatusSample& sample) {
    ports_.on_answer(url);
    if (membership_.on_answer(url, sample)) check_health_soon();
  };
  context_.failed = [this](const std::string& url, const Error& error) {
    membership_.on_failure(url, error);
    if (ports_.on_failure(url, error, steady_clock::now()))
      scope_.spawn("port check", ports_.run(context_, url));
  };
  context_.seen = [this](const std::string& url, MemberId member) {
    membership_.on_seen(url, member);
  };
  context_.balances_requests = [this](const std::string& url) {
    membership_.on_balanced_requests(url);
  };
  context_.path_checked = [this] { check_peer_ports_if_due(); };
  if (!context_.options.discovery_srv.empty()) scope_.spawn("discovery", discover());
  update_watches();

  const auto every = [this](milliseconds interval, std::string_view what, Paced paced,
                            auto method) {
    auto phase = phase_of(context_.options.cluster + "/" + std::string(what), interval);
    phase -= phase % kWakeGrid;
    const auto job = schedule_.every(
        interval, phase, paced, [this, method](const Timeline::Due& due) { (this->*method)(due); });
    jobs_.push_back(job);
    return job;
  };
  const auto& monitoring = context_.options.monitoring;
  const bool pulse_on = monitoring.pulse_interval.count() > 0;
  const auto pulse_job =
      every(pulse_on ? monitoring.pulse_interval : monitoring.health_check_interval, "pulse",
            Paced::kAsPulse, &Collector::on_pulse_due);
  // The first judgement must not wait for the first interval.
  schedule_.bring_forward(pulse_job, steady_clock::now());
  health_check_job_ = every(monitoring.health_check_interval, "health", Paced::kAsOthers,
                            &Collector::on_health_check_due);
  const auto latency_job = every(latency_probe_interval(monitoring), "latency", Paced::kAsOthers,
                                 &Collector::on_latency_probe_due);
  schedule_.bring_forward(latency_job, steady_clock::now() + kFirstLatencyProbe);
  if (monitoring.hash_check_interval.count() > 0)
    every(monitoring.hash_check_interval, "hash", Paced::kNever, &Collector::on_hash_check_due);
}

Task<> Collector::stop() {
  on_change_ = {};
  for (const auto job : jobs_) schedule_.cancel(job);
  jobs_.clear();
  measure_pauses(false);
  latencies_.release_budget();
  scope_.cancel();
  co_await watches_.close();
  co_await scope_.close();
}

void Collector::changed(Urgency urgency) {
  context_.skipped_rounds.on_news();
  if (on_change_) on_change_(urgency);
}

void Collector::update_watches() {
  const auto added = watches_.update(membership_.targets(context_.options.plain_by_default));
  if (added.empty()) return;
  if (!pulses_.running) {
    scope_.spawn("first pulse", pulse(Duration::zero()));
    return;
  }
  // The running round may be waiting for a member that hangs.
  for (const auto& watch : added) scope_.spawn("first pulse", pulse_new_member(watch));
}

Task<> Collector::pulse_new_member(WatchPtr watch) {
  co_await watch->pulse();
  changed(Urgency::kNow);
}

Task<> Collector::discover() {
  const auto& options = context_.options;
  for (bool logged = false;; logged = true) {
    auto found = co_await discover_endpoints(context_.resolver, options.discovery_srv,
                                             options.discovery_srv_name, !options.plain_by_default);
    if (found) {
      membership_.add_endpoints(*found);
      update_watches();
      co_return;
    }
    if (!logged) {
      logger_.error("no endpoints found by DNS: trying again every 10 s",
                    {{"domain", options.discovery_srv}, {"why", found.error().message}});
    }
    co_await async::sleep_for(kDiscoveryInterval);
  }
}

void Collector::follow_pace() {
  const auto windows = schedule_.pace().windows();
  if (std::exchange(windows_, windows) == windows) return;
  for (const auto& watch : watches_.list()) watch->scraper().follow_pace();
}

void Collector::on_pulse_due(const Timeline::Due& due) {
  const Duration lag = steady_clock::now() - due.scheduled;
  follow_pace();
  missed_ticks_ += due.missed;
  if (pulses_.running) {
    ++missed_ticks_;
    return;
  }
  scope_.spawn("pulse", pulse(lag));
}

Task<> Collector::pulse(Duration lag) {
  if (pulses_.running) co_return;
  pulses_.running = true;
  std::vector<Task<>> requests;
  const auto watches = watches_.list();
  for (const auto& watch : watches) {
    if (!watch->busy()) requests.push_back(watch->pulse());
  }
  co_await async::when_all(std::move(requests));
  pulses_.running = false;
  pulses_.last_lag = lag;
  pulses_.last_void = lag > kMaxOwnDelay + schedule_.pace().slack() ||
                      std::ranges::any_of(watches, &MemberWatch::discarded_pulse);
  if (pulses_.last_void) ++pulses_.voided;
  ++pulses_.completed;
  follow_up();
  schedule_.rest_if_idle();
  if (!context_.skipped_rounds.skip() || pulses_.last_void) changed(Urgency::kNow);
}

// Starts the requests that the answers to a pulse make necessary.
void Collector::follow_up() {
  const auto& watches = watches_.list();
  const bool in_doubt = is_quorum_in_doubt();
  // Before the reads in doubt: it needs a read of its own, and a member runs one at a time.
  if (member_list_.is_due(watches)) scope_.spawn("member list", check_members(steady_clock::now()));
  // Busy clusters have such entries all the time, so this follows the budget of additional probes.
  const auto leader = member_list_.take_leader_to_ask(watches, context_.write_probes);
  if (leader && schedule_.probe_budget().rate() > 0 && !schedule_.pace().is_overloaded())
    scope_.spawn("leader's member list", leader, leader->read_local_members(kLateAnswer));
  for (const auto& watch : watches) {
    // The read of the health check may have gone to another member behind a load balancer.
    const bool was_missed = health_checks_.last_end && awaits_first_read(watch->facts());
    const auto& last = watch->facts().linearizable_read;
    const bool was_slow =
        last && watch->scraper().metrics().needs_another_read(last->finished, steady_clock::now());
    if (!watch->answering()) continue;
    if (in_doubt || was_missed)
      scope_.spawn("read in doubt", watch, watch->linearizable_read());
    else if (was_slow)
      scope_.spawn("read of a slow member", latencies_.read_again(watch));
  }
  if (in_doubt != pulses_.in_doubt || !membership_.has_members() || !health_checks_.last_start)
    check_health_soon();
  pulses_.in_doubt = in_doubt;
  compare_data_if_due();

  bool leader_view_changed = false;
  for (const auto& watch : watches) leader_view_changed |= watch->take_leader_view_changed();
  if (leader_view_changed && !pulses_.repeat_planned) scope_.spawn("repeat pulse", repeat_pulse());
  if (alarms_.is_outdated(watches)) scope_.spawn("alarms", check_alarms());
  check_for_successor();
  membership_.set_lost(std::ranges::none_of(watches_.list(), [](const WatchPtr& watch) {
    return !watch->id().none() && watch->facts().answered_by.none() &&
           (watch->answering() || (watch->has_url() && !watch->facts().pulse));
  }));
  if (membership_.has_new_answers()) update_watches();
  check_peer_ports_if_due();
  read_peer_certificates();
  check_for_other_clusters();
}

Task<> Collector::repeat_pulse() {
  pulses_.repeat_planned = true;
  co_await async::sleep_for(kRepeatAfter);
  pulses_.repeat_planned = false;
  co_await pulse(Duration::zero());
}

// A member is silent or leaderless, or two claim to lead: only linearizable reads show whether
// there still is a quorum.
bool Collector::is_quorum_in_doubt() const {
  const auto leaders = std::ranges::count_if(watches_.list(), [](const WatchPtr& watch) {
    const auto& status = watch->facts().status;
    return status && status->is_leader();
  });
  return leaders > 1 || std::ranges::any_of(watches_.list(), [this](const WatchPtr& watch) {
           const auto& facts = watch->facts();
           if (facts.entry.id.none() || facts.entry.learner || !watch->has_url()) return false;
           if (!facts.pulse || !facts.pulse->ok() || !facts.answered_by.none()) return true;
           if (facts.status && facts.status->leader.none()) return true;
           const auto& read = facts.linearizable_read;
           // A slow read raises no doubt, but does not end one either.
           return read &&
                  (!read->ok() || (pulses_.in_doubt &&
                                   read->rtt() >= context_.options.monitoring.election_timeout));
         });
}

void Collector::check_for_successor() {
  if (!membership_.facts().cluster_id) return;
  const auto successor = membership_.find_successor(facts_of(watches_.list()), steady_clock::now());
  if (!successor) return;
  logger_.warn(
      successor == membership_.facts().cluster_id
          ? "other members are responding at these endpoints: reading the member list again"
          : "a different cluster is responding at these endpoints: watching it from now on",
      {{"cluster_id", to_hex(*successor)}, {"before", to_hex(*membership_.facts().cluster_id)}});
  membership_.start_over();
  alarms_.forget();
  update_watches();
}

void Collector::check_peer_ports_if_due() {
  if (peers_.update(facts_of(watches_.list()), steady_clock::now()))
    scope_.spawn("peer ports", check_peer_ports());
}

Task<> Collector::check_peer_ports() {
  const bool is_answering = has_answering_voter(facts_of(watches_.list()));
  co_await peers_.run(context_, membership_.facts(), is_answering);
  check_for_other_clusters();
  changed(Urgency::kNow);
}

void Collector::read_peer_certificates() {
  if (!context_.options.reads_peer_certificates || net::are_handshakes_busy()) return;
  auto urls = peer_certificates_.take_due(facts_of(watches_.list()), steady_clock::now());
  if (!urls.empty())
    scope_.spawn("peer certificates", peer_certificates_.read(context_, std::move(urls)));
}

void Collector::check_for_other_clusters() {
  const auto& watches = watches_.list();
  const auto watched = facts_of(watches);
  auto addresses = addresses_of_clusters(membership_.facts(), watched, membership_.endpoints());
  peers_.add_other_clusters(watched, addresses);
  if (watches.empty() || !clusters_.is_due(addresses, steady_clock::now())) return;
  scope_.spawn("cluster survey", survey_clusters(watches.front(), std::move(addresses)));
}

Task<> Collector::survey_clusters(WatchPtr watch, std::map<ClusterId, std::string> addresses) {
  co_await clusters_.run(std::move(watch), std::move(addresses));
  changed(Urgency::kNow);
}

void Collector::on_health_check_due(const Timeline::Due& due) {
  missed_ticks_ += due.missed;
  if (health_checks_.running) {
    ++missed_ticks_;
    return;
  }
  scope_.spawn("health check", check_health());
}

void Collector::check_health_soon() {
  const auto now = steady_clock::now();
  const auto& last = health_checks_.last_start;
  schedule_.bring_forward(health_check_job_,
                          last ? std::max(now, *last + kShortestHealthInterval) : now);
}

Task<> Collector::check_health() {
  std::vector<Task<>> checks;
  const auto watches = watches_.list();
  for (const auto& watch : watches) {
    if (membership_.has_members() || watch->answering()) checks.push_back(watch->health_check());
  }
  if (checks.empty()) co_return;
  health_checks_.running = true;
  health_checks_.last_start = steady_clock::now();
  co_await async::when_all(std::move(checks));
  co_await check_members(*health_checks_.last_start);
  co_await rivals_.run(watches_.list(), membership_.facts(), membership_.endpoints(),
                       *health_checks_.last_start);
  co_await identify_by_metrics();
  if (context_.options.distribution.empty()) co_await distribution_.run(watches_.list());
  if (alarms_.is_due(watches)) co_await check_alarms();
  if (context_.options.monitoring.write_probe) co_await latencies_.write_puts(watches);
  health_checks_.running = false;
  health_checks_.last_end = SystemClock{}.now();
  changed(Urgency::kNow);
}

Task<> Collector::check_members(SteadyTime since) {
  const bool members_changed = co_await member_list_.run(watches_.list(), since);
  if (!members_changed) co_return;
  update_watches();
  changed(Urgency::kNow);
}

Task<> Collector::identify_by_metrics() {
  constexpr milliseconds kTimeout{2'000};
  const auto watches = watches_.list();
  std::vector<Task<>> scrapes;
  for (const auto& watch : watches) {
    if (watch->id().none() && watch->refuses_login()) scrapes.push_back(scrape_of(watch, kTimeout));
  }
  if (scrapes.empty()) co_return;
  co_await async::when_all(std::move(scrapes));
  if (!membership_.read_pages(facts_of(watches))) co_return;
  update_watches();
  changed(Urgency::kNow);
}

Task<> Collector::check_alarms() {
  const bool asked = co_await alarms_.run(watches_.list());
  if (asked) changed(Urgency::kSoon);
}

void Collector::on_latency_probe_due(const Timeline::Due& due) {
  latencies_.claim_budget();
  scope_.spawn("read probe", latencies_.probe_read(watches_.list()));
  scope_.spawn("write probe", latencies_.probe_write(watches_.list()));
  if (!schedule_.pace().is_overloaded())
    schedule_.bring_forward(due.id, latencies_.next_run(steady_clock::now()));
}

void Collector::measure_pauses(bool is_on) {
  if (is_on == pauses_.is_on()) return;
  pauses_.set(is_on);
  if (pause_job_) schedule_.cancel(*pause_job_);
  pause_job_.reset();
  if (!is_on) return;
  const auto phase = phase_of(context_.options.cluster + "/pauses", PauseMeter::kInterval);
  pause_job_ = schedule_.every(PauseMeter::kInterval, phase, Paced::kNever,
                               [this](const Timeline::Due& due) { on_pause_watch_due(due); });
}

void Collector::on_pause_watch_due(const Timeline::Due& due) {
  for (auto& request : pauses_.requests(watches_.list(), steady_clock::now() - due.scheduled))
    scope_.spawn("read during a maintenance", std::move(request));
}

void Collector::on_hash_check_due(const Timeline::Due& due) {
  missed_ticks_ += due.missed;
  if (!hashes_.running()) scope_.spawn("hash check", check_hashes(false));
}

void Collector::compare_data_if_due() {
  const auto& watches = watches_.list();
  const auto now = steady_clock::now();
  if (ordered_reads_.take_due(facts_of(watches), now))
    scope_.spawn("ordered reads", read_in_order());
  if (context_.options.monitoring.hash_check_interval.count() == 0) return;
  // A scan during a maintenance would count as one of its pauses.
  const bool is_due = hashes_.update(watches, now) && !pauses_.is_on();
  if (hashes_.take_due_for_alarm(watches))
    scope_.spawn("hash check", check_hashes(false));
  else if (is_due && schedule_.take_hash_turn(now))
    scope_.spawn("hash check", check_hashes(true));
}

Task<> Collector::check_hashes(bool is_due) {
  co_await hashes_.run(watches_.list(), is_due);
  changed(Urgency::kSoon);
}

// The next pulse replaces the responses, so they must be judged at once.
Task<> Collector::read_in_order() {
  co_await ordered_reads_.run(watches_.list());
  changed(Urgency::kNow);
}

void Collector::set_metrics_needed_soon(bool needed) {
  context_.metrics_awaited = needed;
  if (needed) watches_.scrape_soon();
}

model::Observation Collector::observe(Now now) const {
  const auto& watches = watches_.list();
  model::Observation observation;
  observation.cluster = context_.options.cluster;
  observation.at = now;
  observation.members.reserve(watches.size());
  for (const auto& watch : watches) {
    auto& asked = observation.members.emplace_back(watch->facts()).asked_since;
    if (asked) *asked += schedule_.own_delay().waited(*asked, now.steady);
  }
  observation.membership = membership_.facts();
  observation.endpoints = membership_.endpoints();
  observation.rivals = rivals_.found();
  observation.clusters = clusters_.found();
  alarms_.describe(observation);
  ports_.describe(observation);
  peers_.describe(observation);
  if (context_.options.reads_peer_certificates) peer_certificates_.describe(observation);
  observation.pulse_rounds = pulses_.completed;
  observation.pulse_on = context_.options.monitoring.pulse_interval.count() > 0;
  observation.round_void = pulses_.last_void;
  observation.loop_lag = pulses_.last_lag;
  observation.voided_rounds = pulses_.voided;
  observation.missed_ticks = missed_ticks_ + watches_.missed_scrapes();
  if (const auto& last = health_checks_.last_end) {
    observation.last_health_check = last->steady;
    observation.last_health_check_wall = last->wall;
  }
  observation.auth_required = std::ranges::any_of(watches, &MemberWatch::refuses_login);
  observation.probes = latencies_.availability();
  observation.longest_pause = pauses_.longest();
  if (context_.tokens) {
    observation.login_error = etcd::last_login_error(*context_.tokens);
    observation.token_rejections = etcd::token_rejections(*context_.tokens);
  }
  // An etcd in containers may store the keys of any distribution.
  observation.distribution = context_.options.distribution;
  if (observation.distribution.empty())
    observation.distribution = distribution::find_by_addresses(observation).name;
  if (observation.distribution.empty()) observation.distribution = distribution_.found();
  return observation;
}

std::vector<model::MemberView> Collector::member_views(Now now) const {
  std::vector<model::MemberView> views;
  views.reserve(watches_.list().size());
  for (const auto& watch : watches_.list()) views.push_back(watch->view(now));
  return views;
}

std::vector<std::shared_ptr<const series::LabelledSeries>> Collector::wanted_series() const {
  std::vector<std::shared_ptr<const series::LabelledSeries>> all;
  all.reserve(watches_.list().size());
  for (const auto& watch : watches_.list()) all.push_back(watch->scraper().wanted().series());
  return all;
}

std::shared_ptr<etcd::WatchObserver> Collector::own_load_observer(MemberId member) {
  for (const auto& watch : watches_.list()) {
    if (watch->id() == member)
      return std::make_shared<RequestCounter>(watch->scraper().metrics().own_requests());
  }
  return nullptr;
}

std::size_t Collector::dropped_wanted_series() const {
  std::size_t count = 0;
  for (const auto& watch : watches_.list()) count += watch->scraper().wanted().dropped();
  return count;
}

void Collector::set_wanted(const WantedPtr& wanted) {
  context_.options.wanted = wanted;
  for (const auto& watch : watches_.list()) watch->scraper().wanted().want(wanted);
}

}  // namespace etcdmon::collect
