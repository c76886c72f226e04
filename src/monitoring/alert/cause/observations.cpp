#include "alert/cause/observations.hpp"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "alert/cause/searches.hpp"
#include "alert/rules/explains.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

using model::Indicator;
using model::RisenLoad;

constexpr std::size_t kMostShown = 2;

WallTime wall_time_of(SteadyTime time, const Measurements& cluster) {
  return std::chrono::floor<std::chrono::seconds>(cluster.assessment().at.wall -
                                                  (cluster.now() - time));
}

// etcd smooths its round trips, so they stay high for a while after an outage.
void add_slow_links(const Measurements& cluster, SideObservations& all) {
  const auto is_steady = [&cluster](std::size_t i) {
    const auto& member = cluster.judged(i);
    return member.state.has_status() && cluster.now() - member.since >= std::chrono::minutes(1);
  };
  SideObservation slowest{.name = "round trips", .size = kSlowLink};
  for (std::size_t a = 0; a < cluster.size(); ++a) {
    for (std::size_t b = 0; b < cluster.size(); ++b) {
      const double time = cluster.round_trip(a, b).value_or(0);
      // The first end of a link is the one whose other links are slower.
      if (time <= slowest.size || !is_steady(a) || !is_steady(b) || !cluster.reads_slowly(a) ||
          (cluster.reads_slowly(b) && cluster.fastest_link(a) < cluster.fastest_link(b)))
        continue;
      const bool are_all_slow = cluster.size() > 2 && cluster.fastest_link(a) >= time / 2;
      slowest.size = time;
      slowest.member = cluster.name(a);
      slowest.text =
          fmt::format("Round trips between {} and {} take up to {}.", slowest.member,
                      are_all_slow ? "the other members" : cluster.name(b), human_seconds(time));
    }
  }
  if (!slowest.text.empty()) all.push_back(std::move(slowest));
}

// The kernel answers a handshake without etcd.
void add_slow_handshake(const Measurements& cluster, std::size_t i, SideObservations& all) {
  const double time = cluster.handshake(i).value_or(0);
  const bool is_slow =
      time >= kSlowLink + std::chrono::duration<double>(cluster.judged(i).distance).count();
  if (!cluster.reads_slowly(i) || (!is_slow && !cluster.was_silent(i))) return;
  all.push_back({.text = fmt::format("A TCP handshake with the host of {} {}.", cluster.name(i),
                                     is_slow ? "takes " + human_seconds(time) : "has timed out"),
                 .member = cluster.name(i),
                 .name = "handshake",
                 .size = time});
}

// The sampler knows the keys that are written, and compares the totals of the cluster.
void add_sampled_traffic(const Circumstances& known, SideObservations& all) {
  if (const auto& writes = known.recent_writes; writes.has_risen && !writes.until)
    all.push_back({writes.sentence, {}, std::max(writes.since, writes.began), RisenLoad::kWrites});
  if (const auto& reads = known.risen_reads; !reads.sentence.empty())
    all.push_back({reads.sentence, reads.member, reads.since, reads.load});
}

RisenLoad load_of(Indicator indicator) {
  if (indicator == Indicator::kWrites || indicator == Indicator::kReceivedBytes)
    return RisenLoad::kWrites;
  if (indicator == Indicator::kSentBytes) return RisenLoad::kSentBytes;
  return indicator < Indicator::kDownloads ? RisenLoad::kReads : RisenLoad::kOther;
}

SideObservation describe_rise(const Measurements& cluster, std::size_t i, const model::Rise& rise) {
  const auto& indicator = rise.definition();
  const auto number = [&indicator](double value) {
    if (indicator.unit.starts_with("bytes")) return human_bytes(static_cast<std::uint64_t>(value));
    return human_number(value < 0.005 ? 0 : value);
  };
  auto text = fmt::format("{} on {} rose from {} to {}{}.", indicator.name, cluster.name(i),
                          number(rise.usual), number(rise.now),
                          indicator.unit.ends_with("per_second") ? " per second" : "");
  text.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(text.front())));
  return {std::move(text),         cluster.name(i), wall_time_of(rise.since, cluster),
          load_of(rise.indicator), indicator.name,  rise.size()};
}

// The largest first. A load that `all` already has is not repeated.
void add_rises(const Measurements& cluster, SideObservations& all) {
  SideObservations rises;
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    for (const auto& rise : cluster.trends(i).rises) {
      const auto load = load_of(rise.indicator);
      if (load == RisenLoad::kOther || std::ranges::count(all, load, &SideObservation::load) == 0)
        rises.push_back(describe_rise(cluster, i, rise));
    }
  }
  std::ranges::stable_sort(rises, std::greater(), &SideObservation::size);
  all.insert(all.end(), rises.begin(), rises.end());
}

}  // namespace

SideObservations observe(const Symptoms& symptoms) {
  const Measurements cluster(symptoms);
  const auto& known = cluster.circumstances();
  SideObservations all;
  for (const auto& [work, since] :
       {std::pair("benchmark", known.benchmark_since), std::pair("backup", known.backup_since)}) {
    if (since)
      all.push_back({.text = fmt::format("This monitor is running a {}.", work),
                     .since = wall_time_of(*since, cluster),
                     .name = work});
  }
  add_sampled_traffic(known, all);
  add_rises(cluster, all);
  add_slow_links(cluster, all);
  for (std::size_t i = 0; i < cluster.size(); ++i) add_slow_handshake(cluster, i, all);
  return all;
}

SideObservations observations_for(SideObservations all, std::string_view member, WallTime since) {
  std::erase_if(all, [since](const SideObservation& one) {
    return one.since && *one.since < since - kMeasuredWithin;
  });
  std::ranges::stable_partition(all, [member](const auto& one) { return one.member == member; });
  all.resize(std::min(all.size(), kMostShown));
  return all;
}

SideObservations observations_for(std::span<const model::RecordedCause> records,
                                  std::string_view rule, std::string_view member, WallTime since,
                                  std::optional<WallTime> until) {
  SideObservations all;
  for (const auto& record : records) {
    if (!record.is_cause() && record.overlaps(since, until.value_or(WallTime::max())))
      all.push_back({record.diagnosis.text, record.diagnosis.member, record.since, record.load});
  }
  // The sentences of the sampler name the keys.
  std::ranges::stable_sort(all, {}, &SideObservation::load);
  return has_causes(rule) ? observations_for(std::move(all), member, since) : SideObservations();
}

WallTime start_of_diagnosed_problem(const model::Assessment& assessment) {
  return assessment.at.wall - std::chrono::minutes(1);
}

std::string meanwhile(const SideObservations& observations) {
  std::string text;
  for (const auto& one : observations) text += ' ' + one.text;
  if (text.empty()) return text;
  // No sentence begins with a name, but one does with "CPU".
  if (!text.starts_with(" CPU"))
    text[1] = static_cast<char>(std::tolower(static_cast<unsigned char>(text[1])));
  return " Meanwhile," + text;
}

}  // namespace etcdmon::alert
