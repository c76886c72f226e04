// collect/member_watches.hpp: the watched members of a cluster, and the schedule of their scrapes.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "collect/member_watch.hpp"
#include "collect/schedule.hpp"

namespace etcdmon::collect {

using WatchPtr = std::shared_ptr<MemberWatch>;

std::vector<const model::MemberFacts*> facts_of(const std::vector<WatchPtr>& watches);

/// Threads:  the loop only.
/// Lifetime: close() must have completed before destruction. The context outlives it.
class MemberWatches {
 public:
  explicit MemberWatches(WatchContext& context) : context_(context), schedule_(context.schedule) {}

  /// Facts of an earlier collector, from which new watches take their hashes.
  void restore(std::vector<model::MemberFacts> facts) { restored_ = std::move(facts); }
  /// Watches exactly `targets` from now on. Returns the new watches.
  std::vector<WatchPtr> update(std::vector<WatchTarget> targets);
  /// May be cancelled and run again: a watch is forgotten only after its connections were closed.
  Task<> close();

  /// By member id, unidentified endpoints last.
  const std::vector<WatchPtr>& list() const { return watches_; }
  /// Scrapes each member now, or 2 s after its last scrape.
  void scrape_soon();
  /// Scrapes that were skipped because the previous one was still running.
  std::uint64_t missed_scrapes() const { return missed_scrapes_; }

 private:
  void schedule_scrapes(const WatchPtr& watch);
  void on_scrape_due(const WatchPtr& watch, const Timeline::Due& due);
  Task<> scrape(WatchPtr watch);
  Task<> retire(WatchPtr watch);

  WatchContext& context_;
  Schedule& schedule_;
  std::vector<WatchPtr> watches_;
  std::vector<WatchPtr> retiring_;
  std::vector<model::MemberFacts> restored_;
  std::map<const MemberWatch*, Timeline::JobId> scrape_jobs_;
  std::uint64_t missed_scrapes_ = 0;
};

}  // namespace etcdmon::collect
