#include "replay/reader.hpp"

#include <cstring>
#include <limits>
#include <map>
#include <set>
#include <sstream>
#include <stdexcept>
#include <type_traits>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "app/recorded_fields.hpp"
#include "os/from_chars.hpp"

namespace etcdmon::replay {

namespace {

// Follows the path of one line. It uses pointers, since tests are not optimised.
class LineReader {
 public:
  explicit LineReader(std::string_view line) : line_(line), at_(line_.c_str()) {}

  template <class T>
  void read(T& value) {
    if constexpr (std::is_enum_v<T> || std::is_same_v<T, bool>) {
      value = static_cast<T>(number(0));
    } else if constexpr (std::is_arithmetic_v<T>) {
      value = number(value);
    } else if constexpr (std::is_convertible_v<T, std::string_view>) {
      value = text();
    } else if constexpr (requires { value.none(); }) {
      const auto id = parse_hex(text());
      require(id.has_value(), "invalid id");
      value.value = *id;
    } else if constexpr (requires { value.time_since_epoch(); }) {
      value = T(Duration(number(value.time_since_epoch().count(), "ns")));
    } else if constexpr (std::is_convertible_v<T, Duration>) {
      value = std::chrono::duration_cast<T>(Duration(number(Duration(value).count(), "ns")));
    } else {
      require(*at_++ == '.', "unknown field");
      const auto length = std::strcspn(at_, ". ");
      bool is_known = false;
      app::StepFormat::fields(value, [&](const char* name, auto& field) {
        if (is_known || *name != *at_ || std::strncmp(name, at_, length) != 0 ||
            name[length] != '\0')
          return;
        is_known = true;
        at_ += length;
        this->read(field);
      });
      require(is_known, "unknown field");
    }
  }

  template <class T>
  void read(std::optional<T>& value) {
    if (is_null()) return value.reset();
    read(value ? *value : value.emplace());
  }

  template <class T>
  void read(std::shared_ptr<const T>& value) {
    if (is_null()) return value.reset();
    T changed = value ? *value : T{};
    read(changed);
    value = std::make_shared<const T>(std::move(changed));
  }

  void read(std::shared_ptr<const model::MemberCounters>& /*counters*/) {
    require(false, "counters are not recorded");
  }

  void read(alert::LiveSource::Members& /*series*/) { require(false, "series are not recorded"); }

  // Lines name the values by their position, so a value keeps that when the keys change.
  template <class T, class Less>
  void read(std::map<std::string, T, Less>& map) {
    if (*at_ == '.') {
      ++at_;
      const auto index = digits<std::size_t>();
      require(index < map.size(), "index beyond the map");
      return read(std::next(map.begin(), static_cast<std::ptrdiff_t>(index))->second);
    }
    auto before = std::exchange(map, {});
    auto old = before.begin();
    std::istringstream keys(text());
    for (std::string key; std::getline(keys, key);)
      map[key] = old == before.end() ? T() : std::move((old++)->second);
  }

  template <class T>
  void read(SharedList<T>& list) {
    std::vector<T> changed = list;
    read(changed);
    list = std::move(changed);
  }

  template <class T>
  void read(std::vector<T>& list) {
    if (*at_ != '.') return list.resize(number(list.size()));
    ++at_;
    const auto index = digits<std::size_t>();
    require(index < list.size(), "index beyond the list");
    read(list[index]);
  }

  void read(model::MetricValues& values) {
    require(*at_++ == '.', "unknown field");
    const std::string_view name(at_, std::strcspn(at_, " "));
    const auto metric = model::parse_metric(name);
    require(metric.has_value(), "unknown field");
    at_ += name.size();
    auto value = values.get(*metric);
    read(value);
    values.set(*metric, value.value_or(std::numeric_limits<double>::quiet_NaN()));
  }

 private:
  void require(bool holds, const char* fault) const {
    if (!holds) throw std::runtime_error(fmt::format("{}: {}", fault, line_));
  }

  bool is_null() const { return std::strcmp(at_, " null") == 0; }

  template <class T>
  T digits() {
    std::conditional_t<std::is_floating_point_v<T>, double, T> value{};
    const auto [end, error] = os::from_chars(at_, line_.c_str() + line_.size(), value);
    require(error == std::errc(), "invalid number");
    at_ = end;
    return static_cast<T>(value);
  }

  template <class T>
  T number(T before, const char* unit = "") {
    require(*at_++ == ' ', "unknown field");
    const bool is_increase = *at_ == '+';
    if (is_increase) ++at_;
    const auto value = digits<T>();
    require(std::strcmp(at_, unit) == 0, "invalid number");
    return is_increase ? before + value : value;
  }

  // The model's string_views must stay valid.
  const std::string& text() const {
    static std::set<std::string> all;
    const auto value = nlohmann::json::parse(at_, nullptr, false);
    require(value.is_string(), "invalid string");
    return *all.insert(value.get<std::string>()).first;
  }

  std::string line_;
  const char* at_;
};

}  // namespace

void apply_line(std::string_view line, app::RecordedStep& step) {
  LineReader(line).read(step);
}

}  // namespace etcdmon::replay
