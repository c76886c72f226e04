// alert/problem/maintenance/overlap.hpp: planned work that would run at the same time. Pure.
#pragma once

#include <span>

#include "model/maintenance.hpp"

namespace etcdmon::alert {

/// Another maintenance of the same cluster in the time of `wanted`; null: there is none. Two at the
/// same time could each declare it safe to stop another member.
inline const model::Maintenance* find_overlap(std::span<const model::Maintenance> all,
                                              const model::Maintenance& wanted) {
  for (const auto& other : all) {
    if (other.cluster == wanted.cluster && other.id != wanted.id && !other.ended_at &&
        other.until > wanted.starts_at && wanted.until > other.starts_at)
      return &other;
  }
  return nullptr;
}

}  // namespace etcdmon::alert
