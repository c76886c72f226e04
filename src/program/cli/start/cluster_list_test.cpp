#include "cli/start/cluster_list.hpp"

#include <gmock/gmock.h>

namespace etcdmon::cli {
namespace {

config::Node staging_section() {
  auto endpoints = config::Node::list();
  endpoints.add(config::Node::text_of("s1:2379"));
  auto section = config::Node::map();
  section.set("name", config::Node::text_of("staging"));
  section.set("endpoints", endpoints);
  return section;
}

TEST(ClusterList, GetsAnEntryAndKeepsEverythingElse) {
  const std::string entry = "  - name: staging\n    endpoints:\n      - \"s1:2379\"\n";
  const std::string flow = R"({"name": "staging", "endpoints": ["s1:2379"]})";
  const struct {
    const char* name;
    std::string before;
    std::string after;
  } cases[] = {
      {"comments",
       "# ours\nclusters:  # all\n  - name: a  # first\n# old\n    user: u\n    #tls: {}\n\n"
       "# The API\napi: {port: 1}\n",
       "# ours\nclusters:  # all\n  - name: a  # first\n# old\n    user: u\n    #tls: {}\n" +
           entry + "\n# The API\napi: {port: 1}\n"},
      {"no final newline", "clusters:\n  - name: a", "clusters:\n  - name: a\n" + entry},
      {"dashes without indentation", "---\nclusters:\n- name: a\n- {name: b}\napi: {}\n",
       "---\nclusters:\n- name: a\n- {name: b}\n- name: staging\n  endpoints:\n"
       "    - \"s1:2379\"\napi: {}\n"},
      {"anchors", "clusters:\n  - &a {name: a}\n  - <<: *a\n    name: b\n",
       "clusters:\n  - &a {name: a}\n  - <<: *a\n    name: b\n" + entry},
      {"a file of Windows",
       "\xEF\xBB\xBF"
       "clusters:\r\n  - name: a\r\n",
       "\xEF\xBB\xBF"
       "clusters:\r\n  - name: a\r\n  - name: staging\r\n    endpoints:\r\n"
       "      - \"s1:2379\"\r\n"},
      {"carriage returns", "clusters:\r  - name: a\r",
       "clusters:\r  - name: a\r  - name: staging\r    endpoints:\r      - \"s1:2379\"\r"},
      {"a single section",
       "etcd:  # prod\n  # all three\n  endpoints:\n  - a\n\n  user: u  # etcd\napi: {}\n",
       "clusters:  # prod\n  # all three\n  - endpoints:\n    - a\n\n    user: u  # etcd\n" +
           entry + "api: {}\n"},
      {"brackets", "# [x]\nclusters: [{endpoints: [a], user: ']'}]  # [y]\n",
       "# [x]\nclusters: [{endpoints: [a], user: ']'}, " + flow + "]  # [y]\n"},
      {"a final comma", "clusters: [\n  {name: a},  # first\n  ]\n",
       "clusters: [\n  {name: a},  # first\n  " + flow + "]\n"},
      {"JSON", R"({"clusters": [{"name": "a"}], "api": {}})",
       R"({"clusters": [{"name": "a"}, )" + flow + R"(], "api": {}})"},
  };
  for (const auto& each : cases)
    EXPECT_EQ(with_added_cluster(each.before, staging_section()), each.after) << each.name;
}

TEST(ClusterList, GivesOneEntryAnotherKey) {
  auto login = config::Node::map();
  login.key = "privileged";
  login.set("user", config::Node::text_of("root"));
  const std::string line = R"(privileged: {"user": "root"})";
  const std::string flow = R"(, "privileged": {"user": "root"})";
  const struct {
    std::string before;
    std::optional<std::string> after;
  } cases[] = {
      {"clusters:\n  - name: a  # ours\n  - name: b\n",
       "clusters:\n  - name: a  # ours\n    " + line + "\n  - name: b\n"},
      {"clusters:\r\n- name: b\r\n- name: a\r\n  endpoints:\r\n  - x\r\n  - y",
       "clusters:\r\n- name: b\r\n- name: a\r\n  endpoints:\r\n  - x\r\n  - y\r\n  " + line +
           "\r\n"},
      {"etcd:\n  name: a\n  tls:\n    ca_file: c\n\n# The API\napi: {}\n",
       "etcd:\n  name: a\n  tls:\n    ca_file: c\n  " + line + "\n\n# The API\napi: {}\n"},
      {"clusters: [{name: b}, {name: a, tls: {}}]\n",
       "clusters: [{name: b}, {name: a, tls: {}" + flow + "}]\n"},
      {"clusters:\n  - &a {name: a}\n  - <<: *a\n    name: b\n", std::nullopt},
      {"clusters:\n  - name: b\n", std::nullopt},
  };
  for (const auto& each : cases)
    EXPECT_EQ(with_cluster_setting(each.before, "a", login), each.after) << each.before;
}

TEST(ClusterList, IsNotChangedIfOtherSettingsWouldChange) {
  for (const auto* const text :
       {"", "api: {}\n", "clusters: [", "clusters: 1\n", "etcd: {endpoints: [a]}\n",
        "clusters: &all\n  - name: a\nother: *all\n"})
    EXPECT_EQ(with_added_cluster(text, staging_section()), std::nullopt) << text;
}

TEST(ClusterList, HasTheNamesOfBothForms) {
  using testing::ElementsAre;
  EXPECT_THAT(cluster_names_in("clusters: [{name: a}, {user: u}]"), ElementsAre("a", "default"));
  EXPECT_THAT(cluster_names_in("etcd: {name: a}"), ElementsAre("a"));
  EXPECT_THAT(cluster_names_in("api: {}"), ElementsAre());
  EXPECT_THAT(cluster_names_in("clusters: ["), ElementsAre());
}

}  // namespace
}  // namespace etcdmon::cli
