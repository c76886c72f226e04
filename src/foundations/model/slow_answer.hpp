// model/slow_answer.hpp: when a member that answers may be overloaded.
#pragma once

#include <chrono>

namespace etcdmon::model {

/// After an answer that took this long, the next request may well time out.
inline constexpr std::chrono::duration<double, std::milli> kSlowAnswer{250};
/// An overloaded member usually answers again within this time.
inline constexpr std::chrono::seconds kLongestStall{10};

}  // namespace etcdmon::model
