// replay/moved_story.hpp: recorded stories at other times, so that one can follow another.
#pragma once

#include <string>
#include <vector>

#include "evaluation/input.hpp"

namespace etcdmon::replay {

struct MovedStory {
  std::vector<evaluation::Input> inputs;  ///< one every two seconds
  WallTime fault_ends;                    ///< the time of the last input with the fault
};

// All stories meet at the same moment, the seam. `rest`: how much is kept after the fault's end.
// Errors: as recording_of() and play().
MovedStory story_before_seam(const std::string& story, Duration rest);
MovedStory story_after_seam(const std::string& story, Duration rest);

}  // namespace etcdmon::replay
