#include "net/endpoint.hpp"

#include <ostream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::net {
namespace {

struct GoodEndpoint {
  const char* name;
  const char* text;
  Endpoint want;
  const char* url;
  friend std::ostream& operator<<(std::ostream& os, const GoodEndpoint& c) { return os << c.name; }
};

class ParseEndpoint : public testing::TestWithParam<GoodEndpoint> {};

TEST_P(ParseEndpoint, Accepts) {
  const auto endpoint = parse_endpoint(GetParam().text);
  ASSERT_TRUE(endpoint) << endpoint.error().message;
  EXPECT_EQ(*endpoint, GetParam().want);
  EXPECT_EQ(endpoint->url(), GetParam().url);
}

INSTANTIATE_TEST_SUITE_P(
    Table, ParseEndpoint,
    testing::Values(
        GoodEndpoint{"HostAndPort",
                     "etcd-1.example:2381",
                     {false, "etcd-1.example", 2381, false},
                     "http://etcd-1.example:2381"},
        GoodEndpoint{
            "HostAlone", "localhost", {false, "localhost", 2379, false}, "http://localhost:2379"},
        GoodEndpoint{"Http",
                     "http://10.0.0.1:2379",
                     {false, "10.0.0.1", 2379, true},
                     "http://10.0.0.1:2379"},
        GoodEndpoint{
            "Https", "https://etcd:2379/", {true, "etcd", 2379, true}, "https://etcd:2379"},
        GoodEndpoint{"Ipv6", "https://[::1]:2379", {true, "::1", 2379, true}, "https://[::1]:2379"},
        GoodEndpoint{"Ipv6WithoutPort",
                     "[fe80::1%eth0]",
                     {false, "fe80::1%eth0", 2379, false},
                     "http://[fe80::1%eth0]:2379"},
        GoodEndpoint{
            "PortOnly", ":2379", {false, "127.0.0.1", 2379, false}, "http://127.0.0.1:2379"},
        GoodEndpoint{"UrlWithPortOnly",
                     "https://:2379",
                     {true, "127.0.0.1", 2379, true},
                     "https://127.0.0.1:2379"},
        GoodEndpoint{"Ipv4InBrackets",
                     "https://[127.0.0.1]:2379",
                     {true, "127.0.0.1", 2379, true},
                     "https://127.0.0.1:2379"},
        GoodEndpoint{
            "NameInBrackets", "[etcd]:2379", {false, "etcd", 2379, false}, "http://etcd:2379"},
        GoodEndpoint{"Spaces", " etcd:2379\r\n", {false, "etcd", 2379, false}, "http://etcd:2379"},
        GoodEndpoint{
            "Quotes", "\"http://etcd:2379\"", {false, "etcd", 2379, true}, "http://etcd:2379"},
        GoodEndpoint{"SchemeInCapitals",
                     "HTTPS://etcd:2379",
                     {true, "etcd", 2379, true},
                     "https://etcd:2379"},
        GoodEndpoint{
            "Underscore", "etcd_1:65535", {false, "etcd_1", 65535, false}, "http://etcd_1:65535"}),
    testing::PrintToStringParamName());

struct BadEndpoint {
  const char* name;
  const char* text;
  const char* why;
  friend std::ostream& operator<<(std::ostream& os, const BadEndpoint& c) { return os << c.name; }
};

class RefuseEndpoint : public testing::TestWithParam<BadEndpoint> {};

TEST_P(RefuseEndpoint, SaysWhy) {
  const auto endpoint = parse_endpoint(GetParam().text);
  ASSERT_FALSE(endpoint);
  EXPECT_EQ(endpoint.error().code, ErrorCode::kInvalidArgument);
  EXPECT_THAT(endpoint.error().message, testing::HasSubstr(GetParam().why));
  EXPECT_THAT(endpoint.error().message, testing::HasSubstr("use host:port"));
}

INSTANTIATE_TEST_SUITE_P(
    Table, RefuseEndpoint,
    testing::Values(BadEndpoint{"Empty", "", "the host is missing"},
                    BadEndpoint{"Colon", ":", "the host is missing"},
                    BadEndpoint{"PortZero", "etcd:0", "\"0\" is not a valid port"},
                    BadEndpoint{"PortTooLarge", "etcd:65536", "\"65536\" is not a valid port"},
                    BadEndpoint{"PortEmpty", "etcd:", "\"\" is not a valid port"},
                    BadEndpoint{"PortSigned", "etcd:+1", "\"+1\" is not a valid port"},
                    BadEndpoint{"PortWithTail", "etcd:2379x", "\"2379x\" is not a valid port"},
                    BadEndpoint{"Path", "http://etcd:2379/metrics", "it has a path"},
                    BadEndpoint{"Query", "http://etcd:2379?x", "it has a path"},
                    BadEndpoint{"Scheme", "unix:///run/etcd", "Unix sockets are not supported"},
                    BadEndpoint{"Ipv6WithoutBrackets", "::1:2379", "it has several colons"},
                    BadEndpoint{"BracketOpen", "[::1:2379", "a bracket is not closed"},
                    BadEndpoint{"BracketsOnly", "[]:2379", "no valid host in brackets"},
                    BadEndpoint{"BracketWithSpace", "[et cd]:2379", "no valid host in brackets"},
                    BadEndpoint{"AfterBracket", "[::1]2379", "after ] comes :port"},
                    BadEndpoint{"Space", "et cd:2379", "no valid host name"},
                    BadEndpoint{"Newline", "etcd\n:2379", "no valid host name"},
                    BadEndpoint{"Comma", "a:2379,b:2379", "several colons"}),
    testing::PrintToStringParamName());

TEST(Endpoint, NeverRepeatsAPassword) {
  const auto endpoint = parse_endpoint("http://root:hunter2@etcd:2379");
  ASSERT_FALSE(endpoint);
  EXPECT_THAT(endpoint.error().message, testing::Not(testing::HasSubstr("hunter2")));
}

TEST(Endpoint, IsLoopbackWhereOnlyThisMachineReachesIt) {
  for (const char* host : {"127.0.0.1", "127.1.2.3", "::1", "[::1]", "localhost"})
    EXPECT_TRUE(is_loopback(host)) << host;
  for (const char* host : {"", "0.0.0.0", "::", "10.0.0.1", "monitor.example.com"})
    EXPECT_FALSE(is_loopback(host)) << host;
}

}  // namespace
}  // namespace etcdmon::net
