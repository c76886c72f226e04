// etcdlog/episodes.hpp: counts known messages by member and time, in bounded memory.
#pragma once

#include <bitset>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "etcdlog/explanation.hpp"
#include "etcdlog/rejections.hpp"

namespace etcdmon::etcdlog {

/// An episode is a run of one message without a pause of over 10 minutes.
///
/// A member that starts has no leader and no connections yet. Its AtStart::kExpected messages are
/// held back, and forgotten if it settles within a minute. Otherwise they count like all others.
/// AtTransfer::kExpected messages are forgotten if any member logs a transfer at that time.
class Episodes {
 public:
  /// Of one message. Further lines extend the nearest episode.
  static constexpr std::size_t kMostEpisodes = 100;
  /// Further members share one name.
  static constexpr std::size_t kMostMembers = 100;
  /// Different errors of one generic message.
  static constexpr std::size_t kMostVariants = 10;

  /// `member`: empty if it is unknown. False: the line was not counted, because of kMostVariants.
  bool add(const KnownMessage& message, std::string_view line, std::optional<WallTime> at,
           std::string_view member);

  /// One for each episode. `is_excerpt`: the log is too short to show whether a line is repeated.
  std::vector<LoggedProblem> problems(bool is_excerpt) const;
  /// The host in the peer URL of a member in problems(). Empty: the log does not show it.
  std::string_view host_of(std::string_view member) const;
  /// A sentence for each limit that was reached.
  std::vector<std::string> notes() const;

 private:
  using Kind = std::pair<const KnownMessage*, std::size_t>;  ///< with its variant

  struct Episode {
    std::optional<WallTime> first{}, last{};
    std::uint64_t count = 0;
    std::bitset<kMostMembers + 1> members{};
    std::string line{};
    Caller caller = Caller::kPeerPortVisitor;  ///< the highest of its lines

    void add(const Episode& other);
    Duration distance_to(const Episode& other) const;
  };

  struct Writer {
    std::string name{};  ///< as in the log
    std::string host{};
    std::optional<WallTime> started{};
    std::set<model::CauseKind> settled{};  ///< since it started
    std::map<const KnownMessage*, Episode> held{};
    Rejections rejections{};
  };

  std::size_t index_of(std::string_view member);
  std::optional<std::size_t> variant_of(const KnownMessage& message, std::string_view line);
  /// Follows the start of a member. True: `message` is expected at `at`.
  bool follow_start(Writer& writer, const KnownMessage& message, std::optional<WallTime> at);
  void end_start(Writer& writer);
  /// Where a line is counted.
  Episode& place_for(Writer& writer, Kind kind, const Episode& line);
  bool is_during_transfer(WallTime at) const;
  Episode& episode_for(Kind kind, const Episode& lines);

  std::vector<Writer> writers_;
  std::map<const KnownMessage*, std::vector<std::string>> variants_;
  std::map<Kind, std::vector<Episode>> episodes_;
  std::set<WallTime> transfers_;
  /// Single lines, kept apart because a later file may show their transfer.
  std::vector<std::pair<const KnownMessage*, Episode>> elections_;
  bool reached_most_episodes_ = false;
};

/// Replaces each number with "#": repetitions of a message differ in ids and addresses.
std::string without_numbers(std::string_view text);

}  // namespace etcdmon::etcdlog
