// top/member_table.hpp: the members as a table, with the columns that fit.
#pragma once

#include <string>
#include <vector>

#include "top/cluster_data.hpp"
#include "top/row.hpp"
#include "top/size.hpp"
#include "top/state.hpp"

namespace etcdmon::top {

/// The heading, then at most `height` rows.
std::vector<Row> member_table(const std::vector<const MemberRow*>& members, const State& state,
                              const Size& size, std::size_t height);

}  // namespace etcdmon::top
