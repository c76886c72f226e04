// ctl/output/time_fields.hpp: the time of a change in JSON output.
#pragma once

#include <optional>

#include "ctl/text/go_json_writer.hpp"
#include "recovery/history/revision_times.hpp"

namespace etcdmon::ctl {

/// The fields "time" and "time_margin_seconds", which may be null.
inline void write_time_fields(GoJsonWriter& json, const std::optional<recovery::ChangeTime>& time) {
  if (time) {
    json.field("time", recovery::middle_of(*time))
        .field("time_margin_seconds", recovery::margin_of(*time).count());
  } else {
    json.key("time").null().key("time_margin_seconds").null();
  }
}

}  // namespace etcdmon::ctl
