#include "etcdlog/log_reader.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <iterator>
#include <limits>
#include <map>
#include <numeric>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "etcdlog/explanation.hpp"
#include "etcdlog/matcher.hpp"

namespace etcdmon::etcdlog {

using model::CauseKind;
using std::chrono::minutes;
using std::chrono::seconds;

namespace {

// Which problem in a log led to which.

constexpr std::uint64_t set_of(std::initializer_list<CauseKind> kinds) {
  std::uint64_t set = 0;
  for (const auto kind : kinds) set |= std::uint64_t{1} << static_cast<unsigned>(kind);
  return set;
}

struct Consequences {
  std::uint64_t causes;  ///< a set_of()
  std::uint64_t effects;
};

// A log has no values to weigh, so only these pairs are linked. If several problems can explain
// another one, the earlier row wins.
std::span<const Consequences> consequences() {
  using enum CauseKind;
  constexpr auto kDisks = set_of({kDisk, kDiskFull});
  constexpr auto kSize = set_of({kDatabase, kCompaction, kDefragmentation});
  constexpr auto kSymptoms = set_of({kLatency, kLeader, kErrors});
  static constexpr auto kTable = std::to_array<Consequences>({
      {set_of({kChange}), set_of({kNetwork, kMember, kLeader, kErrors})},
      {set_of({kCertificate}), set_of({kCertificate, kNetwork, kMember, kLeader, kErrors})},
      {set_of({kClock}), set_of({kCertificate})},
      {kDisks, kDisks | set_of({kMember, kData, kNetwork}) | kSymptoms},
      {set_of({kCpu, kMemory, kLoad}), set_of({kMember, kNetwork}) | kSymptoms},
      {set_of({kNetwork}), set_of({kNetwork}) | kSymptoms},
      {set_of({kMember}), set_of({kMember, kNetwork}) | kSymptoms},
      {set_of({kData}), set_of({kData, kMember, kErrors})},
      {kSize, kSize | set_of({kLatency, kErrors})},
      {set_of({kLatency}), kSymptoms},
      {set_of({kLeader}), kSymptoms},
      {set_of({kOther}), set_of({kOther, kErrors})},
      {set_of({kErrors}), set_of({kErrors})},
  });
  return kTable;
}

// The number of rows, if it leads to nothing.
std::size_t row_of(CauseKind cause) {
  const auto rows = consequences();
  const auto row = std::ranges::find_if(
      rows, [cause](const Consequences& each) { return (each.causes & set_of({cause})) != 0; });
  return static_cast<std::size_t>(row - rows.begin());
}

bool leads_to(CauseKind cause, CauseKind effect) {
  const auto row = row_of(cause);
  return row < consequences().size() && (consequences()[row].effects & set_of({effect})) != 0;
}

bool share_member(const LoggedProblem& a, const LoggedProblem& b) {
  return a.members.empty() || b.members.empty() ||
         std::ranges::any_of(a.members, [&](const auto& member) {
           return std::ranges::binary_search(b.members, member);
         });
}

// What one member does to the others, beyond itself.
bool reaches_others(CauseKind effect) {
  return effect == CauseKind::kNetwork || effect == CauseKind::kLeader ||
         effect == CauseKind::kErrors || effect == CauseKind::kLatency;
}

// Normal operation: it matters only as an effect, such as an election after a crash.
bool is_ordinary(const LoggedProblem& problem) {
  const auto& message = *problem.message;
  return message.severity == model::Severity::kInfo ||
         (problem.first && problem.last && *problem.last - *problem.first < message.normal_for);
}

bool follows_in_time(const LoggedProblem& cause, const LoggedProblem& effect) {
  if (!cause.first || !cause.last || !effect.first) return true;
  // Clocks differ a little, and some warnings are written only when a slow step has ended.
  const seconds slack(is_ordinary(effect) ? 0 : 5);
  constexpr minutes kAftermath{2};
  return *cause.first <= *effect.first + slack && *cause.last + kAftermath >= *effect.first;
}

bool explains(const LoggedProblem& cause, const LoggedProblem& effect) {
  if (cause.message == effect.message || !follows_in_time(cause, effect) || is_ordinary(cause))
    return false;
  if (!leads_to(cause.message->kind, effect.message->kind)) return false;
  if (reaches_others(effect.message->kind)) return true;
  // A slow disk can cost the leader, but it does not explain a damaged file or a crash.
  return cause.message->severity >= effect.message->severity && share_member(cause, effect);
}

auto time_order(const LoggedProblem& problem) {
  return problem.first.value_or(WallTime::min());
}

// Kinds can lead to each other, so a chain could be a circle. It is cut where it closes.
void link_to_roots(std::vector<LoggedProblem>& problems) {
  std::vector<std::size_t> visited_from(problems.size(), problems.size());
  for (std::size_t i = 0; i < problems.size(); ++i) {
    auto root = i;
    while (const auto cause = problems[root].cause) {
      visited_from[root] = i;
      if (visited_from[*cause] == i)
        problems[root].cause.reset();
      else
        root = *cause;
    }
    if (root != i) problems[i].cause = root;
  }
}

void add_episode(LoggedProblem& finding, const LoggedProblem& episode) {
  if (time_order(episode) < time_order(finding)) {
    finding.first = episode.first;
    finding.line = episode.line;
  }
  finding.last = std::max(finding.last, episode.last);
  finding.count += episode.count;
  finding.episodes += episode.episodes;
  std::vector<std::string> members;
  std::ranges::set_union(finding.members, episode.members, std::back_inserter(members));
  finding.members = std::move(members);
}

// Sets `cause` of each episode that another one explains to the beginning of the chain. Only
// order, time, members, kinds and severities count, so it is a conclusion, not a fact.
void link_causes(std::vector<LoggedProblem>& problems) {
  for (auto& effect : problems) {
    effect.cause.reset();
    for (std::size_t i = 0; i < problems.size(); ++i) {
      const auto& cause = problems[i];
      if (!explains(cause, effect)) continue;
      const auto rank = [](const LoggedProblem& problem) {
        return std::tuple(row_of(problem.message->kind), time_order(problem));
      };
      // Of two that lead to each other, the earlier one is the cause.
      const bool mutual = explains(effect, cause);
      if (mutual && std::tuple(time_order(effect), effect.message) <
                        std::tuple(time_order(cause), cause.message))
        continue;
      if (!effect.cause || rank(cause) < rank(problems[*effect.cause])) effect.cause = i;
    }
  }
  link_to_roots(problems);
}

// Merges the episodes of a message that have the same kind of cause, or none. Removes normal
// operation, unless it is an effect or the log has no problem at all.
void merge_episodes(std::vector<LoggedProblem>& problems) {
  const bool has_problem = !std::ranges::all_of(problems, is_ordinary);
  std::vector<LoggedProblem> findings;
  std::map<std::tuple<const KnownMessage*, std::size_t, std::optional<std::size_t>>, std::size_t>
      places;
  const auto add = [&](const LoggedProblem& episode, std::optional<std::size_t> cause) {
    const auto [place, is_new] =
        places.try_emplace({episode.message, episode.variant, cause}, findings.size());
    if (is_new)
      findings.emplace_back(episode).cause = cause;
    else
      add_episode(findings[place->second], episode);
  };
  for (const auto& episode : problems) {
    // Without a problem, a log is explained by its events. A single line is always explained.
    const bool matters =
        has_problem ? !is_ordinary(episode) : episode.message->severity == model::Severity::kInfo;
    if (!episode.cause && (matters || problems.size() == 1)) add(episode, std::nullopt);
  }
  for (const auto& episode : problems) {
    if (!episode.cause) continue;
    const auto& root = problems[*episode.cause];
    add(episode, places.at({root.message, root.variant, std::nullopt}));
  }
  problems = std::move(findings);
}

// Keeps the `limit` most severe problems, and orders them: causes by the highest severity among
// them and their effects, then by time, each followed by its effects. Returns those that were left
// out.
std::vector<LoggedProblem> keep_important(std::vector<LoggedProblem>& problems, std::size_t limit) {
  const auto count = problems.size();
  std::vector<std::size_t> order(count);
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, std::greater{}, [&](std::size_t i) {
    return std::tuple(problems[i].message->severity, !problems[i].cause, problems[i].count);
  });
  std::vector<LoggedProblem> others;
  std::vector<bool> kept(count, true);
  for (; order.size() > limit; order.pop_back()) {
    kept[order.back()] = false;
    others.push_back(problems[order.back()]);
  }

