// alert/cause/stated_by.hpp: quotes the cause that is part of an alert. Pure.
#pragma once

#include "model/alert.hpp"
#include "model/diagnosis.hpp"

namespace etcdmon::alert {

/// The cause that an alert states itself, such as the error of a backup. Unknown if its detail only
/// says what was observed.
model::Diagnosis stated_by(const model::Alert& alert);

}  // namespace etcdmon::alert
