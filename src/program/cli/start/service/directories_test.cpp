#include "cli/start/service/directories.hpp"

#include <filesystem>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "os/temporary_file.hpp"

namespace etcdmon::cli::service {
namespace {

using testing::ElementsAre;

std::string settings_for(const std::string& directory, const std::string& scratch = {},
                         const std::string& target = {}) {
  app::Settings settings;
  settings.backup.directory = directory;
  settings.backup.scratch_directory = scratch;
  auto directories = writable_directories(settings);
  for (auto& each : directories) each.target = target;
  return directory_settings(directories, "/dev/a /root ext4\nnas:/ /root/nas nfs\n")
      .value_or("refused");
}

TEST(ServiceDirectories, AreWritableWithoutBeingNeededForTheStart) {
  const auto after = [](const std::string& units) {
    return "# Waits up to 10 s for the disks of the backups.\nExecStartPre=-+/bin/sh -c 'timeout "
           "10 systemctl start \"$$@\" 2>/dev/null' sh " +
           units + "\n";
  };
  const auto state = after(
      R"(var-lib-etcd\\x2dmonitor-b.mount var-lib-etcd\\x2dmonitor.mount var-lib.mount var.mount)");
  const std::pair<std::string, std::string> table[] = {
      {settings_for(""), ""},
      {settings_for("relative", "/var/tmp/scratch"), ""},
      {settings_for("/mnt/etcd-a b/"),
       "ProtectSystem=full\n" + after(R"(mnt-etcd\\x2da\\x20b.mount mnt.mount)")},
      {settings_for("/b", "/scratch"), "ProtectSystem=full\n" + after("b.mount scratch.mount")},
      {settings_for("/var/lib/etcd-monitor/b"), state},
      {settings_for("/var/lib/etcd-monitor/b", "", "/mnt/b"), "ProtectSystem=full\n" + state},
      {settings_for("/etc/b"), "ReadWritePaths=\"-/etc/b\"\n" + after("etc-b.mount etc.mount")},
      {settings_for("/root/b"),
       "ProtectHome=tmpfs\nBindPaths=\"-/root/b\"\n" + after("root-b.mount root.mount")},
      {settings_for("/tmp/b"), "BindPaths=\"-/tmp/b\"\n" + after("tmp-b.mount tmp.mount")},
      {settings_for("/root/nas/b"), "refused"},
      {settings_for("/"), "refused"},
      {settings_for("/a\nUser=root"), "refused"},
      {settings_for("/a\" \"/etc"), "refused"},
      {settings_for("/tmp/a:/etc"), "refused"}};
  for (const auto& [written, expected] : table) EXPECT_EQ(written, expected);
}

TEST(ServiceDirectories, KeepTheirOwnerIfOthersUseThem) {
  const auto root = os::create_unique_directory(testing::TempDir() + "backups").value();
  const WritableDirectory backups{.path = (root / "new" / "backups").string(), .folders = {"prod"}};
  const auto folder = backups.path + "/prod";
  EXPECT_THAT(create_writable(backups).value(), ElementsAre(folder, backups.path));
  EXPECT_TRUE(std::filesystem::is_directory(folder));
  std::filesystem::create_directory(backups.path + "/lost+found");
  EXPECT_THAT(create_writable(backups).value(), ElementsAre(folder, backups.path));
  std::filesystem::create_directory(backups.path + "/postgres");
  EXPECT_THAT(create_writable(backups).value(), ElementsAre(folder));
  std::filesystem::create_directory(folder + "/member");
  EXPECT_EQ(create_writable(backups).error().code, ErrorCode::kInvalidArgument) << "etcd's data";
  std::filesystem::create_directory(folder + "/changes");
  EXPECT_THAT(create_writable(backups).value(), ElementsAre(folder));
  std::filesystem::remove_all(root);
}

TEST(ServiceDirectories, AnOldStateIsMovedUnlessADiskHoldsIt) {
  struct Row {
    const char* mounts;
    const char* fstab;
    bool is_mounted;
  };
  const Row table[] = {{"/dev/a / ext4 rw 0 0\n/dev/b /var/lib ext4 rw 0 0\n", "", false},
                       {"/dev/b /var/lib/private/etcd-monitor ext4 rw 0 0\n", "", true},
                       {"/dev/b /var/lib/private ext4 rw 0 0\n", "", true},
                       {"/dev/b /var/lib/private/etcd-monitor/backups ext4 rw 0 0\n", "", false},
                       {"", "/dev/b\t/var/lib/private/etcd-monitor/backups ext4\n", true},
                       {"", "#/dev/b /var/lib/private/etcd-monitor/backups ext4\n", false}};
  for (const auto& [mounts, fstab, is_mounted] : table)
    EXPECT_EQ(is_old_state_mounted(mounts, fstab), is_mounted) << mounts << fstab;
}

}  // namespace
}  // namespace etcdmon::cli::service
