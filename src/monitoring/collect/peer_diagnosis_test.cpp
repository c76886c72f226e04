#include "collect/peer_diagnosis.hpp"

#include <functional>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using Sign = model::PeerFinding::Sign;

constexpr WallTime kPeersAskedAt{24h * 20'000};

std::string address_of_peer(int member, int port = 2380) {
  return fmt::format("https://10.0.0.{}:{}", member, port);
}

model::MemberEntry peer_entry(int member) {
  return {MemberId{static_cast<std::uint64_t>(member)},
          fmt::format("m{}", member),
          {address_of_peer(member)},
          {},
          false};
}

// m1 is silent. Nothing is known about the cluster, and nothing is wrong with the three members.
PeerRound round_of_new_cluster() {
  PeerRound round;
  round.targets = {
      {.endpoint = address_of_peer(1, 2379), .peer_url = address_of_peer(1), .is_guessed = true}};
  for (int i = 1; i <= 3; ++i) {
    PeerAnswer answer{.url = address_of_peer(i), .failure = PeerFailure::kNone};
    answer.cluster = ClusterId{0xa};
    answer.members = {peer_entry(1), peer_entry(2), peer_entry(3)};
    auto& server = answer.certificate.emplace();
    server.ip_addresses = {fmt::format("10.0.0.{}", i)};
    server.certificate = {"CN=etcd", "CN=ca", server.ip_addresses, kPeersAskedAt - 1h,
                          kPeersAskedAt + 1h};
    server.requests_client_certificate = true;
    round.answers.push_back(std::move(answer));
  }
  return round;
}

void let_others_serve(PeerRound& round) {
  round.is_answering = true;
  round.list.cluster_id = ClusterId{0xa};
  round.list.members = round.answers[1].members;
  round.list.members[1].client_urls = {address_of_peer(2, 2379)};
  round.targets[0] = {.member = MemberId{1}, .peer_url = address_of_peer(1)};
}

void fail_peer(PeerAnswer& answer, PeerFailure failure, bool keeps_certificate = false) {
  answer = {.url = answer.url,
            .failure = failure,
            .certificate = keeps_certificate ? answer.certificate : std::nullopt};
}

struct PeerRow {
  const char* name;
  std::function<void(PeerRound&)> change;
  const char* fault;  // a part of it; empty: there is none
};

TEST(PeerDiagnosis, NamesAFaultOnlyIfTheAnswersShowIt) {
  const auto own = [](PeerRound& round) -> auto& { return *round.answers[0].certificate; };
  const auto other_id = [](PeerRound& round) { round.answers[0].cluster = ClusterId{0xb}; };
  const std::vector<PeerRow> table{
      {"nothing", [](PeerRound&) {}, ""},
      {"token", other_id, "are equal, so their `--initial-cluster-token` differs"},
      {"list",
       [&](PeerRound& round) {
         other_id(round);
         round.answers[0].members[2].peer_urls = {address_of_peer(9)};
       },
       "its member list has https://10.0.0.9:2380 instead of https://10.0.0.3:2380"},
      {"a third member differs", [](PeerRound& round) { round.answers[2].cluster = ClusterId{1}; },
       ""},
      {"state=new",
       [&](PeerRound& round) {
         let_others_serve(round);
         other_id(round);
         round.list.members[0].name.clear();
       },
       "after `member add`, it was started with `--initial-cluster-state=new`"},
      {"restored alone",
       [&](PeerRound& round) {
         let_others_serve(round);
         other_id(round);
         round.list.members[0].client_urls = {address_of_peer(1, 2379)};
       },
       "it has been restored or created anew"},
      {"all were restored",
       [](PeerRound& round) {
         let_others_serve(round);
         round.is_answering = false;
         round.list.cluster_id = ClusterId{0xc};
       },
       ""},
      {"plain HTTP", [](PeerRound& round) { round.answers[0].certificate.reset(); },
       "speaks plain HTTP, but its peer URL begins with https://"},
      {"expired", [&](PeerRound& round) { own(round).certificate.not_after -= 2h; }, "expired on"},
      {"expired, and ours is rejected",
       [&](PeerRound& round) {
         own(round).certificate.not_after -= 2h;
         fail_peer(round.answers[0], PeerFailure::kCertificateRejected, true);
       },
       "expired on"},
      {"the others have expired",
       [](PeerRound& round) {
         for (const auto i : {1U, 2U}) round.answers[i].certificate->certificate.not_after -= 2h;
       },
       "of the members that m1 needs have expired"},
      {"address",
       [&](PeerRound& round) { own(round).certificate.names = own(round).ip_addresses = {"::1"}; },
       "is not valid for 10.0.0.1 (only for ::1)"},
      {"its peer URL is unknown",
       [&](PeerRound& round) {
         own(round).ip_addresses.clear();
         fail_peer(round.answers[0], PeerFailure::kCertificateRejected, true);
       },
       ""},
      {"--peer-auto-tls",
       [](PeerRound& round) {
         for (auto& answer : round.answers)
           answer.certificate = net::ServerCertificate{.certificate = {}, .self_signed = true};
       },
       ""},
      {"clientAuth", [&](PeerRound& round) { own(round).client_auth = false; },
       "lacks the extended key usage clientAuth"},
      {"the others work without clientAuth",
       [](PeerRound& round) {
         let_others_serve(round);
         for (auto& answer : round.answers) answer.certificate->client_auth = false;
       },
       ""},
      {"other CA",
       [](PeerRound& round) {
         for (auto& answer : round.answers) answer.certificate->trusted = true;
         round.answers[0].certificate->trusted = false;
       },
       "is from another CA"},
      {"peers have a CA of their own",
       [](PeerRound& round) {
         for (auto& answer : round.answers) answer.certificate->trusted = false;
       },
       ""}};
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    auto round = round_of_new_cluster();
    row.change(round);
    const auto finding = diagnose_peers(round, kPeersAskedAt).at(0);
    EXPECT_TRUE(finding.waits());
    EXPECT_EQ(finding.fault.empty(), *row.fault == 0) << finding.fault;
    EXPECT_THAT(finding.fault, testing::HasSubstr(row.fault));
    EXPECT_EQ(finding.fix.empty(), finding.fault.empty());
    for (const auto* word : {"delete", "empty", "aside", "state=new"})
      EXPECT_THAT(finding.fix, testing::Not(testing::HasSubstr(word)));
  }
}

