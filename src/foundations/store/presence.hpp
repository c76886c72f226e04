// store/presence.hpp: the key "presence", under which stored alerts and incidents keep the state of
// a member that the monitor could not reach. Its values are older than model::State.
#pragma once

#include <initializer_list>
#include <string_view>

#include "model/state.hpp"

namespace etcdmon::store {

/// Empty for a member that was down: the key is left out then.
constexpr std::string_view presence_of(model::State state) {
  if (state == model::State::kOutOfReach) return "works";
  return state == model::State::kUnknown ? "unknown" : "";
}

constexpr model::State state_of_presence(std::string_view presence) {
  for (const auto state : {model::State::kOutOfReach, model::State::kUnknown}) {
    if (presence == presence_of(state)) return state;
  }
  return model::State::kDown;
}

}  // namespace etcdmon::store
