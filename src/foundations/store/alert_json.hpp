// store/alert_json.hpp: alerts and notifications as JSON, for storage.
#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"
#include "model/alert.hpp"
#include "model/notification.hpp"

namespace etcdmon::store {

/// Times are nanoseconds since 1970, so that no precision is lost.
std::string to_json(const model::Alert& alert);
std::string to_json(const model::AlertEvent& event);
std::string to_json(const model::Notification& notification);

/// Unknown keys are ignored and missing ones keep their defaults, so that other versions can read
/// the same JSON. Errors: kDataLoss.
Result<model::Alert> parse_alert(std::string_view text);
Result<model::AlertEvent> parse_alert_event(std::string_view text);
Result<model::Notification> parse_notification(std::string_view text);

}  // namespace etcdmon::store
