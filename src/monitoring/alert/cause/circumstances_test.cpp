#include "alert/cause/diagnosis.hpp"
#include "alert/cause/stated_by.hpp"
#include "alert/cause/testing/cause_cases.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Metric;
using model::Reach;

constexpr const char* kWidgetWrites =
    "Writes rose from 40 to 900 a second. About 90 % go to widgets in the namespace shop.";

void know_widgets(Circumstances& known, SteadyTime /*now*/) {
  known.recent_writes = {
      .group = "widgets", .sentence = kWidgetWrites, .addition = kWidgetWrites, .has_risen = true};
  known.retained_writes = {.group = "/jobs/", .sentence = "About 98 % of the data went to /jobs/."};
}

TEST(Diagnosis, BlamesUpkeepUnlessADiskWasSlowBefore) {
  const auto defragments = [](Scene& s) { s.members[0].values.set(Metric::kDefragInflight, 1); };
  const auto compacts = [](Scene& s) { s.members[0].recent.commits = recent_times(548, 90, 90); };
  const auto slow_before = [](Circumstances& known, SteadyTime) { known.had_slow_disk = true; };
  const std::vector<Times> slow{{}, {.sync = 480}, {}};
  expect_causes({
      {"a repair", kWell, defragments, "defragmentation certain infra1",
       "This monitor is running a repair.", "", "",
       [](Circumstances& known, SteadyTime now) { known.repair_since = now - 5s; }},
      {"a compaction came first", slow, compacts, "compaction likely "},
      {"the disk came first", slow, compacts, "disk likely infra2",
       "Meanwhile, infra1 had 488 more commits", "", "", slow_before},
      {"and then a defragmentation", slow, defragments, "disk likely infra2",
       "Meanwhile, infra1 reports a defragmentation", "", "", slow_before},
      {"the disk is fast again", kWell, defragments, "defragmentation certain infra1", "", "", "",
       slow_before},
  });
}

auto database(double in_use, double keys) {
  return [=](Scene& s) {
    auto& values = s.members[0].values;
    values.set(Metric::kDbSize, 1e9);
    values.set(Metric::kDbSizeInUse, in_use);
    values.set(Metric::kKeys, keys);
    values.set(Metric::kRevision, 1e5);
    values.set(Metric::kCompactRevision, 0);
  };
}

TEST(Diagnosis, NamesTheKeysThatFillTheDatabase) {
  const auto growing = [](Circumstances& known, SteadyTime) {
    known.growing = {{"/users/", "It grew by 5 MB", "writes /users/"},
                     {"/registry/pods/", "It grew by 110 MB", "writes pods"},
                     {"/app/", "It grew by 9 MB", "old revisions /app/"}};
  };
  const auto filling = [](Circumstances& known, SteadyTime) {
    known.filling = {"/cache/", "/cache/ has about 900 MB."};
  };
  const auto small = [](Circumstances& known, SteadyTime) {
    known.filling.culprit = model::culprits::kOldRevisions;
  };
  const auto deleted = [](Circumstances& known, SteadyTime) {
    known.deletion = "9,000 keys were deleted.";
  };
  expect_causes({
      {"a growing resource",
       kWell,
       {},
       "database likely ",
       "Writes to pods are filling the database.\nIt grew by 110 MB",
       "PrefixGrowth",
       "/registry/pods/",
       growing},
      {"rewritten keys",
       kWell,
       {},
       "database likely ",
       "[database : old revisions /app/]\nOld revisions of /app/ are filling",
       "PrefixGrowth",
       "/app/",
       growing},
      {"it no longer grows", kWell, {}, "", "", "PrefixGrowth", "/other/", growing},
      {"only the writes are known",
       kWell,
       {},
       "database possible ",
       kWidgetWrites,
       "etcdExcessiveDatabaseGrowth",
       "infra1",
       know_widgets},
      {"no compaction", kWell, {}, "", "", "CompactionStalled", "", growing},
      {"old revisions", kWell, database(1e9, 10), "database likely ",
       "Old revisions of keys are filling the database. About 98 % of the data went to /jobs/.",
       "AlarmNospace", "infra1", know_widgets},
      {"live keys", kWell, database(1e9, 5e4), "database likely ",
       "Live keys are filling the database. /cache/ has about 900 MB.", "AlarmNospace", "infra1",
       filling},
      {"a few large keys were deleted", kWell, database(1e9, 6e5), "database likely ",
       "Deleted keys and old revisions are filling", "QuotaSteps", "infra1", small},
      {"very many small keys", kWell, database(1e9, 9e6), "database likely ",
       "Live keys are filling", "QuotaSteps", "infra1", small},
      {"the counts do not decide", kWell, database(1e9, 5e4), "database likely ",
       "Writes to /users/", "AlarmNospace", "infra1", growing},
      {"free space after a deletion", kWell, database(1e8, 10), "database likely ",
       "free space. 9,000 keys were deleted.", "QuotaSteps", "infra1", deleted},
      {"the keys are gone", kWell, database(1e8, 10), "database likely ", "free space.\n",
       "QuotaSteps", "infra1", filling},
  });
}