  std::vector<model::Severity> highest(count, model::Severity::kInfo);
  for (const auto i : order) {
    auto& cause = problems[i].cause;
    if (cause && !kept[*cause]) cause.reset();
    auto& severity = highest[cause.value_or(i)];
    severity = std::max(severity, problems[i].message->severity);
  }
  std::ranges::stable_sort(order, {}, [&](std::size_t i) {
    const auto root = problems[i].cause.value_or(i);
    return std::tuple(-static_cast<int>(highest[root]), time_order(problems[root]), root, root != i,
                      time_order(problems[i]));
  });
  std::vector<LoggedProblem> important;
  std::vector<std::size_t> places(count);
  for (const auto i : order) {
    places[i] = important.size();
    auto& cause = important.emplace_back(std::move(problems[i])).cause;
    if (cause) cause = places[*cause];
  }
  problems = std::move(important);
  return others;
}

constexpr std::size_t kMostUnknown = 500;  ///< different messages of each level
constexpr std::size_t kMostWaitingBytes = std::size_t{1} << 20U;

bool is_slow_request(const KnownMessage& message) {
  return message.name() == "apply request took too long";
}

void add_slow_requests(Explanation& explanation, const SlowRequests& requests, bool all) {
  auto groups = requests.groups();
  auto& problems = explanation.problems;
  for (auto& problem : problems) {
    if (!is_slow_request(*problem.message) || groups.empty()) continue;
    const auto summary = " " + summary_of(groups);
    problem.next.text += summary;
    // Only the advice of a cause is printed, and large requests also delay reads and heartbeats.
    if (problem.cause && problems[*problem.cause].message->kind == model::CauseKind::kLatency)
      problems[*problem.cause].next.text += summary;
  }
  constexpr std::size_t kShown = 5;
  explanation.other_slow_requests = requests.dropped();
  for (; !all && groups.size() > kShown; groups.pop_back())
    explanation.other_slow_requests += groups.back().count;
  explanation.slow_requests = std::move(groups);
  if (requests.dropped() > 0)
    explanation.notes.push_back(fmt::format(
        "The slow requests form more than {} groups. The smallest groups were dropped, so counts "
        "may be too low.",
        SlowRequests::kMostGroups));
}

}  // namespace

