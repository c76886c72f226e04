#include "app/file_check.hpp"

#include <filesystem>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "os/temporary_file.hpp"

namespace etcdmon::app {
namespace {

class MonitorFiles : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove_all(folder_); }

  std::string write(const char* name, const std::string& text) const {
    EXPECT_FALSE(os::write_atomically(folder_ / name, text));
    return (folder_ / name).generic_string();
  }
  LoadRequest request_for(const std::string& text) const {
    return {.arguments = {"--config=" + write("config.yaml", text)}, .environment = {}};
  }

  const std::filesystem::path folder_ =
      os::create_unique_directory(testing::TempDir() + "files").value();
};

TEST_F(MonitorFiles, AnEmptyConfigurationIsRefusedUnlessItIsNotNeeded) {
  for (const char* text : {"", "\n", "# Managed by Ansible\n", "---\n"}) {
    SCOPED_TRACE(text);
    auto request = request_for("api: {port: 1}");
    const FileCheck running(request, load_settings(request));
    write("config.yaml", text);
    EXPECT_THAT(config::to_string(running.load().issues), testing::HasSubstr("the file is empty"));
    EXPECT_TRUE(empty_file_issue(load_settings(request)));

    request.arguments.emplace_back("--endpoints=a:1");
    EXPECT_FALSE(empty_file_issue(load_settings(request)));
    EXPECT_THAT(FileCheck(request, load_settings(request)).load().issues, testing::IsEmpty());
  }
  EXPECT_FALSE(empty_file_issue(load_settings(request_for("{}"))));
}

TEST_F(MonitorFiles, AFileThatWouldFailTheNextStartIsAProblemUntilItIsBack) {
  const auto password = write("password", "secret");
  const auto request =
      request_for("etcd: {endpoints: [a:1], user: a, password_file: '" + password + "'}");
  FileCheck check(request, load_settings(request));
  EXPECT_EQ(check.problems(), "");
  std::filesystem::remove(password);
  EXPECT_THAT(check.problems(), testing::HasSubstr("password_file"));
  EXPECT_THAT(check.problems(), testing::HasSubstr("password_file"));
  write("password", "another");
  EXPECT_EQ(check.problems(), "");
}

TEST_F(MonitorFiles, AFileMayBeLostBeforeTheFirstCheck) {
  const auto password = write("password", "secret");
  const auto request =
      request_for("etcd: {endpoints: [a:1], user: a, password_file: '" + password + "'}");
  FileCheck check(request, load_settings(request));
  std::filesystem::remove(password);
  EXPECT_THAT(check.problems(), testing::HasSubstr("password_file"));
}

TEST_F(MonitorFiles, RulesAreMissingIfTheirFileIsEmptyOrGone) {
  const auto missing = [this](const std::string& name) {
    return load_settings(request_for("alerts: {rule_files: ['" + name + "']}"))
        .missing_rules.size();
  };
  EXPECT_EQ(missing(write("a.yml", "")), 1U);
  EXPECT_EQ(missing((folder_ / "b*.yml").generic_string()), 1U);
  EXPECT_EQ(missing(write("a.yml", "groups: []")), 0U);
}

}  // namespace
}  // namespace etcdmon::app
