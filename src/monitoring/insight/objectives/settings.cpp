#include "insight/objectives/settings.hpp"

namespace etcdmon::insight {

using config::field;
using config::Schema;
using namespace std::chrono_literals;

namespace {

constexpr double kLeastPercent = 50;
// 26 seconds in 30 days: with less, one election would use up the budget.
constexpr double kMostPercent = 99.999;

}  // namespace

const Schema& ObjectiveSettings::schema() {
  using T = ObjectiveSettings;
  static const auto kSchema = Schema::of<T>(
      "Objectives", {field("availability", &T::availability,
                           "Percentage of the time that the cluster must accept writes.")
                         .min(kLeastPercent)
                         .max(kMostPercent),
                     field("read_latency", &T::read_latency,
                           "Maximum latency of a linearizable read that counts as fast.")
                         .min(1ms)
                         .max(1min),
                     field("fast_reads", &T::fast_reads, "Percentage of reads that must be fast.")
                         .min(kLeastPercent)
                         .max(kMostPercent),
                     field("period", &T::period, "Period that an error budget covers.")
                         .min(7 * 24h)
                         .max(90 * 24h)});
  return kSchema;
}

const Schema& ObjectiveOverrides::schema() {
  using T = ObjectiveOverrides;
  static const auto kSchema = Schema::of<T>(
      "Objectives", {field("availability", &T::availability, "Replaces `objectives.availability`.")
                         .min(kLeastPercent)
                         .max(kMostPercent),
                     field("read_latency", &T::read_latency, "Replaces `objectives.read_latency`.")
                         .min(1ms)
                         .max(1min),
                     field("fast_reads", &T::fast_reads, "Replaces `objectives.fast_reads`.")
                         .min(kLeastPercent)
                         .max(kMostPercent)});
  return kSchema;
}

ObjectiveSettings objectives_of(const ObjectiveSettings& common, const ObjectiveOverrides& own) {
  return {.availability = own.availability.value_or(common.availability),
          .read_latency = own.read_latency.value_or(common.read_latency),
          .fast_reads = own.fast_reads.value_or(common.fast_reads),
          .period = common.period};
}

}  // namespace etcdmon::insight
