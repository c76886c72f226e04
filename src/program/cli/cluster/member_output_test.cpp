#include "cli/cluster/member_output.hpp"

#include <gtest/gtest.h>

namespace etcdmon::cli {
namespace {

TEST(AddCommand, IsCompleteAndHasNoPassword) {
  const membership::NewMember in_place{
      .name = "m9", .peer_urls = {"http://10.0.0.1:2380"}, .client_urls = {"http://10.0.0.1:2379"}};
  const struct {
    std::vector<config::FlagValue> flags;
    const char* end;
  } table[] = {
      {{{"endpoints", "etcd2:2379"}}, " --endpoints=etcd2:2379"},
      {{{"config", "my file"}, {"cluster", "prod"}}, " --config='my file' --cluster=prod"},
      {{{"user", "root:secret"}}, " --user=root --password-file=FILE"},
      {{{"user", "root"}, {"password", "secret"}}, " --user=root --password-file=FILE"},
      {{{"user", "root"}, {"password-file", "/root/pw"}}, " --user=root --password-file=/root/pw"},
  };
  for (const auto& [flags, end] : table) {
    EXPECT_EQ(add_command(in_place, flags),
              std::string("etcd-monitor member add m9 --peer-urls=http://10.0.0.1:2380 "
                          "--client-urls=http://10.0.0.1:2379") +
                  end);
  }
}

}  // namespace
}  // namespace etcdmon::cli
