#include "prefixes/writes/leading.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "base/key_prefix.hpp"
#include "base/time_text.hpp"
#include "base/units.hpp"
#include "prefixes/writes/rise.hpp"

namespace etcdmon::prefixes {

namespace {

using Periods = std::span<const WritePeriod>;

// A namespace or a longer prefix is named if it has this much of its group.
constexpr double kMostOfGroup = 0.8;
// Sampled writes explain a size if they have this much of it.
constexpr double kExplainingShare = 0.25;
// What a revision takes in the database besides its key and value.
constexpr double kRevisionOverhead = 100;

constexpr LeastRise kLeastWrites{10, 300};
constexpr LeastRise kLeastBytes{100e3, 5e6};
constexpr LeastRise kLeastRequests{50, 1'500};

/// A group, or the part of it that has nearly all of its load.
struct NamedKeys {
  std::string prefix{};
  std::string name_space{};
  std::string writer{};
  WriteLoad load{};

  bool has_origin() const { return !name_space.empty() || !writer.empty(); }
};

double amount_in(const WriteRows& rows, std::string_view name, WriteMeasure measure) {
  const auto found = rows.find(name);
  return found == rows.end() ? 0 : found->second.load.*measure;
}

// `group` and `usual` are of equally long times. `least`: what a part needs to be named.
NamedKeys name_keys(const std::string& prefix, const WriteGroup& group, const WriteGroup& usual,
                    WriteMeasure measure, double least) {
  const double excess = group.load.*measure - usual.load.*measure;
  // A part follows those above it, so the last one that qualifies is the most specific.
  for (auto each = group.parts.rbegin(); each != group.parts.rend(); ++each) {
    const auto& [name, part] = *each;
    const double own = part.load.*measure - amount_in(usual.parts, name, measure);
    if (own < kMostOfGroup * excess || own <= least) continue;
    NamedKeys keys{
        .prefix = prefix, .writer = std::string(part.writer(measure)), .load = part.load};
    if (kubernetes_resource(prefix).empty()) {
      keys.prefix += name;
    } else {
      keys.name_space = name.substr(0, name.find('/'));
    }
    return keys;
  }
  return {.prefix = prefix, .writer = std::string(group.writer(measure)), .load = group.load};
}

// The keys with over half of what `written` has more than `usual`, which may be empty.
// `unattributed`: a usual amount whose keys are unknown, so that it may belong to any group.
std::optional<NamedKeys> find_majority(const WritePeriod& written, const WritePeriod& usual,
                                       WriteMeasure measure, double unattributed = 0) {
  if (!written.is_plausible()) return std::nullopt;
  WriteTally expected;
  if (usual.seconds > 0) expected.add(usual.tally, written.seconds / usual.seconds);
  const double half = (written.tally.total.*measure - expected.total.*measure + unattributed) / 2;
  for (const auto& [prefix, group] : written.tally.groups) {
    const auto& before = expected.groups[prefix];
    if (half > 0 && group.load.*measure - before.load.*measure > half)
      return name_keys(prefix, group, before, measure, half);
  }
  return std::nullopt;
}

std::string minute_text(WallTime time, WallTime now) {
  return brief_time(time, now, TimeZone::utc());
}

// An estimate has no more than two significant digits.
double two_digits(double value) {
  if (value < 0.05) return 0;
  const double unit = std::pow(10, std::max(-1.0, std::floor(std::log10(value)) - 1));
  return std::round(value / unit) * unit;
}

// "Writes rose from 40 to 610 a second at 03:12 UTC."
std::string rise_text(std::string_view subject, const RateRise& rise, bool is_bytes, WallTime now) {
  const auto amount = [is_bytes](double rate) {
    return is_bytes ? human_bytes(static_cast<std::uint64_t>(two_digits(rate)))
                    : human_number(two_digits(rate));
  };
  const auto rate = (rise.is_lower_bound ? "at least " : "") + amount(rise.rate);
  const auto start = minute_text(rise.since, now);
  const auto end = rise.until ? minute_text(std::min(*rise.until, now), now) : start;
  if (!rise.has_start)
    return fmt::format("{} reached {} a second {}, and then fell to {}.", subject, rate,
                       end == start ? "at " + start : fmt::format("from {} to {}", start, end),
                       amount(rise.usual_rate));
  const auto ending = end == start ? ", for less than a minute" : ", until " + end;
  return fmt::format("{} rose from {} to {} a second at {}{}.", subject, amount(rise.usual_rate),
                     rate, start, rise.until ? ending : "");
}

// "About 90 %"
std::string share_text(const NamedKeys& keys, const WritePeriod& written, WriteMeasure measure) {
  const auto percent = std::lround(100 * (keys.load.*measure) / (written.tally.total.*measure));
  if (percent >= 99) return "Nearly all";
  return fmt::format("About {} %", percent > 95 ? percent : (percent + 2) / 5 * 5);
}

// "widgets.example.com in the namespace shop, probably from widget-operator"
std::string keys_text(const NamedKeys& keys) {
  auto text = keys.prefix == "/" ? "keys directly under /" : alert::group_title(keys.prefix);
  if (!keys.name_space.empty()) text += " in the namespace " + keys.name_space;
  if (!keys.writer.empty()) text += ", probably from " + keys.writer;
  return text;
}

alert::LeadingWrites describe_rise(const RateRise& rise, WriteMeasure measure, WallTime now) {
  const auto written = sum_of(rise.during);
  const auto usual = sum_of(rise.usual);
  const auto keys = find_majority(written, usual, measure,
                                  usual.seconds > 0 ? 0 : rise.usual_rate * written.seconds);
  if (!keys) return {};
  const bool is_bytes = measure == &WriteLoad::bytes;
  const auto rates = rise_text(is_bytes ? "Written data" : "Writes", rise, is_bytes, now);
  const auto sentence =
      fmt::format("{} {} of {} went to {}.", rates, share_text(*keys, written, measure),
                  is_bytes ? "it" : "them", keys_text(*keys));
  return {
      .group = alert::group_title(keys->prefix),
      .sentence = sentence,
      .addition = keys->has_origin() ? sentence : rates,
      .per_second = two_digits(is_bytes ? written.rate(&WriteLoad::writes) : rise.rate),
      .before_per_second = two_digits(is_bytes ? usual.rate(&WriteLoad::writes) : rise.usual_rate),
      .has_risen = true,
      .since = rise.since,
      .until = rise.until ? std::optional(std::min(*rise.until, now)) : std::nullopt,
      .began = rise.began};
}

alert::LeadingWrites describe_majority(const NamedKeys& keys, const WritePeriod& written,
                                       WriteMeasure measure, std::string_view of) {
  const double rate = two_digits(written.rate(&WriteLoad::writes));
  const auto sentence = fmt::format("{} of the {} went to {}.", share_text(keys, written, measure),
                                    of, keys_text(keys));
  return {.group = alert::group_title(keys.prefix),
          .sentence = sentence,
          .addition = keys.has_origin() ? sentence : "",
          .per_second = rate,
          .before_per_second = rate,
          .since = written.start};
}

double size_in_database(const WriteLoad& load) {
  return load.bytes + kRevisionOverhead * load.writes;
}

}  // namespace

alert::LeadingWrites find_leading_writes(Periods periods, WallMinute from, WallTime now) {
  const auto writes = find_rise(periods, &WriteLoad::writes, from, kLeastWrites);
  const auto bytes = find_rise(periods, &WriteLoad::bytes, from, kLeastBytes);
  // People think in writes, unless the values have become much larger.
  if (bytes && (!writes || bytes->factor(kLeastBytes) > 2 * writes->factor(kLeastWrites)))
    return describe_rise(*bytes, &WriteLoad::bytes, now);
  if (writes) return describe_rise(*writes, &WriteLoad::writes, now);
  const auto first = std::ranges::upper_bound(periods, from, {}, &WritePeriod::end);
  const auto written = sum_of({first, periods.end()});
  const bool is_much_data = written.rate(&WriteLoad::bytes) >= kLeastBytes.per_second;
  if (is_much_data) {
    if (const auto keys = find_majority(written, {}, &WriteLoad::bytes))
      return describe_majority(*keys, written, &WriteLoad::bytes, "written data");
  }
  const auto keys = find_majority(written, {}, &WriteLoad::writes);
  return keys ? describe_majority(*keys, written, &WriteLoad::writes, "writes")
              : alert::LeadingWrites();
}

alert::LeadingWrites find_retained_writes(const WritePeriod& retained, double db_size,
                                          WallTime now) {
  const auto keys = find_majority(retained, {}, &WriteLoad::bytes);
  if (!keys || size_in_database(keys->load) < kExplainingShare * db_size) return {};
  return describe_majority(
      *keys, retained, &WriteLoad::bytes,
      retained.seconds > 0 ? fmt::format("data written since {}", minute_text(retained.start, now))
                           : "recently written data");
}

std::optional<alert::RapidGrowth> find_growing_group(const WritePeriod& written, double growth) {
  const auto& tally = written.tally;
  const auto largest = std::ranges::max_element(
      tally.groups, {}, [](const auto& each) { return each.second.load.bytes; });
  if (largest == tally.groups.end() || !written.is_plausible() ||
      largest->second.load.bytes <= tally.others().bytes ||
      size_in_database(tally.total) < kExplainingShare * growth)
    return std::nullopt;
  auto keys = name_keys(largest->first, largest->second, {}, &WriteLoad::bytes, 0);
  return alert::RapidGrowth{
      .prefix = std::move(keys.prefix),
      .name_space = std::move(keys.name_space),
      .writer = std::move(keys.writer),
      .share = keys.load.bytes / tally.total.bytes,
      .bytes_per_write = size_in_database(keys.load) / std::max(1.0, keys.load.writes)};
}

std::optional<OtherRise> find_other_rise(Periods periods, WallMinute from, WallTime now) {
  const auto writes = find_rise(periods, &WriteLoad::writes, from, kLeastWrites);
  double largest = writes ? writes->rate - writes->usual_rate : 0;
  std::optional<OtherRise> found;
  for (const auto kind : {OtherRise::Kind::kReads, OtherRise::Kind::kFailedTransactions}) {
    const bool is_reads = kind == OtherRise::Kind::kReads;
    const auto count = is_reads ? &OtherRequests::reads : &OtherRequests::failed_transactions;
    const auto rise = find_rise(periods, count, from, kLeastRequests);
    // A client that reads each key before it writes it is named by its writes.
    if (!rise || rise->rate - rise->usual_rate <= (found ? 1 : 2) * largest) continue;
    largest = rise->rate - rise->usual_rate;
    const auto* const subject = is_reads ? "Reads" : "Failed or read-only transactions";
    found = {kind, rise_text(subject, *rise, false, now) +
                       " etcd does not record their keys or their client."};
  }
  return found;
}

}  // namespace etcdmon::prefixes
