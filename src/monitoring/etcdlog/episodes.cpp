#include "etcdlog/episodes.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "etcdlog/line.hpp"
#include "etcdlog/origin.hpp"

namespace etcdmon::etcdlog {

namespace {

constexpr std::chrono::minutes kPause{10};
constexpr std::chrono::minutes kLongestStart{1};
constexpr std::chrono::seconds kLongestTransfer{1};
constexpr std::size_t kMostTransferLines = 100;

}  // namespace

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

void Episodes::Episode::add(const Episode& other) {
  if (count == 0 || (other.first && (!first || *other.first < *first))) {
    first = other.first;
    line = other.line;
  }
  last = std::max(last, other.last);
  count += other.count;
  members |= other.members;
  caller = std::max(caller, other.caller);
}

Duration Episodes::Episode::distance_to(const Episode& other) const {
  if (!first || !last || !other.first || !other.last) return Duration::zero();
  return std::max<Duration>({Duration::zero(), *first - *other.last, *other.first - *last});
}

std::size_t Episodes::index_of(std::string_view member) {
  const auto found = std::ranges::find(writers_, member, &Writer::name);
  if (found != writers_.end()) return static_cast<std::size_t>(found - writers_.begin());
  if (writers_.size() <= kMostMembers)
    writers_.push_back({std::string(writers_.size() < kMostMembers ? member : "others")});
  return writers_.size() - 1;
}

std::optional<std::size_t> Episodes::variant_of(const KnownMessage& message,
                                                std::string_view line) {
  if (!message.is_generic) return 0;
  auto& variants = variants_[&message];
  auto text = without_numbers(message_of(line));
  const auto index = static_cast<std::size_t>(std::ranges::find(variants, text) - variants.begin());
  if (index == kMostVariants) return std::nullopt;
  if (index == variants.size()) variants.push_back(std::move(text));
  return index;
}

Episodes::Episode& Episodes::episode_for(Kind kind, const Episode& lines) {
  auto& episodes = episodes_[kind];
  // Logs are mostly in the order of time.
  if (!episodes.empty() && episodes.back().distance_to(lines) <= kPause) return episodes.back();
  const auto nearest = std::ranges::min_element(
      episodes, {}, [&](const Episode& episode) { return episode.distance_to(lines); });
  if (nearest != episodes.end() && nearest->distance_to(lines) <= kPause) return *nearest;
  if (episodes.size() < kMostEpisodes) return episodes.emplace_back();
  reached_most_episodes_ = true;
  return *nearest;
}

void Episodes::end_start(Writer& writer) {
  for (const auto& [message, lines] : writer.held) episode_for({message, 0}, lines).add(lines);
  writer.held.clear();
  writer.settled.clear();
  writer.started.reset();
}

bool Episodes::follow_start(Writer& writer, const KnownMessage& message,
                            std::optional<WallTime> at) {
  if (message.at_start == AtStart::kBegins) {
    end_start(writer);
    writer.started = at;
    return false;
  }
  if (!writer.started) return false;
  // Another problem with the leader or a peer shows that this is no ordinary start.
  const bool is_disturbed = message.at_start == AtStart::kNothingSpecial &&
                            message.severity != model::Severity::kInfo &&
                            writer.settled.contains(message.kind);
  // The raft lines of etcd 3.4 have whole seconds only.
  if (is_disturbed || !at || *at < std::chrono::floor<std::chrono::seconds>(*writer.started) ||
      *at - *writer.started > kLongestStart) {
    end_start(writer);
    return false;
  }
  if (message.at_start == AtStart::kSettles) {
    writer.settled.insert(message.kind);
    std::erase_if(writer.held, [&](const auto& held) { return held.first->kind == message.kind; });
  }
  // There are several peers to wait for, but only one leader.
  return message.at_start == AtStart::kExpected &&
         (message.kind != model::CauseKind::kLeader ||
          !writer.settled.contains(model::CauseKind::kLeader));
}

Episodes::Episode& Episodes::place_for(Writer& writer, Kind kind, const Episode& line) {
  const auto& message = *kind.first;
  if (follow_start(writer, message, line.first)) return writer.held[&message];
  if (line.first && message.at_transfer == AtTransfer::kBegins &&
      transfers_.size() < kMostTransferLines)
    transfers_.insert(*line.first);
  if (line.first && message.at_transfer == AtTransfer::kExpected &&
      elections_.size() < kMostTransferLines)
    return elections_.emplace_back(&message, Episode()).second;
  return episode_for(kind, line);
}

bool Episodes::is_during_transfer(WallTime at) const {
  const auto next = transfers_.lower_bound(at - kLongestTransfer);
  return next != transfers_.end() && *next <= at + kLongestTransfer;
}

bool Episodes::add(const KnownMessage& message, std::string_view line, std::optional<WallTime> at,
                   std::string_view member) {
  const auto variant = variant_of(message, line);
  if (!variant) return false;
  const auto index = index_of(member);
  auto& writer = writers_[index];
  if (message.at_start == AtStart::kBegins && index < kMostMembers) {
    if (const auto host = peer_host_in(line); !host.empty()) writer.host = host;
  }
  Episode lines{.first = at, .last = at, .count = 1, .caller = Caller::kPossibleMember};
  if (message.kind == model::CauseKind::kCertificate && message.severity != model::Severity::kInfo)
    lines.caller = writer.rejections.add(line, at);
  lines.members.set(index);
  auto& episode = place_for(writer, {&message, *variant}, lines);
  // Only the earliest line is kept.
  if (episode.count == 0 || (at && (!episode.first || *at < *episode.first)))
    lines.line = message_of(line);
  episode.add(lines);
  return true;
}

std::vector<LoggedProblem> Episodes::problems(bool is_excerpt) const {
  auto all = episodes_;
  for (const auto& writer : writers_) {
    for (const auto& [message, lines] : writer.held) all[{message, 0}].push_back(lines);
  }
  for (const auto& [message, line] : elections_) {
    if (!is_during_transfer(*line.first)) all[{message, 0}].push_back(line);
  }
  std::vector<LoggedProblem> problems;
  for (auto& [kind, episodes] : all) {
    std::ranges::stable_sort(episodes, {}, &Episode::first);
    // Files that were read later may have closed the pause between two.
    std::vector<Episode> joined;
    for (const auto& episode : episodes) {
      if (joined.empty() || joined.back().distance_to(episode) > kPause) joined.emplace_back();
      joined.back().add(episode);
    }
    for (auto& episode : joined) {
      std::set<std::string> members;
      for (std::size_t i = 0; i < writers_.size(); ++i) {
        if (episode.members[i] && !writers_[i].name.empty())
          members.insert(excerpt_of(writers_[i].name));
      }
      const auto caller = is_excerpt ? Caller::kPossibleMember : episode.caller;
      problems.push_back(
          {.message = caller == Caller::kPeerPortVisitor ? &peer_port_visit() : kind.first,
           .variant = kind.second,
           .members = {members.begin(), members.end()},
           .first = episode.first,
           .last = episode.last,
           .count = episode.count,
           .line = std::move(episode.line),
           .is_of_visitor = caller != Caller::kPossibleMember});
    }
  }
  return problems;
}

std::string_view Episodes::host_of(std::string_view member) const {
  const auto found = std::ranges::find_if(
      writers_, [member](const Writer& writer) { return excerpt_of(writer.name) == member; });
  return found == writers_.end() ? std::string_view() : found->host;
}

std::vector<std::string> Episodes::notes() const {
  std::vector<std::string> notes;
  if (reached_most_episodes_)
    notes.push_back(
        fmt::format("A message has more than {} episodes. The rest were merged into the nearest "
                    "one, so the causes may be wrong. Pass a shorter part of the log.",
                    kMostEpisodes));
  if (writers_.size() > kMostMembers)
    notes.push_back(
        fmt::format("The lines come from more than {} members. The rest are grouped as \"others\".",
                    kMostMembers));
  return notes;
}

}  // namespace etcdmon::etcdlog
