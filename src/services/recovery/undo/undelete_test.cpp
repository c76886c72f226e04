#include <fmt/format.h>
#include <gtest/gtest.h>

#include "recovery/undo/database_room.hpp"
#include "recovery/undo/write_order.hpp"

namespace etcdmon::recovery {
namespace {

KubernetesRoots roots_at(const std::vector<std::string>& names) {
  KubernetesRoots roots;
  for (const auto& name : names)
    roots.learn(name + "namespaces/default", R"({"kind":"Namespace","metadata":{"uid":"1"}})");
  return roots;
}

TEST(KubernetesRoots, SplitKeysBelowAnyRoot) {
  auto roots = roots_at({"/registry/", "/registry/inner/", "/a/b/"});
  roots.learn("/app/namespaces/default", "text");
  roots.learn("/a/b/serviceaccounts/namespaces/default",
              R"({"kind":"ServiceAccount","metadata":{"uid":"1"}})");
  const struct {
    std::string_view key, root, resource, name_space;
  } cases[] = {
      {"/registry/pods/shop/web", "", "pods", "shop"},
      {"/openshift.io/routes/shop/web", "", "routes", "shop"},
      {"/openshift.io/oauth/clients/console", "", "oauthclients", ""},
      {"/openshift.io/oauth/accesstokens/sha256~x", "", "oauthaccesstokens", ""},
      {"/registry/inner/minions/a", "/registry/inner/", "nodes", ""},
      {"/a/b/services/specs/shop/web", "/a/b/", "services", "shop"},
      {"/a/b/serviceaccounts/shop/web", "/a/b/", "serviceaccounts", "shop"},
      {"/a/b/example.com/widgets/shop/blue", "/a/b/", "widgets.example.com", "shop"},
      {"/a/b/health", "", "", ""},
      {"/app/pods/shop/web", "", "", ""},
  };
  for (const auto& each : cases) {
    const auto path = roots.path_of(each.key);
    EXPECT_EQ(path.root, each.root) << each.key;
    EXPECT_EQ(path.resource(), each.resource) << each.key;
    EXPECT_EQ(path.name_space, each.name_space) << each.key;
  }
}

TEST(KubernetesRoots, NamesReferToAUsualRootOrTheOnlyOne) {
  EXPECT_EQ(roots_at({"/a/", "/registry/"}).root_of_names().value(), "");
  EXPECT_EQ(roots_at({"/a/"}).root_of_names().value(), "/a/");
  EXPECT_FALSE(roots_at({"/a/", "/b/"}).root_of_names());
}

TEST(StoredObject, EncryptionIncludesTheKeyIdOfKms) {
  const struct {
    std::string_view value, encryption;
  } cases[] = {
      {"plain", ""},
      {"k8s:enc:aescbc:v1:key1:x:y", "aescbc:v1:key1"},
      {"k8s:enc:kms:v1:vault:xyz", "kms:v1:vault"},
      {"k8s:enc:kms:v2:vault:\n\x03x:z\x12\x03one\x1a\x01x", "kms:v2:vault:one"},
      {"k8s:enc:kms:v2:vault:\n\x03xyz\x12\x7fone", ""},
      {"k8s:enc:kms:v2:vault:\n\x7fxyz", ""},
      {"k8s:enc:kms:v2:vault", ""},
  };
  for (const auto& each : cases) EXPECT_EQ(encryption_of(each.value), each.encryption);
}

TEST(UndeletePlan, RefusesKubernetesValuesThatItCannotCheck) {
  const struct {
    std::string_view key, value;
    bool is_written;
  } cases[] = {
      {"/tenant/example.com/widgets/shop/blue", "\xd9\xd9\xf7\xa0", false},
      {"/registry/example.com/widgets/shop/blue", "\xd9\xd9\xf7\xa0", false},
      {"/app/cbor", "\xd9\xd9\xf7\xa0", true},
      {"/tenant/pods/shop/web", "a future format", false},
      {"/tenant/secrets/shop/login", "k8s:enc:kms:v2:vault:damaged", false},
      {"/tenant/ranges/serviceips", R"({"kind":"RangeAllocation"})", true},
      {"/registry/pods/shop/web", std::string_view("k8s\0\xff", 5), false},
      {"/registry/of/another/application", "10.0.0.1", true},
      {"/unknown/secrets/shop/login", "k8s:enc:aescbc:v1:key1:x", false},
      {"/calico/ippools/a", R"({"kind":"IPPool","metadata":{"uid":"1"}})", true},
  };
  for (const auto& each : cases) {
    UndeletePlan plan;
    plan.add(Candidate{{each.key, each.value, 2}}, roots_at({"/tenant/"}));
    EXPECT_EQ(plan.writes.size(), each.is_written ? 1U : 0U) << each.key;
    EXPECT_EQ(plan.count(LeftOutKey::Kind::kLost), each.is_written ? 0U : 1U) << each.key;
  }
}

// Objects are named by their uid.
struct OrderedObject {
  std::string prefix, kind, uid, owner;
};

// The names in the order of writing, with the pauses in seconds.
std::string schedule_of(const std::vector<OrderedObject>& objects, bool has_controllers) {
  std::vector<std::pair<std::string, std::string>> stored;
  for (const auto& each : objects) {
    const auto owners = each.owner.empty() ? "" : fmt::format(R"({{"uid":"{}"}})", each.owner);
    stored.emplace_back(
        fmt::format("/registry/{}/{}", each.prefix, each.uid),
        each.kind.empty()
            ? "k8s:enc:aescbc:v1:key1:x"
            : fmt::format(R"({{"kind":"{}","metadata":{{"uid":"{}","ownerReferences":[{}]}}}})",
                          each.kind, each.uid, owners));
  }
  UndeletePlan plan;
  for (const auto& each : stored) plan.add(Candidate{{each.first, each.second, 2}}, {});
  order_writes(plan, has_controllers);
  std::string text;
  for (std::size_t i = 0; i < plan.writes.size(); ++i) {
    if (plan.pauses.contains(i)) text += fmt::format("{} ", plan.pauses[i].count());
    const auto key = plan.writes[i].entry.key;
    text += fmt::format("{} ", key.substr(key.rfind('/') + 1));
  }
  return text + (plan.recheck_after.count() > 0 ? "check" : "end");
}

TEST(WriteOrder, KubernetesSeesOwnersBeforeTheirDependents) {
  const OrderedObject definition{"apiextensions.k8s.io/customresourcedefinitions",
                                 "CustomResourceDefinition", "dbs.a.io", ""};
  const OrderedObject db{"a.io/dbs/shop", "Db", "db", ""};
  const OrderedObject replica{"a.io/dbs/shop", "Db", "replica", "db"};
  const OrderedObject login{"secrets/shop", "Secret", "login", "db"};
  const OrderedObject token{"secrets/shop", "Secret", "token", "replica"};
  const OrderedObject encrypted{"secrets/shop", "", "encrypted", ""};
  const OrderedObject set{"statefulsets/shop", "StatefulSet", "set", "db"};
  const OrderedObject version{"controllerrevisions/shop", "ControllerRevision", "version", "set"};
  const OrderedObject claim{"persistentvolumeclaims/shop", "PersistentVolumeClaim", "claim", "set"};
  const struct {
    std::vector<OrderedObject> objects;
    std::string_view schedule;
  } cases[] = {
      {{db, definition}, "dbs.a.io db end"},
      {{login, db}, "db login check"},
      {{login, db, definition}, "dbs.a.io 2 db login check"},
      {{encrypted, db, definition}, "dbs.a.io 2 db encrypted check"},
      {{version, encrypted, claim, set, db}, "db set claim encrypted 2 version check"},
      {{token, replica, db}, "db replica 2 token check"},
      {{token, replica, db, definition}, "dbs.a.io 2 db replica 40 token check"},
      {{replica, {"a.io/dbs/shop", "Db", "db", "replica"}}, "replica db check"},
  };
  for (const auto& each : cases) EXPECT_EQ(schedule_of(each.objects, true), each.schedule);
  EXPECT_EQ(schedule_of({token, replica, db, definition}, false), "dbs.a.io db replica token end");
}

TEST(HelmRecords, AReleaseIsDoubtfulUnlessItsNewestRecordIsReadableAndIntact) {
  constexpr std::string_view kOld = "/registry/secrets/shop/sh.helm.release.v1.my.web.v9";
  constexpr std::string_view kNew = "/registry/secrets/shop/sh.helm.release.v1.my.web.v10";
  const struct {
    std::string_view value, reason;
  } cases[] = {
      {"k8s:enc:aescbc:v1:key1:x", "Helm release shop/my.web is unknown"},
      {R"({"kind":"Secret","metadata":{"uid":"1","labels":{"status":"uninstalling"}}})",
       "during its uninstallation"},
      {R"({"kind":"Secret","metadata":{"uid":"1","labels":{"status":"deployed"}}})", ""},
  };
  for (const auto& each : cases) {
    UndeletePlan plan;
    plan.add(Candidate{{kNew, each.value, 3}}, {});
    plan.add(Candidate{{kOld, cases[0].value, 2}}, {});
    const auto releases = doubtful_releases(plan.writes);
    ASSERT_EQ(releases.size(), each.reason.empty() ? 0U : 1U) << each.value;
    if (releases.empty()) continue;
    EXPECT_NE(releases[0].reason.find(each.reason), std::string::npos) << releases[0].reason;
    EXPECT_EQ(releases[0].check_command, "helm status my.web -n shop");
    EXPECT_EQ(releases[0].fix_command, "helm rollback my.web 10 -n shop");
  }
}

TEST(RevisionTimes, AreAsExactAsTheObservations) {
  const auto at = [](int seconds) { return WallTime(std::chrono::seconds(seconds)); };
  RevisionTimes times(at(300));
  // The first interval is from before a restore.
  times.add({{at(1), at(60), 2, 900}, {at(60), at(120), 10, 20}, {at(120), at(180), 20, 40}});
  times.add({{at(160), at(170), 30, 30}, {at(170), at(180), 40, 40}});
  const struct {
    std::int64_t revision;
    int earliest, latest;
  } cases[] = {{10, 0, 0}, {15, 60, 120}, {25, 120, 170}, {40, 160, 180}, {41, 170, 300}};
  for (const auto& each : cases) {
    const auto time = times.of(each.revision).value_or(ChangeTime());
    EXPECT_EQ(time.earliest, at(each.earliest)) << each.revision;
    EXPECT_EQ(time.latest, at(each.latest)) << each.revision;
  }
}

TEST(DatabaseRoom, TheFullestMemberDecides) {
  const struct {
    const char* name;
    std::int64_t size, quota, growth;
    bool is_short, is_dangerous, is_unknown;
  } cases[] = {
      {"fits", 500, 1000, 400, false, false, false},
      {"exceeds the quota", 610, 1000, 610, true, false, false},
      {"leaves no reserve", 500, 1000, 490, true, false, false},
      {"small write, nearly full", 980, 1000, 5, false, false, false},
      {"no quota", 3'000'000'000, -1, 400, false, false, false},
      {"unknown quota", 500, 0, 400, false, false, true},
      {"unknown quota, above the default", 3'000'000'000, 0, 400, false, true, true},
      {"down", 0, 0, 400, false, false, true},
  };
  for (const auto& each : cases) {
    const etcd::MemberState empty{.up = true, .db_size = 1, .db_size_quota = 1000};
    const etcd::MemberState member{
        .up = each.size > 0, .db_size = each.size, .db_size_quota = each.quota};
    const auto room = judge_room({.members = {empty, member, empty}}, each.growth);
    EXPECT_EQ(!room.shortage.empty(), each.is_short) << each.name;
    EXPECT_EQ(!room.danger.empty(), each.is_dangerous) << each.name;
    EXPECT_EQ(!room.unknown.empty(), each.is_unknown) << each.name;
  }
}

TEST(DatabaseRoom, AnAlarmMustBeDisarmedLast) {
  const etcd::ClusterState state{.alarms = {{MemberId{1}, model::AlarmType::kNospace}}};
  EXPECT_NE(judge_room(state, 1).shortage, "");
  EXPECT_EQ(steps_to_make_room(state, {.needs_compaction = true}, {.ctl = "ctl"}, 7).at(3),
            "  ctl alarm disarm");
}

TEST(DatabaseRoom, AdvisesACompactionOnlyIfADefragmentationMayNotBeEnough) {
  const std::string compaction = "  ctl compaction 7 --physical --cluster-id=c1";
  for (const auto& [in_use, step] : {std::pair<std::int64_t, std::string>(0, compaction),
                                     {900, compaction},
                                     {100, "  ctl defrag --cluster"}}) {
    const etcd::ClusterState state{
        .members = {{.up = true, .db_size = 990, .db_size_in_use = in_use, .db_size_quota = 1000}}};
    const PrintedCommands commands{.ctl = "ctl", .cluster_flag = " --cluster-id=c1"};
    EXPECT_EQ(steps_to_make_room(state, judge_room(state, 50), commands, 7).at(1), step) << in_use;
  }
}

TEST(StoredObject, SkippedFieldsAreValidatedAndDoNotHideOthers) {
  const struct {
    std::string_view value;
    std::string_view uid;  // empty: not an object
    bool is_terminating = false;
  } cases[] = {
      {R"({"x":{"kind":"A","metadata":[{"uid":"no"}]},"kind":"B","metadata":{"y":[[]],"uid":"1"}})",
       "1"},
      {R"({"kind":"B","metadata":{"uid":"1"},"x":{"deletionTimestamp":"2026-01-01T00:00:00Z"}})",
       "1"},
      {R"({"kind":"B","x":1.5,"metadata":{"uid":"1","deletionTimestamp":"2026-01-01T00:00:00Z"}})",
       "1", true},
      {R"({"kind":"B","metadata":{"uid":"1"},"x":[1,]})", ""},
      {R"({"kind":"B","metadata":{"uid":"1"}} x)", ""},
      {R"({"x":{"kind":"B","metadata":{"uid":"1"}}})", ""},
  };
  for (const auto& each : cases) {
    EXPECT_EQ(read_object(each.value).value_or(StoredObject()).uid, each.uid) << each.value;
    EXPECT_EQ(is_terminating_object(each.value), each.is_terminating) << each.value;
  }
}

TEST(StoredObject, TheCacheParsesAValueOnce) {
  std::string value = R"({"kind":"B","metadata":{"uid":"1"}})";
  ObjectCache cache;
  EXPECT_EQ(cache.of(value, 2).value().uid, "1");
  value[value.find('1')] = '2';
  EXPECT_EQ(cache.of(value, 2).value().uid, "1");
  EXPECT_EQ(cache.of(value, 3).value().uid, "2") << "another version at the same address";
}

}  // namespace
}  // namespace etcdmon::recovery
