#include "recovery/history/helm_records.hpp"

#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "recovery/undo/undelete_plan.hpp"

namespace etcdmon::recovery {

namespace {

// A record is named "sh.helm.release.v1.NAME.vNUMBER".
constexpr std::string_view kHelmRecord = "/sh.helm.release.v1.";

std::string_view helm_release_name(std::string_view key) {
  return without_helm_revision(key.substr(key.find(kHelmRecord) + kHelmRecord.size()));
}

std::string_view helm_revision(std::string_view key) {
  return key.substr(key.find_last_not_of("0123456789") + 1);
}

}  // namespace

bool is_helm_record(std::string_view key) {
  return key.find(kHelmRecord) != std::string_view::npos;
}

std::string_view without_helm_revision(std::string_view key) {
  return key.substr(0, key.rfind('.'));
}

std::string helm_release_title(std::string_view key, const ObjectPath& path) {
  return fmt::format("Helm release {}/{}", path.name_space, helm_release_name(key));
}

std::vector<std::string> DoubtfulRelease::lines() const {
  return {fmt::format("Warning: {}. To check its status:", reason), "  " + check_command,
          "If the status is \"uninstalling\", Helm cannot upgrade the release, and some of its "
          "objects may be missing. This command repairs both:",
          "  " + fix_command};
}

std::vector<DoubtfulRelease> doubtful_releases(const std::vector<PlannedWrite>& writes) {
  const auto age = [](const PlannedWrite& record) {
    const auto number = helm_revision(record.entry.key);
    return std::pair(number.size(), number);
  };
  std::map<std::string_view, const PlannedWrite*> newest;
  for (const auto& write : writes) {
    const auto key = write.entry.key;
    if (!write.is_kubernetes() || write.path().name_space.empty() || !is_helm_record(key)) continue;
    auto& record = newest[without_helm_revision(key)];
    if (record == nullptr || age(*record) < age(write)) record = &write;
  }
  std::vector<DoubtfulRelease> found;
  for (const auto& each : newest) {
    const auto& record = *each.second;
    if (record.object() && !record.object()->is_uninstalling) continue;
    const auto key = record.entry.key;
    const auto path = record.path();
    const auto title = printable_line(helm_release_title(key, path));
    const auto* const helm =
        path.resource() == "configmaps" ? "HELM_DRIVER=configmap helm" : "helm";
    const auto name = shell_word(helm_release_name(key));
    const auto name_space = shell_word(path.name_space);
    found.push_back(
        {key,
         record.object()
             ? fmt::format("the record of the {} is from during its uninstallation", title)
             : fmt::format("the state of the {} is unknown, because its record is encrypted",
                           title),
         fmt::format("{} status {} -n {}", helm, name, name_space),
         fmt::format("{} rollback {} {} -n {}", helm, name, helm_revision(key), name_space)});
  }
  return found;
}

}  // namespace etcdmon::recovery