LogReader::LogReader(const Options& options)
    : splitter_([this](std::string_view line) { receive(line); }),
      parser_(TimeReader(options.zone, options.now)) {
  totals_.run_by = options.run_by;
}

void LogReader::begin(std::string member) {
  cut_lines_ += splitter_.cut_lines();
  splitter_ = LineSplitter([this](std::string_view line) { receive(line); });
  member_ = std::move(member);
  last_time_.reset();
  for (auto& [name, log] : start_logs_) log.begin_file();
}

void LogReader::end() {
  splitter_.finish();
  read_waiting();
}

void LogReader::receive(std::string_view line) {
  const auto parsed = parser_.parse(line);
  if (waiting_.empty() && !parsed.year_is_assumed) {
    read(parsed);
    return;
  }
  waiting_ += line;
  waiting_ += '\n';
  if (parser_.knows_year() || waiting_.size() > kMostWaitingBytes) read_waiting();
}

void LogReader::read_waiting() {
  for (std::string_view rest = waiting_; !rest.empty();) {
    const auto line = rest.substr(0, rest.find('\n'));
    read(parser_.parse(line));
    rest.remove_prefix(line.size() + 1);
  }
  waiting_.clear();
}

void LogReader::read(const LogLine& line) {
  ++totals_.lines;
  if (line.year_is_assumed) ++lines_without_year_;
  if (line.at) {
    last_time_ = line.at;
    totals_.first = std::min(totals_.first.value_or(*line.at), *line.at);
    totals_.last = std::max(totals_.last, line.at);
  }
  evidence_.add_prefix(line);
  add_to_start_log(line);
  Matcher::instance().find(line.text, found_);
  if (!found_.empty()) {
    const auto& message = *found_.front();
    if (message.at_start == AtStart::kBegins) evidence_.add_settings(line.text);
    if (is_slow_request(message)) slow_requests_.add(line.text);
    if (!episodes_.add(message, line.text, last_time_, line.member.empty() ? member_ : line.member))
      count_unknown(line.text, std::max(level_of(line.text), SourceLevel::kFatal));
    return;
  }
  const auto level = level_of(line.text);
  if (level > SourceLevel::kInfo)
    count_unknown(line.text, level);
  else if (level == SourceLevel::kNone && reads_like_error(line.text))
    count_unknown(line.text, SourceLevel::kError);
  else if (level == SourceLevel::kNone)
    ++totals_.unclassified_lines;
}

