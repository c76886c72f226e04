// top/state.hpp: what the user has chosen with the keys.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace etcdmon::top {

enum class Page : std::uint8_t {
  kClusters,
  kOverview,
  kMember,
  kAlerts,
  kEvents,
  kPeers,
  kIncident,
  kMaintenance,
  kKeys,
  kCommand,  ///< the command of the next step alone, to be selected
};

enum class Sort : std::uint8_t { kName, kState, kDatabase, kRead };

struct ChartRange {
  std::chrono::seconds length;
  std::string_view name;  ///< "LAST HOUR"
};
inline constexpr std::array<ChartRange, 4> kChartRanges = {
    {{std::chrono::minutes(15), "LAST 15 MIN"},
     {std::chrono::hours(1), "LAST HOUR"},
     {std::chrono::hours(6), "LAST 6 H"},
     {std::chrono::hours(24), "LAST 24 H"}}};

enum class Key : std::uint8_t {
  kUp,
  kDown,
  kPageUp,
  kPageDown,
  kEnter,
  kEscape,
  kBackspace,
  kCharacter,
};

struct KeyPress {
  Key key = Key::kCharacter;
  std::string text{};  ///< of kCharacter, in UTF-8
};

struct State {
  Page page = Page::kOverview;
  Page before_command = Page::kOverview;  ///< where Esc leads from kKeys and kCommand
  std::string cluster{};                  ///< name; empty: the first one
  std::string member{};                   ///< id of the open member
  std::string selected{};                 ///< id of the selected row; empty: none
  std::string filter{};                   ///< shows only rows that contain this text
  bool typing_filter = false;
  Sort sort = Sort::kName;
  std::size_t range = 1;  ///< index in kChartRanges
  bool quit = false;
};

/// The index of the selected row; rows.size(): none. Of the clusters, always one is selected.
std::size_t selected_row(const State& state, std::span<const std::string> rows);

/// The state after a key. `rows` are the ids of the page's rows, in the order shown.
State press(State state, const KeyPress& press, std::span<const std::string> rows);

}  // namespace etcdmon::top
