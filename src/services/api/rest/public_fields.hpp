// api/rest/public_fields.hpp: the fields that clients get without a credential.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace etcdmon::api::rest {

/// Paths such as "members.name", which lead through lists. Each names a single value, never an
/// object, so that a new field is private until it is listed. "totals.*" names the numbers of an
/// object.
using PublicFields = std::span<const std::string_view>;

PublicFields public_status_fields();
PublicFields public_leader_fields();
PublicFields public_metrics_fields();
PublicFields public_latency_fields();

/// A new JSON document with these fields of `page`, in its order.
std::string public_part(std::string_view page, PublicFields fields);

}  // namespace etcdmon::api::rest
