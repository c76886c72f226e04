// etcd/redact.hpp: replaces the values of Kubernetes Secrets by a placeholder, so that they do not
// appear on screens and in logs.
#pragma once

#include <string_view>

namespace etcdmon::wire {
class DeleteRangeResponse;
class KeyValue;
class PutResponse;
class RangeResponse;
class TxnResponse;
class WatchResponse;
}  // namespace etcdmon::wire

namespace etcdmon::etcd {

/// Any value below /registry/secrets/, and any value that declares itself a Secret: API servers may
/// use another prefix, and users copy objects to other keys.
bool is_secret(const wire::KeyValue& kv);
bool holds_secret(const wire::RangeResponse& message);

/// Whether the first line of `value` is the placeholder. What a terminal showed may follow it.
bool is_placeholder(std::string_view value);

/// These return whether a value was replaced.
bool redact(wire::KeyValue& kv);
bool redact(wire::RangeResponse& message);
bool redact(wire::PutResponse& message);
bool redact(wire::DeleteRangeResponse& message);
bool redact(wire::TxnResponse& message);
bool redact(wire::WatchResponse& message);

}  // namespace etcdmon::etcd
