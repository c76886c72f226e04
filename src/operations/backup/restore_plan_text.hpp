// backup/restore_plan_text.hpp: a restore plan as text for a person. Pure.
#pragma once

#include <string>

#include "backup/restore_plan.hpp"

namespace etcdmon::backup {

/// One line for each step, without commands.
std::string steps_in_words(const RestorePlan& plan);

/// The steps with their commands. The inspection program comes last, although it runs first.
std::string steps_to_paste(const RestorePlan& plan);

}  // namespace etcdmon::backup
