#include "etcdmon/client/requests.hpp"

#include <gtest/gtest.h>

#include "client/messages.hpp"
#include "etcd/kv.hpp"
#include "etcdmon/client.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::client {
namespace {

// Programs contain the layout of these types. After a change, increase SOVERSION in CMakeLists.txt.
// The sums are those of libstdc++: the strings of libc++ are smaller.
constexpr bool kIsOtherLibrary = sizeof(std::string) != 32;
template <class... T>
constexpr std::size_t kSizes = (sizeof(T) + ...);
static_assert(kIsOtherLibrary ||
              kSizes<Config, Client, Watch, Lease, Lock, OpenWatch, OpenLease, AcquireLock, Event,
                     Error, Result<KeyValue>, Result<void>> == 920);
static_assert(
    kIsOtherLibrary ||
    kSizes<KeyValue, KeyRange, Get, List, Page, Put, PutResponse, Delete, DeleteResponse, Compare,
           Txn, TxnResponse, OperationResponse, Swap, SwapResponse, GrantLease, RevokeLease, Member,
           MemberList, MemberAdd, MemberRemove, MemberPromote, Status, MemberStatus, Health,
           EndpointHealth, Compact, Defragment, SaveSnapshot, SavedSnapshot> == 1'770);
static_assert(
    kIsOtherLibrary ||
    kSizes<SortedList, LeaseTimeToLive, LeaseTime, GetLeader, Alarm, AlarmList, DisarmAlarms> ==
        210);

TEST(ClientRequests, AnEmptyPrefixIsNotAllKeys) {
  EXPECT_EQ(KeyRange::prefix("").key, "");
  EXPECT_EQ(KeyRange::prefix("/a/").end, "/a0");
  EXPECT_TRUE(to_range(KeyRange::all()).is_all());
}

TEST(ClientRequests, UnchangedMeansStillMissingIfTheKeyWasMissing) {
  Txn txn;
  txn.conditions = {Compare::unchanged({.key = "missing"}),
                    Compare::unchanged({.key = "deleted", .mod_revision = 7}),
                    Compare::unchanged({.key = "present", .mod_revision = 8, .version = 1}),
                    Compare::exists("any")};
  const auto message = to_message(std::move(txn));
  for (const int missing : {0, 1}) {
    EXPECT_EQ(message.compare(missing).target(), wire::Compare::VERSION);
    EXPECT_EQ(message.compare(missing).result(), wire::Compare::EQUAL);
    EXPECT_EQ(message.compare(missing).version(), 0);
  }
  EXPECT_EQ(message.compare(2).target(), wire::Compare::MOD);
  EXPECT_EQ(message.compare(2).mod_revision(), 8);
  EXPECT_EQ(message.compare(3).result(), wire::Compare::GREATER);
}

}  // namespace
}  // namespace etcdmon::client
