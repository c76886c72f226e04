#include "cli/status/certificates.hpp"

#include <gmock/gmock.h>

#include "base/rfc3339.hpp"

namespace etcdmon::cli {
namespace {

std::string certificates_text(const CertificateTable& table) {
  return table.text(parse_rfc3339("2027-01-05T00:00:00Z").value(), TimeZone::utc());
}

openapi::Members members_with_certificates(const char* text) {
  return openapi::read<openapi::Members>(nlohmann::json::parse(text));
}

TEST(CertificateTable, HasEachCertificateOnceInTheOrderOfExpiry) {
  CertificateTable table;
  table.add_cluster(members_with_certificates(R"({"cluster": "prod", "members": [
    {"name": "m2", "endpoint": "https://b:2379", "certificates": [
      {"where": "client url", "subject": "CN=b", "issuer": "CN=ca", "not_after": "2027-01-05T05:30:00Z"},
      {"where": "certificate authority", "subject": "CN=ca", "issuer": "CN=ca", "not_after": "2027-03-01T00:00:00Z"}]},
    {"name": "m1", "endpoint": "https://a:2379", "certificates": [
      {"where": "client url", "subject": "CN=a", "issuer": "CN=ca", "not_after": "2027-01-04T00:00:00Z"},
      {"where": "certificate authority", "subject": "CN=ca", "issuer": "CN=ca", "not_after": "2027-03-01T00:00:00Z"}]},
    {"name": "m3", "endpoint": "https://c:2379", "peer_certificate_error": "refused"}]})"));
  table.add_cluster(members_with_certificates(R"({"cluster": "test", "members": [
    {"name": "t1", "endpoint": "http://t:2379", "certificates": [
      {"where": "peer url", "subject": "CN=t", "issuer": "CN=x", "not_before": "2027-01-06T00:00:00Z",
       "not_after": "2027-02-01T00:00:00Z"}]}]})"));
  table.add_api_server(
      std::string("# HELP\netcdmon_api_certificate_expiry_timestamp_seconds 1.8e+09\n"));
  EXPECT_EQ(
      certificates_text(table),
      R"(EXPIRES               REMAINING      CLUSTER  USE                    MEMBERS  SUBJECT  ISSUER
2027-01-04 00:00 UTC  EXPIRED        prod     client url             m1       CN=a     CN=ca
2027-01-05 05:30 UTC  5 h            prod     client url             m2       CN=b     CN=ca
2027-01-15 08:00 UTC  10 days        -        api server             -        -        -
2027-02-01 00:00 UTC  NOT YET VALID  test     peer url               t1       CN=t     CN=x
2027-03-01 00:00 UTC  55 days        prod     certificate authority  m1,m2    CN=ca    CN=ca
Not checked: prod, m3, client url (the monitor has no TLS connection to it).
Not checked: prod, m3, peer url (refused).
)");
  const auto document = table.document();
  EXPECT_EQ(document["certificates"][4]["members"], nlohmann::json::array({"m1", "m2"}));
  EXPECT_TRUE(document["certificates"][2]["subject"].is_null());
  EXPECT_EQ(document["not_checked"][1]["reason"], "refused");
}

TEST(CertificateTable, SaysWhatIsUnknown) {
  CertificateTable table;
  table.add_api_server(std::string("etcdmon_up 1\n"));
  EXPECT_EQ(certificates_text(table), "The monitor has not seen any certificate.\n");
  table.add_cluster(members_with_certificates(R"({"cluster": "prod", "members": []})"));
  table.add_api_server(Error{ErrorCode::kPermissionDenied, "denied"});
  EXPECT_THAT(certificates_text(table),
              testing::EndsWith("Not checked: prod (its members are not known yet).\n"
                                "Not checked: api server (denied).\n"));
}

}  // namespace
}  // namespace etcdmon::cli
