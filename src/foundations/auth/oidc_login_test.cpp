#include "auth/oidc_login.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "auth/detail/openssl.hpp"
#include "base/base64.hpp"
#include "base/digest.hpp"

namespace etcdmon::auth {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

const OidcLogin::Client kClient{
    .id = "monitor", .scope = "openid groups", .redirect_uri = "https://m.example/auth/callback"};

TEST(OidcLogin, ComesBackWithItsCookie) {
  const auto login = OidcLogin::begin(2, "/dashboard?a=1");
  const auto back = OidcLogin::from_cookie(login.cookie());
  ASSERT_TRUE(back);
  EXPECT_EQ(back->issuer(), 2U);
  EXPECT_EQ(back->next(), "/dashboard?a=1");
  EXPECT_EQ(back->state(), login.state());
  EXPECT_EQ(back->nonce(), login.nonce());
  EXPECT_EQ(back->verifier(), login.verifier());
  EXPECT_NE(login.state(), login.nonce());
  EXPECT_NE(login.state(), OidcLogin::begin(2, "/").state());
  EXPECT_THAT(login.cookie(), Not(HasSubstr(login.verifier())));
}

TEST(OidcLogin, TakesNoOtherCookies) {
  const auto cookie = OidcLogin::begin(0, "/").cookie();
  const auto seed = cookie.substr(0, cookie.find('.'));
  for (const auto& bad :
       {std::string(), std::string("."), std::string(".."), seed, seed + ".0", seed + ".x.Lw",
        seed + ".-1.Lw", seed + "A.0.Lw", seed + ".0." + encode_base64("//elsewhere")})
    EXPECT_FALSE(OidcLogin::from_cookie(bad)) << bad;
}

TEST(OidcLogin, AsksByTheBook) {
  const auto login = OidcLogin::begin(0, "/");
  const auto url = login.authorization_url("https://issuer/auth", kClient);
  EXPECT_THAT(
      url, AllOf(StartsWith("https://issuer/auth?response_type=code&client_id=monitor&"),
                 HasSubstr("&redirect_uri=https%3A%2F%2Fm.example%2Fauth%2Fcallback&"),
                 HasSubstr("&scope=openid%20groups&"), HasSubstr("&state=" + login.state() + "&"),
                 HasSubstr("&nonce=" + login.nonce() + "&"),
                 HasSubstr("&code_challenge=" + encode_base64(sha256(login.verifier()))),
                 HasSubstr("&code_challenge_method=S256"), Not(HasSubstr(login.verifier()))));
  EXPECT_THAT(login.authorization_url("https://issuer/auth?tenant=1", kClient),
              StartsWith("https://issuer/auth?tenant=1&response_type=code&"));
  EXPECT_EQ(login.token_request("a b", kClient),
            "grant_type=authorization_code&code=a%20b&"
            "redirect_uri=https%3A%2F%2Fm.example%2Fauth%2Fcallback&code_verifier=" +
                login.verifier() + "&client_id=monitor");
  auto with_secret = kClient;
  with_secret.has_secret = true;
  EXPECT_THAT(login.token_request("a b", with_secret), Not(HasSubstr("client_id")));
  EXPECT_EQ(OidcLogin::usual_scope({"openid", "email"}), "openid profile email");
  EXPECT_EQ(OidcLogin::usual_scope({"groups"}), "openid profile email groups");
}

TEST(OidcLogin, ReadsTheIssuersAnswer) {
  const auto tokens = parse_token_answer(R"({"id_token":"a.b.c","access_token":"x"})");
  ASSERT_TRUE(tokens);
  EXPECT_EQ(tokens->id_token, "a.b.c");
  EXPECT_EQ(tokens->access_token.reveal(), "x");
  const std::pair<const char*, const char*> table[] = {
      {"", "not a JSON object"},
      {R"({"access_token":"x"})", "did not return an id_token"},
      {R"({"error":"invalid_grant"})", "the issuer reports invalid_grant"},
      {R"({"error":"invalid_grant","error_description":"gone"})", "invalid_grant: gone"},
  };
  for (const auto& [body, expected] : table)
    EXPECT_THAT(parse_token_answer(body).error().message, HasSubstr(expected));
}

TEST(OidcLogin, RedirectsOnlyToPathsOfThisServer) {
  for (const char* path : {"/", "/a/b?c=d#e"}) EXPECT_TRUE(is_local_path(path)) << path;
  for (const char* path : {"", "a", "//a", "/\\a", "https://a", "/a\nb", "/a b", "/\ta", "/a\\b"})
    EXPECT_FALSE(is_local_path(path)) << path;
  EXPECT_EQ(OidcLogin::begin(0, "https://elsewhere").next(), "/");
}

}  // namespace
}  // namespace etcdmon::auth
