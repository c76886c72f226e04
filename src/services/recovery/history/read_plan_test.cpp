#include "recovery/history/read_plan.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "recovery/detail/past_keys.hpp"

namespace etcdmon::recovery {
namespace {

constexpr std::int64_t kPresentRevision = 1'000;

/// A cluster at revision 1000. Its monitor stores 10 revisions in a segment every hour, and takes a
/// backup every 100 revisions.
struct Sources {
  Inventory::Origin origin = Inventory::Origin::kCluster;
  bool is_down = false;
  std::int64_t compacted = 950;
  std::int64_t stored_until = 990;  ///< 0: there is no monitor
  bool has_log = true;
  bool answers = true;             ///< the request to store
  std::int64_t skipped_until = 0;  ///< by a read of the recent history
  std::int64_t deletion = 0;       ///< the revision of the only one
  bool is_one_key = true;
  bool has_revert_record = false;
};

/// Does to an inventory what HistoryReader would.
class SimulatedReader {
 public:
  explicit SimulatedReader(const Sources& sources) : sources_(sources) {
    known_.origin = sources.origin;
  }

  std::string reads_for(const std::vector<Need>& needs) {
    std::vector<std::string> names;
    for (auto need : needs) {
      std::vector<Read> done;
      while (auto read = plan_read(known_, need, done)) {
        if (done.size() == 50) return "endless";
        names.push_back(perform(done.emplace_back(*std::move(read))));
        examine(need.deletions.found);
      }
    }
    return fmt::to_string(fmt::join(names, ", "));
  }

 private:
  void examine(DeletionFindings& found) const {
    const auto at = sources_.deletion;
    found = {.is_one_key = sources_.is_one_key};
    if (at <= known_.skipped_until || !known_.contains(at - 1, at)) return;
    found.match = DeletionFindings::Match{at, at, at};
    found.needed_from = sources_.is_one_key ? at : 0;
  }

  void add(Inventory::Part part) {
    std::erase_if(known_.parts, [&part](const auto& each) {
      return each.compact_revision >= part.compact_revision && each.revision <= part.revision;
    });
    known_.parts.push_back(part);
    std::ranges::stable_sort(known_.parts, {}, &Inventory::Part::revision);
  }

  void list() {
    auto& stored = known_.stored = {.is_listed = true, .was_asked_to_store = was_asked_};
    const auto time = [](std::int64_t revision) {
      return WallTime(std::chrono::hours(revision / 10));
    };
    for (std::int64_t revision = 10; revision <= sources_.stored_until; revision += 10) {
      const bool has_backup = revision % 100 == 0;
      if (sources_.has_log) stored.segments.push_back({revision, time(revision)});
      if (sources_.has_log && has_backup)
        stored.bases.insert(stored.bases.begin(), {revision, time(revision)});
      if (has_backup)
        stored.backups.insert(stored.backups.begin(),
                              {fmt::to_string(revision), revision - 20, revision});
      if (sources_.has_log || has_backup)
        stored.end = StoredInventory::End{revision, time(revision)};
    }
  }

  std::string ask_cluster(const Read& read) {
    using enum Read::Source;
    using Contact = Inventory::Contact;
    const auto source = read.source;
    const auto first = read.revisions.first;
    if (source == kKeyVersions) {
      known_.compact_revision = sources_.compacted;
      known_.versions_from = std::max<std::int64_t>(1, sources_.compacted - 10);
      return "key";
    }
    if (source == kClusterState) {
      if (first >= sources_.compacted) known_.parts = {{first, first, first}};
      return "state";
    }
    known_.contact = sources_.is_down ? Contact::kDown : Contact::kReachable;
    if (source == kProbe || sources_.is_down) return source == kProbe ? "probe" : "cluster";
    known_.contact = source == kSample ? Contact::kSampled : Contact::kRead;
    known_.revision = kPresentRevision;
    known_.compact_revision = source == kSample ? 0 : sources_.compacted;
    if (source == kSample) return "sample";
    known_.skipped_until = source == kRecentCluster ? sources_.skipped_until : first;
    known_.parts = {{sources_.compacted, kPresentRevision, kPresentRevision}};
    return source == kRecentCluster ? "recent" : "cluster";
  }

