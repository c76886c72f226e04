// The typed client on real clusters: what each call answers, and what it asks of etcd.
#include <algorithm>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/timeout.hpp"
#include "async/when_all.hpp"
#include "etcd/endpoint_connection.hpp"
#include "etcd/kv.hpp"
#include "etcd/permissions.hpp"
#include "etcd/watch.hpp"
#include "integration/asker.hpp"
#include "kit/blocking_client.hpp"
#include "kit/certificates.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/loop_thread.hpp"
#include "kit/program.hpp"
#include "kit/python_peer.hpp"
#include "kit/run.hpp"
#include "kit/temp_dir.hpp"
#include "net/resolver.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::etcd {
namespace {

using namespace std::chrono_literals;
using kit::EtcdCluster;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::SizeIs;

Deadline soon() {
  return std::chrono::steady_clock::now() + 5s;
}

Credentials login(std::string user, std::string password) {
  return {std::move(user), Secret(std::move(password))};
}

// What a member counted of one method, whatever its outcome.
int calls_handled(const std::string& url, std::string_view method) {
  const auto page = kit::fetch(url + "/metrics");
  std::istringstream lines(page.body);
  int sum = 0;
  for (std::string line; std::getline(lines, line);) {
    const bool counts = line.starts_with("grpc_server_handled_total{") &&
                        line.find(fmt::format("grpc_method=\"{}\"", method)) != std::string::npos;
    if (counts) sum += std::stoi(line.substr(line.rfind(' ') + 1));
  }
  return sum;
}

class EtcdClient : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  EtcdCluster::Options options(std::size_t members) const {
    return {.version = GetParam(), .members = members};
  }
};

GetOptions one_key(std::string key, Consistency consistency = Consistency::kLinearizable) {
  return {.range = KeyRange::one(std::move(key)), .consistency = consistency};
}

TEST_P(EtcdClient, StatusAndMemberListSayWhoIsWho) {
  EtcdCluster cluster(options(3));
  const auto leader = cluster.leader();
  for (std::size_t i = 0; i < 3; ++i) {
    SCOPED_TRACE(i);
    Asker ask(cluster.endpoint(i));
    const auto status = ask(ask->status(soon()));
    ASSERT_TRUE(status) << status.error().message;
    EXPECT_EQ(status->member_id, cluster.id(i));
    EXPECT_EQ(status->version, GetParam().version);
    EXPECT_EQ(status->leader, cluster.id(leader));
    EXPECT_EQ(status->is_leader(), i == leader);
    EXPECT_GT(status->raft_term, 0U);
    EXPECT_GT(status->raft_applied_index, 0U);
    EXPECT_GT(status->db_size, 0U);
    EXPECT_TRUE(status->db_size_in_use);
    EXPECT_FALSE(status->learner);
    EXPECT_THAT(status->errors, IsEmpty());
    EXPECT_GT(status->rtt(), 0ns);

    const auto local = ask(ask->member_list(Consistency::kSerializable, soon()));
    const auto quorum = ask(ask->member_list(Consistency::kLinearizable, soon()));
    ASSERT_TRUE(local && quorum);
    EXPECT_EQ(local->members, quorum->members);
    EXPECT_EQ(quorum->header.member_id, cluster.id(i));
    EXPECT_EQ(quorum->header.cluster_id, status->cluster_id);
    ASSERT_THAT(quorum->members, SizeIs(3));
    EXPECT_TRUE(std::ranges::is_sorted(quorum->members, {}, &model::MemberEntry::id));
    const auto own = std::ranges::find(quorum->members, cluster.id(i), &model::MemberEntry::id);
    EXPECT_EQ(own->name, cluster.member(i).name);
    EXPECT_THAT(own->client_urls, ElementsAre(cluster.endpoint(i)));
    EXPECT_THAT(own->peer_urls, ElementsAre(cluster.member(i).peer_url));
    EXPECT_FALSE(own->learner);
  }
}