TEST(Diagnosis, DoesNotRepeatTheKeysThatFillTheDatabase) {
  const LeadingWrites rise{.group = "/app/a/",
                           .sentence = "Writes rose. Nearly all of them went to /app/a/.",
                           .addition = "Writes rose.",
                           .has_risen = true};
  auto ended = rise;
  ended.until = WallTime();
  const LeadingWrites kept{.group = "/app/a/", .sentence = "Most data went to /app/a/."};
  const auto growing = [](const char* prefix) {
    return std::vector<ReportedKeys>{{prefix, "It grew", std::string("old revisions ") + prefix}};
  };
  const struct {
    const char* name;
    Circumstances known;
    const char* text;
  } table[] = {
      {"a rise",
       {.recent_writes = rise, .retained_writes = kept, .growing = growing("/app/a/")},
       "Old revisions of /app/a/ are filling the database. Writes rose."},
      {"the writes are more specific",
       {.recent_writes = rise, .growing = growing("/app/")},
       "Old revisions of /app/ are filling the database. Writes rose. Nearly all of them went to "
       "/app/a/."},
      {"the rise is over",
       {.recent_writes = ended, .retained_writes = kept, .growing = growing("/app/a/")},
       "Old revisions of /app/a/ are filling the database. Most data went to /app/a/."},
      {"and is all that is known",
       {.recent_writes = ended, .growing = growing("/app/a/")},
       "Old revisions of /app/a/ are filling the database."},
      {"no growth was found",
       {.recent_writes = rise},
       "Writes to /app/a/ are filling the database. Writes rose."},
      {"live keys",
       {.retained_writes = kept, .filling = {"/app/a/", "/app/a/ has 900 MB."}},
       "Live keys are filling the database. /app/a/ has 900 MB."},
      {"keys directly under the root were written",
       {.retained_writes = {.group = "/", .sentence = "Most data went to keys directly under /."},
        .filling = {"/b/", "/b/ has 500 MB."}},
       "Live keys are filling the database. /b/ has 500 MB. Most data went to keys directly under "
       "/."},
      {"other keys were written",
       {.retained_writes = kept, .filling = {"/b/", "/b/ has 500 MB."}},
       "Live keys are filling the database. /b/ has 500 MB. Most data went to /app/a/."},
  };
  auto scene = scene_of(kWell);
  database(1e9, 5e4)(scene);
  for (const auto& c : table) {
    const Symptoms symptoms{scene.seen, scene.assessment, scene.members, &c.known};
    EXPECT_EQ(diagnose(symptoms, "AlarmNospace", "infra1").text, c.text) << c.name;
  }
}

// The members stopped this long ago.
auto stopped(std::vector<std::pair<std::size_t, Duration>> members, double free_disk = 5e9) {
  return [members = std::move(members), free_disk](Scene& s) {
    for (const auto& [i, ago] : members) {
      s.stop(i);
      s.assessment.members[i].cause = Cause::kRefused;
      s.assessment.members[i].since = s.assessment.at.steady - ago;
    }
    s.members[2].values.set(Metric::kDiskFree, free_disk);
  };
}

