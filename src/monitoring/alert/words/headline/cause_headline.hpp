// alert/words/headline/cause_headline.hpp: the headline of a problem that only a cause implies.
#pragma once

#include "model/diagnosis.hpp"
#include "model/headline.hpp"

namespace etcdmon::alert {

/// Precondition: the cause is known.
model::Headline describe_cause(const model::Diagnosis& cause);

}  // namespace etcdmon::alert
