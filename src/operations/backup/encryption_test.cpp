#include "backup/encryption.hpp"

#include <gtest/gtest.h>

namespace etcdmon::backup {
namespace {

constexpr auto kAgeKey = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";

TEST(EncryptionKeys, HaveShortNames) {
  EXPECT_EQ(short_name_of(kAgeKey), "age1ql3z7hjy…");
  EXPECT_EQ(short_name_of("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPx9 ops@example.com"),
            "ops@example.com");
  EXPECT_EQ(short_name_of("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPx9"), "…NTE5AAAAIPx9");
  for (const std::string comment : {"$(reboot)", "Anna's laptop", "ops!1", "a}b"}) {
    EXPECT_EQ(short_name_of("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPx9 " + comment), "…NTE5AAAAIPx9")
        << comment;
  }
}

TEST(DecryptCommand, NamesTheKeyAndQuotesPaths) {
  EXPECT_EQ(decrypt_command({.recipients = {kAgeKey}}, "/b/it's.age", "/tmp/x"),
            "age --decrypt --identity \"${AGE_KEY_FILE:?set it to the file with the secret key for "
            "age1ql3z7hjy…}\" --output /tmp/x '/b/it'\\''s.age'");
}

}  // namespace
}  // namespace etcdmon::backup
