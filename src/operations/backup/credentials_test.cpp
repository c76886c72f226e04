#include "backup/credentials.hpp"

#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/credential_request.hpp"
#include "os/paths.hpp"

// Nothing here sends a request: the addresses are compared only.
namespace etcdmon::backup {
namespace {

using testing::HasSubstr;
using Texts = std::map<std::string, std::string>;
using Kind = CredentialService::Kind;

constexpr auto kFile = R"(# keys
[default]
aws_access_key_id = D
aws_secret_access_key = ds
[backups]
aws_access_key_id=B
aws_secret_access_key=bs
aws_session_token=bt
)";

CredentialPlaces places(const Texts& variables, const Texts& files = {}) {
  return {.variable =
              [variables](const char* name) {
                const auto found = variables.find(name);
                return found == variables.end() ? std::string() : found->second;
              },
          .file = [files](const std::string& path) -> std::optional<std::string> {
            const auto found = files.find(path);
            return found == files.end() ? std::nullopt : std::optional(found->second);
          }};
}

Credentials keys(std::string access, std::string secret, std::string token = {}) {
  return {.access_key = std::move(access),
          .secret_key = Secret(std::move(secret)),
          .session_token = Secret(std::move(token))};
}

BucketSettings of_profile(std::string profile = {}) {
  BucketSettings settings;
  settings.bucket = "b";
  settings.profile = std::move(profile);
  return settings;
}

struct CredentialCase {
  const char* name;
  BucketSettings settings;
  Texts variables;
  Texts files;
  CredentialSource found;
  friend std::ostream& operator<<(std::ostream& os, const CredentialCase& c) {
    return os << c.name;
  }
};

class FindCredentials : public testing::TestWithParam<CredentialCase> {};

TEST_P(FindCredentials, TakesTheFirstPlace) {
  const auto& c = GetParam();
  const auto found = find_credentials(c.settings, places(c.variables, c.files));
  ASSERT_TRUE(found) << found.error().message;
  EXPECT_EQ(*found, c.found);
}

const BucketSettings kWithKeys = [] {
  auto settings = of_profile();
  settings.access_key = "O";
  settings.secret_key = Secret("os");
  settings.session_token = Secret("ot");
  return settings;
}();
const BucketSettings kOnInstance = [] {
  auto settings = of_profile();
  settings.instance_credentials = true;
  return settings;
}();
const Texts kVariables{{"AWS_ACCESS_KEY_ID", "E"},
                       {"AWS_SECRET_ACCESS_KEY", "es"},
                       {"AWS_SESSION_TOKEN", "et"},
                       {os::kHomeVariable, "/h"}};
const Texts kWebIdentity{{"AWS_WEB_IDENTITY_TOKEN_FILE", "/token"},
                         {"AWS_ROLE_ARN", "arn:aws-cn:iam::1:role/backups"},
                         {os::kHomeVariable, "/h"}};
const Texts kContainer{{"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/v2/credentials/1"},
                       {"AWS_CONTAINER_AUTHORIZATION_TOKEN", "secret"}};
const Texts kFiles{{"/h/.aws/credentials", kFile}};

INSTANTIATE_TEST_SUITE_P(
    Table, FindCredentials,
    testing::Values(
        CredentialCase{"Settings", kWithKeys, kVariables, kFiles, keys("O", "os", "ot")},
        CredentialCase{"Variables", of_profile(), kVariables, kFiles, keys("E", "es", "et")},
        CredentialCase{"ProfileOfTheSettings", of_profile("backups"), kVariables, kFiles,
                       keys("B", "bs", "bt")},
        CredentialCase{
            "DefaultProfile", of_profile(), {{os::kHomeVariable, "/h"}}, kFiles, keys("D", "ds")},
        CredentialCase{"ChosenProfileAndFile",
                       of_profile(),
                       {{"AWS_PROFILE", "backups"}, {"AWS_SHARED_CREDENTIALS_FILE", "/keys"}},
                       {{"/keys", kFile}},
                       keys("B", "bs", "bt")},
        CredentialCase{"ProfileInTheConfigFile",
                       of_profile("p"),
                       {{"AWS_CONFIG_FILE", "/config"}},
                       {{"/config",
                         "[profile p]\naws_access_key_id = P\n"
                         "aws_secret_access_key = ps\n"}},
                       keys("P", "ps")},
        CredentialCase{"WebIdentity", of_profile(), kWebIdentity, kFiles,
                       CredentialService{.kind = Kind::kWebIdentity,
                                         .url = "https://sts.us-east-1.amazonaws.com",
                                         .role = "arn:aws-cn:iam::1:role/backups",
                                         .session_name = "etcd-monitor",
                                         .token_file = "/token"}},
        CredentialCase{"Container",
                       of_profile(),
                       kContainer,
                       {},
                       CredentialService{.kind = Kind::kContainer,
                                         .url = "http://169.254.170.2/v2/credentials/1",
                                         .token = Secret("secret")}},
        CredentialCase{"InstanceOnlyIfItIsTurnedOn",
                       kOnInstance,
                       {{"AWS_ACCESS_KEY_ID", "E"},
                        {"AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1/"}},
                       kFiles,
                       CredentialService{.kind = Kind::kInstance, .url = "http://127.0.0.1:1"}}),
    testing::PrintToStringParamName());

TEST(FindCredentialsErrors, SayWhatIsMissing) {
  const struct {
    BucketSettings settings;
    Texts variables;
    const char* error;
  } table[] = {
      {of_profile(), {}, "no credentials for the bucket: set `backup.s3.access_key`"},
      {of_profile("typo"), {{os::kHomeVariable, "/h"}}, "\"typo\" has no aws_access_key_id"},
      {of_profile(),
       {{"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://example.com/"}},
       "http://example.com/ is neither https nor an address of this machine"},
  };
  for (const auto& [settings, variables, error] : table) {
    const auto found = find_credentials(settings, places(variables, kFiles));
    ASSERT_FALSE(found) << error;
    EXPECT_THAT(found.error().message, HasSubstr(error));
  }
}

TEST(CredentialAnswers, AreParsed) {
  const auto json = parse_json_credentials(
      R"({"Code":"Success","AccessKeyId":"A","SecretAccessKey":"s","Token":"t",)"
      R"("Expiration":"2026-12-22T12:00:00Z"})");
  ASSERT_TRUE(json);
  auto expected = keys("A", "s", "t");
  expected.expires =
      WallTime(std::chrono::sys_days(std::chrono::year(2026) / 12 / 22) + std::chrono::hours(12));
  EXPECT_EQ(*json, expected);
  const auto xml = parse_role_credentials(
      "<AssumeRoleWithWebIdentityResult><Credentials><SessionToken>t</SessionToken>"
      "<SecretAccessKey>s</SecretAccessKey><Expiration>2026-12-22T12:00:00Z</Expiration>"
      "<AccessKeyId>A</AccessKeyId></Credentials></AssumeRoleWithWebIdentityResult>");
  ASSERT_TRUE(xml);
  EXPECT_EQ(*xml, expected);
  const auto refused = parse_json_credentials(R"({"code":"x","Message":"no role"})");
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("no role"));
  EXPECT_FALSE(parse_role_credentials("<html>"));
}

}  // namespace
}  // namespace etcdmon::backup
