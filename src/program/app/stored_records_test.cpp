// Pins the text of the stored records. Each line of tests/data/stored-records.txt has a kind and a
// record as release 0.8.0 writes it: one with all fields, and one with the fewest.
#include <fstream>
#include <map>
#include <string>

#include <gtest/gtest.h>

#include "backup/changes/status.hpp"
#include "backup/record.hpp"
#include "base/testing/folders.hpp"
#include "maintenance/maintenance_record.hpp"
#include "notify/sending/alert_records.hpp"
#include "recovery/notices/deletion.hpp"
#include "repair/plan.hpp"
#include "repair/request.hpp"
#include "repair/stop_switch.hpp"
#include "store/alert_json.hpp"
#include "store/recorded_causes.hpp"

namespace etcdmon::app {

namespace {

// Parses a record and writes it again. Returns the error if it cannot be parsed.
std::string rewritten_record(const std::string& kind, const std::string& text) {
  const auto rewrite = [](const auto& read, const auto& write) -> std::string {
    return read ? write(*read) : "error: " + read.error().message;
  };
  const auto as_json = [](const auto& value) { return to_json(value); };
  const auto as_text = [](const auto& value) { return backup::to_json_text(value); };
  const auto as_alert = [](const auto& value) { return store::to_json(value); };
  const auto as_body = [](const auto& value) { return notify::record_of(value).body; };
  const store::Record record{store::Kind::kMonitor, "key", text};
  if (kind == "alert_event") return rewrite(store::parse_alert_event(text), as_alert);
  if (kind == "notification") return rewrite(store::parse_notification(text), as_alert);
  if (kind == "incident") return rewrite(notify::parse_incident(record), as_body);
  if (kind == "silence") return rewrite(notify::parse_silence(record), as_body);
  if (kind == "acknowledgement") return rewrite(notify::parse_acknowledgement(record), as_body);
  if (kind == "backup") return rewrite(backup::parse_record(text), as_text);
  if (kind == "capture") return rewrite(backup::parse_capture_report(text), as_text);
  if (kind == "maintenance") return rewrite(maintenance::parse_maintenance(text), as_json);
  if (kind == "repairs") return rewrite(repair::parse_memory(text), as_json);
  if (kind == "request") return rewrite(repair::parse_request(text), as_json);
  if (kind == "stop") return rewrite(repair::parse_stop_state(text), as_json);
  if (kind == "deletions")
    return rewrite(recovery::DeletionLog::parse(text),
                   [](const auto& log) { return log.to_json(); });
  const auto cause = store::cause_of_event({.detail = text});
  return cause ? store::to_event_detail(*cause) : "error: not a cause";
}

TEST(StoredRecords, AreWrittenAsTheyWereRead) {
  std::ifstream file(testing_folders::source() + "/tests/data/stored-records.txt");
  std::map<std::string, int> counts;
  for (std::string kind, text; file >> kind >> std::ws && std::getline(file, text);) {
    auto written = rewritten_record(kind, text);
    std::erase(written, '\n');  // the record of a backup has several lines
    EXPECT_EQ(written, text) << kind;
    ++counts[kind];
  }
  EXPECT_EQ(counts.size(), 13U);
}

}  // namespace

}  // namespace etcdmon::app
