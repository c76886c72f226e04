#include "startup/apply/settings_edit.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::startup {
namespace {

SettingChange set_state(SettingForm form, std::string now = "") {
  const auto* const line = form == SettingForm::kFlag       ? "--initial-cluster-state=existing"
                           : form == SettingForm::kVariable ? "ETCD_INITIAL_CLUSTER_STATE=existing"
                                                            : "initial-cluster-state: existing";
  return {"initial-cluster-state", std::move(now), "existing", line, form};
}

struct EditCase {
  SettingChange change;
  std::string text;
  std::string expected;  ///< or a part of the error
  std::vector<std::string> section{};
};

TEST(SettingsEdit, ChangesOnlyTheSettingOrSaysWhyNot) {
  using enum SettingForm;
  const SettingChange drop{"x", "", "", "--x", kFlag};
  const std::vector<std::string> service{"services", "b"};
  const std::string compose =
      "services:\n  a:\n    command: etcd --initial-cluster-state=new\n  b:\n";
  // clang-format off
  const EditCase table[] = {
      {set_state(kVariable, "new"), "# ETCD_INITIAL_CLUSTER_STATE=x\nETCD_INITIAL_CLUSTER_STATE=\"new\"\r\n",
       "# ETCD_INITIAL_CLUSTER_STATE=x\nETCD_INITIAL_CLUSTER_STATE=existing\r\n"},
      {set_state(kVariable), "ETCD_NAME=a", "ETCD_NAME=a\nETCD_INITIAL_CLUSTER_STATE=existing\n"},
      {set_state(kVariable), "", "ETCD_INITIAL_CLUSTER_STATE=existing\n"},
      {set_state(kVariable), "A=b\r\n", "A=b\r\nETCD_INITIAL_CLUSTER_STATE=existing\r\n"},
      {set_state(kVariable), "[Service]\nUser=etcd\n[Install]\n",
       "[Service]\nEnvironment=ETCD_INITIAL_CLUSTER_STATE=existing\nUser=etcd\n[Install]\n"},
      {set_state(kVariable, "new"), "Environment=\"ETCD_INITIAL_CLUSTER_STATE=new\" A=b\n",
       "Environment=\"ETCD_INITIAL_CLUSTER_STATE=existing\" A=b\n"},
      {set_state(kFlag, "new"), "ExecStart=etcd \\\n --initial-cluster-state new \\\n --name a\n",
       "ExecStart=etcd \\\n --initial-cluster-state existing \\\n --name a\n"},
      {set_state(kFlag), "ExecStart=etcd --initial-cluster a=b\n",
       "ExecStart=etcd --initial-cluster-state=existing --initial-cluster a=b\n"},
      {set_state(kYaml, "new"), "name: a\ninitial-cluster-state: 'new' # x\n", "name: a\ninitial-cluster-state: existing # x\n"},
      {set_state(kFlag, "new"), "etcd --initial-cluster-state=existing\n", "etcd --initial-cluster-state=existing\n"},
      {set_state(kYaml), "name: a\n", "name: a\ninitial-cluster-state: existing\n"},
      {drop, "DAEMON_ARGS=\"--x-y --x=1 --z\"\n", "DAEMON_ARGS=\"--x-y  --z\"\n"},
      {drop, "etcd \\\n  --x \\\n  --y\n", "etcd \\\n  --y\n"},
      {drop, "etcd \\\n  --x\nUser=etcd\n", "etcd \\\n  \nUser=etcd\n"},

      {set_state(kFlag), compose + "    command:\n    - \"--initial-cluster=b\"\nvolumes: {}\n",
       compose + "    command:\n    - --initial-cluster-state=existing\n    - \"--initial-cluster=b\"\nvolumes: {}\n", service},
      {set_state(kFlag), compose + "    command: [\"etcd\", \"--initial-cluster\", \"b\"]\n",
       compose + "    command: [\"etcd\", \"--initial-cluster-state=existing\", \"--initial-cluster\", \"b\"]\n", service},
      {drop, compose + "    command:\n    - '--x'\n    - --y\n", compose + "    command:\n    - --y\n", service},
      {drop, compose + "    command: [\"--x\", \"--y\"]\n", compose + "    command: [ \"--y\"]\n", service},
      {set_state(kVariable), compose + "    environment:\n      ETCD_NAME: b\n",
       compose + "    environment:\n      ETCD_INITIAL_CLUSTER_STATE: existing\n      ETCD_NAME: b\n", service},
      {set_state(kVariable), compose + "    environment:\n    - ETCD_NAME=b\n",
       compose + "    environment:\n    - ETCD_INITIAL_CLUSTER_STATE=existing\n    - ETCD_NAME=b\n", service},
      {set_state(kVariable), "env:\n- name: ETCD_NAME\n  value: b\n",
       "env:\n- name: ETCD_INITIAL_CLUSTER_STATE\n  value: existing\n- name: ETCD_NAME\n  value: b\n", {"env"}},
      {set_state(kVariable, "new"), "env:\n- name: ETCD_INITIAL_CLUSTER_STATE\n  value: new\n",
       "env:\n- name: ETCD_INITIAL_CLUSTER_STATE\n  value: existing\n", {"env"}},

      {set_state(kFlag, "new"), "etcd --initial-cluster-state=${STATE}\n", "is not written out"},
      {set_state(kFlag, "new"), "[\"--initial-cluster-state\", \"new\"]\n", "is not written out"},
      {set_state(kVariable, "new"), "ETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_STATE=new\n", "more than once"},
      {set_state(kFlag), "ExecStart=/start.sh\n", "no other flag"},
      {set_state(kFlag), compose + "    command: [etcd, --initial-cluster=b]\n", "without quotes", service},
      {set_state(kFlag), compose + "    extends: a\n", "no other flag", service},
      {set_state(kFlag), R"({"services": {"b": {"command": ["--initial-cluster=b"]}}})", "no lines of its own", service},
      {set_state(kFlag), "services: {a: b}\n", "no key `b`", service},
      {set_state(kYaml), "{\"name\": \"a\"}\n", "it is JSON"},
      {set_state(kVariable), std::string("\xff\xfe" "A\0", 4), "not UTF-8"},
      {drop, "etcd --xy\n", "does not have x"},
      {{"name", "a", "a;reboot", "--name=a;reboot", kFlag}, "etcd --name=a\n", "would need quotes"},
  };
  // clang-format on
  for (const auto& [change, text, expected, section] : table) {
    const auto edited = edit_settings(text, section, {&change, 1});
    if (expected.ends_with('\n'))
      EXPECT_EQ(edited ? *edited : edited.error().message, expected) << text;
    else
      EXPECT_THAT(edited ? "" : edited.error().message, testing::HasSubstr(expected)) << text;
  }
}

}  // namespace
}  // namespace etcdmon::startup
