#include "collect/member_watches.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "net/handshakes.hpp"

namespace etcdmon::collect {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds kShortestScrapeInterval{2};
// Members of many clusters are scraped in small groups: this saves wake-ups, and the code and data
// for parsing stay in the processor's cache.
constexpr milliseconds kScrapeGroup{100};
// A process that is always busy must read its first pages too.
constexpr std::chrono::seconds kFirstPageWaits{30};
constexpr milliseconds kBusyFromLag{50};

// The first page of a member needs new connections and is parsed in full. After a start with
// thousands of members, that would delay the answers which show whether their clusters work.
bool must_wait(const model::MemberFacts& member, const Timeline::Due& due) {
  const auto now = steady_clock::now();
  return !member.scrape && now - member.connection.since < kFirstPageWaits &&
         (now - due.scheduled > kBusyFromLag || net::are_handshakes_busy());
}

}  // namespace

std::vector<const model::MemberFacts*> facts_of(const std::vector<WatchPtr>& watches) {
  std::vector<const model::MemberFacts*> all;
  all.reserve(watches.size());
  for (const auto& watch : watches) all.push_back(&watch->facts());
  return all;
}

std::vector<WatchPtr> MemberWatches::update(std::vector<WatchTarget> targets) {
  auto old = std::exchange(watches_, {});
  const auto take = [&old](auto matches) -> WatchPtr {
    const auto found = std::ranges::find_if(old, matches);
    if (found == old.end()) return nullptr;
    auto watch = std::move(*found);
    old.erase(found);
    return watch;
  };
  std::vector<WatchPtr> added;
  for (auto& target : targets) {
    const auto id = target.entry.id;
    auto watch = take([id](const WatchPtr& w) { return !id.none() && w->id() == id; });
    // An endpoint that turned out to be this member keeps its connection.
    if ((!watch || watch->facts().answers == 0) && !target.urls.empty()) {
      auto endpoint = take([&target](const WatchPtr& w) {
        return w->id().none() && w->has_url() && w->url() == target.urls.front();
      });
      if (endpoint) {
        if (watch) old.push_back(std::move(watch));
        watch = std::move(endpoint);
      }
    }
    if (watch) {
      watch->update(std::move(target));
    } else {
      watch = std::make_shared<MemberWatch>(context_, std::move(target));
      const auto before = std::ranges::find_if(restored_, [id](const model::MemberFacts& facts) {
        return !id.none() && facts.entry.id == id;
      });
      if (before != restored_.end()) watch->restore_hashes(*before);
      watch->start();
      added.push_back(watch);
    }
    watches_.push_back(watch);
    schedule_scrapes(watch);
    context_.scope.spawn("advertised url", watch, watch->check_advertised());
  }
  for (const auto& watch : old) {
    if (const auto job = scrape_jobs_.extract(watch.get())) schedule_.cancel(job.mapped());
    retiring_.push_back(watch);
    context_.scope.spawn("retire member", retire(watch));
  }
  std::ranges::stable_sort(watches_, [](const WatchPtr& a, const WatchPtr& b) {
    if (a->id().none() != b->id().none()) return b->id().none();
    return a->id() < b->id();
  });
  return added;
}

Task<> MemberWatches::retire(WatchPtr watch) {
  co_await watch->retire();
  std::erase(retiring_, watch);
}

Task<> MemberWatches::close() {
  for (const auto& [watch, job] : scrape_jobs_) schedule_.cancel(job);
  scrape_jobs_.clear();
  for (auto& watch : std::exchange(watches_, {})) retiring_.push_back(std::move(watch));
  while (!retiring_.empty()) {
    const auto watch = retiring_.back();
    co_await retire(watch);
  }
}

void MemberWatches::schedule_scrapes(const WatchPtr& watch) {
  if (scrape_jobs_.contains(watch.get()) || watch->id().none()) return;
  const auto interval = context_.options.monitoring.metrics_interval;
  // Members of a cluster are scraped at different times, so that one of them shows a cut link soon.
  auto phase = phase_of(fmt::format("{}/{}/metrics", context_.options.cluster, to_hex(watch->id())),
                        interval);
  phase -= phase % kScrapeGroup;
  const auto job =
      schedule_.every(interval, phase, Paced::kAsOthers,
                      [this, watch](const Timeline::Due& due) { on_scrape_due(watch, due); });
  scrape_jobs_.emplace(watch.get(), job);
  schedule_.run_soon(job);
}

void MemberWatches::scrape_soon() {
  const auto now = steady_clock::now();
  for (const auto& [watch, job] : scrape_jobs_) {
    if (watch->scraper().scraping()) continue;
    const auto& last = watch->facts().scrape;
    schedule_.bring_forward(job, last ? std::max(now, last->sent + kShortestScrapeInterval) : now);
  }
}

void MemberWatches::on_scrape_due(const WatchPtr& watch, const Timeline::Due& due) {
  missed_scrapes_ += due.missed;
  if (watch->scraper().scraping()) {
    ++missed_scrapes_;
    return;
  }
  if (must_wait(watch->facts(), due)) {
    schedule_.run_soon(due.id);
    return;
  }
  context_.scope.spawn("scrape", scrape(watch));
}

Task<> MemberWatches::scrape(WatchPtr watch) {
  const auto timeout =
      std::min<milliseconds>(context_.options.monitoring.metrics_interval, milliseconds(5'000));
  co_await watch->scraper().scrape(timeout);
  if (!context_.options.node_exporter_url.empty()) co_await watch->scraper().scrape_node(timeout);
}

}  // namespace etcdmon::collect
