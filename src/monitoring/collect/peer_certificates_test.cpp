#include "collect/peer_certificates.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

struct PeerPortScene {
  static constexpr const char* kUrl = "https://10.0.0.1:2380";

  PeerPortScene() {
    member.entry.peer_urls = {kUrl};
    member.endpoint = "https://10.0.0.1:2379";
    member.pulse.emplace();
  }

  PeerAnswer shows(Duration left, Duration lifetime = 24h * 365) const {
    PeerAnswer answer{.url = kUrl, .failure = PeerFailure::kCertificateRejected};
    auto& shown = answer.certificate.emplace();
    shown.requests_client_certificate = true;
    shown.certificate.not_after = now.wall + left;
    shown.certificate.not_before = now.wall + left - lifetime;
    return answer;
  }
  int connections_within(Duration time, const PeerAnswer& answer) {
    int count = 0;
    for (const auto end = now.steady + time; now.steady < end;
         now.steady += 1min, now.wall += 1min) {
      if (ports.take_due({&member}, now.steady).empty()) continue;
      ++count;
      ports.add(answer, now);
    }
    return count;
  }
  model::Observation observe() const {
    model::Observation seen;
    seen.members = {member};
    ports.describe(seen);
    return seen;
  }

  model::MemberFacts member;
  PeerCertificates ports;
  Now now{.steady = SteadyTime(1'000h), .wall = WallTime(500'000h)};
};

PeerAnswer closed_peer_port() {
  return {.url = PeerPortScene::kUrl, .failure = PeerFailure::kRefused, .error = "refused"};
}

TEST(PeerCertificates, AreReadAsRarelyAsPossible) {
  const PeerPortScene start;
  const struct {
    const char* name;
    PeerAnswer answer;
    Duration time;
    int connections;
  } table[] = {
      {"valid for long", start.shows(24h * 200), 72h, 3},
      {"being reported", start.shows(24h * 10), 24h, 24},
      {"short-lived, until just before it is reported", start.shows(20h, 24h), 13h + 59min, 1},
      {"short-lived, until it is reported", start.shows(20h, 24h), 14h, 2},
      {"expired", start.shows(-1h), 1h, 12},
      {"the port is closed", closed_peer_port(), 24h, 29},
  };
  for (const auto& row : table)
    EXPECT_EQ(PeerPortScene().connections_within(row.time, row.answer), row.connections)
        << row.name;
}

TEST(PeerCertificates, AreReadAgainAfterARestartOfTheMemberButNotInALoop) {
  PeerPortScene scene;
  const auto answer = scene.shows(24h * 200);
  int connections = 0;
  for (int minute = 0; minute < 60; ++minute) {
    ++scene.member.connection.connects;
    connections += scene.connections_within(1min, answer);
  }
  EXPECT_EQ(connections, 6);
}

TEST(PeerCertificates, AreKnownOrNotChecked) {
  const struct {
    const char* name;
    void (*arrange)(PeerPortScene& scene);
    std::size_t certificates;
    const char* error;
    bool is_awaited;
  } table[] = {
      {"not asked yet", [](PeerPortScene&) {}, 0, "its peer port has not been asked yet", true},
      {"read", [](PeerPortScene& s) { s.connections_within(1min, s.shows(48h)); }, 1, "", false},
      {"closed", [](PeerPortScene& s) { s.connections_within(1min, closed_peer_port()); }, 0,
       "refused", false},
      {"closed after it was read",
       [](PeerPortScene& s) {
         s.connections_within(1min, s.shows(48h));
         EXPECT_GT(s.connections_within(2h, closed_peer_port()), 0);
       },
       1, "", false},
      {"--peer-auto-tls",
       [](PeerPortScene& s) {
         auto answer = s.shows(48h);
         answer.certificate->self_signed = true;
         answer.certificate->requests_client_certificate = false;
         s.connections_within(1min, answer);
       },
       0, "", false},
      {"no TLS",
       [](PeerPortScene& s) {
         s.member.entry.peer_urls = {"http://10.0.0.1:2380"};
         EXPECT_EQ(s.connections_within(1h, closed_peer_port()), 0);
       },
       0, "", false},
      {"its URL would lead to the monitor's host",
       [](PeerPortScene& s) {
         s.member.entry.peer_urls = {"https://localhost:2380"};
         EXPECT_EQ(s.connections_within(1h, closed_peer_port()), 0);
       },
       0, "its peer URL is local to its own host", false},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    PeerPortScene scene;
    row.arrange(scene);
    const auto seen = scene.observe();
    EXPECT_EQ(seen.members[0].certificates.size(), row.certificates);
    EXPECT_EQ(seen.members[0].peer_certificate_error, row.error);
    EXPECT_EQ(seen.awaits_peer_ports, row.is_awaited);
  }
}

}  // namespace
}  // namespace etcdmon::collect
