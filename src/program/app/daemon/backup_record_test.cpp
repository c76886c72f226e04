// GET /api/v1/backups serves the records as they are stored, so the contract must describe them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "api/testing/contract.hpp"
#include "backup/record.hpp"

namespace etcdmon::app {
namespace {

TEST(ServedBackupRecord, MatchesTheContractWithoutItsOptionalFields) {
  const auto record = nlohmann::json::parse(backup::to_json_text(backup::BackupRecord{}));
  EXPECT_THAT(api::test::Contract().differences(record, "BackupRecord"), testing::IsEmpty());
}

}  // namespace
}  // namespace etcdmon::app
