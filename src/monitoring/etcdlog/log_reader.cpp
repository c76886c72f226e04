#include "etcdlog/log_reader.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "etcdlog/causes.hpp"
#include "etcdlog/explanation.hpp"
#include "etcdlog/matcher.hpp"

namespace etcdmon::etcdlog {

namespace {

constexpr std::size_t kMostUnknown = 500;        ///< different messages of each level
constexpr std::chrono::seconds kShortestLog{1};  ///< anything shorter is an excerpt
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
  problems = episodes_.problems(!totals_.first || *totals_.last - *totals_.first < kShortestLog);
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
