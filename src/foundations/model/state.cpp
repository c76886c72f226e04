#include "model/state.hpp"

#include <array>

namespace etcdmon::model {

std::string_view name_of(State state) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"unknown", "starting", "serving", "slow", "failing", "out_of_reach", "down"});
  return kNames.at(static_cast<std::size_t>(state));
}

}  // namespace etcdmon::model