TEST_P(EtcdClient, PutsAndRangesInEveryWay) {
  EtcdCluster cluster(options(1));
  Asker ask(cluster.endpoint(0));
  std::int64_t revision = 0;
  for (const char* key : {"a/1", "a/2", "a/3", "b"}) {
    const auto put = ask(ask.kv().put({.key = key, .value = std::string(key) + "=value"}, soon()));
    ASSERT_TRUE(put) << put.error().message;
    EXPECT_TRUE(revision == 0 || put->header().revision() == revision + 1);
    revision = put->header().revision();
  }
  for (const auto consistency : {Consistency::kLinearizable, Consistency::kSerializable}) {
    const auto one = ask(ask.kv().get(one_key("a/2", consistency), soon()));
    ASSERT_TRUE(one) << one.error().message;
    ASSERT_THAT(one->kvs(), SizeIs(1));
    EXPECT_EQ(one->kvs(0).value(), "a/2=value");
    EXPECT_EQ(one->kvs(0).mod_revision(), revision - 2);
    EXPECT_EQ(one->kvs(0).version(), 1);
    EXPECT_EQ(one->header().revision(), revision);
  }
  GetOptions page{.range = {"a/", "a0"}, .limit = 2, .keys_only = true};
  const auto two = ask(ask.kv().get(page, soon()));
  ASSERT_TRUE(two) << two.error().message;
  ASSERT_THAT(two->kvs(), SizeIs(2));
  EXPECT_EQ(two->kvs(0).value(), "");
  EXPECT_TRUE(two->more());
  EXPECT_EQ(two->count(), 3);
  GetOptions counted{.range = {"a/", "a0"}, .count_only = true};
  EXPECT_EQ(ask(ask.kv().get(counted, soon()))->count(), 3);
  GetOptions earlier{.range = KeyRange::one("b"), .revision = revision - 1};
  EXPECT_EQ(ask(ask.kv().get(earlier, soon()))->count(), 0);

  GetOptions future{.range = KeyRange::one("b"), .revision = revision + 100};
  const auto refused = ask(ask.kv().get(future, soon()));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kOutOfRange);
  EXPECT_EQ(refused.error().cause, Cause::kNone) << "the member itself said so";
}

TEST_P(EtcdClient, HashesAgreeAtOneRevision) {
  EtcdCluster cluster(options(3));
  cluster.put("key", "value");
  std::vector<std::uint32_t> hashes;
  std::int64_t revision = 0;
  for (std::size_t i = 0; i < 3; ++i) {
    Asker ask(cluster.endpoint(i));
    if (revision == 0) revision = ask(ask->status(soon()))->revision;
    std::optional<HashKvReply> reply;
    // A follower may not have the revision yet.
    kit::eventually([&] {
      const auto hash = ask(ask->hash_kv(revision, soon()));
      if (hash) reply = *hash;
      return reply.has_value();
    });
    ASSERT_TRUE(reply);
    EXPECT_EQ(reply->header.member_id, cluster.id(i));
    hashes.push_back(reply->hash);
  }
  EXPECT_THAT(hashes, ElementsAre(hashes[0], hashes[0], hashes[0]));
  EXPECT_NE(hashes[0], 0U);
}

TEST_P(EtcdClient, AlarmsAreListedAndHintedInStatus) {
  EtcdCluster cluster(options(1));
  Asker ask(cluster.endpoint(0));
  EXPECT_THAT(ask(ask->alarm_list(soon()))->alarms, IsEmpty());
  cluster.raise_alarm(0, "NOSPACE");
  const model::AlarmEntry nospace{cluster.id(0), model::AlarmType::kNospace};
  EXPECT_THAT(ask(ask->alarm_list(soon()))->alarms, ElementsAre(nospace));
  EXPECT_THAT(alarms_from_status(ask(ask->status(soon()))->errors), ElementsAre(nospace));
  const auto put = ask(ask.kv().put({.key = "key", .value = "value"}, soon()));
  ASSERT_FALSE(put);
  EXPECT_THAT(put.error().message, HasSubstr("mvcc: database space exceeded"));
  cluster.disarm_alarms();
  EXPECT_THAT(ask(ask->alarm_list(soon()))->alarms, IsEmpty());
  EXPECT_THAT(ask(ask->status(soon()))->errors, IsEmpty());
}