TEST(PeerDiagnosis, NamesTheVotersThatAreMissing) {
  auto round = round_of_new_cluster();
  EXPECT_THAT(diagnose_peers(round, kPeersAskedAt)[0].awaited, testing::ElementsAre("m2", "m3"));
  fail_peer(round.answers[2], PeerFailure::kRefused);
  const auto finding = diagnose_peers(round, kPeersAskedAt)[0];
  EXPECT_EQ(finding.name, "m1");
  EXPECT_THAT(finding.awaited, testing::ElementsAre("m3"));
  EXPECT_THAT(finding.evidence, testing::EndsWith("the peer URL of m3 fails: connection refused."));
}

TEST(PeerDiagnosis, DoesNotSayThatAMemberWaitsWithoutProof) {
  const std::pair<std::function<void(PeerAnswer&)>, Sign> table[] = {
      {[](PeerAnswer& answer) { fail_peer(answer, PeerFailure::kRefused); }, Sign::kNone},
      {[](PeerAnswer& answer) { fail_peer(answer, PeerFailure::kNotEtcd, true); }, Sign::kNone},
      {[](PeerAnswer& answer) { fail_peer(answer, PeerFailure::kSilent); }, Sign::kSilent},
      {[](PeerAnswer& answer) { answer.members = {peer_entry(1)}; }, Sign::kNone},
      // The guessed port belongs to another etcd on that host.
      {[](PeerAnswer& answer) { answer.members[0].client_urls = {address_of_peer(1, 4001)}; },
       Sign::kNone}};
  for (const auto& [change, sign] : table) {
    auto round = round_of_new_cluster();
    change(round.answers[0]);
    const auto finding = diagnose_peers(round, kPeersAskedAt)[0];
    EXPECT_EQ(finding.sign, sign) << finding.evidence;
    EXPECT_EQ(finding.fault, "");
  }
}

