#include "backup/signature.hpp"

#include <chrono>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::backup {
namespace {

// The examples of "Signature Calculations for the Authorization Header" in S3's API reference.
constexpr WallTime kExampleTime{std::chrono::sys_days(std::chrono::year(2013) / 5 / 24)};

std::string signed_header(net::HttpRequest request, std::string_view name, std::string token = {}) {
  const Credentials example{.access_key = "KEY",
                            .secret_key = Secret("wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"),
                            .session_token = Secret(std::move(token))};
  sign_request(request, example, "us-east-1", kExampleTime);
  for (const auto& [known, value] : request.headers)
    if (known == name) return value.reveal();
  return {};
}

TEST(Signature, EqualsTheExamplesOfAws) {
  const std::string bucket = "https://examplebucket.s3.amazonaws.com";
  EXPECT_EQ(signed_header({.method = "GET",
                           .url = Secret(bucket + "/test.txt"),
                           .headers = {{"Range", Secret("bytes=0-9")}}},
                          "Authorization"),
            "AWS4-HMAC-SHA256 Credential=KEY/20130524/us-east-1/s3/aws4_request, "
            "SignedHeaders=host;range;x-amz-content-sha256;x-amz-date, "
            "Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
  EXPECT_THAT(
      signed_header({.method = "GET", .url = Secret(bucket + "/?max-keys=2&prefix=J")},
                    "Authorization"),
      testing::EndsWith("34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"));
}

TEST(Signature, CoversThePortUnlessItIsTheDefault) {
  const struct {
    const char* url;
    const char* host;
  } table[] = {{"http://minio:9000/b/k", "minio:9000"},
               {"https://minio:443/b/?prefix=a", "minio"},
               {"http://minio:443/b/", "minio:443"},
               {"http://[::1]:80/b/", "[::1]"}};
  for (const auto& [url, host] : table)
    EXPECT_EQ(signed_header({.url = Secret(url)}, "Host"), host);
}

TEST(Signature, CoversTheSessionToken) {
  EXPECT_THAT(signed_header({.url = Secret("http://s3/b/")}, "Authorization", "token"),
              testing::HasSubstr(";x-amz-security-token,"));
}

}  // namespace
}  // namespace etcdmon::backup
