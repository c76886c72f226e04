// model/working_cluster.hpp: how a sentence says that the cluster works, to a reader who has or has
// not just been told of an outage. See Alert::summary_after_outage.
#pragma once

#include <string>
#include <string_view>

#include "model/verdict.hpp"

namespace etcdmon::model {

inline constexpr std::string_view kStillWorks = "The cluster still works";
inline constexpr std::string_view kWorksAgain = "The cluster works again";

/// As describe_margin() in model/texts.hpp, but it begins with `works`.
std::string describe_margin(const QuorumAssessment& quorum, std::string_view works);

}  // namespace etcdmon::model
