#include "cli/start/open.hpp"

#include <utility>

#include <gtest/gtest.h>

namespace etcdmon::cli {
namespace {

TEST(LoginLink, LeadsToThePageAtTheAddressOfTheBrowser) {
  const std::pair<const char*, const char*> table[] = {
      {"http://127.0.0.1:8080", "http://127.0.0.1:8080/auth/link?code=c"},
      {"https://example.org/etcd/?a=/ui/", "https://example.org/etcd/auth/link?code=c"},
      {"http://ui/ui/", "http://ui/auth/link?code=c&next=%2Fui%2F"},
      {"https://example.org/etcd/ui/alerts?tab=rules",
       "https://example.org/etcd/auth/link?code=c&next=%2Fui%2Falerts%3Ftab%3Drules"},
      {"http://m/docs/guide", "http://m/auth/link?code=c&next=%2Fdocs%2Fguide"},
      {"http://m/ui", "http://m/auth/link?code=c&next=%2Fui"},
      {"http://m/uix/docs#a", "http://m/uix/auth/link?code=c&next=%2Fdocs%23a"},
      {"http://m/etcd/auth/login?next=%2Fui%2Fa", "http://m/etcd/auth/link?code=c&next=%2Fui%2Fa"},
      {"http://m/ui/login?next=%2Fui%2Fa&used", "http://m/auth/link?code=c&next=%2Fui%2Fa"},
      {"http://m/auth/link?code=old", "http://m/auth/link?code=c"},
      {"http://m/auth/logout", "http://m/auth/link?code=c"},
      {"http://m/metrics", "http://m/auth/link?code=c&next=%2Fmetrics"},
      {"javascript:alert(1)", "invalid"},
      {"http://m/\n", "invalid"}};
  for (const auto& [url, link] : table) {
    const auto page = parse_dashboard_page(url);
    EXPECT_EQ(page ? page->login_link("c") : "invalid", link) << url;
  }
}

}  // namespace
}  // namespace etcdmon::cli
