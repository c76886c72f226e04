// client/messages.hpp: converts requests and responses between the public interface and protobuf.
#pragma once

#include <vector>

#include "etcdmon/client/requests.hpp"

namespace google::protobuf {
template <class Message>
class RepeatedPtrField;
}  // namespace google::protobuf

namespace etcdmon::wire {
class DeleteRangeResponse;
class KeyValue;
class Member;
class PutResponse;
class RangeResponse;
class StatusResponse;
class TxnRequest;
class TxnResponse;
class WatchResponse;
}  // namespace etcdmon::wire

namespace etcdmon::etcd {
struct DeleteOptions;
struct GetOptions;
struct KeyRange;
struct PutOptions;
}  // namespace etcdmon::etcd

namespace etcdmon::client {

struct Event;

etcd::KeyRange to_range(KeyRange range);
etcd::GetOptions to_options(Get request);
etcd::GetOptions to_options(List request);
etcd::GetOptions to_options(SortedList request);
etcd::PutOptions to_options(Put request);
etcd::DeleteOptions to_options(Delete request);
wire::TxnRequest to_message(Txn request);

// These move keys and values out of the message.
KeyValue take(wire::KeyValue& kv);
std::vector<KeyValue> take(google::protobuf::RepeatedPtrField<wire::KeyValue>& kvs);
PutResponse take(wire::PutResponse& response);
DeleteResponse take(wire::DeleteRangeResponse& response);
TxnResponse take(wire::TxnResponse& response);
std::vector<Event> take(wire::WatchResponse& response);

Member to_member(const wire::Member& member);
MemberStatus to_status(const wire::StatusResponse& response);

}  // namespace etcdmon::client
