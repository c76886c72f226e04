#include "etcd/address_book.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::etcd {
namespace {

using testing::ElementsAre;

// Members 1 and 2 on the hosts "a" and "b", which advertise these URLs.
AddressBook book_of(std::vector<std::string> first, std::vector<std::string> second) {
  return AddressBook(
      {{.id = MemberId{1}, .peer_urls = {"http://a:2380"}, .client_urls = std::move(first)},
       {.id = MemberId{2}, .peer_urls = {"http://b:2380"}, .client_urls = std::move(second)}});
}

TEST(AddressBook, KnowsTheKindOfAnAddress) {
  using enum AddressKind;
  constexpr std::uint64_t kOtherCluster = 0;
  const struct {
    const char* name;
    const char* url;
    std::vector<std::uint64_t> answers;
    AddressKind kind;
  } table[] = {
      {"advertised by one", "a:2379", {1}, kExclusive},
      {"its IP address was reused", "a:2379", {1, 2}, kExclusive},
      {"its member has lost its data", "a:2379", {kOtherCluster}, kExclusive},
      {"advertised by both", "https://service:2379", {}, kShared},
      {"a published port", "localhost:12379", {1}, kExclusive},
      {"its member was replaced", "localhost:12379", {9, 1}, kExclusive},
      {"a load balancer", "lb:2379", {1, 2}, kShared},
      {"another etcd on this machine", "localhost:2379", {kOtherCluster}, kForeign},
      {"a restored member", "localhost:12379", {1, kOtherCluster}, kExclusive},
  };
  for (const auto& [name, url, answers, kind] : table) {
    auto book = book_of({"http://a:2379", "http://service:2379"},
                        {"http://b:2379", "http://service:2379", "http://localhost:2379"});
    for (const auto id : answers)
      id == kOtherCluster ? book.add_foreign_answer(url) : book.add_answer(url, MemberId{id});
    EXPECT_EQ(book.kind_of(url), kind) << name;
  }
}

TEST(AddressBook, TriesThePeerHostOfAMemberWithoutAnAddressOfItsOwn) {
  for (const auto* const url : {"https://service:4001", "https://localhost:4001"}) {
    auto book = book_of({url}, {url});
    const auto second = book.members()[1];
    EXPECT_THAT(book.own_addresses(second), ElementsAre("https://b:4001"));
    book.add_answer(url, second.id);
    EXPECT_FALSE(book.has_answered_at_own_address(second));
    book.add_answer("b:4001", second.id);
    EXPECT_TRUE(book.has_answered_at_own_address(second));
  }
}

}  // namespace
}  // namespace etcdmon::etcd
