#include "backup/restore_plan.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/distribution/distribution.hpp"

namespace etcdmon::backup {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr WallTime kPlanned{std::chrono::seconds(1'797'933'600)};

BackupRecord three_members(const std::string& version) {
  BackupRecord backup{.name = "prod-r7.db",
                      .etcd_version = version,
                      .sha256 = "ab12",
                      .revision = 7,
                      .keys = 3,
                      .has_namespaces = true};
  for (std::uint64_t i = 1; i <= 3; ++i) {
    backup.members.push_back({.id = MemberId{i},
                              .name = fmt::format("infra{}", i),
                              .peer_urls = {fmt::format("https://10.0.0.{}:2380", i)},
                              .client_urls = {fmt::format("https://10.0.0.{}:2379", i)}});
  }
  return backup;
}

RestorePlan plan_of(const BackupRecord& backup, RestorePlanOptions options = {}) {
  options.snapshot = "/backups/prod-r7.db";
  options.data_dir = "/var/lib/etcd";
  if (options.now == WallTime()) options.now = kPlanned;
  const auto plan = restore_plan(backup, options);
  EXPECT_TRUE(plan) << plan.error().message;
  return plan.value_or(RestorePlan{.steps = std::vector<PlanStep>(8)});
}

std::string restore_command_of(const RestorePlan& plan) {
  for (const auto& line : plan.steps.at(2).commands.at(0).lines)
    if (line.find(" snapshot restore ") != std::string::npos) return line;
  return {};
}

TEST(RestorePlan, SaysIfItOnlyAssumesSystemd) {
  auto backup = three_members("3.5.16");
  const auto assumed = plan_of(backup);
  EXPECT_EQ(assumed.distribution, "systemd");
  EXPECT_THAT(assumed.notes, ElementsAre(HasSubstr("It is not known how etcd is run")));
  backup.members[0].peer_urls = {"http://etcd-0.etcd.shop.svc:2380"};
  EXPECT_EQ(plan_of(backup).distribution, "statefulset");
}

TEST(RestorePlan, HasEveryCommandForEveryMember) {
  const auto plan = plan_of(three_members("3.5.16"), {.distribution = "systemd"});
  EXPECT_THAT(plan.notes, IsEmpty());
  const auto& steps = plan.steps;
  ASSERT_EQ(steps.size(), 8U);
  EXPECT_THAT(typed_lines(steps[1].commands[0]),
              ElementsAre("scp /backups/prod-r7.db 10.0.0.1:/var/tmp/prod-r7.db",
                          "scp /backups/prod-r7.db 10.0.0.2:/var/tmp/prod-r7.db",
                          "scp /backups/prod-r7.db 10.0.0.3:/var/tmp/prod-r7.db"));
  for (const auto step : {0U, 2U, 3U, 4U, 5U, 7U})
    ASSERT_EQ(steps[step].commands.size(), 3U) << step;
  EXPECT_EQ(steps[2].commands[1].member + " " + steps[2].commands[1].host, "infra2 10.0.0.2");
  const std::string work = "/var/lib/etcd-restores/restored-20261222T100000Z/work/";
  EXPECT_THAT(
      steps[2].commands[1].lines,
      ElementsAre(
          HasSubstr("has not been inspected"),
          "echo 'ab12  /var/tmp/prod-r7.db' | sha256sum --check", HasSubstr("already used"),
          HasSubstr("command -v etcdutl"),
          HasSubstr("etcdutl version | grep -E ' version: 3[.](5|6)'"),
          HasSubstr("command -v flock"),
          fmt::format("rm -rf {0}restoring {0}restored-20261222T100000Z", work),
          HasSubstr("$wal.new-"), HasSubstr("needs 128 MB of free space"),
          "log=$(etcdutl snapshot restore /var/tmp/prod-r7.db --name=infra2 --data-dir=" + work +
              "restoring "
              "--initial-cluster=infra1=https://10.0.0.1:2380,infra2=https://10.0.0.2:2380,"
              "infra3=https://10.0.0.3:2380 "
              "--initial-cluster-token=restored-20261222T100000Z "
              "--initial-advertise-peer-urls=https://10.0.0.2:2380 2>&1) || "
              R"({ printf '%s\n' "$log" >&2; false; })",
          HasSubstr("/member/restored-by"), HasSubstr("chown -R"), HasSubstr("$wal.new-"),
          HasSubstr("sync "), fmt::format("mv {0}restoring {0}restored-20261222T100000Z", work)));
  const auto is_prepared = HasSubstr("[ -d " + work + "restored-20261222T100000Z ] ||");
  EXPECT_THAT(steps[3].commands[1].lines,
              ElementsAre(is_prepared, R"(systemctl stop "${ETCD_SERVICE:-etcd}")"));
  EXPECT_THAT(steps[4].commands[1].lines,
              ElementsAre(is_prepared, HasSubstr("flock -w 60 "),
                          testing::EndsWith("/data/member " + work +
                                            "member.before-restored-20261222T100000Z"),
                          HasSubstr("$wal.before-"), testing::EndsWith("/data/member")));
  EXPECT_THAT(steps[5].commands[1].lines,
              ElementsAre(HasSubstr("was not switched"), HasSubstr("systemctl start --no-block ")));
  EXPECT_THAT(
      steps[6].commands[0].lines,
      ElementsAre(testing::StartsWith(
          "etcd-monitor check restore --endpoints=https://10.0.0.1:2379,https://10.0.0.2:2379,"
          "https://10.0.0.3:2379 --revision=7 --keys=3 --cluster-id=")));
  EXPECT_THAT(steps[7].commands[2].lines,
              ElementsAre("rm -f /var/tmp/prod-r7.db",
                          fmt::format("rm -rf {0}restoring {0}restored-20261222T100000Z", work),
                          HasSubstr("$wal.new-")));
}

TEST(RestorePlan, KeepsADownloadedBackupPrivateAndDeletesIt) {
  auto backup = three_members("3.5.16");
  backup.has_kubernetes_keys = true;
  for (const auto& distribution : distributions()) {
    const auto plan = plan_of(backup, {.download = "age --output /backups/prod-r7.db",
                                       .distribution = std::string(distribution.name)});
    std::vector<std::string> here;
    for (const auto& step : plan.steps)
      for (const auto& commands : step.commands)
        if (commands.member.empty())
          here.insert(here.end(), commands.lines.begin(), commands.lines.end());
    ASSERT_FALSE(here.empty());
    std::erase_if(here,
                  [](const auto& line) { return line.find("prod-r7.db") == std::string::npos; });
    EXPECT_EQ(here.at(0), "(umask 077 && age --output /backups/prod-r7.db)");
    EXPECT_EQ(here.back(), "rm -f /backups/prod-r7.db") << distribution.name;
  }
}

TEST(RestorePlan, CopiesTheBackupToTheHostOfASingleMember) {
  const struct {
    std::string advertised, endpoint, snapshot, copy;
  } table[] = {{"localhost", "127.0.0.1:2379", "/b/a.db",
                "[ /b/a.db -ef /var/tmp/a.db ] || install -m 600 /b/a.db /var/tmp/a.db"},
               {"localhost", "10.0.0.5:2379", "/b/a.db", "scp /b/a.db 10.0.0.5:/var/tmp/a.db"},
               {"10.0.0.1", "balancer:2379", "/b/a.db", "scp /b/a.db 10.0.0.1:/var/tmp/a.db"},
               {"10.0.0.1", "10.0.0.1:2379", "/var/tmp/a.db",
                "scp /var/tmp/a.db 10.0.0.1:/var/tmp/a.db.copy"}};
  for (const auto& [advertised, endpoint, snapshot, copy] : table) {
    const BackupRecord backup{
        .name = "a.db",
        .members = {{.name = "default", .peer_urls = {"http://" + advertised + ":2380"}}}};
    const auto plan = restore_plan(backup, {.snapshot = snapshot, .endpoints = {endpoint}}).value();
    EXPECT_THAT(typed_lines(plan.steps[1].commands[0]), ElementsAre(copy));
  }
}

TEST(RestorePlan, RestoresTheMembersOfToday) {
  auto members = three_members("").members;
  members.resize(2);
  members[1] = {.name = "infra9", .peer_urls = {"https://10.0.0.9:2380"}};
  const auto plan = plan_of(three_members("3.5.16"), {.members = members});
  EXPECT_THAT(restore_command_of(plan), HasSubstr(" --initial-cluster=infra1=https://10.0.0.1:2380,"
                                                  "infra9=https://10.0.0.9:2380 "));
  EXPECT_THAT(plan.steps[6].commands[0].lines[0],
              HasSubstr(" --endpoints=https://10.0.0.1:2379,https://10.0.0.9:2379 "))
      << "the usual port, if the client URL is unknown";
}

TEST(RestorePlan, NamesTheHostsThatItLeavesOutAndChecksTheOthers) {
  const struct {
    std::string members;
    std::string warning;    // empty: none
    std::string endpoints;  // of the check; empty: the configured ones
  } table[] = {
      {"a=https://10.0.0.1:2380,b=https://10.0.0.2:2380,c=https://10.0.0.3:2380", "", ""},
      {"infra1=https://10.0.0.1:2380,infra2=https://10.0.0.2:2380",
       "out infra3 (10.0.0.3). If etcd runs there with the old data, its clients", ""},
      {"infra1=https://10.0.0.1:2380", "infra2 (10.0.0.2) and infra3 (10.0.0.3)", "10.0.0.1:2379"},
      {"infra3=https://10.0.0.3:2380", "a second cluster", "https://10.0.0.3:2379"},
      {"infra1=http://10.0.9.1:2380", "does not change infra1 (10.0.0.1), ",
       "https://10.0.9.1:2379"}};
  for (const auto& [members, warning, endpoints] : table) {
    SCOPED_TRACE(members);
    const auto plan = plan_of(three_members("3.5.16"),
                              {.members = parse_initial_cluster(members).value(),
                               .check = {.config_flags = " --config=/c",
                                         .endpoints = {"10.0.0.1:2379", "10.0.0.2:2379"}}});
    ASSERT_EQ(plan.warnings.empty(), warning.empty());
    if (!warning.empty()) {
      EXPECT_THAT(plan.warnings[0], HasSubstr(warning));
      EXPECT_THAT(plan.notes, testing::Contains(HasSubstr("systemctl disable --now")));
    }
    EXPECT_THAT(plan.steps[6].commands[0].lines[0],
                HasSubstr("--keys=3" + (endpoints.empty() ? "" : " --new-endpoints=" + endpoints) +
                          (plan.spares_old_hosts ? " --only-endpoints" : "") + " --cluster-id="));
  }
}

TEST(RestorePlan, ChecksTheClusterWithCertificatesAndLogin) {
  const struct {
    CheckAccess access;
    std::string flags;
  } table[] = {{{.config_flags = " --config=/c --key=/k"}, "--config=/c --key=/k"},
               {{.config_flags = " --config='/etc/my config'", .cluster = "prod"},
                "--config='/etc/my config' --cluster=prod"},
               {{.tls = {.ca_file = "/ca", .cert_file = "/c", .key_file = "/k"}, .user = "root"},
                "--endpoints=https://10.0.0.1:2379 --cacert=/ca --cert=/c --key=/k --user=root"},
               {{.tls = {.insecure_skip_verify = true}, .user = "root", .password_file = "/p"},
                "--endpoints=https://10.0.0.1:2379 --insecure-skip-tls-verify --user=root "
                "--password-file=/p"}};
  auto backup = three_members("3.5.16");
  backup.members.resize(1);
  for (const auto& [access, flags] : table)
    EXPECT_THAT(plan_of(backup, {.check = access}).steps[6].commands[0].lines[0],
                testing::StartsWith("etcd-monitor check restore " + flags + " --revision="));
}

TEST(RestorePlan, RaisesTheRevisionForClientsWithCaches) {
  const struct {
    std::string version;
    bool kubernetes;
    std::optional<std::uint64_t> bump;
    std::string flag;  // empty: none
    std::string why;
  } table[] = {
      {"3.6.1", true, {}, " --bump-revision=1797933599999993 --mark-compacted", "caches"},
      {"3.5.10", true, {}, " --bump-revision=1797933599999993 --mark-compacted", "caches"},
      {"3.5.9", true, {}, "", "3.5.10 or newer"},
      {"3.4.27", true, {}, " --bump-revision=1797933599999993 --mark-compacted", "caches"},
      {"3.4.26", true, {}, "", "3.4.27 or newer"},
      {"3.4.26", false, {}, "", "The new revision is 7"},
      {"3.5.16", true, 0, "", "The new revision is 7"},
      {"3.5.16", false, {}, "", "The new revision is 7"},
      {"3.5.16", false, 500, " --bump-revision=500 --mark-compacted", "The new revision is 507"},
  };
  for (const auto& [version, kubernetes, bump, flag, why] : table) {
    auto backup = three_members(version);
    backup.has_kubernetes_keys = kubernetes;
    const auto plan = plan_of(backup, {.bump_revision = bump, .distribution = "systemd"});
    EXPECT_THAT(plan.steps[2].why, HasSubstr(why)) << version;
    const auto command = restore_command_of(plan);
    if (flag.empty()) {
      EXPECT_THAT(command, Not(HasSubstr("bump"))) << version;
    } else {
      EXPECT_THAT(command, HasSubstr(flag + " 2>&1)")) << version;
    }
  }
}

TEST(RestorePlan, UsesTheProgramsOfTheHosts) {
  const struct {
    std::string backup;
    std::string hosts;
    std::string command;
    std::string note;  // empty: none
  } table[] = {{"", "", "etcdutl snapshot restore ", "The commands are for 3.5.16"},
               {"3.4.23", "", "ETCDCTL_API=3 etcdctl snapshot restore ", ""},
               {"3.4.23", "3.5.16", "etcdutl snapshot restore ", ""},
               {"3.4.23", "3.6.1", "etcdutl snapshot restore ", "Install etcd 3.4"},
               {"3.6.1", "3.5.16", "etcdutl snapshot restore ", "Install etcd 3.6"}};
  for (const auto& [backup, hosts, command, note] : table) {
    const auto plan =
        plan_of(three_members(backup), {.etcd_version = hosts, .distribution = "systemd"});
    EXPECT_THAT(restore_command_of(plan), testing::StartsWith("log=$(" + command));
    if (note.empty()) {
      EXPECT_THAT(plan.notes, IsEmpty());
    } else {
      EXPECT_THAT(plan.notes, ElementsAre(HasSubstr(note)));
    }
  }
}

TEST(RestorePlan, ComparesTheReleaseOfTheHostsWithThatOfTheData) {
  const struct {
    std::string member, data, needed;
  } table[] = {
      {"3.7.1", "", "3.7"}, {"3.7.1", "3.6.0", "3.6"}, {"3.5.16", "", "''"}, {"", "", "''"}};
  for (const auto& [member, data, needed] : table) {
    auto backup = three_members(member);
    backup.cluster_version = data;
    EXPECT_THAT(plan_of(backup).steps[0].commands[0].lines[0],
                HasSubstr(R"("${ETCD_SERVICE:-etcd}" )" + needed + "\n"));
  }
  EXPECT_EQ(plan_of(three_members("3.7.1"), {.distribution = "docker"}).target.needed_release,
            "3.7");
}

TEST(RestorePlan, StaysAwayFromTheOldClusterOnNewHosts) {
  auto backup = three_members("3.5.16");
  backup.has_kubernetes_keys = true;
  const auto plan =
      plan_of(backup, {.members = parse_initial_cluster("t=https://10.0.9.1:2380").value(),
                       .distribution = "systemd",
                       .check = {.config_flags = " --config=/c", .endpoints = {"balancer:443"}}});
  EXPECT_THAT(plan.target.endpoints, ElementsAre("https://10.0.9.1:2379"));
  EXPECT_THAT(plan.steps[3].why, IsEmpty());
  EXPECT_THAT(plan.steps[6].commands[0].lines[0],
              HasSubstr(" --new-endpoints=https://10.0.9.1:2379 --only-endpoints "));
}

TEST(RestorePlan, TakesTheDatabaseOfAMember) {
  const struct {
    std::string distribution;
    std::string cluster_version;
    std::string text;  // in the commands, or in the error
  } table[] = {{"systemd", "3.4.0", "etcdctl snapshot restore "},
               {"systemd", "3.5.0", " --skip-hash-check --bump-revision="},
               {"kubeadm", "3.6.0", "etcdutl snapshot restore "},
               {"docker", "3.6.0", " --skip-hash-check"},
               {"talos", "3.6.0", " --recover-skip-hash-check"},
               {"k3s", "3.6.0", "needs a snapshot"}};
  for (const auto& [distribution, cluster_version, text] : table) {
    auto backup = three_members("");
    backup.cluster_version = cluster_version;
    backup.has_kubernetes_keys = true;
    const auto plan = restore_plan(
        backup, {.has_checksum = false, .now = kPlanned, .distribution = distribution});
    std::string all = plan ? "" : plan.error().message;
    const auto steps = plan.value_or(RestorePlan()).steps;
    for (const auto& step : steps)
      for (const auto& line : step.commands.front().lines) all += line;
    EXPECT_THAT(all, HasSubstr(text)) << distribution;
  }
}

TEST(RestorePlan, LeavesOutLearners) {
  auto backup = three_members("3.5.16");
  backup.members[2].learner = true;
  const auto plan = plan_of(backup);
  EXPECT_EQ(plan.steps[2].commands.size(), 2U);
  EXPECT_THAT(plan.steps[6].why, HasSubstr("infra3 was a learner: add it to the cluster again"));
}

TEST(RestorePlan, NeedsAMemberAndAKnownDistribution) {
  EXPECT_FALSE(restore_plan({.name = "a.db"}, {.snapshot = "a.db", .data_dir = "/d"}));
  EXPECT_FALSE(restore_plan(three_members("3.5.16"), {.distribution = "nomad"}));
}

TEST(RestorePlan, IsForTheDistributionOfTheBackup) {
  auto backup = three_members("3.5.16");
  backup.distribution = "k3s";
  EXPECT_EQ(plan_of(backup).distribution, "systemd") << "it has no keys of Kubernetes";
  backup.has_kubernetes_keys = true;
  EXPECT_EQ(plan_of(backup).distribution, "k3s");
  EXPECT_EQ(plan_of(backup, {.distribution = "talos"}).distribution, "talos");
  backup.distribution.clear();
  const auto unknown = restore_plan(backup, {});
  ASSERT_FALSE(unknown) << "a guess might replace the wrong data";
  EXPECT_THAT(unknown.error().message, HasSubstr("--distribution"));
}

// The first restore raises the revision, so a fixed amount is not enough for the second one.
TEST(RestorePlan, RaisesTheRevisionAboveThatOfAnEarlierRestore) {
  auto backup = three_members("3.6.1");
  backup.has_kubernetes_keys = true;
  const auto revision_after = [&backup](RestorePlanOptions options) {
    options.distribution = "systemd";
    const auto command = restore_command_of(plan_of(backup, std::move(options)));
    constexpr std::string_view kFlag = "--bump-revision=";
    return backup.revision + std::stoll(command.substr(command.find(kFlag) + kFlag.size()));
  };
  const auto first = revision_after({});
  const auto seen = first + std::int64_t{50'000} * 60;
  const auto later = kPlanned + std::chrono::minutes(1);
  EXPECT_GT(revision_after({.now = later}), seen) << "no member answers";
  EXPECT_GT(revision_after({.last_revision = seen, .now = later}), seen);
  EXPECT_GT(revision_after({.last_revision = seen, .now = later - std::chrono::hours(1)}), seen)
      << "the clock is behind";
  EXPECT_LT(first, std::int64_t{1} << 53) << "exact in JSON and in Prometheus";
}

TEST(RestorePlan, NeverReplacesTheMainEtcdWithAnotherOne) {
  const struct {
    std::string distribution;
    std::optional<bool> has_namespaces;
    int peer_port;
    bool is_refused;
    std::string text;  // in the error, or in the commands
  } table[] = {{"", false, 2380, true, "from a separate Kubernetes etcd"},
               {"kubeadm", false, 2382, true, "replaces the main Kubernetes etcd"},
               {"kubeadm", std::nullopt, 2380, true, "pass the path of the file"},
               {"k3s", false, 2380, true, "replaces the main Kubernetes etcd"},
               {"rke2", false, 2380, true, "replaces the main Kubernetes etcd"},
               {"talos", false, 2380, true, "replaces the main Kubernetes etcd"},
               {"openshift", false, 2380, true, "replaces the main Kubernetes etcd"},
               {"systemd", false, 2382, false, R"(systemctl stop "${ETCD_SERVICE:?}")"},
               {"kops", true, 2380, false, "/backups/etcd/main"},
               {"kops", false, 2381, false, "/backups/etcd/events"},
               {"kops", false, 2382, false, "/backups/etcd/cilium"},
               {"kops", std::nullopt, 2383, false, "/backups/etcd/leases"},
               {"kops", false, 2380, true, "has no Kubernetes namespaces"},
               {"kops", true, 2381, true, "has the Kubernetes namespaces"},
               {"kops", std::nullopt, 2380, true, "pass the path of the file"},
               {"kops", true, 12380, true, "cannot tell which kOps etcd cluster"}};
  for (const auto& [distribution, has_namespaces, peer_port, is_refused, text] : table) {
    auto backup = three_members("3.6.1");
    backup.has_kubernetes_keys = true;
    backup.has_namespaces = has_namespaces;
    backup.members = {{.name = "a", .peer_urls = {fmt::format("https://a:{}", peer_port)}}};
    const auto plan = restore_plan(backup, {.distribution = distribution});
    ASSERT_EQ(!plan, is_refused) << distribution << ": " << text;
    std::string all = plan ? "" : plan.error().message;
    const auto steps = plan.value_or(RestorePlan()).steps;
    for (const auto& step : steps)
      for (const auto& line : step.commands.front().lines) all += line;
    EXPECT_THAT(all, HasSubstr(text));
  }
}

TEST(RestorePlan, JoinsTheLinesOfABlock) {
  EXPECT_THAT(as_one_command({"a || b"}), ElementsAre("a || b"));
  EXPECT_THAT(as_one_command({"a", "b || c", "d"}), ElementsAre("a &&", "{ b || c; } &&", "d"));
}

TEST(InitialCluster, IsReadAsByEtcd) {
  const auto members = parse_initial_cluster("m1=http://a:2380,m2=http://b:2380,m1=http://c:2380");
  ASSERT_TRUE(members);
  ASSERT_EQ(members->size(), 2U);
  EXPECT_THAT(members->at(0).peer_urls, ElementsAre("http://a:2380", "http://c:2380"));
  EXPECT_EQ(members->at(1).name, "m2");
  for (const auto* text : {"", "m1", "m1=", "=http://a:2380", "m1=a:2380", "m1=http://a:2380,x"})
    EXPECT_FALSE(parse_initial_cluster(text)) << text;
}

TEST(ShellWord, IsQuotedWhereNeeded) {
  const struct {
    std::string text;
    std::string word;
  } table[] = {{"/var/lib/etcd", "/var/lib/etcd"},
               {"", "''"},
               {"a b", "'a b'"},
               {"it's", R"('it'\''s')"},
               {"$(reboot)", "'$(reboot)'"},
               {"[::1]:2380", "'[::1]:2380'"}};
  for (const auto& [text, word] : table) EXPECT_EQ(shell_word(text), word);
}

}  // namespace
}  // namespace etcdmon::backup
