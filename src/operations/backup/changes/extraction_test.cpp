// Cases with a number are failures in the tracker of Gardener's etcd-backup-restore.
#include "backup/changes/extraction.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/changes/latest.hpp"
#include "backup/changes/proof.hpp"
#include "backup/schedule.hpp"
#include "snapshot/testing/model_store.hpp"

namespace etcdmon::backup {
namespace {

using namespace std::chrono_literals;
using snapshot::test::ModelStore;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

struct PointInTimeTest : testing::Test, HistoryFiles {
  Result<snapshot::Segment> read(const StoredSegment& segment) override {
    ++reads;
    return segments.at(to_string(segment.name));
  }
  Result<SnapshotBytes> open(const BackupRecord& backup) override {
    const auto& file = snapshots.at(backup.name);
    if (!file) return file.error();
    return SnapshotBytes{*file};
  }

  // Up to this revision, a new key in each.
  void write_until(std::int64_t revision) {
    while (store.revision() < revision) store.put(fmt::format("/k/{}", store.revision() + 1), "v");
  }

  BackupRecord& back_up(std::int64_t compacted = 0) {
    const auto name = fmt::format("c{}-r{}.db", chain.number, store.revision());
    snapshots[name] = store.snapshot(compacted);
    return stored.backups.emplace_back(
        BackupRecord{.name = name,
                     .taken_at = ModelStore::time_of(store.revision()),
                     .revision = store.revision(),
                     .keys = store.keys(),
                     .cluster_id = chain.cluster});
  }

  std::string capture(std::int64_t first, std::int64_t last, const ModelStore* from = nullptr,
                      std::optional<WallTime> arrival = std::nullopt) {
    const SegmentName name{.chain = chain,
                           .first = first,
                           .last = last,
                           .until = arrival.value_or(ModelStore::time_of(last)),
                           .mark = "0"};
    stored.segments.push_back({name});
    segments[to_string(name)] = (from != nullptr ? *from : store).segment(first, last, arrival);
    return to_string(name);
  }

  // A backup at revision 5, and segments up to 10, 20 and 30.
  std::vector<std::string> make_usual_log() {
    write_until(5);
    back_up();
    write_until(30);
    return {capture(4, 10), capture(11, 20), capture(21, 30)};
  }

  void damage(const std::string& name) {
    const Error error{ErrorCode::kDataLoss, name + ": damaged"};
    if (segments.contains(name)) segments[name] = error;
    if (snapshots.contains(name)) snapshots[name] = error;
  }

  Result<Extraction> extract_at(const PointInTime& point, const std::string& backup = {}) {
    const auto open_output = [this] {
      output.clear();
      return snapshot::test::append_to(output);
    };
    auto result = extract(Catalogue(stored), *this, point, backup, {.open = open_output});
    if (result) output.replace(0, result->database.meta_pages.size(), result->database.meta_pages);
    return result;
  }
  std::int64_t revision_at(WallTime time) { return extract_at({time}).value().revision; }
  std::string error_at(const PointInTime& point) {
    const auto result = extract_at(point);
    return result ? "no error" : result.error().message;
  }
  bool has_state_of_store() const {
    return snapshot::test::buckets_in(output) == store.buckets(store.revision() - 1);
  }
  std::vector<std::string> offer() {
    return find_later_changes(Catalogue(stored), *this, stored.backups.front(), wording).offer;
  }
  // "r30", "backup c1-r5.db", or the error.
  std::string latest(const std::string& backup = {}) {
    auto files = stored;
    std::ranges::reverse(files.backups);
    const auto found = find_latest(Catalogue(files), *this, backup, wording);
    if (!found) return found.error().message;
    return found->is_backup ? "backup " + found->backup : fmt::format("r{}", found->revision);
  }
  std::string proof() {
    const auto& newest = stored.backups.back();
    return to_string(prove_changes(stored, *this, newest, *snapshots.at(newest.name)));
  }

