// The contract of FileStore, for a directory and a bucket.
#include "backup/files/file_store.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/run_on.hpp"
#include "backup/files/directory_files.hpp"
#include "backup/testing/fake_bucket.hpp"
#include "os/process.hpp"

namespace etcdmon::backup {
namespace {

using testing::ElementsAre;

struct FileStoreContract : testing::TestWithParam<std::string> {
  void SetUp() override {
    std::filesystem::create_directories(root / "local");
    if (GetParam() == "Directory") {
      files = std::make_unique<DirectoryFiles>(root, "prod");
    } else {
      files = std::make_unique<BucketFiles>(loop.get_executor(), bucket.options("prod"));
    }
  }
  void TearDown() override { std::filesystem::remove_all(root); }

  bool put(const std::string& name, const std::string& bytes = "x") {
    return run_on(loop, files->put(name, bytes)).has_value();
  }
  std::vector<std::string> list(const std::string& prefix) {
    std::vector<std::string> names;
    const auto listed = run_on(loop, files->list(prefix)).value();
    for (const auto& file : listed) names.push_back(file.name + ":" + std::to_string(file.bytes));
    return names;
  }

  std::filesystem::path root =
      std::filesystem::path(testing::TempDir()) / ("files-" + std::to_string(os::process_id()));
  Loop loop;
  test::FakeBucket bucket;
  std::unique_ptr<FileStore> files;
};

TEST_P(FileStoreContract, AFolderThatDoesNotExistIsEmpty) {
  EXPECT_THAT(list(""), ElementsAre());
  EXPECT_THAT(list("changes/"), ElementsAre());
  EXPECT_EQ(run_on(loop, files->get("a")).error().code, ErrorCode::kNotFound);
  EXPECT_EQ(run_on(loop, files->get_file({"a", 1}, (root / "local").string())).error().code,
            ErrorCode::kNotFound);
  EXPECT_FALSE(std::filesystem::exists(root / "prod"));
}

TEST_P(FileStoreContract, ListsOneFolderByPrefixInOrder) {
  for (const auto* const name : {"b", "a&c", "ab", "changes/2", "changes/1", "c"})
    ASSERT_TRUE(put(name));
  EXPECT_THAT(list(""), ElementsAre("a&c:1", "ab:1", "b:1", "c:1"));
  EXPECT_THAT(list("a"), ElementsAre("a&c:1", "ab:1"));
  EXPECT_THAT(list("changes/"), ElementsAre("changes/1:1", "changes/2:1"));
}

TEST_P(FileStoreContract, ReplacesAndDeletes) {
  const std::string bytes("a\0\xff", 3);
  ASSERT_TRUE(put("a") && put("a", bytes));
  EXPECT_EQ(run_on(loop, files->get("a")).value(), bytes);
  for (const auto* const name : {"changes/1", "changes/2", "changes/3", "changes/4"})
    ASSERT_TRUE(put(name));
  EXPECT_TRUE(run_on(loop, files->remove({})));
  EXPECT_TRUE(run_on(loop, files->remove({"a", "none"})));
  EXPECT_TRUE(run_on(loop, files->remove({"changes/1", "changes/2", "changes/0", "changes/4"})));
  EXPECT_THAT(list(""), ElementsAre());
  EXPECT_THAT(list("changes/"), ElementsAre("changes/3:1"));
}

TEST_P(FileStoreContract, TransfersLargeFiles) {
  ASSERT_TRUE(put("record"));
  for (const std::string content : {"one part", "three parts of ten bytes"}) {
    const auto path = (root / "snapshot").string();
    std::ofstream(path) << content;
    const StoredFile file{"a.db", content.size()};
    ASSERT_TRUE(run_on(loop, files->put_file(file, path)));
    EXPECT_TRUE(run_on(loop, files->abort_upload(file.name)));
    std::ifstream copy(run_on(loop, files->get_file(file, (root / "local").string())).value());
    EXPECT_EQ(std::string(std::istreambuf_iterator<char>(copy), {}), content);
  }
}

TEST(BucketFiles, DeletesManyFilesWithOneRequestIfTheServiceCan) {
  for (const bool has_batches : {true, false}) {
    Loop loop;
    test::FakeBucket bucket;
    BucketFiles files(loop.get_executor(), bucket.options("prod"));
    bucket.objects = {{"etcd/prod/a", ""}, {"etcd/prod/b&", ""}, {"etcd/prod/c", ""}};
    bucket.refuse = [=](const auto& request) {
      return request.method == "POST" && !has_batches ? 501 : 0;
    };
    EXPECT_TRUE(run_on(loop, files.remove({"a", "b&", "c"})));
    EXPECT_TRUE(bucket.objects.empty());
    EXPECT_EQ(bucket.requests, has_batches ? 1U : 4U);
  }
}

TEST(BucketFiles, TellsAMissingObjectFromARefusedOneIfBothGet403) {
  const struct {
    std::string name;
    bool may_list;
    ErrorCode code;
  } table[] = {{"meta/note", true, ErrorCode::kNotFound},
               {"meta/note.old", true, ErrorCode::kPermissionDenied},
               {"meta/note", false, ErrorCode::kPermissionDenied}};
  for (const auto& row : table) {
    Loop loop;
    test::FakeBucket bucket;
    BucketFiles files(loop.get_executor(), bucket.options("prod"));
    bucket.objects = {{"etcd/prod/meta/note.old", "x"}};
    bucket.refuse = [&row](const net::HttpRequest& request) {
      const bool lists = request.url.reveal().find("list-type") != std::string::npos;
      return lists && row.may_list ? 0 : 403;
    };
    EXPECT_EQ(run_on(loop, files.get(row.name)).error().code, row.code) << &row - table;
  }
}

TEST(BucketFiles, ReadsTheCredentialsAgainAfterARefusal) {
  Loop loop;
  test::FakeBucket bucket;
  std::string in_file = "FIRST";
  std::string accepted = in_file;
  auto options = bucket.options("prod");
  options.client.bucket.access_key.clear();
  options.client.places = {
      .variable =
          [](const char* name) {
            return std::string(name) == "AWS_SHARED_CREDENTIALS_FILE" ? "f" : "";
          },
      .file = [&in_file](const std::string&) { return "[default]\naws_access_key_id=" + in_file; }};
  bucket.refuse = [&accepted](const net::HttpRequest& request) {
    for (const auto& header : request.headers)
      if (header.second.reveal().find("Credential=" + accepted) != std::string::npos) return 0;
    return 403;
  };
  BucketFiles files(loop.get_executor(), options);
  EXPECT_TRUE(run_on(loop, files.put("a", "x")));
  accepted = "SECOND";
  EXPECT_EQ(run_on(loop, files.put("a", "x")).error().code, ErrorCode::kPermissionDenied);
  in_file = accepted;
  EXPECT_TRUE(run_on(loop, files.put("a", "x")));
  EXPECT_EQ(bucket.requests, 4U);
}

TEST_P(FileStoreContract, NeverReturnsAnOutdatedCopy) {
  if (GetParam() == "Bucket") {
    auto options = bucket.options("prod");
    options.use = {.copies_directory = (root / "local/copies").string(), .adds_copies = true};
    files = std::make_unique<BucketFiles>(loop.get_executor(), options);
  }
  ASSERT_TRUE(put("a", "old"));
  list("");
  const auto before = bucket.requests;
  EXPECT_EQ(run_on(loop, files->get("a")).value(), "old");
  EXPECT_EQ(bucket.requests, before);
  bucket.objects["etcd/prod/a"] = "new";
  std::ofstream(root / "prod" / "a") << "new";
  list("");
  EXPECT_EQ(run_on(loop, files->get("a")).value(), "new");
}

TEST_P(FileStoreContract, KeepsTheNewestCopiesWithinTheirLimits) {
  if (GetParam() == "Bucket") {
    auto options = bucket.options("prod");
    options.use = {.copies_directory = (root / "local/copies").string(), .adds_copies = true};
    files = std::make_unique<BucketFiles>(loop.get_executor(), options);
  }
  const std::vector<std::string> names{"a", "b", "c", "d", "e", "f"};
  const auto downloads = [&](const CopyLimits& limits) {
    std::filesystem::remove_all(root / "local/copies");
    files->limit_copies(limits);
    for (const auto& name : names) put(name, std::string(1'000, 'x'));
    list("");
    files->limit_copies({.bytes = 0});
    const auto before = bucket.requests;
    for (const auto& name : names) EXPECT_EQ(run_on(loop, files->get(name)).value().size(), 1'000U);
    return bucket.requests - before;
  };
  const auto in_bucket = [](std::size_t count) { return GetParam() == "Bucket" ? count : 0; };
  EXPECT_EQ(downloads({.bytes = 7'000, .reserved_bytes = 0}), 0U);
  EXPECT_EQ(downloads({.bytes = 4'500, .reserved_bytes = 0}), in_bucket(2));
  EXPECT_EQ(downloads({.reserved_bytes = UINT64_MAX}), in_bucket(6));
}

INSTANTIATE_TEST_SUITE_P(, FileStoreContract, testing::Values("Directory", "Bucket"),
                         [](const auto& row) { return row.param; });

}  // namespace
}  // namespace etcdmon::backup
