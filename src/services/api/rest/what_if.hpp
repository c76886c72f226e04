// api/rest/what_if.hpp: the JSON page of `/api/v1/cluster/whatif`.
#pragma once

#include <string>

#include "membership/what_if.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::api::rest {

std::string what_if_page(const model::ClusterView& view, const membership::Outlook& outlook);

}  // namespace etcdmon::api::rest
