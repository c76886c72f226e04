#include "e2e/released.hpp"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <stdexcept>

#include <fmt/format.h>

#include "base/testing/folders.hpp"
#include "snapshot/files/gzip.hpp"

namespace etcdmon::released {

namespace {

std::filesystem::path folder() {
  return std::filesystem::path(testing_folders::source()) / "tests/data/released";
}

std::string shortened(const nlohmann::json& value) {
  constexpr std::size_t kLongest = 200;
  auto text = value.dump();
  if (text.size() > kLongest) text = text.substr(0, kLongest) + "…";
  return text;
}

// A member that identifies the object.
std::string name_of(const nlohmann::json& entry) {
  for (const auto* key : {"id", "alert_id", "message_id", "at"}) {
    if (entry.is_object() && entry.contains(key)) return entry[key].dump();
  }
  return "";
}

// Compares an object with the one of the list that is most like it.
Differences lost_entry(const nlohmann::json& recorded, const nlohmann::json& list,
                       const std::set<std::string>& ignored, const std::string& path) {
  Differences fewest = {fmt::format("{}: missing {}", path, shortened(recorded))};
  std::size_t most = recorded.size() / 2;
  for (const auto& entry : list) {
    if (!recorded.is_object()) break;
    auto differences = lost_values(recorded, entry, ignored, path);
    if (differences.empty()) return {};
    if (differences.size() > most) continue;
    most = differences.size() - 1;
    fewest = std::move(differences);
  }
  return fewest;
}

Differences lost_entries(const nlohmann::json& recorded, const nlohmann::json& today,
                         const std::set<std::string>& ignored, const std::string& path) {
  const bool of_values = std::ranges::none_of(recorded, &nlohmann::json::is_structured);
  if (of_values && !recorded.empty() && recorded != today)
    return {fmt::format("{}: {} instead of {}", path, shortened(today), shortened(recorded))};
  Differences lost;
  for (const auto& entry : recorded) {
    if (std::ranges::find(today, entry) != today.end()) continue;
    std::ranges::move(
        lost_entry(entry, today, ignored, fmt::format("{}[{}]", path, name_of(entry))),
        std::back_inserter(lost));
  }
  return lost;
}

}  // namespace

std::vector<std::string> versions() {
  std::vector<std::string> found;
  for (const auto& entry : std::filesystem::directory_iterator(folder())) {
    if (entry.is_directory()) found.push_back(entry.path().filename().string());
  }
  std::ranges::sort(found);
  return found;
}

std::vector<std::string> versions_with(const std::string& file) {
  auto found = versions();
  std::erase_if(found, [&file](const std::string& version) {
    return !std::filesystem::exists(folder() / version / file);
  });
  return found;
}

std::string VersionName::operator()(const testing::TestParamInfo<std::string>& version) const {
  auto name = "v" + version.param;
  std::ranges::replace_if(
      name, [](unsigned char letter) { return std::isalnum(letter) == 0; }, '_');
  return name;
}

std::filesystem::path ReleaseTest::path(const std::string& name) {
  return folder() / GetParam() / name;
}

std::string ReleaseTest::text(const std::string& name) {
  if (std::filesystem::exists(path(name + ".gz"))) return snapshot::gunzip(text(name + ".gz"));
  std::ifstream in(path(name), std::ios::binary);
  if (!in) throw std::runtime_error(path(name).string() + " cannot be read");
  return {std::istreambuf_iterator<char>(in), {}};
}

nlohmann::json ReleaseTest::json(const std::string& name) {
  return nlohmann::json::parse(text(name));
}

Differences lost_values(const nlohmann::json& recorded, const nlohmann::json& today,
                        const std::set<std::string>& ignored, const std::string& path) {
  if (recorded.is_array() && today.is_array()) return lost_entries(recorded, today, ignored, path);
  if (!recorded.is_object() || !today.is_object()) {
    if (recorded == today) return {};
    return {fmt::format("{}: {} instead of {}", path, shortened(today), shortened(recorded))};
  }
  Differences lost;
  for (const auto& [name, value] : recorded.items()) {
    if (ignored.contains(name)) continue;
    const auto here = fmt::format("{}/{}", path, name);
    const auto member = today.find(name);
    // The monitor ends an open cause within seconds, since the recorded cluster is gone.
    const bool may_have_ended = value.is_null() && here.ends_with("/likely_cause/ended_at");
    if (member == today.end()) {
      lost.push_back(fmt::format("{}: missing, was {}", here, shortened(value)));
    } else if (!may_have_ended) {
      std::ranges::move(lost_values(value, *member, ignored, here), std::back_inserter(lost));
    }
  }
  return lost;
}

}  // namespace etcdmon::released
