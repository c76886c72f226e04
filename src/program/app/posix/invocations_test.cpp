// The paths in these commands are those of POSIX.
#include "app/invocations.hpp"

#include <map>
#include <memory>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::app {
namespace {

Result<std::string> read_monitor_file(const std::string& path) {
  const std::map<std::string, std::string> files{
      {"/plain", "clusters: [{name: prod, endpoints: ['a:1']}]"},
      {"/dev/stdin", "clusters: [{name: prod, endpoints: ['a:1']}]"},
      {"no-key", "clusters: [{name: prod, endpoints: ['a:1'], tls: {cert_file: /c}}]"},
      {"/relative", "clusters: [{name: prod, endpoints: ['a:1']}]\nbackup: {directory: b}"},
      {"/root", "clusters: [{name: prod, endpoints: ['a:1'], privileged: {user: admin}}]"},
      {"/api", "clusters: [{name: prod, endpoints: ['a:1']}]\napi: {tls: {cert_file: /c}}"},
      {"/bucket",
       "clusters: [{name: prod, endpoints: ['a:1']}]\n"
       "backup: {s3: {bucket: b, access_key: id}}"},
      {"/two", "clusters: [{name: prod, endpoints: ['a:1']}, {name: b, endpoints: ['b:1']}]"},
      {"/etc/etcd-monitor/config.yaml", "clusters: [{name: prod, endpoints: ['a:1']}]"},
      {"/word", "hunter2"}};
  const auto found = files.find(path);
  if (found == files.end()) return Error{ErrorCode::kNotFound, path};
  return found->second;
}

const std::string kService = "--config=/etc/etcd-monitor/config.yaml";

TEST(PrintedCommands, HaveTheSettingsOfTheMonitorButNoSecret) {
  const struct {
    std::vector<std::string> flags;
    config::Environment variables;
    const char* command;
    std::string expected;
    bool is_container = false;
  } table[] = {
      {{kService}, {}, "check --hosts", "etcd-monitor check --hosts --cluster=prod"},
      {{kService}, {}, "ctl alarm list", "etcd-monitor ctl --cluster=prod alarm list"},
      {{kService}, {}, "ctl alarm disarm", "etcd-monitor ctl " + kService + " alarm disarm"},
      {{kService}, {}, "member remove a", "etcd-monitor member remove a " + kService},
      {{kService}, {}, "check", "exec etcd-monitor check " + kService, true},
      {{kService, "--cacert=/ca"}, {}, "check", "etcd-monitor check " + kService + " --cacert=/ca"},
      {{"--config=/two"}, {}, "ctl defrag", "etcd-monitor ctl --config=/two --cluster=prod defrag"},
      {{"--config=/two"}, {}, "check", "etcd-monitor check --config=/two --cluster=prod"},
      {{"--endpoints=a:1", "--cluster-name=x", "--backup-directory=/b"},
       {},
       "ctl deletions",
       "etcd-monitor ctl --endpoints=a:1 --backup-directory=/b --cluster=x deletions"},
      {{"--config=/plain", "--api-port=9090"},
       {},
       "ctl deletions",
       "etcd-monitor ctl --config=/plain deletions"},
      {{"--config=/plain", "--api-port=9090"},
       {},
       "repair list",
       "etcd-monitor repair list --api-port=9090"},
      {{"--config=/plain"}, {}, "repair list", "etcd-monitor repair list"},
      {{"--config=no-key", "--key=my key"},
       {},
       "ctl deletions",
       "etcd-monitor ctl --config=/srv/no-key --key='/srv/my key' deletions"},
      {{},
       {{"ETCD_MONITOR_CONFIG", "no-key"}, {"ETCD_MONITOR_KEY", "/k"}},
       "backup list",
       "etcd-monitor backup list --config=/srv/no-key --key=/k"},
      {{"--backup-directory=b"},
       {},
       "backup list",
       "etcd-monitor backup list --backup-directory=/srv/b --endpoints=127.0.0.1:2379 "
       "--cluster=default"},
      {{"--endpoints=a:1", "--endpoints=b:1", "--cluster-name=x"},
       {},
       "backup list",
       "etcd-monitor backup list --cluster-name=x --endpoints=a:1,b:1"},
      {{"--config=/plain", "--cluster-name=x"},
       {},
       "ctl deletions",
       "etcd-monitor ctl --config=/plain --endpoints=a:1 deletions"},
      {{"--config=/dev/stdin"}, {}, "ctl deletions", "etcd-monitor ctl --endpoints=a:1 deletions"},
      {{"--config=/relative"},
       {},
       "backup list",
       "cd /srv && etcd-monitor backup list --config=/relative"},
      {{"--config=/plain", "--user=me", "--password-file=/word"},
       {},
       "ctl deletions",
       "etcd-monitor ctl --config=/plain --user=me --password-file=/word deletions"},
      {{"--config=/plain", "--user=me:hunter2"},
       {},
       "ctl deletions",
       "etcd-monitor ctl --config=/plain --user=root deletions"},
      {{"--config=/plain", "--user=me:hunter2"},
       {},
       "backup list",
       "(read -rsp 'ETCD_MONITOR_PASSWORD: ' ETCD_MONITOR_PASSWORD; echo; export "
       "ETCD_MONITOR_PASSWORD\n"
       "etcd-monitor backup list --config=/plain --user=me)"},
      {{"--config=/root"},
       {{"ETCD_MONITOR_PRIVILEGED_PASSWORD_FILE", "/word"}},
       "ctl deletions",
       "export ETCD_MONITOR_PRIVILEGED_PASSWORD_FILE=/word && etcd-monitor ctl --config=/root "
       "deletions"},
      {{"--config=/bucket"},
       {{"ETCD_MONITOR_BACKUP_S3_SECRET_KEY", "hunter2"}},
       "ctl deletions",
       "(read -rsp 'ETCD_MONITOR_BACKUP_S3_SECRET_KEY: ' ETCD_MONITOR_BACKUP_S3_SECRET_KEY; echo; "
       "export "
       "ETCD_MONITOR_BACKUP_S3_SECRET_KEY\netcd-monitor ctl --config=/bucket deletions)"},
      {{"--config=/api", "--api-key=/k", "--api-port=9090"},
       {},
       "backup list",
       "export ETCD_MONITOR_API_KEY=/k && etcd-monitor backup list --config=/api"},
      {{"--config=/plain", "--backup-directory=/b"},
       {{"ETCD_MONITOR_USER", "me"}, {"ETCD_MONITOR_PASSWORD", "hunter2"}},
       "backup list",
       "exec etcd-monitor backup list --config=/plain --backup-directory=/b",
       true},
  };
  for (const auto& row : table) {
    const LoadRequest request{row.flags, row.variables, read_monitor_file};
    const auto loaded = load_settings(request);
    ASSERT_THAT(loaded.issues, testing::IsEmpty()) << config::to_string(loaded.issues);
    const alert::EtcdAccess access{
        .cluster = loaded.settings.clusters.front().name,
        .enter = row.is_container ? "exec " : "",
        .invocations = std::make_shared<const alert::Invocations>(
            invocations_of(request, loaded, {"/srv", row.is_container}))};
    EXPECT_EQ(alert::own_command(access, model::parse_command(row.command)), row.expected);
  }
}

TEST(PrintedCommands, OfTheServiceSayWhoRunsThemAndNeverRelyOnTheNameDefault) {
  const LoadRequest request{{kService}, {}, read_monitor_file};
  const alert::EtcdAccess access{
      .cluster = "default",
      .invocations = std::make_shared<const alert::Invocations>(
          invocations_of(request, load_settings(request), {.is_monitor = true}))};
  EXPECT_EQ(alert::own_command(access, {model::Verb::kCheck}), "etcd-monitor check " + kService);
  EXPECT_EQ(access.invocations->place, " as root on the monitor's host");
}

TEST(PrintedCommands, OfCtlAskForRootIfTheMonitorHasOnlyAnOrdinaryUser) {
  const LoadRequest request{
      {"--config=/plain", "--user=me", "--password-file=/word"}, {}, read_monitor_file};
  const alert::EtcdAccess access{
      .user = "me",
      .root_user = "root",
      .cluster = "prod",
      .has_root_login = false,
      .invocations = std::make_shared<const alert::Invocations>(
          invocations_of(request, load_settings(request), {"/srv", false}))};
  EXPECT_EQ(alert::own_command(access, {model::Verb::kCtlDeletions}),
            "etcd-monitor ctl --config=/plain --user=root deletions");
}

}  // namespace
}  // namespace etcdmon::app