TEST_P(EtcdClient, WriteProbesLeaveNothingBehind) {
  EtcdCluster cluster(options(3));
  cluster.put("taken", "value");
  Asker ask(cluster.endpoint(0));
  const auto keys = [&] {
    GetOptions all{.range = KeyRange::all(), .count_only = true};
    return ask(ask.kv().get(all, soon()))->count();
  };
  const auto before = *ask(ask->status(soon()));
  const auto keys_before = keys();
  constexpr std::uint64_t kProbes = 20;
  for (std::uint64_t n = 0; n < kProbes; ++n) {
    // Whether the key is there makes no difference.
    const auto put = ask(ask->write_probe(n % 2 == 0 ? "probe" : "taken", soon()));
    ASSERT_TRUE(put) << put.error().message;
    EXPECT_EQ(put->revision, before.revision);
    const auto empty = ask(ask->empty_write(soon()));
    ASSERT_TRUE(empty) << empty.error().message;
    EXPECT_EQ(empty->revision, before.revision);
  }
  const auto after = *ask(ask->status(soon()));
  EXPECT_EQ(after.revision, before.revision);
  EXPECT_EQ(keys(), keys_before);
  EXPECT_EQ(cluster.get("taken"), "value");
  EXPECT_GE(after.raft_applied_index, before.raft_applied_index + 2 * kProbes)
      << "each went through raft";
  for (std::size_t i = 0; i < 3; ++i)
    EXPECT_THAT(cluster.log(i), Not(HasSubstr("failed to apply request")));
}

TEST_P(EtcdClient, OfThoseWhoSawAKeyAlikeOnePutsIt) {
  EtcdCluster cluster(options(1));
  Asker ask(cluster.endpoint(0));
  std::int64_t seen = 0;  // it does not exist
  for (const auto* winner : {"first", "second"}) {
    for (const bool wins : {true, false}) {
      const auto put =
          ask(ask.kv().put_if({.key = "claim", .value = wins ? winner : "loser"}, seen, soon()));
      ASSERT_TRUE(put) << put.error().message;
      EXPECT_EQ(put->succeeded(), wins);
    }
    const auto found = ask(ask.kv().get(one_key("claim"), soon()));
    ASSERT_TRUE(found) << found.error().message;
    ASSERT_THAT(found->kvs(), SizeIs(1));
    EXPECT_EQ(found->kvs(0).value(), winner);
    seen = found->kvs(0).mod_revision();
  }
}

TEST_P(EtcdClient, LearnersRefuseInTheirOwnWords) {
  EtcdCluster cluster(options(1));
  const auto learner = cluster.add_learner();
  Asker ask(cluster.endpoint(learner));
  const auto status = ask(ask->status(soon()));
  ASSERT_TRUE(status) << status.error().message;
  EXPECT_TRUE(status->learner);
  EXPECT_TRUE(ask(ask.kv().get(one_key("key", Consistency::kSerializable), soon())));
  const auto read = ask(ask.kv().get(one_key("key"), soon()));
  ASSERT_FALSE(read);
  EXPECT_TRUE(is_unsupported_for_learner(read.error())) << read.error().message;
  EXPECT_FALSE(is_not_authorised(read.error()));
  const auto alarms = ask(ask->alarm_list(soon()));
  ASSERT_FALSE(alarms);
  EXPECT_TRUE(is_unsupported_for_learner(alarms.error())) << alarms.error().message;
}

TEST_P(EtcdClient, SpeaksTlsAndShowsWhom) {
  const kit::TempDir dir;
  kit::CertificateAuthority authority(dir.path());
  auto made = options(1);
  made.tls = authority.etcd_tls(kit::CertificateAuthority::ClientAuth::kNo);
  EtcdCluster cluster(std::move(made));
  Asker ask(cluster.endpoint(0), {.tls = {.ca_file = authority.ca()}});
  ASSERT_TRUE(ask(ask->status(soon())));
  ASSERT_THAT(ask.link().peer_certificates(), Not(IsEmpty()));
  EXPECT_THAT(ask.link().peer_certificates()[0].names, testing::Contains("127.0.0.1"));

  Asker careless(cluster.endpoint(0), {.tls = {.insecure_skip_verify = true}});
  EXPECT_TRUE(careless(careless->status(soon())));
  Asker wary(cluster.endpoint(0));
  const auto refused = wary(wary->status(soon()));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().cause, Cause::kTls) << refused.error().message;
}

