#include "prefixes/writes/write_page.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "alert/words/advice/clients.hpp"
#include "alert/words/advice/steps.hpp"
#include "base/json_writer.hpp"
#include "base/key_prefix.hpp"
#include "base/units.hpp"
#include "prefixes/key_segments.hpp"
#include "prefixes/writes/leading.hpp"
#include "prefixes/writes/write_source.hpp"

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;

// The sample of the last moments is still to come.
constexpr auto kSampleDelay = 70s;
constexpr int kMaxWriteSteps = 240;
constexpr std::size_t kShownGroups = 20;
constexpr std::size_t kShownDetails = 3;

WallMinute floor_to_step(WallTime time, std::chrono::minutes step) {
  return WallMinute(time.time_since_epoch() / step * step);
}

double rounded_rate(double amount, double seconds) {
  return std::round(amount / seconds * 1e3) / 1e3;
}

// The `limit` rows with the largest share of the writes or of the bytes, the most written first.
template <class Rows, class Filter>
auto shown_rows(const Rows& rows, const WriteLoad& total, std::size_t limit, const Filter& filter) {
  std::vector<const typename Rows::value_type*> shown;
  for (const auto& row : rows) {
    if (filter(row.first)) shown.push_back(&row);
  }
  std::ranges::stable_sort(shown, std::greater{}, [&total](const auto* row) {
    const auto& load = row->second.load;
    return std::max(load.writes / std::max(1.0, total.writes),
                    load.bytes / std::max(1.0, total.bytes));
  });
  shown.resize(std::min(limit, shown.size()));
  std::ranges::stable_sort(shown, std::greater{},
                           [](const auto* row) { return row->second.load.writes; });
  return shown;
}

template <class Rows>
WriteLoad load_of_row(const Rows& rows, std::string_view name) {
  const auto found = rows.find(name);
  return found == rows.end() ? WriteLoad() : found->second.load;
}

std::vector<std::string_view> specific_parts(const WriteGroup& group) {
  std::vector<MeasuredPrefix> all;
  for (const auto& [name, part] : group.parts)
    all.push_back({name, {part.load.writes, part.load.bytes}});
  return most_specific(all);
}

model::Advice find_client_of(OtherRise::Kind kind, const model::ClusterViewPtr& view) {
  const auto facts =
      view ? alert::advice_facts(view->observation, view->assessment) : alert::AdviceFacts();
  auto step = alert::find_busiest_client(facts, alert::ClientLoad::kRequests);
  // Only where members have a shell does the step have a host.
  if (const auto& hosts = step.script.hosts; !hosts.empty()) {
    const auto& member = *facts.find_member(&alert::AdvisedMember::host, hosts.front());
    if (facts.members.size() > 1) step.instruction += " Each member lists only its own clients.";
    if (kind == OtherRise::Kind::kReads)
      alert::add_log(facts, member, "The log names the clients of slow reads.", step);
  }
  return to_advice(step, {});
}

class WritePageRenderer {
 public:
  WritePageRenderer(const WritePage& page, std::span<const WritePeriod> periods)
      : page_(page), range_(page.range), periods_(periods) {
    const auto first = std::ranges::lower_bound(periods, range_.from, {}, &WritePeriod::start);
    shown_ = {first, periods.end()};
    before_ = sum_of({periods.begin(), first});
    sum_ = sum_of(shown_);
    seconds_.resize(static_cast<std::size_t>((range_.to - range_.from) / range_.step));
    for (const auto& period : shown_) seconds_.at(step_of(period)) += period.seconds;
    under_ = page.under;
    for (auto& prefix : resource_prefixes(page.under)) {
      if (!sum_.tally.groups.contains(prefix)) continue;
      under_ = std::move(prefix);
      break;
    }
  }

  std::string render() {
    out_.begin_object().member("cluster", page_.cluster);
    write_period(range_.from, range_.to);
    out_.member("step_seconds", std::chrono::seconds(range_.step).count());
    out_.key("times").begin_array();
    for (std::size_t i = 0; i < seconds_.size(); ++i) out_.value(to_rfc3339(time_of(i)));
    out_.end_array().member("under", under_).member_or_null("problem", page_.problem);
    out_.member_or_null("summary", find_leading_writes(periods_, range_.from, page_.now).sentence);
    out_.member("note", note()).member("sampled_share", sampled_share()).key("before");
    if (before_.seconds > 0) {
      out_.begin_object();
      write_period(range_.before, range_.from);
      out_.end_object();
    } else {
      out_.null();
    }
    write_gaps();
    write_groups();
    out_.member("shows_keys", page_.shows_keys);
    write_other_load();
    out_.end_object();
    return out_.take();
  }

