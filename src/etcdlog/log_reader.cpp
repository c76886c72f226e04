#include "etcdlog/log_reader.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <limits>

#include "base/printable_text.hpp"
#include "etcdlog/causes.hpp"

namespace etcdmon::etcdlog {

namespace {

using std::chrono::minutes;

// Repetitions after a longer pause are a finding of their own.
constexpr minutes kPause{10};
constexpr std::size_t kMostEpisodes = 32;
constexpr std::size_t kMostMembers = 100;
constexpr std::size_t kMostUnknown = 500;

void extend(std::optional<WallTime>& first, std::optional<WallTime>& last,
            std::optional<WallTime> at) {
  if (!at) return;
  first = first ? std::min(*first, *at) : *at;
  last = last ? std::max(*last, *at) : *at;
}

// Messages differ in ids, numbers and addresses.
std::string without_numbers(std::string_view text) {
  std::string out;
  bool in_number = false;
  for (const char c : text) {
    const bool digit = c >= '0' && c <= '9';
    if (!digit || !in_number) out += digit ? '#' : c;
    in_number = digit;
  }
  return out;
}

template <class EpisodeType>
Duration distance(const EpisodeType& episode, std::optional<WallTime> at) {
  if (!at || !episode.first) return Duration::zero();
  if (*at < *episode.first) return *episode.first - *at;
  return std::max(Duration::zero(), *at - *episode.last);
}

}  // namespace

LogReader::LogReader(const Options& options)
    : splitter_([this](std::string_view line) { read(line); }),
      parser_(TimeReader(options.zone, options.now)) {}

void LogReader::begin(std::string member) {
  splitter_ = LineSplitter([this](std::string_view line) { read(line); });
  member_ = std::move(member);
  last_time_.reset();
}

std::uint16_t LogReader::index_of(std::string_view member) {
  const auto found = std::ranges::find(members_, member);
  const auto index = static_cast<std::uint16_t>(found - members_.begin());
  if (found == members_.end()) {
    if (members_.size() == kMostMembers) return index - 1;
    members_.emplace_back(member);
  }
  return index;
}

void LogReader::read(std::string_view line) {
  const auto parsed = parser_.parse(line);
  ++totals_.lines;
  if (parsed.at) last_time_ = parsed.at;
  extend(totals_.first, totals_.last, parsed.at);
  Matcher::instance().find(parsed.text, found_);
  if (found_.empty()) {
    if (level_of(parsed.text) > SourceLevel::kInfo) count_unknown(parsed.text);
    return;
  }
  count_known(*found_.front(), parsed, parsed.member.empty() ? member_ : parsed.member);
}

void LogReader::count_known(const KnownMessage& message, const LogLine& line,
                            std::string_view member) {
  auto& episodes = episodes_[&message];
  const auto at = line.at ? line.at : last_time_;
  auto nearest = std::ranges::min_element(
      episodes, {}, [&](const Episode& episode) { return distance(episode, at); });
  const bool is_new = nearest == episodes.end() ||
                      (distance(*nearest, at) > kPause && episodes.size() < kMostEpisodes);
  if (is_new) {
    episodes.push_back({.line = message_of(line.text)});
    nearest = std::prev(episodes.end());
  } else if (at && nearest->first && *at < *nearest->first) {
    nearest->line = message_of(line.text);
  }
  extend(nearest->first, nearest->last, at);
  ++nearest->count;
  if (member.empty()) return;
  const auto index = index_of(member);
  if (std::ranges::find(nearest->members, index) == nearest->members.end())
    nearest->members.push_back(index);
}

void LogReader::count_unknown(std::string_view line) {
  ++totals_.unknown_lines;
  auto text = message_of(line);
  auto key = without_numbers(text);
  const auto known = unknown_.find(key);
  if (known != unknown_.end())
    ++known->second.count;
  else if (unknown_.size() < kMostUnknown)
    unknown_.emplace(std::move(key), UnknownMessage{std::move(text), level_of(line), 1});
}

std::vector<LoggedProblem> LogReader::problems() const {
  std::vector<LoggedProblem> problems;
  for (const auto& [message, episodes] : episodes_) {
    auto sorted = episodes;
    std::ranges::sort(sorted, {}, &Episode::first);
    const auto begin = static_cast<std::ptrdiff_t>(problems.size());
    for (auto& episode : sorted) {
      // Files that were read later may have closed the pause between two.
      const bool continues = static_cast<std::ptrdiff_t>(problems.size()) > begin &&
                             distance(episode, problems.back().last) <= kPause;
      if (!continues) problems.push_back({.message = message, .line = std::move(episode.line)});
      auto& problem = problems.back();
      extend(problem.first, problem.last, episode.first);
      extend(problem.first, problem.last, episode.last);
      problem.count += episode.count;
      for (const auto index : episode.members) {
        // Also makes it valid UTF-8.
        const auto member = printable_line(members_[index]);
        if (std::ranges::find(problem.members, member) == problem.members.end())
          problem.members.push_back(member);
      }
    }
  }
  for (auto& problem : problems) std::ranges::sort(problem.members);
  return problems;
}

Explanation LogReader::explain(std::size_t limit) const {
  auto explanation = totals_;
  explanation.problems = problems();
  link_causes(explanation.problems);
  const auto others = keep_important(explanation.problems,
                                     limit == 0 ? std::numeric_limits<std::size_t>::max() : limit);
  for (const auto& problem : explanation.problems) explanation.explained_lines += problem.count;
  for (const auto& problem : others) {
    if (is_ordinary(problem)) continue;
    explanation.omitted_lines += problem.count;
    ++explanation.omitted_problems;
  }
  for (const auto& [key, message] : unknown_) explanation.unknown.push_back(message);
  std::ranges::stable_sort(explanation.unknown, std::greater{}, &UnknownMessage::count);
  constexpr std::size_t kShown = 10;
  if (limit != 0 && explanation.unknown.size() > kShown) explanation.unknown.resize(kShown);
  return explanation;
}

std::string member_of_file(std::string_view path) {
  std::vector<std::string_view> parts;
  while (!path.empty()) {
    const auto part = path.substr(0, path.find('/'));
    if (!part.empty() && part != "." && part != "..") parts.push_back(part);
    path.remove_prefix(std::min(path.size(), part.size() + 1));
  }
  if (parts.empty()) return {};
  // The kubelet's directories are NAMESPACE_POD_UID/CONTAINER/0.log.
  for (const auto part : parts) {
    const auto pod = part.find('_');
    const auto uid = part.rfind('_');
    if (pod != std::string_view::npos && pod != uid && part != parts.back())
      return std::string(part.substr(pod + 1, uid - pod - 1));
  }
  auto name = parts.back();
  // "etcd.log.2.gz", "etcd-20260301.log"
  name = name.substr(0, name.find('.'));
  // Of the day on which it was rotated.
  const auto date = name.rfind('-');
  constexpr std::size_t kShortestDate = 6;
  if (date != std::string_view::npos && name.size() - date > kShortestDate &&
      name.find_first_not_of("0123456789", date + 1) == std::string_view::npos)
    name = name.substr(0, date);
  const bool general = name == "etcd" || name == "messages" || name == "syslog" || name == "log";
  return std::string(general && parts.size() > 1 ? parts[parts.size() - 2] : name);
}

}  // namespace etcdmon::etcdlog