TEST_P(EtcdClient, ShowsItsOwnCertificateWhereAsked) {
  const kit::TempDir dir;
  kit::CertificateAuthority authority(dir.path());
  auto made = options(1);
  made.tls = authority.etcd_tls(kit::CertificateAuthority::ClientAuth::kRequired);
  EtcdCluster cluster(std::move(made));
  const auto files = authority.client("monitor");
  Asker ask(cluster.endpoint(0),
            {.tls = {.ca_file = authority.ca(), .cert_file = files.cert, .key_file = files.key}});
  const auto status = ask(ask->status(soon()));
  EXPECT_TRUE(status) << status.error().message;
  Asker without_certificate(cluster.endpoint(0), {.tls = {.ca_file = authority.ca()}});
  const auto refused = without_certificate(without_certificate->status(soon()));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().cause, Cause::kTls) << refused.error().message;
}

TEST_P(EtcdClient, OneTokenServesManyCallsAndARestartCostsOneMore) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("root-password");
  Asker ask(cluster.endpoint(0), make_token_source(login("root", "root-password")));
  const auto before = calls_handled(cluster.endpoint(0), "Authenticate");
  for (int n = 0; n < 10; ++n) ASSERT_TRUE(ask(ask.kv().get(one_key("key"), soon())));
  EXPECT_EQ(calls_handled(cluster.endpoint(0), "Authenticate") - before, 1);

  // Simple tokens are kept in memory: the restarted member knows those only that its log gives out
  // again, which 3.4 does and 3.5 does not.
  cluster.restart(0);
  const auto again = calls_handled(cluster.endpoint(0), "Authenticate");
  const auto all_at_once = [&]() {
    std::vector<Task<Result<wire::RangeResponse>>> calls;
    for (int n = 0; n < 10; ++n) calls.push_back(ask.kv().get(one_key("key"), soon()));
    return async::when_all(std::move(calls));
  };
  // The first attempt may find the old connection's end.
  kit::eventually([&] { return ask(ask->status(soon())).has_value(); });
  for (const auto& reply : ask(all_at_once()))
    EXPECT_TRUE(reply) << (reply ? "" : reply.error().message);
  const int logins = calls_handled(cluster.endpoint(0), "Authenticate") - again;
  EXPECT_EQ(logins, GetParam().at_least(3, 5) ? 1 : 0);
}

// A token from a raft index that a new cluster has not reached, as after a restore.
std::shared_ptr<TokenSource> token_of_longer_log(const kit::EtcdVersion& version) {
  EtcdCluster old({.version = version, .members = 1});
  Asker ask(old.endpoint(0), make_token_source(login("root", "root-password")));
  for (int n = 0; n < 100; ++n) EXPECT_TRUE(ask(ask.kv().put({.key = "k", .value = "v"}, soon())));
  old.enable_auth("root-password");
  auto tokens = make_token_source(login("root", "root-password"));
  Asker logged_in(old.endpoint(0), tokens);
  EXPECT_TRUE(logged_in(logged_in.kv().get(one_key("key"), soon())));
  return tokens;
}

TEST_P(EtcdClient, ReplacesATokenThatAMemberWaitsFor) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("root-password");
  Asker ask(cluster.endpoint(0), token_of_longer_log(GetParam()));
  const auto read = [&ask] {
    return ask(ask.kv().get(one_key("key"), std::chrono::steady_clock::now() + 1s));
  };
  const auto first = read();
  ASSERT_FALSE(first) << "etcd rejects the token, so this proves nothing";
  EXPECT_EQ(first.error().code, ErrorCode::kDeadlineExceeded) << first.error().message;
  EXPECT_TRUE(kit::eventually([&] { return read().has_value(); }, 30s));
}

TEST_P(EtcdClient, ChecksTheTokenBeforeTheFirstCallOrStreamOfAConnection) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("root-password");
  const auto with_old_token = [&] {
    return ClusterConnectionOptions{.endpoints = {*net::parse_endpoint(cluster.endpoint(0))},
                                    .tokens = token_of_longer_log(GetParam())};
  };
  kit::BlockingClient writer(with_old_token());
  const auto put = writer(Kv(writer.connection()).put({.key = "k", .value = "v"}, soon() + 20s));
  EXPECT_TRUE(put) << put.error().message;

  kit::BlockingClient watcher(with_old_token());
  Watch watch(watcher.connection(), {.range = KeyRange::one("k")});
  const auto created = watcher(async::with_deadline(watch.next(), soon() + 20s));
  ASSERT_TRUE(created && *created);
  EXPECT_TRUE((*created)->created());
}

