// collect/judge/watch_memory.hpp: what the judge remembers about the watches of clients.
#pragma once

#include <optional>
#include <string>

#include "base/clock.hpp"

namespace etcdmon::collect {

/// How many watches the clients have (clients.cpp).
struct WatchMemory {
  double usual = 0;
  SteadyTime usual_at;                   ///< when there were last so many
  std::optional<SteadyTime> gone_since;  ///< since then there are none, or hardly any
  std::string summary{};                 ///< of the verdict; empty: there is none
  std::optional<double> put_bytes{};     ///< the highest counter of any member
  std::optional<SteadyTime> put_at{};    ///< of the page on which it last grew
  bool was_counted = false;
  std::optional<SteadyTime> risen_since{};  ///< since then there are more than usual
  double risen_to = 0;                      ///< the lowest count in that time
};

}  // namespace etcdmon::collect
