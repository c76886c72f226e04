// store/presence.hpp: the key "presence", under which stored alerts and incidents keep the state of
// a member that the monitor could not reach. Its values are older than model::State.
#pragma once

#include <initializer_list>
#include <string_view>

#include "base/stored_codecs.hpp"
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

/// Declares the key in a format; see base/stored_fields.hpp.
void presence_field(model::State& state, auto& field) {
  constexpr stored::Codec<model::State, std::string> kPresence{
      [](const model::State& value) { return std::string(presence_of(value)); },
      [](const std::string& presence) { return state_of_presence(presence); }};
  field.only_if(!presence_of(state).empty(), "presence", state, kPresence);
}

}  // namespace etcdmon::store
