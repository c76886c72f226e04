#include "api/http/dashboard.hpp"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::api {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

net::Request request_for(std::string path, std::vector<net::HttpField> headers = {}) {
  net::Request request;
  request.method = "GET";
  request.path = std::move(path);
  request.headers = std::move(headers);
  return request;
}

std::string header_of(const net::Response& response, std::string_view name) {
  for (const auto& field : response.headers) {
    if (field.name == name) return field.value;
  }
  return "none";
}

TEST(Dashboard, EveryAddressBelowUiIsThePage) {
  for (const auto* path : {"/ui/", "/ui/c/prod/members/1f", "/ui/alerts/<script>"}) {
    const auto response = dashboard_response(request_for(path));
    ASSERT_TRUE(response) << path;
    EXPECT_EQ(response->status, 200);
    EXPECT_THAT(response->body, StartsWith("<!doctype html>")) << path;
    EXPECT_EQ(header_of(*response, "Cache-Control"), "no-cache");
  }
}

TEST(Dashboard, ThePageLoadsFilesThatBrowsersKeep) {
  const auto page = dashboard_response(request_for("/ui/"))->body;
  ASSERT_GE(dashboard_files().size(), 3U);
  for (const auto& file : dashboard_files().subspan(1)) {
    EXPECT_THAT(page, HasSubstr("\".." + std::string(file.path) + '"'));
    const auto plain = dashboard_response(request_for(std::string(file.path)));
    const auto packed =
        dashboard_response(request_for(std::string(file.path), {{"Accept-Encoding", "gzip, br"}}));
    EXPECT_EQ(plain->body.size(), file.size);
    EXPECT_EQ(header_of(*plain, "Content-Encoding"), "none");
    EXPECT_EQ(packed->body, file.gzip);
    EXPECT_EQ(header_of(*packed, "Content-Encoding"), "gzip");
    EXPECT_THAT(header_of(*packed, "Cache-Control"), HasSubstr("immutable"));
  }
}

// A reverse proxy may serve the monitor below a path that the monitor does not know.
TEST(Dashboard, LinksAreRelativeToTheRequestedPage) {
  const struct {
    const char* target;
    const char* root;
  } table[] = {{"/ui/", ".."},
               {"/ui/alerts?next=/a/b", ".."},
               {"/ui/c/prod", "../.."},
               {"/ui/c/prod/", "../../.."},
               {"/ui/alerts/a%2Fb", "../.."}};
  for (const auto& [target, root] : table) {
    auto request = request_for("");
    request.target = target;
    ASSERT_TRUE(net::parse_target(target, request.path, request.query));
    const auto page = dashboard_response(request)->body;
    EXPECT_THAT(page, HasSubstr(std::string("\"") + root + "/ui/assets/")) << target;
    EXPECT_THAT(page, testing::Not(HasSubstr("=\"/"))) << target;
  }
  EXPECT_EQ(header_of(*dashboard_response(request_for("/ui")), "Location"), "./ui/");
}

TEST(Dashboard, OtherPagesCanUseItsStylesheet) {
  const auto response = dashboard_response(request_for(std::string(dashboard_stylesheet())));
  ASSERT_TRUE(response);
  EXPECT_THAT(response->content_type, StartsWith("text/css"));
}

TEST(Dashboard, AnUnchangedPageIsNotSentAgain) {
  const auto etag = std::string(dashboard_files().front().etag);
  const auto response = dashboard_response(request_for("/ui/", {{"If-None-Match", "W/" + etag}}));
  EXPECT_EQ(response->status, 304);
  EXPECT_TRUE(response->body.empty());
}

TEST(Dashboard, OnlyBrowsersAreSentThere) {
  const auto browser = dashboard_response(request_for("/", {{"Accept", "text/html,*/*;q=0.8"}}));
  ASSERT_TRUE(browser);
  EXPECT_EQ(browser->status, 303);
  EXPECT_EQ(header_of(*browser, "Location"), "./ui/");
  EXPECT_FALSE(dashboard_response(request_for("/", {{"Accept", "*/*"}})));
  EXPECT_FALSE(dashboard_response(request_for("/api/v1/clusters", {{"Accept", "text/html"}})));
  EXPECT_FALSE(dashboard_response(request_for("/uix")));
}

TEST(Dashboard, BrowsersGetTheManualAsPagesAndOtherClientsAsText) {
  const struct {
    const char* path;
    const char* accept;
    int status;
    const char* begins;
  } table[] = {{"/docs/runbooks/QuorumLost.md", "text/html", 200, "<!doctype html>"},
               {"/docs/runbooks/QuorumLost", "text/html", 200, "<!doctype html>"},
               {"/docs/QUICKSTART.md", "text/html", 200, "<!doctype html>"},
               {"/docs/nothing.md", "text/html", 404, "<!doctype html>"},
               {"/docs/runbooks/Nothing.md", "text/html", 404, "<!doctype html>"},
               {"/docs/QUICKSTART.md", "*/*", 200, "# "},
               {"/docs/QUICKSTART", "*/*", 200, "# "},
               {"/docs/../LICENSE", "*/*", 404, "{"}};
  for (const auto& [path, accept, status, begins] : table) {
    SCOPED_TRACE(std::string(path) + " as " + accept);
    const auto response = dashboard_response(request_for(path, {{"Accept", accept}}));
    ASSERT_TRUE(response);
    EXPECT_EQ(response->status, status);
    EXPECT_THAT(response->body, StartsWith(begins));
    if (status != 200) continue;
    EXPECT_EQ(header_of(*response, "Cache-Control"), "no-cache");
    EXPECT_THAT(header_of(*response, "Vary"), StartsWith("Accept,"));
  }
}

TEST(Dashboard, PicturesOfTheManualStayPictures) {
  int pictures = 0;
  for (const auto& file : manual_files()) {
    if (file.content_type != "image/png") continue;
    const auto request = request_for(std::string(file.path), {{"Accept", "text/html"}});
    EXPECT_EQ(dashboard_response(request)->body.substr(1, 3), "PNG");
    ++pictures;
  }
  EXPECT_GT(pictures, 0);
}

TEST(Dashboard, AFolderOfTheManualLeadsToItsContents) {
  EXPECT_EQ(header_of(*dashboard_response(request_for("/docs/runbooks")), "Location"),
            "../docs/runbooks/README.md");
}

TEST(Dashboard, OnlyGenericRunbooksNeedNoActiveMonitor) {
  auto request = request_for("/docs/runbooks/QuorumLost.md");
  EXPECT_FALSE(dashboard_response(request));
  ASSERT_TRUE(net::parse_target(request.path + "?generic=true", request.path, request.query));
  EXPECT_THAT(dashboard_response(request)->body, StartsWith("# QuorumLost"));
}

TEST(Dashboard, RefusesWhatItDoesNotHave) {
  EXPECT_EQ(dashboard_response(request_for("/ui/assets/main-0.js"))->status, 404);
  auto post = request_for("/ui/");
  post.method = "POST";
  EXPECT_EQ(dashboard_response(post)->status, 405);
}

}  // namespace
}  // namespace etcdmon::api