void LogReader::add_to_start_log(const LogLine& line) {
  constexpr std::size_t kMostStartLogs = 32;
  const auto member = line.member.empty() ? std::string_view(member_) : line.member;
  auto log = start_logs_.find(member);
  if (log == start_logs_.end() && start_logs_.size() < kMostStartLogs)
    log = start_logs_.try_emplace(std::string(member)).first;
  if (log != start_logs_.end()) log->second.add(line, last_time_);
}

void LogReader::count_unknown(std::string_view line, SourceLevel level) {
  ++totals_.unknown_lines;
  auto& messages = unknown_[level];
  auto text = message_of(line);
  auto key = without_numbers(text);
  const auto known = messages.find(key);
  if (known != messages.end())
    ++known->second.count;
  else if (messages.size() < kMostUnknown)
    messages.emplace(std::move(key), UnknownMessage{std::move(text), level, 1});
}

void LogReader::add_findings(Explanation& explanation, std::size_t limit) const {
  auto& problems = explanation.problems;
  problems = episodes_.problems();
  link_causes(problems);
  merge_episodes(problems);
  const auto others =
      keep_important(problems, limit == 0 ? std::numeric_limits<std::size_t>::max() : limit);
  for (auto& problem : problems) {
    explanation.explained_lines += problem.count;
    const auto member = problem.members.empty() ? std::string() : problem.members.front();
    problem.next = next_step(*problem.message, *explanation.run_by, episodes_.host_of(member));
  }
  for (const auto& problem : others) {
    if (problem.message->severity == model::Severity::kInfo) continue;
    explanation.omitted_lines += problem.count;
    ++explanation.omitted_problems;
    if (problem.message->severity == model::Severity::kCritical)
      ++explanation.omitted_critical_problems;
  }
}

Explanation LogReader::explain(std::size_t limit) const {
  auto explanation = totals_;
  if (explanation.run_by->name.empty()) explanation.run_by = &evidence_.result();
  explanation.notes = episodes_.notes();
  add_findings(explanation, limit);
  for (const auto& [member, log] : start_logs_) explanation.starts[member] = log.starts();
  add_slow_requests(explanation, slow_requests_, limit == 0);

  for (const auto& [level, messages] : unknown_) {
    for (const auto& [key, message] : messages) explanation.unknown.push_back(message);
    if (messages.size() == kMostUnknown)
      explanation.notes.push_back(
          fmt::format("Only the first {} distinct unknown messages at level {} were kept.",
                      kMostUnknown, name_of(level)));
  }
  std::ranges::stable_sort(explanation.unknown, std::greater{}, [](const UnknownMessage& message) {
    return std::tuple(message.level, message.count);
  });
  constexpr std::size_t kShown = 10;
  if (limit != 0 && explanation.unknown.size() > kShown) explanation.unknown.resize(kShown);

  if (const auto cut = cut_lines_ + splitter_.cut_lines(); cut > 0)
    explanation.notes.push_back(
        fmt::format("{} {} longer than {} KiB, and only the beginning was read.", cut,
                    cut == 1 ? "line is" : "lines are", LineSplitter::kLongest >> 10U));
  if (lines_without_year_ > 0)
    explanation.notes.push_back(fmt::format("{} {} no year. The most recent such date was assumed.",
                                            lines_without_year_,
                                            lines_without_year_ == 1 ? "line has" : "lines have"));
  return explanation;
}

}  // namespace etcdmon::etcdlog