TEST_P(EtcdClient, KeepsTheTokenIfCallsTimeOutForLackOfAQuorum) {
  EtcdCluster cluster(options(3));
  cluster.enable_auth("root-password");
  const auto tokens = make_token_source(login("root", "root-password"));
  Asker ask(cluster.endpoint(0), tokens);
  ASSERT_TRUE(ask(ask.kv().get(one_key("key"), soon())));
  const auto logins = calls_handled(cluster.endpoint(0), "Authenticate");
  for (const std::size_t member : {1U, 2U}) cluster.kill(member);
  for (int n = 0; n < 2; ++n)
    EXPECT_FALSE(ask(ask.kv().get(one_key("key"), std::chrono::steady_clock::now() + 2s)));
  EXPECT_TRUE(ask(ask.kv().get(one_key("key", Consistency::kSerializable), soon())));
  EXPECT_EQ(calls_handled(cluster.endpoint(0), "Authenticate"), logins);
  EXPECT_FALSE(last_login_error(*tokens));
  const auto token = ask(ask->token("", soon())).value_or("");
  EXPECT_FALSE(ask(ask->token(token, std::chrono::steady_clock::now() + 1s)));
  EXPECT_TRUE(last_login_error(*tokens));
  EXPECT_TRUE(ask(ask.kv().get(one_key("key", Consistency::kSerializable), soon())));
  EXPECT_FALSE(last_login_error(*tokens)) << "a login timed out, but the token still works";
}

TEST_P(EtcdClient, AuthSwitchedOnWhileRunning) {
  EtcdCluster cluster(options(1));
  Asker named(cluster.endpoint(0), make_token_source(login("root", "root-password")));
  Asker nameless(cluster.endpoint(0));
  EXPECT_TRUE(named(named.kv().get(one_key("key"), soon())));
  EXPECT_EQ(calls_handled(cluster.endpoint(0), "Authenticate"), 0) << "none was needed";
  cluster.enable_auth("root-password");
  const auto read = named(named.kv().get(one_key("key"), soon()));
  EXPECT_TRUE(read) << read.error().message;
  const auto refused = nameless(nameless.kv().get(one_key("key"), soon()));
  ASSERT_FALSE(refused);
  EXPECT_TRUE(is_not_authorised(refused.error())) << refused.error().message;
  EXPECT_EQ(refused.error().cause, Cause::kNone);

  cluster.etcdctl({"auth", "disable"});
  EXPECT_TRUE(named(named.kv().get(one_key("key"), soon())));
  EXPECT_TRUE(nameless(nameless.kv().get(one_key("key"), soon())));
}

TEST_P(EtcdClient, CallsAsTheConfiguredUserInsteadOfTheOneInTheCertificate) {
  const kit::TempDir dir;
  kit::CertificateAuthority authority(dir.path());
  auto made = options(1);
  made.tls = authority.etcd_tls(kit::CertificateAuthority::ClientAuth::kRequired);
  EtcdCluster cluster(std::move(made));
  cluster.enable_auth("root-password", {{"reader", "r", "read"}});
  const auto may_hash = [&](const char* in_certificate, Credentials configured) {
    const auto files = authority.client(in_certificate);
    Asker ask(cluster.endpoint(0),
              {.tls = {.ca_file = authority.ca(), .cert_file = files.cert, .key_file = files.key},
               .tokens = make_token_source(std::move(configured))});
    return ask(ask->hash_kv(0, soon())).has_value();
  };
  EXPECT_TRUE(may_hash("no-such-user", login("root", "root-password")));
  EXPECT_FALSE(may_hash("root", login("reader", "r")));
}

