// alert/words/notified_alert.hpp: an alert as messages show it.
#pragma once

#include "alert/problem/record/problem_record.hpp"
#include "model/notification.hpp"

namespace etcdmon::alert {

model::NotifiedAlert to_notified(const model::Alert& alert);
/// With the text that is true in the phase of the report. `follows_outage`: the reader's
/// last message was about a cluster that did not work.
model::NotifiedAlert to_notified(const Report& report, bool follows_outage = false);

}  // namespace etcdmon::alert
