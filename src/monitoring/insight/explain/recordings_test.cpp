// Replays incidents of real clusters, which tests/e2e/explain_test.py recorded, without their
// diagnoses.
#include <algorithm>
#include <map>
#include <stdexcept>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <zlib.h>

#include "base/rfc3339.hpp"
#include "base/testing/folders.hpp"
#include "insight/explain/explain.hpp"

namespace etcdmon::insight {
namespace {

using nlohmann::json;
using std::chrono::seconds;

// Each is read once.
const json& read_recording(const std::string& incident) {
  static std::map<std::string, json> read;
  auto& recording = read[incident];
  if (!recording.is_null()) return recording;
  const auto path =
      testing_folders::source() + "/tests/data/recordings/incident-" + incident + ".json.gz";
  const gzFile file = ::gzopen(path.c_str(), "rb");
  if (file == nullptr) throw std::runtime_error("cannot open " + path);
  std::string text;
  char buffer[1 << 16];
  int n = 0;
  while ((n = ::gzread(file, buffer, sizeof buffer)) > 0)
    text.append(buffer, static_cast<std::size_t>(n));
  ::gzclose_r(file);
  recording = json::parse(text);
  return recording;
}

WallTime time_at(const json& object, const char* name) {
  return parse_rfc3339(object.at(name).get<std::string>()).value();
}

store::EventLogEntry to_log_entry(const json& event) {
  const auto text = [&event](const char* name) {
    return event.at(name).is_string() ? event.at(name).get<std::string>() : std::string();
  };
  return {.at = time_at(event, "at"),
          .type = text("type"),
          .severity = store::parse_severity(text("severity")),
          .cluster = text("cluster"),
          .member = MemberId{event.at("member_id").is_null()
                                 ? 0
                                 : event.at("member_id").get<std::uint64_t>()},
          .subject = text("subject"),
          .text = text("text"),
          .detail = event.at("detail").is_null() ? "" : event.at("detail").dump()};
}

// What the monitor knows if an operator asks `after` the fault began.
RecordedPast read_past(const json& recording, seconds after) {
  const auto fault = time_at(recording, "fault_began");
  RecordedPast past{.at = fault + after, .from = time_at(recording, "from")};
  const auto end = past.at + kReadAfter;
  const auto types = needed_events();
  for (const auto& event : recording.at("events")) {
    auto entry = to_log_entry(event);
    if (entry.at < end && std::ranges::find(types, entry.type) != types.end())
      past.events.push_back(std::move(entry));
  }
  for (const auto& certificate : recording.at("certificates"))
    past.certificates.push_back(
        {certificate.at("member").get<std::string>(), time_at(certificate, "not_after")});
  return past;
}

struct IncidentCase {
  const char* incident;
  std::vector<std::string> causes;  ///< a finding must concern one of them
};

class RecordedIncident : public testing::TestWithParam<IncidentCase> {};

TEST_P(RecordedIncident, ListsWhatChangedWithoutConcludingACause) {
  const auto& recording = read_recording(GetParam().incident);
  for (const auto after : {seconds(60), seconds(120)}) {
    const auto found = explain(read_past(recording, after));
    std::string all = found.summary;
    std::vector<std::string> listed;
    for (const auto& occurrence : found.occurrences) {
      all += fmt::format("\n{} {} #{} <- {} {}: {}", to_rfc3339(occurrence.at).substr(11, 8),
                         occurrence.member, occurrence.rank, occurrence.explained_by,
                         name_of(occurrence.cause), occurrence.text);
      EXPECT_FALSE(occurrence.certainty) << occurrence.text;
      listed.emplace_back(name_of(occurrence.cause));
    }
    SCOPED_TRACE(all);
    EXPECT_THAT(found.summary, testing::StartsWith("No problem was recorded at this time."));
    const bool is_found =
        std::ranges::any_of(GetParam().causes, [&listed](const std::string& cause) {
          return std::ranges::find(listed, cause) != listed.end();
        });
    EXPECT_TRUE(is_found) << "asked " << after.count() << " s after the fault began";
  }
}

INSTANTIATE_TEST_SUITE_P(Clusters, RecordedIncident,
                         testing::Values(IncidentCase{"cut-link", {"network"}},
                                         IncidentCase{"expired-certificate", {"certificate"}},
                                         IncidentCase{"quota", {"database", "load"}},
                                         IncidentCase{"leader-flapping", {"leader"}},
                                         IncidentCase{"compaction", {"compaction"}},
                                         IncidentCase{"defragmentation", {"defragmentation"}}),
                         [](const auto& info) {
                           std::string name = info.param.incident;
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

}  // namespace
}  // namespace etcdmon::insight
