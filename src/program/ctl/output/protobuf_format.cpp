#include "ctl/output/formats.hpp"
#include "wire/auth.pb.h"
#include "wire/lease.pb.h"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::ctl {

namespace {

class ProtobufFormat {
 public:
  ProtobufFormat(const OutputOptions& /*output*/, FormattedReply& printed) : out_(printed.out) {}

  // The concatenation of all parts is the whole message.
  bool operator()(const GetReply& reply) {
    if (reply.part.first && reply.part.last) return reply.message.AppendToString(&out_);
    wire::RangeResponse message = reply.message;
    if (!reply.part.first) message.clear_header();
    if (!reply.part.last) {
      message.clear_more();
      message.clear_count();
    }
    return message.AppendToString(&out_);
  }

  bool operator()(const HeaderReply& reply) {
    return reply.supports_protobuf && reply.message.AppendToString(&out_);
  }

  // etcdctl serializes a message of its own, without the watch id.
  bool operator()(const WatchReply& reply) {
    wire::WatchResponse message;
    *message.mutable_header() = reply.message.header();
    *message.mutable_events() = reply.message.events();
    message.set_compact_revision(reply.message.compact_revision());
    message.set_canceled(reply.message.canceled());
    message.set_created(reply.message.created());
    return message.AppendToString(&out_);
  }

  // For replies about leases, etcdctl writes only the header.
  bool operator()(const GrantReply& reply) { return reply.message.header().AppendToString(&out_); }

  bool operator()(const KeepAliveReply& reply) {
    return reply.message.header().AppendToString(&out_);
  }

  bool operator()(const TimeToLiveReply& reply) {
    return reply.message.header().AppendToString(&out_);
  }

  bool operator()(const LeasesReply& reply) { return reply.message.header().AppendToString(&out_); }

  bool operator()(const HealthReply& /*unused*/) { return false; }
  bool operator()(const StatusReply& /*unused*/) { return false; }
  bool operator()(const HashReply& /*unused*/) { return false; }
  bool operator()(const SnapshotReply& /*unused*/) { return false; }
  template <class T>
  bool operator()(const T& reply) {
    return reply.message.AppendToString(&out_);
  }

 private:
  std::string& out_;
};

}  // namespace

bool format_protobuf(const Reply& reply, const OutputOptions& output, FormattedReply& printed) {
  return std::visit(ProtobufFormat(output, printed), reply);
}

}  // namespace etcdmon::ctl
