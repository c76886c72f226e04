#include "alert/cause/cause_recorder.hpp"

#include "alert/cause/testing/cause_cases.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

class CauseRecorderTest : public testing::Test {
 protected:
  CauseRecorderTest() {
    auto scene = scene_of(kWell);
    lose_third(scene, model::Reach::kUnreachable, Cause::kRefused);
    view_.cluster = "prod";
    view_.observation = scene.seen;
    view_.assessment = scene.assessment;
    view_.members = scene.members;
  }

  static Now at(Duration time) { return {SteadyTime(1000h) + time, WallTime(1000h) + time}; }
  static model::Diagnosis disk(model::Certainty certainty = model::Certainty::kLikely) {
    return {.kind = CauseKind::kDisk,
            .text = "The disk of m1 is slow.",
            .certainty = certainty,
            .evidence = {{.text = "The p90 fsync latency is 0.4 s on m1"}}};
  }
  static std::vector<std::string> lines_of(const std::vector<model::Event>& events) {
    std::vector<std::string> lines;
    for (const auto& event : events)
      lines.push_back(
          fmt::format("{} {}: {}", (event.at - at(0s).wall) / 1s, name_of(event.kind), event.text));
    return lines;
  }
  // One step each second, including both times.
  std::vector<std::string> run(Duration from, Duration to, const model::Diagnosis& cause = {}) {
    std::vector<model::Event> events;
    for (auto time = from; time <= to; time += 1s) {
      view_.assessment.at = at(time);
      recorder_.note(view_, cause, events);
    }
    return lines_of(events);
  }
  void set_alert(model::AlertState state, bool has_cleared = false) {
    auto alert = std::make_shared<model::Alert>();
    alert->id = "0a";
    alert->rule = "MemberUnreachable";
    alert->subject = "infra3";
    alert->state = state;
    if (has_cleared) alert->cleared_at = at(0s).wall;
    view_.alerts = std::vector<model::AlertPtr>{alert};
  }
  void set_writes(double per_second, bool has_risen = true, std::optional<WallTime> until = {}) {
    view_.circumstances = std::make_shared<const Circumstances>(
        Circumstances{.recent_writes = {.group = "widgets",
                                        .sentence = fmt::format("Writes rose to {}.", per_second),
                                        .per_second = per_second,
                                        .has_risen = has_risen,
                                        .since = at(-20s).wall,
                                        .until = until}});
  }
  void restart(Duration saved_at, Duration started_at) {
    auto saved = recorder_.take_unsaved(at(saved_at).steady);
    ASSERT_TRUE(saved);
    recorder_ = {};
    recorder_.restore(*std::move(saved), at(started_at));
  }
  const model::RecordedCause& only_record() const { return recorder_.current()->at(0); }

  model::ClusterView view_;
  CauseRecorder recorder_;
};

TEST_F(CauseRecorderTest, RecordsStartAndEndWithTheirOwnTimes) {
  EXPECT_THAT(run(0s, 9s, disk()), IsEmpty());
  EXPECT_THAT(
      run(10s, 120s, disk()),
      ElementsAre("0 cause_found: The disk of m1 is slow. The p90 fsync latency is 0.4 s on m1."));
  EXPECT_FALSE(only_record().until);
  EXPECT_THAT(run(121s, 121s), IsEmpty());
  EXPECT_EQ(only_record().until, at(120s).wall) << "it is no longer current";
  EXPECT_THAT(
      run(122s, 400s),
      ElementsAre("120 cause_ended: This cause ended after 2 min: The disk of m1 is slow."));
  EXPECT_EQ(recorder_.current(), nullptr);
  EXPECT_THAT(recorder_.take_unsaved(at(400s).steady), testing::Optional(IsEmpty()));
  EXPECT_FALSE(recorder_.take_unsaved(at(900s).steady));
}

TEST_F(CauseRecorderTest, HasTheNewestSizeOfTheKeysThatFillADatabase) {
  model::Diagnosis keys{.kind = CauseKind::kDatabase,
                        .text = "/a/ has 20 MB.",
                        .certainty = model::Certainty::kLikely,
                        .culprit = "live keys /a/"};
  run(0s, 20s, keys);
  keys.text = "/a/ has 26 MB.";
  run(21s, 22s, keys);
  EXPECT_EQ(only_record().diagnosis.text, keys.text);
  EXPECT_EQ(only_record().since, at(0s).wall);
}

