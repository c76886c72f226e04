#include "base/url.hpp"

#include <array>

#include <gtest/gtest.h>

namespace etcdmon {
namespace {

TEST(Url, IsSplitIntoItsParts) {
  using Parts = std::array<std::string_view, 6>;
  for (const auto& [url, expected] : std::initializer_list<std::pair<const char*, Parts>>{
           {"", {}},
           {"m1", {"", "m1", "m1"}},
           {"m1:2379", {"", "m1:2379", "m1", "2379"}},
           {"https://[::1]", {"https", "[::1]", "::1"}},
           {"http://[::1]:80/a?b#c", {"http", "[::1]:80", "::1", "80", "/a", "/a?b#c"}},
           {"https://ann:p@ss@m1?x=@", {"https", "m1", "m1", "", "", "?x=@"}},
           {"{host}:{port}/m", {"", "{host}:{port}", "{host}", "{port}", "/m", "/m"}},
           {"m1/?next=http://m2", {"", "m1", "m1", "", "/", "/?next=http://m2"}}}) {
    const auto parts = split_url(url);
    EXPECT_EQ(
        (Parts{parts.scheme, parts.address, parts.host, parts.port, parts.path, parts.target}),
        expected)
        << url;
  }
}

TEST(Url, GetsASchemeOnlyIfItHasNone) {
  EXPECT_EQ(with_scheme("m1:2379"), "http://m1:2379");
  EXPECT_EQ(with_scheme("m1:2379", "https"), "https://m1:2379");
  EXPECT_EQ(with_scheme("unix://m1"), "unix://m1");
}

}  // namespace
}  // namespace etcdmon
