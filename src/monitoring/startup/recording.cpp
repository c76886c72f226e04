#include "startup/recording.hpp"

#include <nlohmann/json.hpp>

#include "startup/detail/recorded_fields.hpp"

namespace etcdmon::startup {

std::string to_recording(const StartFacts& facts) {
  const nlohmann::json recording{{"at", to_rfc3339(facts.now.value_or(WallTime()))},
                                 {"distribution", facts.run_by->name},
                                 {"first_endpoint", facts.first_endpoint},
                                 {"sites", stored::Writer<StartFormat>::write(facts.sites)}};
  return recording.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace etcdmon::startup