TEST_P(EtcdClient, LogsInWhereTheNameInTheCertificateIsNotAUser) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("root-password");
  Loop loop;
  const auto member = cluster.endpoint(0);
  const PythonPeer proxy(
      loop, "picky_proxy.py",
      {member.substr(member.find("//") + 2), "Status=UNKNOWN_USER", "HashKV=UNKNOWN_USER"});
  const auto address = fmt::format("127.0.0.1:{}", proxy.port("grpc"));
  Asker for_status(address, make_token_source(login("root", "root-password")));
  EXPECT_TRUE(for_status(for_status->status(soon())));
  Asker for_hash(address, make_token_source(login("root", "root-password")));
  EXPECT_TRUE(for_hash(for_hash->hash_kv(0, soon())));
  Asker wrong(address, make_token_source(login("root", "not-that")));
  const auto refused = wrong(wrong->status(soon()));
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("logging in as root"));
}

TEST_P(EtcdClient, AWrongPasswordIsTriedOnceAndNotAgainForAWhile) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("root-password");
  const auto tokens = make_token_source(login("root", "not-that"));
  Asker ask(cluster.endpoint(0), tokens);
  const auto before = calls_handled(cluster.endpoint(0), "Authenticate");
  const auto began = std::chrono::steady_clock::now();
  while (std::chrono::steady_clock::now() - began < 3s) {
    const auto read = ask(ask.kv().get(one_key("key"), soon()));
    ASSERT_FALSE(read);
    EXPECT_TRUE(is_not_authorised(read.error())) << read.error().message;
  }
  EXPECT_EQ(calls_handled(cluster.endpoint(0), "Authenticate") - before, 1);
  const auto why = ask.on_loop([&] { return last_login_error(*tokens); });
  ASSERT_TRUE(why);
  EXPECT_THAT(why->message, HasSubstr("logging in as root"));
  EXPECT_THAT(why->message, Not(HasSubstr("not-that")));
}

// --- permissions

struct Expected {
  const char* user;
  const char* password;
  Permission::Answer read;
  Permission::Answer hash;
};

std::map<std::string, Permission> ask_permissions(const EtcdCluster& cluster,
                                                  const LoginToCheck& login) {
  Asker ask(cluster.endpoint(0), login.tokens);
  std::map<std::string, Permission> out;
  for (auto& permission : ask(check_permissions(ask.client(), login, soon())))
    out.emplace(permission.rpc, permission);
  return out;
}

// Runs what a remedy advises: "etcdctl --user=root role add x && ...". The cluster adds the login.
void follow(EtcdCluster& cluster, const std::string& remedy) {
  std::istringstream words(remedy);
  std::vector<std::string> command;
  const auto run = [&] {
    if (!command.empty()) cluster.etcdctl(std::exchange(command, {}));
  };
  for (std::string word; words >> word;) {
    if (word == "&&") {
      run();
    } else if ((word != "etcdctl" && word != "--user=root") || !command.empty()) {
      command.push_back(word);
    }
  }
  run();
}

// Who may ask a member for its status, its alarms and the members, if authentication is on.
enum class Callers { kWithoutLogin, kAnyUser, kRoot };

Callers callers_of(const std::string& rpc, const kit::EtcdVersion& etcd) {
  // By minor version: the patch releases from which root is needed, and from which any user will
  // do.
  using Changes = std::map<int, std::pair<int, int>>;
  constexpr int kNever = 1000;
  const Changes changes = rpc == "Maintenance.Status"
                              ? Changes{{4, {42, kNever}}, {5, {28, 32}}, {6, {0, 12}}}
                              : Changes{{4, {42, 43}}, {5, {28, 29}}, {6, {9, 10}}};
  if (!changes.contains(etcd.minor)) return Callers::kAnyUser;
  const auto [root_from, any_user_from] = changes.at(etcd.minor);
  const int patch = std::stoi(etcd.version.substr(etcd.version.find('.', 2) + 1));
  if (patch >= any_user_from) return Callers::kAnyUser;
  return patch >= root_from ? Callers::kRoot : Callers::kWithoutLogin;
}

// `user` is empty without a successful login.
Permission::Answer answer_for(std::string_view user, Callers callers) {
  const bool allowed = callers == Callers::kWithoutLogin || user == "root" ||
                       (callers == Callers::kAnyUser && !user.empty());
  return allowed ? Permission::Answer::kAllowed : Permission::Answer::kDenied;
}