 private:
  using FindLoad = std::function<WriteLoad(const WriteTally&)>;

  std::size_t step_of(const WritePeriod& period) const {
    return static_cast<std::size_t>((period.start - range_.from) / range_.step);
  }
  WallMinute time_of(std::size_t step) const {
    return range_.from + range_.step * static_cast<int>(step);
  }

  std::optional<double> sampled_share() const {
    const double writes = sum_.tally.total.writes;
    return writes > 0 ? std::optional(std::min(1.0, sum_.read_writes / writes)) : std::nullopt;
  }

  std::string note() const {
    std::string text = "Reads and failed transactions are not included.";
    if (const auto share = sampled_share())
      text = fmt::format("Estimated from {} of the writes. {}", human_percent(100 * *share), text);
    if (sum_.is_plausible()) return text;
    const auto size = [](double bytes) {
      return human_bytes(static_cast<std::uint64_t>(std::max(0.0, bytes)));
    };
    return fmt::format("{} The estimate is unreliable: it has {} of data, but etcd counted {}.",
                       text, size(sum_.tally.total.bytes),
                       size(sum_.tally.total.bytes + sum_.missed_bytes));
  }

  void write_period(WallMinute from, WallMinute to) {
    out_.member("from", to_rfc3339(from)).member("to", to_rfc3339(to));
  }

  void write_gaps() {
    out_.key("gaps").begin_array();
    const auto pending = page_.problem.empty() ? page_.now - kSampleDelay : page_.now;
    for (std::size_t i = 0; i < seconds_.size() && time_of(i) <= pending; ++i) {
      if (seconds_[i] > 0) continue;
      const auto first = i;
      while (i + 1 < seconds_.size() && seconds_[i + 1] <= 0) ++i;
      out_.begin_object();
      write_period(time_of(first), time_of(i + 1));
      out_.end_object();
    }
    out_.end_array();
  }

  void write_series(std::string_view name, const std::vector<WriteLoad>& loads,
                    WriteMeasure measure) {
    out_.key(name).begin_array();
    for (std::size_t i = 0; i < loads.size(); ++i) {
      out_.value(seconds_[i] > 0 ? std::optional(rounded_rate(loads[i].*measure, seconds_[i]))
                                 : std::nullopt);
    }
    out_.end_array();
  }

  void write_rates(const FindLoad& find) {
    const auto load = find(sum_.tally);
    const auto before = [this, earlier = find(before_.tally)](WriteMeasure measure) {
      return before_.seconds > 0 ? std::optional(rounded_rate(earlier.*measure, before_.seconds))
                                 : std::nullopt;
    };
    out_.begin_object()
        .member("writes_per_second", rounded_rate(load.writes, sum_.seconds))
        .member("deletes_per_second", rounded_rate(load.deletes, sum_.seconds))
        .member("bytes_per_second", rounded_rate(load.bytes, sum_.seconds))
        .member("writes_per_second_before", before(&WriteLoad::writes))
        .member("bytes_per_second_before", before(&WriteLoad::bytes));
    std::vector<WriteLoad> loads(seconds_.size());
    for (const auto& period : shown_) loads[step_of(period)].add(find(period.tally));
    write_series("writes_over_time", loads, &WriteLoad::writes);
    write_series("bytes_over_time", loads, &WriteLoad::bytes);
    out_.end_object();
  }

  // `name_of` gives the shown name of a row.
  void write_details(const std::string& prefix, const WriteGroup& group,
                     WriteRows WriteGroup::* const rows,
                     const std::function<std::string(const std::string&)>& name_of) {
    const auto specific = specific_parts(group);
    const auto is_wanted = [&](const std::string& name) {
      const auto whole = prefix + name;
      if (rows == &WriteGroup::keys) return whole.starts_with(under_);
      return std::ranges::binary_search(specific, std::string_view(name)) &&
             (whole.starts_with(under_) || under_.starts_with(whole));
    };
    for (const auto* row : shown_rows(group.*rows, group.load, kShownDetails, is_wanted)) {
      out_.begin_object().member("name", name_of(row->first));
      out_.member_or_null("writer", row->second.writer()).key("rates");
      write_rates([&](const WriteTally& tally) {
        const auto found = tally.groups.find(prefix);
        return found == tally.groups.end() ? WriteLoad()
                                           : load_of_row(found->second.*rows, row->first);
      });
      out_.end_object();
    }
  }

