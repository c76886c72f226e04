#include "backup/encryption.hpp"

#include <fstream>

#include <gtest/gtest.h>

#include "backup/job.hpp"
#include "os/testing/folder.hpp"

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

using Decryption = os::InFolder;

TEST_F(Decryption, ReportsDamageOnlyIfAgeRejectsTheData) {
  Job job({});
  const auto made = job.wait(async::capture({.argv = {"age-keygen"}}, {}, Deadline::max()));
  if (!made) GTEST_SKIP() << "age is not installed";
  const AgeKey key{(folder_ / "key").string()};
  std::ofstream(key.file) << made->out;
  const auto bytes =
      job.wait(encrypt_bytes({made->out.substr(made->out.find("age1"), 62)}, "secret")).value();
  for (const std::size_t size :
       {std::size_t{0}, std::size_t{40}, bytes.size() - 30, bytes.size() - 1}) {
    EXPECT_EQ(job.wait(decrypt_bytes(key, bytes.substr(0, size))).error().code,
              ErrorCode::kDataLoss)
        << size;
  }
  EXPECT_EQ(job.wait(decrypt_bytes({key.file, true}, bytes)).value(), "secret");
}

TEST(DecryptCommand, NamesTheKeyAndQuotesPaths) {
  EXPECT_EQ(decrypt_command({.recipients = {kAgeKey}}, "/b/it's.age", "/tmp/x"),
            "age --decrypt --identity \"${AGE_KEY_FILE:?set it to the file with the secret key for "
            "age1ql3z7hjy…}\" --output /tmp/x '/b/it'\\''s.age'");
}

}  // namespace
}  // namespace etcdmon::backup
