// The test replaces the functions of mDNSResponder's client, so it also runs on Linux.
#include "os/macos/dns_service.hpp"

#include <deque>
#include <string>
#include <string_view>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "os/socket.hpp"

namespace etcdmon::os::macos {

namespace {

struct ServiceReply {
  std::string_view data;
  std::uint32_t flags = kAdded;
  std::uint16_t type = kTypeSrv;
  std::int32_t error = 0;
};

struct FakeQuery {
  RecordHandler handler;
  void* context;
  Waker readable{};
};

std::deque<ServiceReply> service_replies;

std::string describe_srv(const SrvAnswer& answer) {
  if (!answer) return answer.error();
  std::string text;
  for (const auto& one : *answer)
    text += fmt::format("{} {} {}:{};", one.priority, one.weight, one.host, one.port);
  return text;
}

}  // namespace

std::int32_t DNSServiceQueryRecord(void** query, std::uint32_t, std::uint32_t, const char*,
                                   std::uint16_t, std::uint16_t, RecordHandler handler,
                                   void* context) {
  auto* const fake = new FakeQuery{handler, context};
  if (!service_replies.empty()) fake->readable.wake();
  *query = fake;
  return 0;
}

int DNSServiceRefSockFD(void* query) {
  return static_cast<FakeQuery*>(query)->readable.handle();
}

std::int32_t DNSServiceProcessResult(void* query) {
  if (service_replies.empty()) return -1;
  const auto& fake = *static_cast<FakeQuery*>(query);
  const auto [data, flags, type, error] = service_replies.front();
  service_replies.pop_front();
  fake.handler(query, flags, 0, error, "", type, kClassInternet,
               static_cast<std::uint16_t>(data.size()), data.data(), 0, fake.context);
  return 0;
}

void DNSServiceRefDeallocate(void* query) {
  delete static_cast<FakeQuery*>(query);
}

TEST(DnsService, CollectsTheReplies) {
  using namespace std::string_view_literals;
  constexpr auto kFirst = "\0\1\0\2\x09\x4b\2m1\4test\0"sv;
  constexpr auto kSecond = "\0\0\0\0\0\x50\2m2\0"sv;
  constexpr auto kInvalid = "the response is not a valid DNS message";
  const struct {
    std::deque<ServiceReply> replies;
    const char* expected;
  } table[] = {
      {{{.data = kFirst, .flags = kAdded | kMoreComing}, {.data = kSecond}},
       "1 2 m1.test:2379;0 0 m2:80;"},
      {{{.data = "\5alias\0"sv, .type = 5}, {.data = kSecond}}, "0 0 m2:80;"},
      {{{.data = kFirst, .flags = 0}, {.data = kSecond}}, "0 0 m2:80;"},
      {{{.error = kNoSuchRecord}}, ""},
      {{{.error = -65563}}, "the system's resolver returned error -65563"},
      {{{.data = kFirst, .flags = kAdded | kMoreComing}},
       "the system's resolver returned error -1"},
      {{{.data = kFirst.substr(0, 6)}}, kInvalid},
      {{{.data = kFirst.substr(0, 14)}}, kInvalid},
  };
  for (const auto& [replies, expected] : table) {
    service_replies = replies;
    EXPECT_EQ(describe_srv(query_srv("test", std::chrono::minutes(1))), expected);
  }
}

TEST(DnsService, TimesOut) {
  service_replies.clear();
  EXPECT_EQ(describe_srv(query_srv("test", std::chrono::milliseconds(1))), "the lookup timed out");
}

}  // namespace etcdmon::os::macos