  std::string read_log(const Read& read) {
    const auto [first, last] = read.revisions;
    const auto base = std::max<std::int64_t>(100, first / 100 * 100);
    const auto end = std::min({last, known_.compact_revision, sources_.stored_until});
    if (end >= std::max(first, base)) add({base - 20, end, base, false, true});
    std::erase_if(known_.stored.backups, [this](const auto& each) {
      return known_.contains(each.compact_revision, each.revision);
    });
    return fmt::format("log {}-{}", first, last == kAllRevisions.last ? "" : fmt::to_string(last));
  }

  std::string read_backups(const Read& read) {
    for (const auto& name : read.backups) {
      const std::int64_t revision = std::stoll(name);
      add({revision - 20, revision, revision});
      std::erase_if(known_.stored.backups, [&name](const auto& each) { return each.name == name; });
    }
    return fmt::format("backups {}", fmt::join(read.backups, " "));
  }

  std::string perform(const Read& read) {
    using enum Read::Source;
    if (read.asks_cluster()) return ask_cluster(read);
    switch (read.source) {
      case kTimeline:
        list();
        return "timeline";
      case kEndOfTimeline:
        add({880, 990, 900});
        return "end";
      case kNewestBackup:
        list();
        return read_backups({.backups = {known_.stored.backups.front().name}});
      case kSavedRevert:
        known_.has_revert_record = sources_.has_revert_record;
        return "record";
      case kList:
        list();
        return read.is_optional ? "list?" : "list";
      case kStoreNow:
        was_asked_ = true;
        if (sources_.answers) sources_.stored_until = kPresentRevision;
        list();
        return "store";
      case kChangeLog:
        return read_log(read);
      case kBackups:
        return read_backups(read);
      case kSavedValues:
        return "values";
      case kSavedSnapshots:
        return "snapshots";
      case kSavedFiles:
        return "saved";
      default:
        return "times";
    }
  }

