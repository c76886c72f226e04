#include "bench/protobuf.hpp"

#include <gtest/gtest.h>

#include "bench/workload/conditional_txn.hpp"
#include "bench/workload/watches.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::bench {
namespace {

std::string text(const ProtoWriter& body) {
  return std::string(as_text(body.view()));
}
std::span<const std::byte> bytes(const std::string& message) {
  return std::as_bytes(std::span(message));
}

TEST(ProtoWriter, WritesFieldsThatProtobufParses) {
  ProtoWriter body;
  body.text(1, "key");
  body.text(2, "end");
  body.number(3, 300);
  body.number(4, 0);
  body.number(7, 1);
  wire::RangeRequest request;
  ASSERT_TRUE(request.ParseFromString(text(body)));
  EXPECT_EQ(request.key(), "key");
  EXPECT_EQ(request.range_end(), "end");
  EXPECT_EQ(request.limit(), 300);
  EXPECT_EQ(request.revision(), 0);
  EXPECT_TRUE(request.serializable());
}

TEST(ProtoWriter, WritesNestedMessages) {
  ProtoWriter body;
  ConditionalTxn txn(body);
  const std::string value(1'000, 'v');
  txn.compare("key", 1ULL << 40U);
  txn.put("key", std::as_bytes(std::span(value)), 9);
  txn.else_get("key");
  wire::TxnRequest request;
  ASSERT_TRUE(request.ParseFromString(text(body)));
  ASSERT_EQ(request.compare_size(), 1);
  EXPECT_EQ(request.compare(0).target(), wire::Compare::MOD);
  EXPECT_EQ(request.compare(0).mod_revision(), 1LL << 40);
  EXPECT_EQ(request.success(0).request_put().value(), value);
  EXPECT_EQ(request.success(0).request_put().lease(), 9);
  EXPECT_EQ(request.failure(0).request_range().key(), "key");
}

TEST(ProtoReader, ReadsWhatProtobufWrites) {
  wire::RangeResponse response;
  response.mutable_header()->set_member_id(UINT64_MAX);
  response.mutable_header()->set_revision(77);
  response.mutable_header()->set_raft_term(3);
  auto* kv = response.add_kvs();
  kv->set_key("k");
  kv->set_mod_revision(76);
  response.set_count(1);
  const auto message = response.SerializeAsString();
  const auto header = read_response_header(bytes(message));
  ASSERT_TRUE(header);
  EXPECT_EQ(header->member_id, UINT64_MAX);
  EXPECT_EQ(header->revision, 77);
  EXPECT_EQ(header->raft_term, 3U);
  EXPECT_EQ(first_revision(bytes(message)), 76U);
}

TEST(ProtoReader, StopsAtMalformedInput) {
  wire::RangeResponse response;
  response.mutable_header()->set_revision(77);
  response.set_count(300);
  const auto message = response.SerializeAsString();
  for (std::size_t size = 0; size < message.size(); ++size) {
    const auto part = message.substr(0, size);
    ProtoReader fields(bytes(part));
    while (fields.next()) {
    }
  }
  EXPECT_FALSE(read_response_header({}));
  for (const std::string_view broken :
       {"\x0a", "\x0a\x05x", "\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff", "\x07", "\x02\x01",
        "\x0b\x01\x02"}) {
    EXPECT_FALSE(read_response_header(std::as_bytes(std::span(broken)))) << broken;
  }
}

class NoRecorder final : public EventRecorder {
  bool record(std::uint8_t, SteadyTime, SteadyTime) override { return true; }
};

TEST(PrefixWatches, ResumeAfterTheLastEventAndCountCancelledWatches) {
  const RunSpec spec;
  PrefixWatches watches(spec, {});
  Client watcher;
  NoRecorder recorder;
  const auto receive = [&](const wire::WatchResponse& response) {
    watches.receive(watcher, bytes(response.SerializeAsString()), 0, recorder, {});
  };
  const auto requested_revision = [&] {
    ProtoWriter message;
    watches.open(watcher, message);
    wire::WatchRequest request;
    EXPECT_TRUE(request.ParseFromString(text(message)));
    return request.create_request().start_revision();
  };
  EXPECT_EQ(requested_revision(), 0);

  wire::WatchResponse response;
  response.mutable_header()->set_revision(20);
  response.set_created(true);
  response.set_canceled(true);
  receive(response);
  EXPECT_EQ(watches.ready(), 0U);
  EXPECT_EQ(watches.cancelled(), 1U);
  EXPECT_EQ(requested_revision(), 0);

  response.set_canceled(false);
  receive(response);
  EXPECT_EQ(watches.ready(), 1U);
  EXPECT_EQ(watches.cancelled(), 0U);
  EXPECT_EQ(requested_revision(), 20);

  response.set_created(false);
  response.mutable_header()->set_revision(99);
  response.add_events()->mutable_kv()->set_mod_revision(21);
  receive(response);
  EXPECT_EQ(requested_revision(), 22);
}

TEST(TimestampedValues, RoundTrip) {
  TimestampedValues stamps(1);
  const std::string value(100, 'x');
  const SteadyTime sent{std::chrono::seconds(5)};
  const auto stamped = stamps.stamp(std::as_bytes(std::span(value)), sent);
  EXPECT_EQ(stamped.size(), 100U);
  SteadyTime read;
  ASSERT_TRUE(stamps.read(stamped, read));
  EXPECT_EQ(read, sent);
  EXPECT_FALSE(stamps.read(std::as_bytes(std::span(value)), read));
  EXPECT_FALSE(TimestampedValues(2).read(stamped, read));
  EXPECT_EQ(stamps.stamp({}, sent).size(), TimestampedValues::kSize);
}

}  // namespace
}  // namespace etcdmon::bench
