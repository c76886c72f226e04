// alert/advice/title.hpp: keeps a title from naming another member than its cause does.
#pragma once

#include <string>

#include "alert/advice/facts.hpp"
#include "model/alert.hpp"

namespace etcdmon::alert {

/// For model::Advice::title.
std::string title_for(const model::Alert& alert, const AdviceFacts& facts);

}  // namespace etcdmon::alert