  Sources sources_;
  Inventory known_;
  bool was_asked_ = false;
};

struct PlanCase {
  std::string_view name;
  Sources sources;
  std::vector<Need> needs;
  std::string_view reads;
};

void expect_reads(std::initializer_list<PlanCase> cases) {
  for (const auto& each : cases)
    EXPECT_EQ(SimulatedReader(each.sources).reads_for(each.needs), each.reads) << each.name;
}

Need need_state(std::int64_t revision) {
  return {.kind = Need::Kind::kState, .revisions = {revision, revision}};
}

Need need_deletions(const DeletionNeed& deletions) {
  return {.kind = Need::Kind::kDeletions, .deletions = deletions};
}

TEST(ReadPlan, ForAState) {
  const Need present{.kind = Need::Kind::kPresent};
  const Need since_980{.kind = Need::Kind::kPresent, .revisions = {980, kAllRevisions.last}};
  expect_reads({
      {"the log spares the cluster", {}, {need_state(555)}, "list, log 555-555"},
      {"not stored", {}, {need_state(995)}, "list, log 995-995, state"},
      {"no monitor", {.stored_until = 0}, {need_state(555)}, "list, state, cluster, snapshots"},
      {"only backups", {.has_log = false}, {need_state(590)}, "list, backups 600"},
      {"not yet is not gone",
       {.stored_until = 900},
       {need_state(920)},
       "list, log 920-920, state, cluster, snapshots, store, log 920-920"},
      {"a monitor on another host",
       {.stored_until = 900, .answers = false},
       {need_state(920)},
       "list, log 920-920, state, cluster, snapshots, store, log 920-920"},
      {"a revert of recent changes", {}, {present, need_state(960)}, "cluster"},
      {"a revert to a revision", {}, {since_980, need_state(980)}, "cluster"},
      {"a revision that it has skipped", {}, {since_980, need_state(979)}, "cluster, cluster"},
      {"a revert that needs no newer segment",
       {.stored_until = 900},
       {present, need_state(555)},
       "cluster, snapshots, list, log 555-555"},
      {"a file", {.origin = Inventory::Origin::kFile}, {present, need_state(555)}, ""},
      {"another timeline never asks the cluster",
       {.origin = Inventory::Origin::kEarlierTimeline},
       {need_state(995), present},
       "timeline, log 995-995, end"},
  });
}

TEST(ReadPlan, ForVersionsAndReverts) {
  const Need names{.kind = Need::Kind::kLiveNames};
  const Need coverage{.kind = Need::Kind::kCoverage};
  const Need versions{.kind = Need::Kind::kVersions};
  const auto revert = [](std::int64_t revision) {
    return Need{.kind = Need::Kind::kRevert, .revisions = {revision, revision}};
  };
  expect_reads({
      {"a key", {}, {names, coverage, versions}, "probe, sample, list?, key, saved, log 0-940"},
      {"its last compacted version",
       {.stored_until = 900},
       {names, coverage, versions},
       "probe, sample, list?, key, saved, store, log 0-940"},
      {"no log",
       {.stored_until = 250, .has_log = false, .answers = false},
       {names, coverage, versions},
       "probe, sample, list?, key, saved, store, backups 200, backups 100"},
      {"down", {.is_down = true}, {names, coverage, versions}, "probe, backups 900, log 0-"},
      {"never compacted",
       {.compacted = 0},
       {names, coverage, versions},
       "probe, sample, list?, key"},
      {"a file", {.origin = Inventory::Origin::kFile}, {names, coverage, versions}, ""},
      {"another timeline",
       {.origin = Inventory::Origin::kEarlierTimeline, .stored_until = 190},
       {versions},
       "timeline, log 0-"},
      {"a prefix",
       {},
       {{.kind = Need::Kind::kPastNames}, {.kind = Need::Kind::kSearch}},
       "cluster, saved, snapshots, list"},
      {"a recent revert", {}, {revert(960)}, "cluster"},
      {"a saved revert", {.has_revert_record = true}, {revert(555)}, "cluster, record"},
      {"a logged revert", {}, {revert(555)}, "cluster, record, list, log 554-555"},
  });
}

TEST(ReadPlan, ForDeletions) {
  using enum DeletionNeed::Purpose;
  const auto undo = need_deletions({.purpose = kUndo});
  expect_reads({
      {"just deleted",
       {.skipped_until = 970, .deletion = 995},
       {undo},
       "recent, values, list?, times"},
      {"it may begin in the skipped revisions",
       {.skipped_until = 990, .deletion = 995},
       {undo},
       "recent, cluster, values, list?, times"},
      {"any skipped revision may have keys of a prefix",
       {.compacted = 0,
        .stored_until = 0,
        .skipped_until = 970,
        .deletion = 995,
        .is_one_key = false},
       {undo},
       "recent, cluster, list?"},
      {"none needs every revision",
       {.compacted = 0, .stored_until = 0, .skipped_until = 970},
       {undo},
       "recent, cluster, list?"},
      {"the search widens",
       {.deletion = 655},
       {undo},
       "recent, values, snapshots, list, log 900-, log 600-"},
      {"up to the whole log",
       {},
       {undo},
       "recent, values, snapshots, list, log 900-, log 600-, log 0-"},
      {"compacted before it was stored",
       {.stored_until = 900, .deletion = 920},
       {undo},
       "recent, values, snapshots, list, store, log 900-"},
      {"around a named one",
       {.deletion = 555},
       {need_deletions({.purpose = kUndo, .deletion = 555})},
       "recent, values, snapshots, list, log 550-570"},
      {"backups in growing rounds",
       {.compacted = 900, .has_log = false, .deletion = 295},
       {undo},
       "recent, values, snapshots, list, backups 900 800, backups 700 600, backups 500 400 300 "
       "200"},
      {"the nearest backups",
       {.compacted = 900, .has_log = false, .deletion = 295},
       {need_deletions({.purpose = kUndo, .deletion = 295})},
       "recent, values, snapshots, list, backups 300 200 400"},
      {"saved values are the last resort",
       {.stored_until = 0},
       {need_deletions({.purpose = kUndo, .revision = 555})},
       "cluster, snapshots, list, values"},
      {"a list stops at a backup",
       {.deletion = 855},
       {need_deletions({.purpose = kRecent})},
       "cluster, values, snapshots, list, log 900-, log 800-"},
      {"a whole list while down",
       {.is_down = true, .deletion = 855},
       {need_deletions({})},
       "cluster, backups 900, log 0-"},
  });
}

std::string search_steps(const Inventory& inventory, RevisionRange wanted) {
  std::vector<std::string> steps;
  for (std::int64_t reached = 0; steps.size() < 10;) {
    const auto step = plan_search_step(inventory, wanted, reached);
    if (!step) break;
    const bool is_log = step->source == SearchStep::Source::kChangeLog;
    reached = step->revisions.first;
    if (is_log)
      reached = std::max(reached, inventory.stored.stretches[step->index].revisions.first);
    const auto* const other = step->source == SearchStep::Source::kGap ? "gap" : "snapshot";
    steps.push_back(fmt::format("{} {}-{}{}", is_log ? "log" : other, reached, step->revisions.last,
                                step->gap_began ? " with a time" : ""));
  }
  return fmt::to_string(fmt::join(steps, ", "));
}

TEST(ReadPlan, ForABackwardSearch) {
  const Inventory::Part cluster{950, kPresentRevision, kPresentRevision};
  const Inventory::Part backup{580, 600, 600};
  const struct {
    std::string_view name;
    std::vector<Inventory::Part> parts;
    std::vector<RevisionRange> logged;
    std::string_view steps;
    RevisionRange wanted = kAllRevisions;
    Inventory::Contact contact = Inventory::Contact::kRead;
  } cases[] = {
      {"no monitor", {cluster}, {}, "snapshot 951-1000"},
      {"the log has the times", {cluster}, {{101, 990}}, "snapshot 991-1000, log 101-990"},
      {"the log has grown", {cluster}, {{101, 1'010}}, "log 101-1000"},
      {"down", {backup}, {{101, 990}}, "log 101-990", kAllRevisions, Inventory::Contact::kDown},
      {"a period", {cluster}, {{101, 990}}, "log 200-300", {200, 300}},
      {"only backups", {backup, cluster}, {}, "snapshot 951-1000, gap 601-950, snapshot 581-600"},
      {"a backup in a gap of the log",
       {backup, cluster},
       {{101, 500}, {601, 990}},
       "snapshot 991-1000, log 601-990, snapshot 581-600, gap 501-580 with a time, log 101-500"},
      {"saved values are no source", {{580, 600, 600, true}, cluster}, {}, "snapshot 951-1000"},
      {"the end of the history is no gap",
       {backup, cluster},
       {},
       "snapshot 951-1000",
       {700, 1'000}},
      {"a period that ends in a gap", {backup, cluster}, {}, "snapshot 581-600", {0, 700}},
      {"a backup that was just compacted", {{600, 600, 600}, cluster}, {}, "snapshot 951-1000"},
      {"an empty cluster", {{0, 1, 1}}, {}, ""},
  };
  for (const auto& each : cases) {
    Inventory inventory{.contact = each.contact, .revision = kPresentRevision, .parts = each.parts};
    for (const auto& revisions : each.logged) inventory.stored.stretches.push_back({revisions});
    EXPECT_EQ(search_steps(inventory, each.wanted), each.steps) << each.name;
  }
}

TEST(PastKeys, SamplesAreDenseNearThePresent) {
  const auto samples = sampled_revisions(5, 300'000);
  EXPECT_LT(samples.size(), 200U);
  EXPECT_EQ(samples.back(), 5);
  std::int64_t later = 300'000;
  for (const auto each : samples) {
    EXPECT_GT(later, each);
    EXPECT_LE(later - each, std::max<std::int64_t>(1, (300'000 - later) / 16)) << each;
    later = each;
  }
}

TEST(PastKeys, DoesNotWatchALargeBacklog) {
  const struct {
    std::string_view name;
    WatchBacklog backlog;
    bool is_too_large;
  } cases[] = {{"many revisions", {10'001, 0, 1'000'000}, true},
               {"large values", {3'000, 10, 300'000'000}, true},
               {"minutes of a large cluster", {3'000, 50'000, 500'000'000}, false},
               {"the size is unknown", {10'000, 0, 0}, false}};
  for (const auto& each : cases)
    EXPECT_EQ(each.backlog.is_too_large(), each.is_too_large) << each.name;
}

TEST(PastKeys, AvoidsTransactionsThatCanCrashAMember) {
  for (const auto* const version : {"", "3.5", "3.4.22", "3.5.0", "3.5.5", "3.5.6", "3.5.x"})
    EXPECT_FALSE(is_read_only_txn_safe(version)) << version;
  for (const auto* const version : {"3.4.23", "3.5.7", "3.5.16", "3.6.0-rc.1", "4.0.0"})
    EXPECT_TRUE(is_read_only_txn_safe(version)) << version;
}

}  // namespace
}  // namespace etcdmon::recovery
