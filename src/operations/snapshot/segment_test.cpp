#include "snapshot/segment.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "snapshot/testing/gzip_of.hpp"

namespace etcdmon::snapshot {
namespace {

using namespace std::string_literals;

// Version 1 as docs/development/segment-format.md describes it. Stored files depend on these bytes.
const std::string kVersionOne = "etcd-monitor changes\n\x01"s;
const std::string kHeaderRecord = "H\x03\x2a"s + "c1";
const std::string kRevisionFive = "R\x03\x05\x64\x00"s;
const std::string kPutRecord = "P\x07\x03\x02\x09\x01"s + "kvv";
const std::string kDeletionRecord = "D\x04"s + "gone";
const std::string kLeaseRecord = "L\x02\x09\x1e"s;
const std::string kOneRevision = kVersionOne + kHeaderRecord + kRevisionFive + kPutRecord;

std::vector<std::string> changes_in(const Segment& segment) {
  std::vector<std::string> all;
  for (const auto& revision : segment.revisions()) {
    revision.visit([&all](const KeyEntry& each) {
      all.push_back(fmt::format("{} {}{}={} created {} version {} lease {}", each.revision,
                                each.is_deletion ? "-" : "", each.key, each.value,
                                each.create_revision, each.version, each.lease));
    });
  }
  return all;
}

TEST(Segment, ReadsAndWritesVersionOne) {
  const auto content = kOneRevision + kDeletionRecord + kLeaseRecord;
  const auto documented = Segment::read(test::segment_file_of(content)).value();
  SegmentWriter writer({ClusterId{42}, "c1"});
  const RevisionStamp stamp{5, WallTime(std::chrono::microseconds(100))};
  const std::vector<KeyEntry> changes{
      {.key = "k", .value = "vv", .create_revision = 3, .version = 2, .lease = 9},
      {.key = "gone", .is_deletion = true}};
  ASSERT_TRUE(writer.add_revision(stamp, changes));
  ASSERT_TRUE(writer.add_lease({9, 30}));
  EXPECT_EQ(writer.size(), content.size() + 32);
  const auto written = Segment::read(std::move(writer).finish()).value();
  for (const auto& segment : {documented, written}) {
    EXPECT_EQ(segment.header(), (SegmentHeader{ClusterId{42}, "c1"}));
    EXPECT_EQ(segment.first(), stamp);
    EXPECT_EQ(segment.revisions()[0].records, kPutRecord + kDeletionRecord);
    EXPECT_THAT(changes_in(segment), testing::ElementsAre("5 k=vv created 3 version 2 lease 9",
                                                          "5 -gone= created 0 version 0 lease 0"));
    EXPECT_THAT(segment.leases(), testing::ElementsAre(SegmentLease{9, 30}));
    EXPECT_EQ(segment.find(6), nullptr);
  }
}

TEST(Segment, KeepsExtremeValues) {
  SegmentWriter writer({ClusterId{~std::uint64_t{0}}, std::string(kMaxChainBytes, 'c')});
  const std::string value(1'500'000, '\0');
  const RevisionStamp stamp{1'800'000'000'000'000, WallTime(std::chrono::hours(500'000)), true};
  const std::vector<KeyEntry> changes{{.key = "k", .value = value, .lease = -1}};
  ASSERT_TRUE(writer.add_revision(stamp, changes));
  const auto segment = Segment::read(std::move(writer).finish()).value();
  EXPECT_EQ(segment.header().cluster.value, ~std::uint64_t{0});
  EXPECT_EQ(segment.last(), stamp);
  auto rest = segment.revisions()[0].records;
  const auto change = segment.revisions()[0].take_change(rest);
  EXPECT_TRUE(change.value == value && change.lease == -1 && rest.empty());
}

TEST(Segment, TheWriterRefusesAGapAndAnEmptyRevision) {
  SegmentWriter writer({});
  const std::vector<KeyEntry> changes{{.key = "k"}};
  EXPECT_FALSE(writer.add_revision({5}, {}));
  EXPECT_FALSE(writer.has_revisions());
  EXPECT_TRUE(writer.add_revision({5}, changes));
  EXPECT_FALSE(writer.add_revision({5}, changes));
  EXPECT_FALSE(writer.add_revision({7}, changes));
  EXPECT_EQ(Segment::read(std::move(writer).finish()).value().last().revision, 5);
}

TEST(Segment, TheWriterRefusesARevisionThatNoReaderWouldAccept) {
  const std::string value(1U << 20U, 'v');
  const std::vector<KeyEntry> changes(kMaxSegmentBytes / value.size(),
                                      {.key = "k", .value = value});
  SegmentWriter writer({});
  const auto added = writer.add_revision({5}, changes);
  ASSERT_FALSE(added);
  EXPECT_EQ(added.error().code, ErrorCode::kResourceExhausted);
  EXPECT_FALSE(writer.has_revisions());
}

TEST(Segment, NamesEachKindOfDamage) {
  using test::gzip_of;
  using test::segment_file_of;
  const auto start = kVersionOne + kHeaderRecord;
  const auto bomb = segment_file_of(start + std::string(100'000, '\0'));
  const std::vector<std::pair<std::string, std::string>> cases{
      {"", "truncated"},
      {"plain text", "gzip: incorrect header check"},
      {gzip_of(std::string(100'000, '\0')), "not a segment"},
      {bomb, "more than the limit of 4KiB"},
      {bomb.substr(0, bomb.size() - 4) + "\x40\0\0\0"s, "truncated"},
      {gzip_of(kVersionOne), "no checksum"},
      {gzip_of(kOneRevision + std::string(32, 'x')), "SHA-256"},
      {segment_file_of(kOneRevision) + segment_file_of(kOneRevision), "trailing data"},
      {segment_file_of(kVersionOne + kRevisionFive + kPutRecord), "no header"},
      {segment_file_of(start + kLeaseRecord), "no revisions"},
      {segment_file_of(start + kPutRecord), "first revision is unreadable"},
      {segment_file_of(start + kRevisionFive), "first revision is unreadable"},
      {segment_file_of(start + kRevisionFive + "P\x05\x03\x02\x09\x02k"), "unreadable"},
      {segment_file_of(kOneRevision + "D\x7fk"), "after revision 5 is unreadable"},
      {segment_file_of(kOneRevision + "X\x01x"), "after revision 5 is unreadable"},
      {segment_file_of(kOneRevision + "R\x03\x07\x64\x01" + kPutRecord), "7 follows revision 5"},
  };
  for (const auto& [file, expected] : cases) {
    const auto segment = Segment::read(file, 4096);
    ASSERT_FALSE(segment) << expected;
    EXPECT_EQ(segment.error().code, ErrorCode::kDataLoss) << expected;
    EXPECT_THAT(segment.error().message, testing::HasSubstr(expected));
  }
}

TEST(Segment, EveryTruncationIsDamage) {
  const auto file = test::segment_file_of(kOneRevision);
  for (std::size_t size = 0; size < file.size(); ++size)
    EXPECT_FALSE(Segment::read(file.substr(0, size), 4096)) << size;
}

TEST(Segment, ANewerVersionIsNotCalledDamaged) {
  const auto segment = Segment::read(test::segment_file_of("etcd-monitor changes\n\x02"));
  ASSERT_FALSE(segment);
  EXPECT_EQ(segment.error().code, ErrorCode::kUnimplemented);
}

}  // namespace
}  // namespace etcdmon::snapshot