TEST_F(CauseRecorderTest, RemembersTheLastRecordsThatHaveEnded) {
  const auto record_once = [this](Duration from) {
    run(from, from + 10s, disk());
    run(from + 11s, from + 11s);
    run(from + 2min, from + 2min);
  };
  run(0s, 5s, disk());
  run(6s, 6s);
  EXPECT_THAT(recorder_.recent(), IsEmpty()) << "it was too brief";
  for (std::size_t i = 1; i <= CauseRecorder::kMostEnded; ++i) record_once(i * 3min);
  EXPECT_EQ(recorder_.recent().at(0).until, at(190s).wall);
  EXPECT_EQ(recorder_.complete_since(), at(0s).wall);
  record_once(10h);
  EXPECT_EQ(recorder_.recent().size(), CauseRecorder::kMostEnded);
  EXPECT_GT(recorder_.complete_since(), at(3min).wall);
  EXPECT_LE(recorder_.complete_since(), recorder_.recent().at(0).since);
}

TEST_F(CauseRecorderTest, IgnoresAMomentAndBridgesAGap) {
  run(0s, 5s, disk());
  EXPECT_THAT(run(6s, 100s), IsEmpty());
  EXPECT_FALSE(recorder_.take_unsaved(at(100s).steady));
  EXPECT_THAT(run(101s, 120s, disk(model::Certainty::kPossible)),
              ElementsAre(testing::StartsWith("101 cause_found: Possible cause: The disk")));
  EXPECT_THAT(run(121s, 170s), IsEmpty());
  EXPECT_THAT(run(171s, 180s, disk()), IsEmpty());
  const auto published = recorder_.current();
  run(181s, 200s, disk(model::Certainty::kPossible));
  EXPECT_EQ(recorder_.current(), published);
  EXPECT_TRUE(only_record().diagnosis.is_confident());
  EXPECT_FALSE(only_record().until);
}

TEST_F(CauseRecorderTest, KeepsTwoSlowDisksWhileTheirValuesWaver) {
  auto both = disk();
  both.text = "The disks of m1 and m2 are slow.";
  both.members = {"m1", "m2"};
  auto one = disk(model::Certainty::kCertain);
  one.members = {"m1"};
  // For how long both were found, and for how long one of them then counts as the same cause.
  for (const auto& [found, continues] : {std::pair(15s, 14s), {40s, 39s}, {300s, 59s}}) {
    recorder_ = {};
    run(0s, found, both);
    EXPECT_THAT(run(found + 1s, found + continues, one), IsEmpty());
    ASSERT_EQ(recorder_.current()->size(), 1U);
    EXPECT_EQ(only_record().diagnosis.text, both.text);
    EXPECT_THAT(run(found + continues + 1s, found + continues + 11s, one),
                ElementsAre(testing::HasSubstr("cause_found: The disk of m1 is slow.")));
  }
}

TEST_F(CauseRecorderTest, RecordsTheCauseOfAnAlertWhenItFires) {
  set_alert(model::AlertState::kPending);
  EXPECT_THAT(run(0s, 2s), IsEmpty());
  set_alert(model::AlertState::kFiring);
  EXPECT_THAT(run(3s, 3s), ElementsAre(testing::StartsWith("0 cause_found: etcd on infra3 has")));
  EXPECT_THAT(only_record().alerts, ElementsAre("0a"));
  EXPECT_EQ(only_record().severity, model::Severity::kWarning);
  set_alert(model::AlertState::kFiring, true);
  run(4s, 4s);
  EXPECT_EQ(only_record().until, at(3s).wall);
}

TEST_F(CauseRecorderTest, LetsASecondCauseOfAnAlertHoldFirst) {
  set_alert(model::AlertState::kFiring);
  run(0s, 20s);
  view_.members[2].values.set(model::Metric::kDiskFree, 0);
  EXPECT_THAT(run(21s, 30s), IsEmpty());
  EXPECT_THAT(run(31s, 31s),
              ElementsAre(testing::StartsWith("21 cause_found: The disk of infra3")));
}

TEST_F(CauseRecorderTest, RecordsARiseOfWritesWithoutAProblem) {
  set_writes(40, false);
  EXPECT_THAT(run(-30s, -1s), IsEmpty());
  set_writes(200);
  EXPECT_THAT(run(0s, 10s), ElementsAre("-20 writes_rose: Writes rose to 200."));
  EXPECT_FALSE(only_record().is_cause());
  set_writes(600);
  EXPECT_THAT(run(11s, 50s), IsEmpty());
  set_writes(300);
  run(51s, 100s);
  set_writes(40, false);
  EXPECT_THAT(run(101s, 200s),
              ElementsAre("100 writes_fell: This rise is over: Writes rose to 600."));
}

TEST_F(CauseRecorderTest, RecordsARiseOfWritesOnceThatIsAlreadyOver) {
  set_writes(500, true, at(-5s).wall);
  EXPECT_THAT(run(0s, 300s), ElementsAre("-20 writes_rose: Writes rose to 500.",
                                         "-5 writes_fell: This rise is over: Writes rose to 500."));
}

