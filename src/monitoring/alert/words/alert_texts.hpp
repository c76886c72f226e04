// alert/words/alert_texts.hpp: the last stage of an alert: its next step, and its text while its
// problem is hidden.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "alert/cause/alert_causes.hpp"
#include "alert/words/command/access.hpp"

namespace etcdmon::alert {

/// Call it after AlertCauses::step(). Reminders and escalations send the texts without a new event.
void word_alerts(Engine& engine, const AlertCauses& causes, const EtcdAccess& access,
                 std::span<model::AlertEvent> events);

/// Replaces the text of an alert whose problem is hidden: "infra3 of prod now has a different
/// problem: it is not responding." Precondition: the obstacle is one that the monitor has observed.
std::string hidden_text(const model::Alert& alert, Obstacle obstacle);

/// Of an alert that still fires although its rule no longer finds the problem.
std::string ending_text(std::string_view rule, std::string_view subject);

}  // namespace etcdmon::alert
