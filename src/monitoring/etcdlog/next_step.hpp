// etcdlog/next_step.hpp: the advice for a message, with a command that fits how etcd is run.
#pragma once

#include <string>
#include <string_view>

#include "distribution/distribution.hpp"
#include "etcdlog/known_message.hpp"

namespace etcdmon::etcdlog {

struct NextStep {
  std::string text;
  std::string command;  ///< empty: there is none
};

/// `host`: from the peer URL of the member that wrote the message; empty: unknown.
NextStep next_step(const KnownMessage& message, const distribution::Distribution& run_by,
                   std::string_view host = {});

}  // namespace etcdmon::etcdlog