TEST_F(CauseRecorderTest, RecordsARiseOfReadsBesideOneOfWrites) {
  set_writes(200);
  auto both = *view_.circumstances;
  both.risen_reads = {.sentence = "Reads rose to 900.", .member = "infra2", .since = at(-15s).wall};
  view_.circumstances = std::make_shared<const Circumstances>(both);
  EXPECT_THAT(run(0s, 30s), ElementsAre("-20 writes_rose: Writes rose to 200.",
                                        testing::StartsWith("-15 reads_rose: Reads rose to 900.")));
  set_writes(200);
  EXPECT_THAT(run(31s, 100s), ElementsAre("30 reads_fell: This rise is over: Reads rose to 900."));
}

TEST_F(CauseRecorderTest, RecordsTheSameCauseAgainIfItHasAnotherCulprit) {
  const auto fill = [this](Duration from, const std::string& prefix) {
    return run(from, from + 19s,
               {.kind = CauseKind::kDatabase,
                .text = prefix + " has most of the data.",
                .culprit = "live keys " + prefix});
  };
  EXPECT_THAT(fill(0s, "/events/"), ElementsAre(testing::HasSubstr("/events/ has")));
  EXPECT_THAT(fill(20s, "/events/batch/"), IsEmpty());
  EXPECT_THAT(fill(40s, "/reports/"), ElementsAre(testing::HasSubstr("/reports/ has")));
  EXPECT_EQ(only_record().until, at(39s).wall);
}

TEST_F(CauseRecorderTest, KnowsACauseByItsKey) {
  run(0s, 20s, disk());
  auto cause = disk();
  cause.text = "m1 has a slow disk.";
  cause.culprit = model::culprits::kStall;
  EXPECT_THAT(run(21s, 40s, cause), IsEmpty());
  EXPECT_EQ(only_record().diagnosis.key(), cause.key());
  cause.members = {"m2"};
  EXPECT_THAT(run(41s, 60s, cause), ElementsAre(testing::StartsWith("41 cause_found")));
}

TEST_F(CauseRecorderTest, DoesNotRecordMereSlowness) {
  EXPECT_THAT(run(0s, 60s, {.kind = CauseKind::kLatency, .text = "m1 is slow."}), IsEmpty());
}

TEST_F(CauseRecorderTest, RecordsObservationsOnlyWhileAProblemHasNoCause) {
  view_.observation.members[0].metrics->at = at(0s).steady;
  view_.members[0].trends = std::make_shared<const model::MemberTrends>(
      model::MemberTrends{.rises = {{model::Indicator::kLogins, 0, 40, at(-5s).steady}}});
  EXPECT_THAT(run(0s, 20s), IsEmpty());
  EXPECT_THAT(run(21s, 40s, disk()), ElementsAre(testing::HasSubstr("cause_found")));
  EXPECT_THAT(run(41s, 60s, {.kind = CauseKind::kLatency}),
              ElementsAre("-5 value_rose: Logins on infra1 rose from 0 to 40 per second."));
  EXPECT_THAT(run(61s, 200s), testing::Contains(testing::StartsWith("60 value_fell")));
}

TEST_F(CauseRecorderTest, ContinuesAfterARestart) {
  run(0s, 60s, disk());
  restart(60s, 100s);
  EXPECT_THAT(run(100s, 160s), IsEmpty());
  EXPECT_FALSE(only_record().is_end_known);
  EXPECT_THAT(run(161s, 240s, disk()), IsEmpty());
  EXPECT_THAT(run(241s, 400s), ElementsAre(testing::HasSubstr("ended after 4 min")));
}

TEST_F(CauseRecorderTest, EndsWhatASuccessorDoesNotFind) {
  run(0s, 120s, disk());
  restart(120s, 130s);
  EXPECT_THAT(run(130s, 300s), ElementsAre("120 cause_ended: This cause had lasted 2 min when "
                                           "monitoring stopped: The disk of m1 is slow."));
}

TEST_F(CauseRecorderTest, DoesNotClaimThatACauseLastedWithoutAMonitor) {
  run(0s, 120s, disk());
  restart(120s, 3600s);
  EXPECT_THAT(run(3600s, 3620s, disk()), ElementsAre(testing::StartsWith("120 cause_ended"),
                                                     testing::StartsWith("3600 cause_found")));
  std::vector<model::Event> events;
  recorder_.end_all("prod", events);
  EXPECT_THAT(lines_of(events), ElementsAre(testing::StartsWith("3620 cause_ended")));
}

}  // namespace
}  // namespace etcdmon::alert
