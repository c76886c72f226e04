#include "insight/objectives/service_level.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "alert/rules/explains.hpp"
#include "alert/rules/reported.hpp"

namespace etcdmon::insight {

using namespace std::chrono_literals;
using nlohmann::json;

namespace {

// Views follow each other within a second. After a longer gap the process was stopped or
// suspended, and saw nothing.
constexpr auto kLongestGap = 5s;
// An alert that has not fired by then will not report the outage.
constexpr std::size_t kWaitForAlert = 60;

// The counts are saved more often than this, so a later mark is that of another monitor.
constexpr auto kLongestUnsaved = 6min;
constexpr LevelCounts kWithoutQuorum{.bad = 1};
constexpr LevelCounts kReadOnly{.good = 1, .read_only = 1};

constexpr std::array kCounts = {&LevelCounts::good,           &LevelCounts::bad,
                                &LevelCounts::reads,          &LevelCounts::slow,
                                &LevelCounts::unreported_bad, &LevelCounts::unreported_slow,
                                &LevelCounts::read_only};

// [index, good, bad, …] without zeros at the end: most slots have no bad seconds.
json to_rows(const TimeSlots& slots) {
  auto rows = json::array();
  for (const auto& [index, counts] : slots.slots()) {
    auto row = json::array({index});
    for (const auto count : kCounts) row.push_back(counts.*count);
    while (row.size() > 1 && row.back() == 0) row.erase(row.size() - 1);
    rows.push_back(std::move(row));
  }
  return rows;
}

TimeSlots::Slots parse_rows(const json& rows) {
  TimeSlots::Slots slots;
  for (const auto& row : rows) {
    auto& counts = slots[row.at(0).get<std::int64_t>()];
    for (std::size_t i = 0; i < kCounts.size() && i + 1 < row.size(); ++i)
      counts.*kCounts.at(i) = row.at(i + 1).get<std::int64_t>();
  }
  return slots;
}

WallTime second_of(WallTime at) {
  return std::chrono::floor<std::chrono::seconds>(at);
}

std::optional<bool> quorum_in(const model::ClusterView& view) {
  const auto& quorum = view.assessment.quorum;
  const auto& leader = view.assessment.leader;
  if (view.observation.round_void || !quorum.has_quorum) return std::nullopt;
  // During an election no read succeeds, but quorum counts as lost only if there is no new leader.
  return *quorum.has_quorum && (leader.leader || leader.disputed);
}

bool has_alarm(const model::Assessment& assessment) {
  return assessment.has_verdict(model::Check::kAlarmNospace) ||
         assessment.has_verdict(model::Check::kAlarmCorrupt);
}

// True: operators were notified of an alert that explains why the budget is used up.
bool is_explained(const model::ClusterView& view) {
  return std::ranges::any_of(*view.alerts, [&](const model::AlertPtr& alert) {
    return alert->state == model::AlertState::kFiring &&
           alert->severity != model::Severity::kInfo &&
           can_produce(alert::ref_of(alert->rule, {}), {alert::ProblemKind::kErrorBudget});
  });
}

}  // namespace

LevelCounts& LevelCounts::operator+=(const LevelCounts& more) {
  good += more.good;
  bad += more.bad;
  reads += more.reads;
  slow += more.slow;
  unreported_bad += more.unreported_bad;
  unreported_slow += more.unreported_slow;
  read_only += more.read_only;
  return *this;
}

std::optional<double> LevelCounts::quorum_percent() const {
  if (good + bad <= 0) return std::nullopt;
  return 100 * static_cast<double>(good) / static_cast<double>(good + bad);
}

std::optional<double> LevelCounts::writes_percent() const {
  if (good + bad <= 0) return std::nullopt;
  return 100 * static_cast<double>(good - read_only) / static_cast<double>(good + bad);
}

double LevelCounts::reads_expected_in(std::chrono::duration<double> period) const {
  const auto known = static_cast<double>(good + bad);
  return static_cast<double>(reads) * (known > 0 ? std::max(1.0, period.count() / known) : 1.0);
}

std::optional<double> LevelCounts::fast_percent() const {
  if (reads <= 0) return std::nullopt;
  return 100 * static_cast<double>(reads - slow) / static_cast<double>(reads);
}

std::int64_t TimeSlots::index_of(WallTime at) const {
  return std::chrono::floor<std::chrono::seconds>(at).time_since_epoch() / width_;
}

void TimeSlots::add(WallTime at, const LevelCounts& counts) {
  const auto index = index_of(at);
  slots_[index] += counts;
  while (slots_.size() > most_) {
    // Slots from a time at which the clock was ahead would otherwise replace all new ones.
    const auto newest = std::prev(slots_.end());
    const bool is_ahead = newest->first - index > index - slots_.begin()->first;
    slots_.erase(is_ahead ? newest : slots_.begin());
  }
}

LevelCounts TimeSlots::sum(WallTime from, WallTime to) const {
  LevelCounts total;
  for (auto slot = slots_.lower_bound(index_of(from)); slot != slots_.end(); ++slot) {
    if (WallTime(width_ * slot->first) >= to) break;
    total += slot->second;
  }
  return total;
}

std::map<WallTime, LevelCounts> TimeSlots::between(WallTime from, WallTime to) const {
  std::map<WallTime, LevelCounts> found;
  for (auto slot = slots_.lower_bound(index_of(from)); slot != slots_.end(); ++slot) {
    const WallTime start(width_ * slot->first);
    if (start >= to) break;
    found.emplace(start, slot->second);
  }
  return found;
}

void ServiceLevel::record(WallTime at, const LevelCounts& counts) {
  for (auto* const slots : {&minutes_, &hours_, &days_}) slots->add(at, counts);
}

void ServiceLevel::add(const model::ClusterView& view, std::chrono::milliseconds slow_after) {
  const auto now = view.assessment.at;
  const auto previous = std::exchange(last_, now);
  const bool is_reported = is_explained(view);
  add_reads(view, slow_after, is_reported);
  const auto has_quorum = quorum_in(view);
  const bool is_read_only = has_quorum == true && has_alarm(view.assessment);
  outage_second_ = has_quorum == false ? kWithoutQuorum : is_read_only ? kReadOnly : LevelCounts();
  counted_until_ = second_of(now.wall);
  if (!previous) return;
  const auto elapsed = now.steady - previous->steady;
  const auto counted = second_of(previous->wall);
  const auto seconds = second_of(now.wall) - counted;
  // Also if the wall clock was set.
  if (elapsed > kLongestGap || seconds < 0s || seconds > elapsed + 2s) {
    good_since_.reset();
    outage_.reset();
    return;
  }
  if (has_quorum == false) correct_good_seconds(view, counted);
  for (auto at = counted; at < counted + seconds; at += 1s) {
    add_second(at, has_quorum, is_reported);
    if (!is_read_only) continue;
    record(at, {.read_only = 1});
    // It counts as a second without writes already, and must not be corrected into another one.
    good_since_.reset();
  }
}

void ServiceLevel::correct_good_seconds(const model::ClusterView& view, WallTime end) {
  const auto good_since = std::exchange(good_since_, std::nullopt);
  const auto& verdicts = view.assessment.verdicts;
  const auto lost = std::ranges::find(verdicts, model::Check::kQuorumLost, &model::Verdict::check);
  if (!good_since || lost == verdicts.end()) return;
  const auto now = view.assessment.at;
  const auto since = second_of(now.wall - (now.steady - lost->since));
  if (!outage_) outage_ = Outage{.waiting = {}, .is_reported = false};
  for (auto at = std::max(*good_since, since); at < end; at += 1s) {
    record(at, {.good = -1, .bad = 1});
    outage_->waiting.push_back(at);
  }
}

void ServiceLevel::add_second(WallTime at, std::optional<bool> has_quorum, bool is_reported) {
  if (has_quorum == false) {
    record(at, {.bad = 1});
    if (!outage_) outage_ = Outage{.waiting = {}, .is_reported = false};
    outage_->waiting.push_back(at);
    outage_->is_reported = outage_->is_reported || is_reported;
    if (outage_->is_reported) outage_->waiting.clear();
    if (outage_->waiting.size() >= kWaitForAlert) add_unreported(*outage_);
    return;
  }
  if (auto ended = std::exchange(outage_, std::nullopt); ended && !is_reported)
    add_unreported(*ended);
  if (has_quorum) {
    record(at, {.good = 1});
    if (!good_since_) good_since_ = at;
  } else {
    good_since_.reset();
  }
}

void ServiceLevel::add_unreported(Outage& outage) {
  for (const auto at : outage.waiting) record(at, {.unreported_bad = 1});
  outage.waiting.clear();
}

void ServiceLevel::add_reads(const model::ClusterView& view, std::chrono::milliseconds slow_after,
                             bool is_reported) {
  for (const auto& member : view.observation.members) {
    const auto& read = member.linearizable_read;
    if (!read || !read->ok() || member.entry.id.none()) continue;
    auto& counted = reads_[member.entry.id];
    if (read->sent <= counted) continue;
    counted = read->sent;
    // The monitor itself was late, and would measure its own delay.
    if (view.observation.round_void) continue;
    const int slow = read->rtt() > slow_after ? 1 : 0;
    record(second_of(view.assessment.at.wall),
           {.reads = 1, .slow = slow, .unreported_slow = is_reported ? 0 : slow});
  }
}

LevelCounts ServiceLevel::counts(WallTime from, WallTime to, WallTime now) const {
  for (const auto* const slots : {&minutes_, &hours_}) {
    if (from >= now - slots->reach()) return slots->sum(from, to);
  }
  return days_.sum(from, to);
}

void ServiceLevel::continue_outage(WallTime running_until) {
  if (!is_in_outage()) return;
  const auto end = std::min<WallTime>(second_of(running_until), counted_until_ + kLongestUnsaved);
  for (auto at = counted_until_; at < end; at += 1s) record(at, outage_second_);
  outage_second_ = {};
}

std::string ServiceLevel::to_json() const {
  json saved{{"minutes", to_rows(minutes_)}, {"hours", to_rows(hours_)}, {"days", to_rows(days_)}};
  if (is_in_outage()) {
    saved["outage"] = {{"counted_until", counted_until_.time_since_epoch() / 1s},
                       {"has_quorum", outage_second_ == kReadOnly}};
  }
  return saved.dump();
}

Result<ServiceLevel> ServiceLevel::parse(std::string_view saved) {
  try {
    const auto parsed = json::parse(saved);
    ServiceLevel level;
    level.minutes_.restore(parse_rows(parsed.at("minutes")));
    level.hours_.restore(parse_rows(parsed.at("hours")));
    level.days_.restore(parse_rows(parsed.at("days")));
    if (const auto outage = parsed.find("outage"); outage != parsed.end()) {
      level.counted_until_ = WallTime(outage->at("counted_until").get<std::int64_t>() * 1s);
      level.outage_second_ = outage->at("has_quorum").get<bool>() ? kReadOnly : kWithoutQuorum;
    }
    return level;
  } catch (const json::exception& error) {
    return Error{ErrorCode::kDataLoss,
                 fmt::format("the saved service level is damaged: {}", error.what())};
  }
}

}  // namespace etcdmon::insight