TEST(PeerDiagnosis, DoesNotSayThatAMemberWaitsIfItHasJustJoined) {
  auto round = round_of_new_cluster();
  let_others_serve(round);
  EXPECT_TRUE(diagnose_peers(round, kPeersAskedAt)[0].waits());
  round.answers[0].members[0].client_urls = {address_of_peer(1, 2379)};
  EXPECT_FALSE(diagnose_peers(round, kPeersAskedAt)[0].waits());
}

TEST(PeerDiagnosis, DoesNotLetAnAnswerRedirectTheLogin) {
  const std::pair<const char*, const char*> table[] = {
      {"https://elsewhere:4001", "https://10.0.0.1:4001"}, {"http://10.0.0.1:2379", ""}};
  for (const auto& [advertised, used] : table) {
    auto round = round_of_new_cluster();
    let_others_serve(round);
    round.answers[0].cluster = ClusterId{0xb};
    round.answers[0].members = {peer_entry(1)};
    round.answers[0].members[0].client_urls = {advertised};
    const auto finding = diagnose_peers(round, kPeersAskedAt)[0];
    EXPECT_EQ(finding.other_cluster, ClusterId{0xb});
    EXPECT_EQ(finding.other_cluster_url, used);
  }
}

TEST(PeerDiagnosis, AsksFewOtherMembersAndOnlyAfterAResponse) {
  auto round = round_of_new_cluster();
  round.answers.resize(1);
  round.answers[0].members[1].peer_urls = {"http://localhost:2380"};
  EXPECT_THAT(further_peer_urls(round), testing::ElementsAre(address_of_peer(3)));
  for (int i = 4; i < 60; ++i) round.answers[0].members.push_back(peer_entry(i));
  EXPECT_EQ(further_peer_urls(round).size(), kMostPeerPorts - 1);
  fail_peer(round.answers[0], PeerFailure::kTimedOut);
  round.list.members = {peer_entry(1), peer_entry(2)};
  EXPECT_THAT(further_peer_urls(round), testing::IsEmpty());
}

model::MemberFacts silent_endpoint(int member) {
  model::MemberFacts facts;
  facts.endpoint = address_of_peer(member, 2379);
  facts.connection.state = model::ConnectionFacts::State::kDown;
  facts.connection.failures = 1;
  facts.connection.last_error = Error{ErrorCode::kDeadlineExceeded, "timed out", Cause::kTimeout};
  facts.path.round_trip = 1ms;
  return facts;
}

TEST(PeerCheck, AsksOnlyWhereAClientPortAcceptsAndStaysSilent) {
  using Facts = model::MemberFacts;
  const std::function<void(Facts&)> harmless[] = {
      [](Facts& facts) { facts.connection.state = model::ConnectionFacts::State::kUp; },
      [](Facts& facts) { facts.connection.last_error->cause = Cause::kRefused; },
      [](Facts& facts) { facts.path.round_trip.reset(); },
      [](Facts& facts) { facts.fallback = true; }};
  for (const auto& change : harmless) {
    auto facts = silent_endpoint(1);
    EXPECT_EQ(find_peer_targets({&facts}).size(), 1U);
    change(facts);
    EXPECT_THAT(find_peer_targets({&facts}), testing::IsEmpty());
  }
}

// The first connection to the third member has missed a pulse, and is still being opened.
model::Observation cluster_with_slow_connection() {
  model::Observation seen;
  for (int i = 1; i <= 3; ++i) {
    auto& facts = seen.members.emplace_back(silent_endpoint(i));
    facts.entry = peer_entry(i);
    facts.connection = {.state = model::ConnectionFacts::State::kUp};
    facts.pulse = model::ProbeOutcome{SteadyTime{}, SteadyTime{2ms}, std::nullopt};
  }
  auto& silent = seen.members.back();
  silent.connection.state = model::ConnectionFacts::State::kConnecting;
  silent.pulse->error = Error{ErrorCode::kDeadlineExceeded, "timed out", Cause::kTimeout};
  silent.missed = 1;
  return seen;
}