  void write_group(const std::string& prefix, const WriteGroup& group) {
    const auto resource = kubernetes_resource(prefix);
    out_.begin_object().member("name", alert::group_title(prefix)).member("prefix", prefix);
    out_.member_or_null("resource", resource).member_or_null("writer", group.writer()).key("rates");
    write_rates([&prefix](const WriteTally& tally) { return load_of_row(tally.groups, prefix); });
    out_.key("parts").begin_array();
    write_details(prefix, group, &WriteGroup::parts, [&](const std::string& name) {
      return resource.empty() ? prefix + name : name.substr(0, name.find('/'));
    });
    out_.end_array().key("keys").begin_array();
    if (page_.shows_keys)
      write_details(prefix, group, &WriteGroup::keys, [](const std::string& name) { return name; });
    out_.end_array().end_object();
  }

  // Idle seconds need no read, so they count as sampled also while writes cannot be read.
  bool may_have_missed_writes() const {
    const auto is_sampled = [](double seconds) { return seconds > 0; };
    const auto gap =
        std::find_if_not(std::ranges::find_if(seconds_, is_sampled), seconds_.end(), is_sampled);
    if (gap != seconds_.end() &&
        time_of(static_cast<std::size_t>(gap - seconds_.begin())) <= page_.now - kSampleDelay)
      return true;
    if (range_.to < page_.now) return false;
    return !page_.problem.empty() ||
           (page_.view && page_.view->metrics.totals.get(model::Metric::kWriteRequestRate) > 0.0);
  }

  void write_groups() {
    if (sum_.seconds <= 0 || (sum_.tally.total.writes <= 0 && may_have_missed_writes())) {
      out_.key("total").null().key("groups").begin_array().end_array();
      return;
    }
    out_.key("total");
    write_rates([](const WriteTally& tally) { return tally.total; });
    const auto shown = shown_rows(
        sum_.tally.groups, sum_.tally.total, kShownGroups, [this](const std::string& prefix) {
          return prefix.starts_with(under_) ||
                 (!prefix.empty() && write_group_of(under_, under_.size()) == prefix);
        });
    out_.key("groups").begin_array();
    for (const auto* group : shown) write_group(group->first, group->second);
    const auto others = [&shown](const WriteTally& tally) {
      WriteTally listed{.total = tally.total};
      for (const auto* group : shown) listed.total.add(load_of_row(tally.groups, group->first), -1);
      return listed.others();
    };
    if (under_.empty() && others(sum_.tally).writes > 0) {
      out_.begin_object().member("name", "others");
      out_.key("prefix").null().key("resource").null().key("writer").null().key("rates");
      write_rates(others);
      out_.key("parts").begin_array().end_array().key("keys").begin_array().end_array();
      out_.end_object();
    }
    out_.end_array();
  }

  void write_other_load() {
    out_.key("other_load");
    const auto rise = find_other_rise(periods_, range_.from, page_.now);
    if (!rise) {
      out_.null();
      return;
    }
    const auto step = find_client_of(rise->kind, page_.view);
    out_.begin_object()
        .member("kind", rise->kind == OtherRise::Kind::kReads ? "reads" : "failed_transactions")
        .member("text", fmt::format("{} {}", rise->sentence, step.text))
        .member_or_null("host", step.host)
        .member_or_null("command", step.command)
        .end_object();
  }

  const WritePage& page_;
  const WriteRange& range_;
  std::span<const WritePeriod> periods_;
  std::span<const WritePeriod> shown_{};
  WritePeriod before_{};
  WritePeriod sum_{};
  std::vector<double> seconds_{};  ///< that are sampled of each step
  std::string under_{};
  JsonWriter out_{};
};

}  // namespace

WriteRange WriteRange::of(WallTime from, WallTime to, WallTime now) {
  to = std::clamp<WallTime>(to, now - kWriteHoursKept, now);
  from = std::clamp<WallTime>(from, now - kWriteHoursKept, to);
  WriteRange range{.resolution = now - from > kWriteMinutesKept ? 60min : 1min};
  // Aligning the start and the end adds up to two steps.
  range.step = range.resolution * ((to - from) / (range.resolution * (kMaxWriteSteps - 2)) + 1);
  range.from = floor_to_step(from, range.step);
  range.to = std::max(range.from, floor_to_step(to - 1ns, range.step)) + range.step;
  range.before =
      range.from - std::clamp<std::chrono::minutes>(range.to - range.from, 15 * range.resolution,
                                                    60 * range.resolution);
  return range;
}

std::string to_json_text(const WritePage& page, std::span<const WritePeriod> periods) {
  return WritePageRenderer(page, periods).render();
}

}  // namespace etcdmon::prefixes
