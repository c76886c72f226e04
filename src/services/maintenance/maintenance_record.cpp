#include "maintenance/maintenance_record.hpp"

#include <stdexcept>

#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"
#include "store/history/events.hpp"

namespace etcdmon::maintenance {

namespace {

using model::MaintainedMember;
using stored::kRfc3339;

MaintainedMember::State parse_state(std::string_view name) {
  using enum MaintainedMember::State;
  for (const auto state : {kWaits, kStopped, kCatchesUp, kDone}) {
    if (name_of(state) == name) return state;
  }
  throw std::invalid_argument("unknown state " + std::string(name));
}

struct MaintenanceFormat {
  using Json = nlohmann::json;

  static void fields(MaintainedMember& member, auto& field) {
    field("id", member.id, stored::kHex<MemberId>);
    field("name", member.name);
    field("state", member.state, stored::kParsedBy<parse_state>);
    field.optional("stopped_at", member.stopped_at, kRfc3339);
    field.optional("back_at", member.back_at, kRfc3339);
    field.optional("done_at", member.done_at, kRfc3339);
    field("version_before", member.version_before);
    field.sparse("started_before", member.process_start);
  }

  static void fields(model::UnsentAlert& alert, auto& field) {
    field("alert_id", alert.alert_id);
    field("rule", alert.rule);
    field("subject", alert.subject);
    field("severity", alert.severity, stored::kParsedBy<store::parse_severity>);
    field("resolved", alert.is_resolved);
    field("text", alert.text);
    field("at", alert.at, kRfc3339);
  }

  static void fields(model::WritePause& pause, auto& field) {
    field("seconds", pause.length, stored::kSeconds);
    field("at", pause.at, kRfc3339);
  }

  static void fields(model::Maintenance& maintenance, auto& field) {
    field("id", maintenance.id);
    field("cluster", maintenance.cluster);
    field("starts_at", maintenance.starts_at, kRfc3339);
    field("until", maintenance.until, kRfc3339);
    field("by", maintenance.by);
    field("reason", maintenance.reason);
    field.optional("ended_at", maintenance.ended_at, kRfc3339);
    field("ended_by", maintenance.ended_by);
    field("members", maintenance.members);
    field("unsent", maintenance.unsent);
    field.sparse("pause", maintenance.longest_pause);
  }

  static void fields(MaintenanceRecord& record, auto& field) {
    field("members_silence", record.members_silence);
    field("cluster_silence", record.cluster_silence);
    field("announced", record.is_announced);
    field("all", record.all);
  }
};

}  // namespace

std::string to_json(const MaintenanceRecord& record) {
  return stored::to_text<MaintenanceFormat>(record);
}

Result<MaintenanceRecord> parse_maintenance(std::string_view text) {
  return stored::parse<MaintenanceFormat, MaintenanceRecord>(
      text, {ErrorCode::kDataLoss, "the saved maintenance is corrupt: "});
}

}  // namespace etcdmon::maintenance