TEST(PeerCheck, AsksBeforeTheDialTimeoutOnlyIfTheRestOfTheClusterRespondsQuickly) {
  using Members = std::vector<model::MemberFacts>;
  const struct {
    const char* name;
    void (*change)(Members& members);
    std::size_t targets;
  } table[] = {
      {"the others respond at once", [](Members&) {}, 1},
      {"they refuse the login",
       [](Members& all) { all[0].pulse->error = Error{ErrorCode::kPermissionDenied, "denied"}; },
       1},
      {"one of them is slow", [](Members& all) { all[0].pulse->finished += 300ms; }, 0},
      {"no majority responds", [](Members& all) { all[0].pulse = all[2].pulse; }, 0},
      {"a learner is no voter", [](Members& all) { all[0].entry.learner = true; }, 0},
      {"its pulse is still running", [](Members& all) { all[2].missed = 0; }, 0},
      {"its host is silent", [](Members& all) { all[2].path.round_trip.reset(); }, 0},
      {"it was connected before", [](Members& all) { all[2].connection.last_up.emplace(); }, 0}};
  for (const auto& row : table) {
    auto members = cluster_with_slow_connection().members;
    row.change(members);
    EXPECT_EQ(find_peer_targets({&members[0], &members[1], &members[2]}).size(), row.targets)
        << row.name;
  }
}

TEST(PeerCheck, GivesAMemberThatIsStartingUntilTheDialTimeout) {
  using enum model::PeerFinding::Sign;
  for (const auto sign : {kSilent, kWaiting}) {
    auto seen = cluster_with_slow_connection();
    auto& silent = seen.members[2];
    PeerCheck check;
    ASSERT_TRUE(check.update({&seen.members[0], &seen.members[1], &silent}, SteadyTime{1h}));
    check.set_result({{.member = silent.entry.id,
                       .endpoint = silent.endpoint,
                       .peer_url = address_of_peer(3),
                       .sign = sign}});
    check.describe(seen);
    EXPECT_EQ(seen.awaits_peer_ports, sign == kWaiting);
    EXPECT_EQ(model::peer_finding_at(seen.peer_findings, silent.endpoint) == nullptr,
              sign == kWaiting);
    silent.connection = silent_endpoint(3).connection;
    check.describe(seen);
    EXPECT_FALSE(seen.awaits_peer_ports);
    EXPECT_TRUE(check.update({&seen.members[0], &seen.members[1], &silent}, SteadyTime{1h + 5s}))
        << "it is asked again, with the full timeout";
  }
}

TEST(PeerCheck, AsksOnceForAnUnstartedMemberAndItsEndpoint) {
  const auto endpoint = silent_endpoint(3);
  model::MemberFacts unstarted;
  unstarted.entry = peer_entry(3);
  const PeerTarget both{MemberId{3}, "m3", endpoint.endpoint, address_of_peer(3)};
  EXPECT_EQ(find_peer_targets({&unstarted, &endpoint}), std::vector{both});
}

TEST(PeerCheck, AsksRarelyAndForgetsAMemberThatServes) {
  PeerCheck check;
  model::Observation seen;
  auto& first = seen.members.emplace_back(silent_endpoint(1));
  const auto second = silent_endpoint(2);
  const SteadyTime now{1h};
  const model::PeerFinding finding{.endpoint = first.endpoint, .peer_url = address_of_peer(1)};
  EXPECT_TRUE(check.update({&first}, now));
  EXPECT_FALSE(check.update({&first}, now + 40s)) << "it is still running";
  check.describe(seen);
  EXPECT_TRUE(seen.awaits_peer_ports);
  check.set_result({finding});
  check.describe(seen);
  EXPECT_FALSE(seen.awaits_peer_ports);
  EXPECT_FALSE(check.update({&first}, now + 29s));
  EXPECT_TRUE(check.update({&first}, now + 30s));
  check.set_result({finding});
  EXPECT_FALSE(check.update({&first, &second}, now + 34s));
  EXPECT_TRUE(check.update({&first, &second}, now + 35s));
  first.connection.state = model::ConnectionFacts::State::kUp;
  check.describe(seen);
  EXPECT_EQ(model::peer_finding_at(seen.peer_findings, first.endpoint), nullptr);
}

}  // namespace
}  // namespace etcdmon::collect