  Wording wording{"plan", [](WallTime) { return "TIME"; }};
  ModelStore store;
  Chain chain{.number = 1, .began = snapshot::test::kStoreStart, .cluster = ClusterId{7}};
  StoredFiles stored;
  std::map<std::string, Result<snapshot::Segment>> segments;
  std::map<std::string, Result<std::string>> snapshots;
  std::string output;
  int reads = 0;
};

TEST_F(PointInTimeTest, ATimeMeansTheLastRevisionThatHadArrived) {
  make_usual_log();
  for (std::int64_t revision = 5; revision < 30; ++revision) {
    EXPECT_EQ(revision_at(ModelStore::time_of(revision)), revision);
    EXPECT_EQ(revision_at(ModelStore::time_of(revision) + 999ms), revision);
  }
  const auto result = extract_at({ModelStore::time_of(30)}).value();
  EXPECT_TRUE(has_state_of_store());
  EXPECT_EQ(result.keys, 29);
  EXPECT_EQ(result.changes, 25);
  EXPECT_THAT(result.notes, ElementsAre());
}

TEST_F(PointInTimeTest, MentionsUsersRolesAndMembersOnlyIfTheyMayDiffer) {
  make_usual_log();
  const auto has_note = [this] { return !extract_at({.revision = 20}).value().notes.empty(); };
  stored.backups[0].has_authentication = true;
  EXPECT_TRUE(has_note()) << "no later backup";
  back_up().has_authentication = true;
  EXPECT_TRUE(has_note()) << "records of an earlier release";
  stored.backups[0].auth_revision = stored.backups[1].auth_revision = 4;
  EXPECT_FALSE(has_note());
  stored.backups[1].members = {{.id = MemberId{2}}};
  EXPECT_TRUE(has_note());
  stored.backups[0].members = stored.backups[1].members;
  stored.backups[1].auth_revision = 5;
  EXPECT_TRUE(has_note());
}

TEST_F(PointInTimeTest, AnAlarmOfTheBackupEndsWithTheNextChange) {
  make_usual_log();
  ModelStore earlier;
  while (earlier.revision() < 5) earlier.put(fmt::format("/k/{}", earlier.revision() + 1), "v");
  auto buckets = earlier.buckets();
  buckets["alarm"]["\x08\x01\x10\x01"] = "";
  snapshots["c1-r5.db"] = snapshot::test::database_of(buckets);
  EXPECT_THAT(extract_at({.revision = 5}).value().notes, ElementsAre(HasSubstr("alarm disarm")));
  EXPECT_THAT(extract_at({.revision = 6}).value().notes, ElementsAre());
  EXPECT_TRUE(snapshot::test::buckets_in(output).at("alarm").empty());
}

TEST_F(PointInTimeTest, LatestIsTheEndOfTheLogOrANewerBackup) {
  const auto names = make_usual_log();
  EXPECT_EQ(latest(), "r30");
  stored.segments.erase(stored.segments.begin() + 1);
  EXPECT_THAT(latest(),
              AllOf(HasSubstr("11 to 20 are missing"), HasSubstr("  plan c1-r5.db --rev=10")));
  capture(11, 20);
  const auto intact = segments.at(names[2]);
  damage(names[2]);
  EXPECT_THAT(latest(), AllOf(HasSubstr(names[2]), HasSubstr("  plan c1-r5.db --rev=20")));
  segments[names[2]] = intact;
  write_until(40);
  back_up();
  EXPECT_EQ(latest(), "backup c1-r40.db");
  EXPECT_EQ(latest("c1-r5.db"), "r30");
  EXPECT_EQ(extract_at({.revision = 40}, "c1-r40.db").value().keys, 39);
}

TEST_F(PointInTimeTest, LatestFollowsARestoreOrOffersBothSides) {
  make_usual_log();
  back_up();
  store = {};
  write_until(20);
  chain = {2, ModelStore::time_of(40), chain.cluster, ChainCause::kRestored};
  back_up().taken_at = ModelStore::time_of(41);
  EXPECT_THAT(latest(), HasSubstr("\n  plan c1-r30.db --at=latest\n  plan c2-r20.db --at=latest"));

  stored.backups.back().cluster_id = chain.cluster = ClusterId{8};
  write_until(22);
  capture(20, 22, nullptr, ModelStore::time_of(42));
  EXPECT_EQ(latest(), "r22");
  wording.next_command = "plan";
  EXPECT_THAT(find_rolled_back_changes(Catalogue(stored), ModelStore::time_of(42), wording).offer,
              Contains("  plan c1-r30.db --rev=30"));

  stored.segments.clear();
  std::ranges::reverse(stored.backups);
  EXPECT_THAT(find_latest(Catalogue(stored), *this, "", wording).value().notes,
              ElementsAre(HasSubstr("After the backup c1-r30.db")));
}

TEST_F(PointInTimeTest, LatestAsksAfterAMassDeletionUnlessTheKeysAreBack) {
  make_usual_log();
  store.delete_prefix("/k/");
  capture(31, 31);
  EXPECT_THAT(latest(), AllOf(HasSubstr("  plan c1-r5.db --rev=30\n"),
                              HasSubstr("  plan c1-r5.db --rev=31")));
  write_until(70);
  capture(32, 70);
  EXPECT_THAT(latest(), HasSubstr("  plan c1-r5.db --rev=30\n")) << "these are other keys";
  for (int key = 2; key <= 30; ++key) store.put(fmt::format("/k/{}", key), "v");
  capture(71, 99);
  EXPECT_EQ(latest(), "r99");
  const auto later = find_later_changes(Catalogue(stored), *this, stored.backups[0], wording);
  EXPECT_THAT(later.offer, ElementsAre(testing::_, "  plan --at=latest"));
  EXPECT_TRUE(extract_at({.revision = 98}).value().deletion);
  EXPECT_FALSE(extract_at({.revision = 99}).value().deletion);
}

TEST_F(PointInTimeTest, LatestReadsTheLeasesOfTheBackupBeforeItAsks) {
  write_until(5);
  for (int key = 0; key < 30; ++key) store.put(fmt::format("/locks/{}", key), "v", 7);
  const auto name = back_up().name;
  stored.backups[0].transient_keys = 30;
  store.expire(7);
  capture(35, 36);
  EXPECT_EQ(latest(), "r36");
  EXPECT_FALSE(extract_at({.revision = 36}).value().deletion);
  damage(name);
  EXPECT_THAT(latest(), HasSubstr("needs your choice"));
}

TEST_F(PointInTimeTest, ASurvivorThatLagsIsToldWhatTheLogHas) {
  make_usual_log();
  stored.backups[0].members = {{.id = MemberId{1}}};
  BackupRecord survivor{.revision = 12, .keys = 11, .members = stored.backups[0].members};
  const auto later = find_later_changes(Catalogue(stored), *this, survivor, wording);
  EXPECT_THAT(later.left_out, HasSubstr("18 newer revisions"));
  EXPECT_THAT(later.offer, Contains("  plan c1-r5.db --rev=30"));
  survivor.members[0].id = MemberId{2};
  EXPECT_EQ(find_later_changes(Catalogue(stored), *this, survivor, wording).left_out, "");
}

TEST_F(PointInTimeTest, AWalkHasBothOrdersAndStopsEarly) {
  const auto names = make_usual_log();
  const Catalogue catalogue(stored);
  const auto walk = [&](const Walk& how, std::int64_t stop_at) {
    std::string seen;
    const auto faults =
        walk_segments(*this, parts_of(*catalogue.coverage().newest(), 6, 30), how,
                      [&](const SegmentPart& part, const snapshot::Segment&) -> Result<Next> {
                        seen += fmt::format("{}-{} ", part.first, part.last);
                        return part.last == stop_at ? Next::kStop : Next::kContinue;
                      });
    return seen + fmt::format("{} faults", faults.value().size());
  };
  EXPECT_EQ(walk({}, 20), "21-30 11-20 0 faults");
  EXPECT_EQ(walk({.order = Walk::Order::kOldestFirst}, 0), "6-10 11-20 21-30 0 faults");
  damage(names[1]);
  EXPECT_EQ(walk({}, 0), "21-30 1 faults");
  EXPECT_EQ(walk({.after_fault = Walk::AfterFault::kContinue}, 0), "21-30 6-10 1 faults");
}

TEST_F(PointInTimeTest, ReadsOnlyTheSegmentsAfterTheNewestBackup) {
  make_usual_log();
  back_up();
  write_until(35);
  capture(31, 35);
  EXPECT_EQ(extract_at({.revision = 33}).value().base.name, "c1-r30.db");
  EXPECT_EQ(reads, 1);
  EXPECT_EQ(extract_at({.revision = 33}, "c1-r5.db").value().segments, 4U);
  EXPECT_FALSE(extract_at({.revision = 29}, "c1-r30.db"));
}

TEST_F(PointInTimeTest, LateChangesAreLeftOutWithANote) {
  make_usual_log();
  write_until(40);
  capture(31, 40, nullptr, ModelStore::time_of(60));
  const auto result = extract_at({ModelStore::time_of(35)}).value();
  EXPECT_EQ(result.revision, 30);
  EXPECT_THAT(result.notes, Contains(HasSubstr("after revision 30 were captured late")));
  EXPECT_THAT(result.notes, Contains(HasSubstr("use c1-r5.db --rev=40")));
  EXPECT_EQ(revision_at(ModelStore::time_of(60)), 40);
}

TEST_F(PointInTimeTest, APointOutsideTheLogIsRefusedWithTheUsableTimes) {
  make_usual_log();
  EXPECT_THAT(error_at({ModelStore::time_of(31)}), HasSubstr("For that state, use --rev=30"));
  EXPECT_THAT(error_at({.revision = 31}), HasSubstr("(revisions 5 to 30)"));
  EXPECT_THAT(error_at({.revision = 4}), HasSubstr("does not cover revision 4. Usable times: "));
  stored.segments.clear();
  EXPECT_THAT(error_at({.revision = 6}), HasSubstr("only the backups themselves"));
}

TEST_F(PointInTimeTest, OverlapsAfterATakeOverAreAppliedOnce1043) {
  make_usual_log();
  write_until(35);
  capture(13, 15);
  capture(18, 35, nullptr, ModelStore::time_of(40));
  EXPECT_EQ(extract_at({.revision = 35}).value().changes, 30);
  EXPECT_TRUE(has_state_of_store());
  EXPECT_EQ(revision_at(ModelStore::time_of(19)), 19);
  EXPECT_EQ(revision_at(ModelStore::time_of(25)), 25);
  EXPECT_THAT(extract_at({ModelStore::time_of(25)}).value().notes,
              Not(Contains(HasSubstr("late"))));
}

TEST_F(PointInTimeTest, OverlapsThatDifferAreRefused1043) {
  const auto names = make_usual_log();
  ModelStore other;
  while (other.revision() < 30) other.put("other", "v");
  const auto foreign = capture(25, 28, &other);
  EXPECT_THAT(error_at({.revision = 30}),
              AllOf(HasSubstr(foreign), HasSubstr(names[2]), HasSubstr("for revision 25"),
                    HasSubstr("(revisions 5 to 20)")));
}

TEST_F(PointInTimeTest, ChangesAfterACompactedWatchNeedTheNextBackup600) {
  make_usual_log();
  chain = {2, ModelStore::time_of(39), chain.cluster, ChainCause::kCompacted};
  write_until(45);
  capture(40, 45);
  EXPECT_THAT(error_at({.revision = 45}), HasSubstr(std::string(explanation_of(chain.cause))));
  back_up(39);
  EXPECT_THAT(error_at({ModelStore::time_of(35)}),
              AllOf(HasSubstr("a gap there"), HasSubstr("(revisions 5 to 30); ")));
  EXPECT_TRUE(extract_at({.revision = 45}));
}

TEST_F(PointInTimeTest, APartialResultIsNoSuccess58) {
  const auto names = make_usual_log();
  damage(names[2]);
  damage(names[1]);
  for (const auto& point : {PointInTime{.revision = 30}, PointInTime{ModelStore::time_of(25)}}) {
    EXPECT_THAT(error_at(point),
                AllOf(HasSubstr(names[2] + ": damaged"), HasSubstr("(revisions 5 to 10)")));
  }
  EXPECT_FALSE(snapshot::KeyLog::read(output));
  EXPECT_TRUE(extract_at({.revision = 10}));
  stored.segments.erase(stored.segments.begin() + 1);
  EXPECT_THAT(error_at({.revision = 30}), HasSubstr("revisions 11 to 20 are missing"));
}

TEST_F(PointInTimeTest, ASegmentOfAnotherHistoryIsNamed) {
  make_usual_log();
  ModelStore other;
  while (other.revision() < 35) other.put("/k/3", "v");
  const auto foreign = capture(31, 35, &other);
  EXPECT_THAT(error_at({.revision = 35}),
              AllOf(HasSubstr(foreign + ": its changes do not continue"),
                    HasSubstr("(revisions 5 to 30)")));
}

TEST_F(PointInTimeTest, OtherFilesReplaceUnusableOnes) {
  const auto names = make_usual_log();
  capture(9, 22);
  damage(names[1]);
  damage(back_up().name);
  write_until(35);
  capture(31, 35);
  const auto result = extract_at({.revision = 35}).value();
  EXPECT_TRUE(has_state_of_store());
  EXPECT_THAT(result.notes,
              AllOf(Contains(HasSubstr("c1-r30.db: damaged")), Contains(HasSubstr(names[1]))));
}

TEST_F(PointInTimeTest, ASnapshotThatIsNewerThanItsRecordIsNotUsed844) {
  make_usual_log();
  const auto name = back_up().name;
  write_until(35);
  snapshots[name] = store.snapshot();
  capture(31, 35);
  EXPECT_EQ(extract_at({.revision = 35}).value().base.name, "c1-r5.db");
  EXPECT_TRUE(has_state_of_store());
}

TEST_F(PointInTimeTest, AFailureOfTheStorageDoesNotBlameAFile) {
  segments[make_usual_log()[1]] = Error{ErrorCode::kUnavailable, "connection refused"};
  EXPECT_EQ(error_at({.revision = 30}), "connection refused");
}

TEST_F(PointInTimeTest, OffersTheLatestState) {
  const auto names = make_usual_log();
  EXPECT_THAT(offer(),
              ElementsAre(HasSubstr("25 more revisions, up to TIME."), "  plan --at=latest"));
  segments[names[2]] = Error{ErrorCode::kFailedPrecondition, "it is encrypted"};
  EXPECT_THAT(offer(), Contains(HasSubstr("unknown whether they include a mass deletion")));
  damage(names[2]);
  EXPECT_THAT(offer(),
              ElementsAre(HasSubstr(names[2]), HasSubstr("15 more"), "  plan c1-r5.db --rev=20"));
  back_up();
  stored.backups.erase(stored.backups.begin());
  EXPECT_THAT(offer(), ElementsAre());
}

TEST_F(PointInTimeTest, NeverProposesAMassDeletionSilently) {
  for (const bool is_one_request : {true, false}) {
    store = {};
    stored = {};
    make_usual_log();
    if (is_one_request) store.delete_prefix("/k/");
    for (int key = 2; key <= 30; ++key) store.commit({{fmt::format("/k/{}", key)}});
    store.put("later", "v");
    capture(31, store.revision());
    EXPECT_THAT(offer(), ElementsAre(HasSubstr("29 of 29 keys were deleted, beginning at TIME."),
                                     HasSubstr("before"), "  plan c1-r5.db --rev=30",
                                     HasSubstr("without the deleted keys"),
                                     fmt::format("  plan c1-r5.db --rev={}", store.revision())));
    EXPECT_THAT(extract_at({.revision = store.revision()}).value().notes,
                Contains(HasSubstr("For the state before it, use c1-r5.db --rev=30")));
    EXPECT_THAT(extract_at({.revision = 30}).value().notes, Not(Contains(HasSubstr("deletion"))));
    back_up().reason = Reason::kMassDeletion;
    EXPECT_THAT(extract_at({.revision = store.revision()}).value().notes,
                Contains(HasSubstr("For the state before it, use c1-r5.db --rev=30")))
        << "from the backup that the deletion has caused";
  }
}

TEST(StalledLog, IsNamedIfTheRestoreLeavesChangesOut) {
  const struct {
    std::optional<std::int64_t> unstored;
    std::int64_t reached;
    std::string left_out;
    bool names_reason;
  } table[] = {
      {1796, 0, "The change log has stalled, so this leaves out the changes up to revision 1796.",
       true},
      {std::nullopt, 0, "The change log has stalled, so this may leave out newer changes.", true},
      {0, 400, "", true},
      {0, 378, "", false},  // the cluster is lost, and all its changes are stored
      {370, 0, "", false},  // a backup or a survivor has them
  };
  for (const auto& row : table) {
    const auto found = find_unstored_changes({"disk full", row.unstored}, 378, row.reached);
    EXPECT_EQ(found.left_out, row.left_out);
    EXPECT_EQ(!found.offer.empty() && found.offer[0].ends_with(": disk full."), row.names_reason);
  }
}

TEST_F(PointInTimeTest, ANewSnapshotProvesTheSegments) {
  make_usual_log();
  back_up(30);
  EXPECT_EQ(proof(), "change log, revisions 6 to 30: proven");
  stored.segments[0].name.is_encrypted = true;
  EXPECT_THAT(proof(), HasSubstr("not proven: the monitor cannot read encrypted files"));
}

TEST_F(PointInTimeTest, TheFirstSnapshotHasNothingToProve) {
  make_usual_log();
  EXPECT_EQ(proof(), "");
}

TEST_F(PointInTimeTest, TheProofEndsWithTheLastStoredSegment) {
  make_usual_log();
  store.delete_prefix("/k/1");
  const auto name = back_up().name;
  EXPECT_EQ(proof(), "change log, revisions 6 to 30: proven");
  snapshots[name] = store.snapshot(31);
  EXPECT_THAT(proof(), HasSubstr("not proven: the snapshot no longer has revision 30"));
}

TEST_F(PointInTimeTest, TheProofFailsForOtherDataAndForDamagedOrMissingSegments) {
  const auto names = make_usual_log();
  auto other = store;
  store.put("a", "right");
  other.put("a", "wrong");
  const auto last = capture(31, 31, &other);
  back_up();
  EXPECT_THAT(proof(), HasSubstr("failed: the snapshot does not have the key a as revision 31"));
  segments[last] = store.segment(31, 31);
  damage(names[1]);
  EXPECT_THAT(proof(), HasSubstr("failed: " + names[1]));
  stored.segments.erase(stored.segments.begin() + 1);
  EXPECT_EQ(proof(), "change log, revisions 11 to 20: failed: their files are missing");
}

TEST_F(PointInTimeTest, TheProofFailsForALostWriteEvenBeforeTheLastSegmentIsStored) {
  make_usual_log();
  auto other = store;
  store.commit({{"a", "v"}, {"b", "v"}});
  other.commit({{"a", "v"}});
  for (auto* const each : {&store, &other}) each->put("c", "v");
  capture(31, 32, &other);
  write_until(33);
  back_up();
  EXPECT_THAT(proof(), HasSubstr("failed: the snapshot has 32 keys, but the changes lead to 31"));
}

TEST_F(PointInTimeTest, ARestoredClusterOrADamagedBackupDoesNotFailTheProof) {
  make_usual_log();
  store = {};
  while (store.revision() < 35) store.put("restored", "v");
  back_up();
  EXPECT_THAT(proof(), HasSubstr("not proven: the cluster seems to have been restored"));
  damage("c1-r5.db");
  EXPECT_THAT(proof(), HasSubstr("not proven: c1-r5.db: damaged"));
}

TEST_F(PointInTimeTest, AFailedProofIsStoredCountedAndShown) {
  make_usual_log();
  auto& backup = back_up();
  backup.verification = {.state = Verification::State::kRestored,
                         .changes = {ChangeProof::State::kFailed, 6, 30, "it differs"}};
  const auto& failed = backup.verification.changes;
  EXPECT_EQ(parse_record(to_json_text(backup)).value().verification.changes, failed);
  EXPECT_THAT(failures_in_a_row({}, {backup}).why, HasSubstr("6 to 30 of the change log"));
  EXPECT_TRUE(backup.is_good());
  EXPECT_EQ(latest_proof(failed, {}), failed);
  EXPECT_THAT(extract_at({.revision = 20}).value().notes, Contains(HasSubstr("may be wrong")));
  EXPECT_THAT(extract_at({.revision = 30}).value().notes, Not(Contains(HasSubstr("may be wrong"))));
}

}  // namespace
}  // namespace etcdmon::backup
