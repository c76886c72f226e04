// alert/engine/live_source.hpp: the kept series of the members' metrics, as a source for
// expressions.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/clock.hpp"
#include "promql/value.hpp"
#include "series/labelled_series.hpp"

namespace etcdmon::alert {

/// The series that match a selector are looked up once, and again when a member's series change.
///
/// Threads: one owner. Lifetime: shorter than that of the expressions it is used for; create a new
/// one for new expressions.
class LiveSource final : public promql::Source {
 public:
  using Members = std::vector<std::shared_ptr<const series::LabelledSeries>>;

  /// Sets the current members before a round of evaluations.
  void set_members(Members members, Now now);
  promql::Millis now() const { return now_millis_; }
  /// Changes with each metrics page of each member.
  std::uint64_t version() const { return version_; }
  /// Changes when series appear or disappear. Never 0.
  std::uint64_t layout() const { return layout_; }

  /// Whether some member has values from about `time` ago.
  bool reaches_back(promql::Millis time) const;

  void newest(const promql::Selector& selector, promql::Millis at,
              const TakeNewest& take) const override;
  void between(const promql::Selector& selector, promql::Millis from, promql::Millis to,
               const TakeRange& take) const override;
  /// What a selector needs and no member has, or had within the last minutes: `metric`, or
  /// `metric{label="value"}` if no series of the metric can meet these conditions. Empty: nothing
  /// is missing. A value of another label may come later, as a code of an error does, a label
  /// cannot.
  std::string missing(const promql::Selector& selector) const;

 private:
  struct Place {
    std::size_t member;
    series::SeriesId column;
  };
  /// The series that match a selector, for one layout.
  struct Places {
    std::uint64_t layout = 0;
    std::vector<Place> all;
  };
  struct Known {
    std::size_t member;
    SteadyTime from;
    SteadyTime to;
    series::SeriesWindow window;
    std::vector<promql::Millis> at;  ///< times of its rows
  };

  const std::vector<Place>& places_of(const promql::Selector& selector) const;
  const Known& window_of(std::size_t member, SteadyTime from, SteadyTime to) const;
  promql::Point newest_in(const Place& place, SteadyTime after, SteadyTime until) const;
  SteadyTime steady(promql::Millis at) const;
  promql::Millis millis(SteadyTime at) const;

  Members members_;
  Now now_;
  promql::Millis now_millis_ = 0;
  std::uint64_t version_ = 0;
  std::uint64_t layout_ = 0;
  mutable std::unordered_map<const promql::Selector*, Places> places_;
  mutable std::vector<promql::Point> points_;  ///< reused buffer
  mutable std::vector<Known>
      windows_;  ///< windows of this round, since most rules use the same range
};

}  // namespace etcdmon::alert
