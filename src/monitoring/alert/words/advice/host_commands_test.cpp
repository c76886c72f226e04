#include "alert/words/advice/host_commands.hpp"

#include <array>
#include <vector>

#include <gtest/gtest.h>

namespace etcdmon::alert {
namespace {

TEST(ShellWord, QuotesWhatAShellWouldInterpret) {
  EXPECT_EQ(shell_word("https://10.0.0.1:2379"), "https://10.0.0.1:2379");
  EXPECT_EQ(shell_word("http://[::1]:2379"), "'http://[::1]:2379'");
  EXPECT_EQ(shell_word("a; reboot"), "'a; reboot'");
  EXPECT_EQ(shell_word("it's"), "'it'\\''s'");
  EXPECT_EQ(shell_word("a\nreboot"), "'a reboot'");
  EXPECT_EQ(shell_word(""), "''");
}

TEST(AddressOf, SplitsHostAndPort) {
  for (const auto& [url, host, port] :
       std::vector<std::array<const char*, 3>>{{"https://10.0.0.1:2379", "10.0.0.1", "2379"},
                                               {"http://[fd00::1]:2380/", "fd00::1", "2380"},
                                               {"etcd.example.com", "etcd.example.com", ""}}) {
    EXPECT_EQ(address_of(url).host, host);
    EXPECT_EQ(address_of(url).port, port);
  }
}

}  // namespace
}  // namespace etcdmon::alert
