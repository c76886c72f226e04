// collect/first_read.hpp: whether it is still unknown if a member serves its clients.
#pragma once

#include "model/member.hpp"

namespace etcdmon::collect {

/// The voter answers Status itself, but no linearizable read through it has a result yet.
inline bool awaits_first_read(const model::MemberFacts& member) {
  return !member.entry.id.none() && !member.entry.learner && member.pulse && member.pulse->ok() &&
         member.answered_by.none() && !member.linearizable_read;
}

}  // namespace etcdmon::collect
