// api/push/formats.hpp: the protocols for pushing metrics.
#pragma once

#include "api/push/push.hpp"

namespace etcdmon::api {

/// Prometheus remote write 1.0: protobuf, compressed with snappy. Each series gets the labels
/// `job="etcd-monitor"` and `instance`. A series that ends gets a stale marker.
PushFormat remote_write_format();
/// OpenTelemetry OTLP over HTTP, as JSON.
PushFormat otlp_format();

}  // namespace etcdmon::api
