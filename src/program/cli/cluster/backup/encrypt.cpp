#include "cli/cluster/backup/encrypt.hpp"

#include <chrono>

#include <nlohmann/json.hpp>

#include "backup/jobs/encrypt_earlier.hpp"
#include "cli/target/chosen_cluster.hpp"

namespace etcdmon::cli {

namespace {

// The monitor takes no backup of the cluster while this command runs.
constexpr std::chrono::minutes kEncryptionBatch{1};

Result<Exit> encrypt_one(backup::Job& job, const app::ClusterSettings& cluster,
                         nlohmann::json& all) {
  ETCDMON_TRY(auto archive, backup::Archive::open(job));
  ETCDMON_TRY(const auto left, backup::encrypt_earlier_files(
                                   archive, std::chrono::steady_clock::now() + kEncryptionBatch));
  all.push_back(nlohmann::json::parse(to_json_text(left)));
  all.back()["cluster"] = cluster.name;
  return Exit::kOk;
}

}  // namespace

Result<Exit> encrypt_backups(const BackupRequest& request) {
  auto as_json = request;
  as_json.json = true;
  return for_each_cluster(as_json, encrypt_one);
}

}  // namespace etcdmon::cli