TEST_P(EtcdClient, PermissionsByUser) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("root-password", {{"no-rights", "n", ""}, {"reader", "r", "read"}});
  const Expected cases[] = {
      {"", "", Permission::Answer::kDenied, Permission::Answer::kDenied},
      {"no-rights", "n", Permission::Answer::kDenied, Permission::Answer::kDenied},
      {"reader", "r", Permission::Answer::kAllowed, Permission::Answer::kDenied},
      {"root", "root-password", Permission::Answer::kAllowed, Permission::Answer::kAllowed},
  };
  for (const auto& [user, password, read, hash] : cases) {
    SCOPED_TRACE(user);
    const bool named = *user != '\0';
    const LoginToCheck login_used{user, named ? make_token_source(login(user, password)) : nullptr};
    const auto asked = ask_permissions(cluster, login_used);
    ASSERT_THAT(asked, SizeIs(6));
    for (const char* rpc : {"Maintenance.Status", "Cluster.MemberList", "Maintenance.Alarm"})
      EXPECT_EQ(asked.at(rpc).answer, answer_for(user, callers_of(rpc, GetParam()))) << rpc;
    EXPECT_EQ(asked.at("KV.Range (linearizable)").answer, read);
    EXPECT_EQ(asked.at("KV.Range (serializable)").answer, read);
    EXPECT_EQ(asked.at("Maintenance.HashKV").answer, hash);
    for (const auto& [rpc, permission] : asked) {
      const bool allowed = permission.answer == Permission::Answer::kAllowed;
      EXPECT_EQ(permission.remedy.empty(), allowed) << rpc << ": " << permission.remedy;
      EXPECT_EQ(permission.message.empty(), allowed) << rpc << ": " << permission.message;
    }
  }
}

TEST_P(EtcdClient, ALoginOnlyNeedsWhatItIsUsedFor) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("root-password", {{"no-rights", "n", ""}});
  const LoginToCheck hash_only{"no-rights", make_token_source(login("no-rights", "n")), false,
                               true};
  for (const auto& [rpc, permission] : ask_permissions(cluster, hash_only)) {
    SCOPED_TRACE(rpc);
    const bool hash = rpc == "Maintenance.HashKV";
    EXPECT_EQ(permission.needed, hash);
    EXPECT_EQ(permission.remedy.empty(), !hash);
  }
}

TEST_P(EtcdClient, AWrongPasswordIsNotARoleThatIsMissing) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("root-password", {{"reader", "r", "read"}});
  const LoginToCheck wrong{"reader", make_token_source(login("reader", "wrong"))};
  const auto asked = ask_permissions(cluster, wrong);
  const auto& read = asked.at("KV.Range (linearizable)");
  EXPECT_EQ(read.answer, Permission::Answer::kDenied);
  EXPECT_THAT(read.message, HasSubstr("logging in as reader"));
  EXPECT_THAT(read.remedy, HasSubstr("--user=root user passwd reader"));
  const auto& status = asked.at("Maintenance.Status");
  EXPECT_EQ(status.answer, answer_for("", callers_of("Maintenance.Status", GetParam())));
  if (status.answer == Permission::Answer::kDenied) {
    EXPECT_THAT(status.remedy, HasSubstr("--user=root user passwd reader"));
  }
}

TEST_P(EtcdClient, ARemedyFollowedHelps) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("root-password", {{"no-rights", "n", ""}});
  const LoginToCheck without_rights{"no-rights", make_token_source(login("no-rights", "n")), true,
                                    false};
  const auto denied = ask_permissions(cluster, without_rights).at("KV.Range (linearizable)");
  ASSERT_EQ(denied.answer, Permission::Answer::kDenied);
  follow(cluster, denied.remedy);
  for (const auto& [rpc, now] : ask_permissions(cluster, without_rights)) {
    EXPECT_TRUE(!now.needed || now.answer == Permission::Answer::kAllowed)
        << rpc << ": " << now.message;
  }
}

GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(EtcdClient);
INSTANTIATE_TEST_SUITE_P(Versions, EtcdClient, testing::ValuesIn(kit::etcd_versions()),
                         kit::version_name);

}  // namespace
}  // namespace etcdmon::etcd
