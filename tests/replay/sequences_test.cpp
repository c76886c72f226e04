// The classifier of the score reads the timelines of its recorded sequences of faults.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "alert/words/headline/incident_summary.hpp"
#include "base/testing/folders.hpp"
#include "insight/incident/times.hpp"
#include "notify/sending/alert_notifier.hpp"
#include "notify/text.hpp"
#include "replay/replay.hpp"
#include "replay/stories.hpp"
#include "replay/timeline.hpp"

namespace etcdmon::replay {
namespace {

/// A replay whose timeline also has the messages, the next step, and each change of an incident.
class NotifyingMonitor final : private Clock {
 public:
  NotifyingMonitor()
      : notifier_([this](const store::Change& change) { add_messages(change); }, *this, routes()) {}

  std::string timeline_of(std::string_view recording) {
    play(recording, [this](const app::RecordedStep& recorded, std::string_view note) {
      now_ = recorded.input.seen.at;
      if (note.empty())
        step(recorded);
      else
        timeline_.add_line(now_.wall, "STORY", note);
    });
    return timeline_.text();
  }

 private:
  static alert::RoutingOptions routes() {
    alert::RoutingOptions options;
    options.root.channels = {"slack"};
    return options;
  }
  Now now() const override { return now_; }

  void step(const app::RecordedStep& recorded) {
    monitor_.step(recorded);
    timeline_.add(monitor_.output());
    notifier_.route();
    const auto all = notifier_.router().incidents().all();
    for (const auto* const incident : all) add_incident(*incident, all);
    const auto& lead = monitor_.view().conclusion.lead;
    if (const auto text = lead ? lead->advice.text : "none"; std::exchange(step_, text) != text)
      timeline_.add_line(now_.wall, "next", text);
  }

  void add_incident(const model::Incident& incident,
                    const std::vector<const model::Incident*>& all) {
    const auto& view = monitor_.view();
    double newest = 0;
    for (const auto& alert : *view.alerts) {
      if (alert->incident == incident.id)
        newest = std::max(newest, timeline_.seconds_of(alert->pending_since));
    }
    const auto headline = incident.ended_at
                              ? alert::summary_of(incident, nullptr, nullptr, all).headline
                              : view.conclusion.incidents.at(incident.id).headline;
    const auto text = fmt::format(
        "{} since [{:.1f}], newest alert [{:.1f}]: {} {} {} | {}", incident.id,
        timeline_.seconds_of(insight::times_of(incident, now_.wall).began), newest, incident.title,
        headline.text, headline.impact, incident.analysis ? incident.analysis->cause.text : "");
    if (std::exchange(incidents_[incident.id], text) != text)
      timeline_.add_line(now_.wall, "incident", text);
  }

  void add_messages(const store::Change& change) {
    for (const auto& message : change.notifications) {
      timeline_.add_line(now_.wall, "message", notify::title(message));
      for (const auto& alert : message.alerts) {
        if (alert.resolved) continue;
        timeline_.add_line(
            now_.wall, "sent",
            fmt::format("since [{:.1f}]: {} {}", timeline_.seconds_of(alert.starts_at),
                        alert.summary, alert.next.text));
      }
    }
  }

  Now now_;
  Timeline timeline_;
  std::map<std::string, std::string> incidents_;  ///< the last line about each, by id
  std::string step_;                              ///< the last next step of the status
  notify::AlertNotifier notifier_;
  ReplayedMonitor monitor_{{}, &notifier_};
};

TEST(Sequences, HaveNoNewWrongAnswer) {
  // These numbers may only fall. The recording of seed 593123 has no packet losses, although the
  // monitor's link was lossy, so its replay calls a member slow.
  const std::map<std::string, int> wrong_answers{
      {"seed171065-part1", 0}, {"seed171065-part2", 0}, {"seed171065-part3", 0},
      {"seed171065-part4", 0}, {"seed18193-part1", 0},  {"seed18193-part3", 0},
      {"seed593123-part1", 1}, {"seed770870-part3", 0}, {"seed8081-part1", 0},
      {"seed8081-part2", 0},   {"seed8081-part3", 0},   {"seed8081-part4", 0}};
  std::size_t replayed = 0;
  for (const auto& file : std::filesystem::directory_iterator(stories_folder() / "sequences")) {
    const auto name = file.path().stem().string();
    const auto command = "python3 -B '" + testing_folders::source() +
                         "/tests/matrix/score.py' --timeline - --wrong " +
                         std::to_string(wrong_answers.at(name));
    const auto timeline = NotifyingMonitor().timeline_of(recording_of("sequences/" + name));
    if (std::getenv("ETCDMON_PRINT_TIMELINES") != nullptr) fmt::print("{}", timeline);
    auto* const classifier = ::popen(command.c_str(), "w");
    ASSERT_NE(classifier, nullptr);
    EXPECT_EQ(std::fwrite(timeline.data(), 1, timeline.size(), classifier), timeline.size());
    EXPECT_EQ(::pclose(classifier), 0) << file.path() << " has this timeline:\n" << timeline;
    ++replayed;
  }
  EXPECT_EQ(replayed, wrong_answers.size());
}

}  // namespace
}  // namespace etcdmon::replay
