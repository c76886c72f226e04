// alert/advice/title.hpp: keeps a title from naming another member than its next step blames.
#pragma once

#include <string>

#include "alert/advice/facts.hpp"
#include "model/alert.hpp"

namespace etcdmon::alert {

/// For model::Advice::title. `step`: the text of the alert's next step.
std::string title_for(const model::Alert& alert, const std::string& step, const AdviceFacts& facts);

}  // namespace etcdmon::alert
