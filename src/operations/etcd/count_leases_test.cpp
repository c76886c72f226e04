#include "etcd/count_leases.hpp"

#include <gtest/gtest.h>

#include "wire/lease.pb.h"

namespace etcdmon::etcd {
namespace {

TEST(CountLeases, CountsTheEntriesOfACompleteAnswer) {
  for (const int count : {0, 1, 70}) {
    wire::LeaseLeasesResponse response;
    response.mutable_header()->set_member_id(7);
    for (int i = 0; i < count; ++i) response.add_leases()->set_id(std::int64_t{i} << 56U);
    auto bytes = response.SerializeAsString();
    const auto counted = count_leases_in(bytes);
    ASSERT_TRUE(counted);
    EXPECT_EQ(counted->member, MemberId{7});
    EXPECT_EQ(counted->leases, count);
    EXPECT_FALSE(count_leases_in(bytes + '\0'));
    bytes.pop_back();
    EXPECT_FALSE(count_leases_in(bytes));
  }
}

}  // namespace
}  // namespace etcdmon::etcd
