#include "api/access/local_token.hpp"

#include <filesystem>

#include <gtest/gtest.h>

#include "auth/api_token.hpp"
#include "os/paths.hpp"
#include "os/testing/folder.hpp"

namespace etcdmon::api {
namespace {

TEST(LocalToken, IsOnlyForTheAddressOfItsServer) {
  const struct {
    const char* host;
    const char* address;
    const char* url;
    bool is_for_localhost;
  } table[] = {{"0.0.0.0", "0.0.0.0:7", "http://127.0.0.1:7", true},
               {"", "[::]:7", "http://127.0.0.1:7", true},
               {"::", "[::]:7", "http://[::1]:7", true},
               {"localhost", "127.0.0.1:7", "http://127.0.0.1:7", true},
               {"monitor", "10.0.0.5:7", "http://10.0.0.5:7", false}};
  for (const auto& [host, address, url, is_for_localhost] : table) {
    SCOPED_TRACE(host);
    ApiSettings settings;
    settings.host = host;
    settings.port = 0;
    const auto local = describe_server({}, settings, address);
    settings.port = 7;
    EXPECT_EQ(local.url, url);
    EXPECT_TRUE(local.is_for(configured_url(settings)));
    EXPECT_EQ(local.is_for("http://localhost:7"), is_for_localhost);
    for (const auto* const other : {"http://127.0.0.2:7", "http://127.0.0.1:70", "http://other:7"})
      EXPECT_FALSE(local.is_for(other)) << other;
  }
}

TEST(LocalToken, HasTheSamePlacesInAShellAndInCron) {
  const auto files = [](const config::Environment& environment) {
    std::vector<os::Path> paths;
    for (const auto& place : token_places(7, environment)) paths.push_back(place.file);
    return paths;
  };
  EXPECT_EQ(files({{os::kHomeVariable, "/h"}}),
            files({{os::kHomeVariable, "/h"}, {"XDG_STATE_HOME", "/x"}}));
}

class LocalTokenFileTest : public os::InFolder {
 protected:
  const std::vector<TokenPlace> places_{{TokenPlace::Kind::kService, folder_ / "run" / "7.json"},
                                        {TokenPlace::Kind::kHome, folder_ / "a" / "b" / "7.json"}};
  const LocalToken content_{.token = auth::make_api_token(), .url = "http://127.0.0.1:7"};
  LocalTokenFile file_;
};

TEST_F(LocalTokenFileTest, LeavesNothingBehind) {
  ASSERT_TRUE(file_.write(content_, places_));
  EXPECT_FALSE(file_.is_of_service());
  EXPECT_EQ(read_local_token(places_).value().token.reveal(), content_.token.reveal());
  file_.remove();
  EXPECT_EQ(entries(), 0);
}

TEST_F(LocalTokenFileTest, OnlyTheServiceSharesItWithItsGroup) {
  if (os::kPlatform == os::Platform::kWindows) GTEST_SKIP() << "Windows has no modes";
  const auto mode = [](const TokenPlace& place) {
    return static_cast<int>(std::filesystem::status(place.file).permissions());
  };
  ASSERT_TRUE(file_.write(content_, places_));
  EXPECT_EQ(mode(places_[1]), 0600);
  std::filesystem::create_directory(folder_ / "run");
  ASSERT_TRUE(file_.write(content_, places_));
  EXPECT_TRUE(file_.is_of_service());
  EXPECT_EQ(mode(places_[0]), 0640);
}

TEST_F(LocalTokenFileTest, KeepsTheFileOfAnotherMonitor) {
  ASSERT_TRUE(file_.write(content_, places_));
  ASSERT_TRUE(LocalTokenFile().write({.token = auth::make_api_token(), .url = "b"}, places_));
  file_.remove();
  EXPECT_EQ(read_local_token(places_).value().url, "b");
}

}  // namespace
}  // namespace etcdmon::api