TEST(Diagnosis, NamesTheMembersThatAreMissing) {
  expect_causes({
      {"two", kWell, stopped({{1, 24h}, {2, 3s}}), "member_down certain infra3",
       "infra3 stopped responding. infra2 had stopped responding earlier.", "QuorumLost"},
      {"together", kWell, stopped({{1, 4s}, {2, 3s}}), "member_down certain infra3",
       "infra2 stopped responding at the same time.", "QuorumLost"},
      {"one does not suffice", kWell, stopped({{2, 3s}}), "member_down possible infra3", "",
       "QuorumLost"},
      {"one of two",
       {{}, {}},
       [](Scene& s) {
         s.stop(1);
         s.assessment.members[1].cause = Cause::kRefused;
       },
       "member_down likely infra2",
       "etcd on infra2 has stopped",
       "QuorumLost"},
      {"one is only out of reach", kWell,
       [](Scene& s) {
         stopped({{1, 24h}, {2, 3s}})(s);
         s.assessment.members[1].state.kind = model::State::kOutOfReach;
       },
       "member_down possible infra3", "infra3 stopped responding.\n", "QuorumLost"},
      {"a full disk", kWell, stopped({{2, 3s}}, 4e6), "disk_full likely infra3",
       "4 MB are free on the disk of infra3", "MemberUnreachable", "infra3"},
      {"a full disk, and then another member", kWell, stopped({{1, 3s}, {2, 1h}}, 0),
       "disk_full likely infra3", "stopped there. infra2 stopped responding later.", "QuorumLost"},
      {"the full disk of another member", kWell, stopped({{1, 3s}}, 0), "member_down likely infra2",
       "", "MemberUnreachable", "infra2"},
      {"slow requests", kWell, stopped({{2, 3s}}), "", "", "HighLatency", "infra1"},
      {"a full database", kWell, stopped({{2, 3s}}), "", "", "AlarmNospace", "infra1"},
  });
}

TEST(Diagnosis, NamesAnExpiredCertificate) {
  const auto expires = [](Duration in, Cause failure) {
    return [=](Scene& s) {
      auto& certificate = s.seen.members[2].certificates.emplace_back();
      certificate.where = model::CertificateFacts::kClientUrl;
      certificate.not_after = s.assessment.at.wall + in;
      lose_third(s, Reach::kUnreachable, failure);
    };
  };
  expect_causes({
      {"its alert", kWell, expires(-1min, Cause::kNone), "certificate certain infra3",
       "The TLS certificate of infra3 has expired.", "CertificateExpired", "infra3 client url"},
      {"TLS fails", kWell, expires(-1min, Cause::kTls), "certificate certain infra3", "",
       "MemberUnreachable", "infra3"},
      {"it is valid", kWell, expires(1min, Cause::kTls), "", "", "MemberUnreachable", "infra3"},
      {"the member was stopped", kWell, expires(-1min, Cause::kRefused),
       "member_down likely infra3", "", "MemberUnreachable", "infra3"},
  });
}

TEST(StatedBy, IsNeitherAPlanNorAnObservation) {
  const struct {
    const char* rule;
    const char* detail;
    bool is_cause;
  } table[] = {{"CertificateExpiry", "It expires in 9 days.", true},
               {"RuleOfAUser", "Pages the storage team.", false},
               {"RepairProposed", "Steps: defragment m1.", false},
               {"LeaderDisputed", "Only one of them is known to serve linearizable reads.", false},
               {"SplitBrain", "Both complete linearizable reads (split brain).", false}};
  for (const auto& [rule, detail, is_cause] : table) {
    model::Alert alert;
    alert.rule = rule;
    alert.detail = detail;
    EXPECT_EQ(stated_by(alert).text, is_cause ? detail : "") << rule;
  }
  model::Alert expiry;
  expiry.rule = "LeasesExpired";
  expiry.state = model::AlertState::kFiring;
  expiry.summary = "30 leases expired.";
  expiry.detail = "Their clients have stopped.";
  EXPECT_EQ(stated_by(expiry).text, "30 leases expired. Their clients have stopped.");
}

}  // namespace
}  // namespace etcdmon::alert
