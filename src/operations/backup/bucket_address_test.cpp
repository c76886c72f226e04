#include "backup/bucket_address.hpp"

#include <map>

#include <gtest/gtest.h>

namespace etcdmon::backup {
namespace {

struct AddressCase {
  const char* name;
  BucketSettings settings;
  std::string url;
  std::string region;
  std::map<std::string, std::string> variables{};
  friend std::ostream& operator<<(std::ostream& os, const AddressCase& c) { return os << c.name; }
};

BucketSettings bucket(std::string name, std::string endpoint = {}, std::string region = {},
                      AddressingStyle style = AddressingStyle::kAuto) {
  BucketSettings settings;
  settings.bucket = std::move(name);
  settings.endpoint = std::move(endpoint);
  settings.region = std::move(region);
  settings.addressing_style = style;
  return settings;
}

class BucketAddresses : public testing::TestWithParam<AddressCase> {};

TEST_P(BucketAddresses, HaveAUrlAndARegion) {
  auto variables = GetParam().variables;
  const auto variable = [&variables](const char* name) { return variables[name]; };
  const auto address = address_of(GetParam().settings, {.variable = variable, .file = {}});
  EXPECT_EQ(address.url, GetParam().url);
  EXPECT_EQ(address.region, GetParam().region);
}

INSTANTIATE_TEST_SUITE_P(
    Table, BucketAddresses,
    testing::Values(
        AddressCase{"Aws", bucket("b"), "https://b.s3.us-east-1.amazonaws.com", "us-east-1"},
        AddressCase{"AwsRegion", bucket("b", "", "eu-west-1"),
                    "https://b.s3.eu-west-1.amazonaws.com", "eu-west-1"},
        AddressCase{"AwsChina", bucket("b", "", "cn-north-1"),
                    "https://b.s3.cn-north-1.amazonaws.com.cn", "cn-north-1"},
        AddressCase{"AwsChinaEndpoint", bucket("b", "https://s3.cn-northwest-1.amazonaws.com.cn"),
                    "https://b.s3.cn-northwest-1.amazonaws.com.cn", "cn-northwest-1"},
        AddressCase{"DotsDoNotMatchTheCertificate", bucket("a.b", "", "eu-west-1"),
                    "https://s3.eu-west-1.amazonaws.com/a.b", "eu-west-1"},
        AddressCase{"CapitalLetters", bucket("Old", ""), "https://s3.us-east-1.amazonaws.com/Old",
                    "us-east-1"},
        AddressCase{"RegionOfTheEndpoint", bucket("b", "https://s3.eu-central-1.amazonaws.com/"),
                    "https://b.s3.eu-central-1.amazonaws.com", "eu-central-1"},
        AddressCase{"DualStack", bucket("b", "https://s3.dualstack.us-gov-west-1.amazonaws.com"),
                    "https://b.s3.dualstack.us-gov-west-1.amazonaws.com", "us-gov-west-1"},
        AddressCase{"OldRegionalName", bucket("b", "https://s3-eu-west-1.amazonaws.com"),
                    "https://b.s3-eu-west-1.amazonaws.com", "eu-west-1"},
        AddressCase{"WithoutRegion", bucket("b", "https://s3.amazonaws.com"),
                    "https://b.s3.amazonaws.com", "us-east-1"},
        AddressCase{"VpcEndpoint",
                    bucket("b", "https://bucket.vpce-1a2b.s3.eu-west-1.vpce.amazonaws.com"),
                    "https://bucket.vpce-1a2b.s3.eu-west-1.vpce.amazonaws.com/b", "eu-west-1"},
        AddressCase{"Backblaze", bucket("b", "https://s3.us-west-004.backblazeb2.com"),
                    "https://s3.us-west-004.backblazeb2.com/b", "us-west-004"},
        AddressCase{"Scaleway", bucket("b", "https://s3.fr-par.scw.cloud"),
                    "https://s3.fr-par.scw.cloud/b", "fr-par"},
        AddressCase{"RegionOfTheSettings", bucket("b", "https://s3.fr-par.scw.cloud", "nl-ams"),
                    "https://s3.fr-par.scw.cloud/b", "nl-ams"},
        AddressCase{"OwnServer", bucket("b", "https://s3.eu-west-1.example.com:9000"),
                    "https://s3.eu-west-1.example.com:9000/b", "us-east-1"},
        AddressCase{"VirtualHost",
                    bucket("b", "http://s3.example.com:9000", "", AddressingStyle::kVirtual),
                    "http://b.s3.example.com:9000", "us-east-1"},
        AddressCase{"Variable",
                    bucket("b"),
                    "https://b.s3.eu-west-1.amazonaws.com",
                    "eu-west-1",
                    {{"AWS_REGION", "eu-west-1"}, {"AWS_DEFAULT_REGION", "eu-west-2"}}},
        AddressCase{"DefaultVariable",
                    bucket("b", "http://s3.example.com"),
                    "http://s3.example.com/b",
                    "garage",
                    {{"AWS_DEFAULT_REGION", "garage"}}},
        AddressCase{"SettingsBeforeVariable",
                    bucket("b", "", "eu-west-2"),
                    "https://b.s3.eu-west-2.amazonaws.com",
                    "eu-west-2",
                    {{"AWS_REGION", "eu-west-1"}}},
        AddressCase{"EndpointBeforeVariable",
                    bucket("b", "https://s3.fr-par.scw.cloud"),
                    "https://s3.fr-par.scw.cloud/b",
                    "fr-par",
                    {{"AWS_REGION", "eu-west-1"}}},
        AddressCase{"GlobalEndpointBeforeVariable",
                    bucket("b", "https://s3.amazonaws.com"),
                    "https://b.s3.amazonaws.com",
                    "us-east-1",
                    {{"AWS_REGION", "eu-west-1"}}},
        AddressCase{"Path", bucket("b", "", "", AddressingStyle::kPath),
                    "https://s3.us-east-1.amazonaws.com/b", "us-east-1"}),
    testing::PrintToStringParamName());

}  // namespace
}  // namespace etcdmon::backup
