#include "recovery/detail/json_fields.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace etcdmon::recovery {

namespace {

/// A handler of nlohmann's SAX interface. Its parser with a callback copies every name, also within
/// a skipped member.
class FieldFilter {
 public:
  FieldFilter(std::span<const std::string_view> names, nlohmann::json& result)
      : names_(names), next_(&result) {}

  bool null() { return add(nullptr); }
  bool boolean(bool value) { return add(value); }
  bool number_integer(std::int64_t value) { return add(value); }
  bool number_unsigned(std::uint64_t value) { return add(value); }
  bool number_float(double value, const std::string&) { return add(value); }
  bool string(const std::string& value) { return add(value); }
  static bool binary(const nlohmann::json::binary_t&) { return false; }
  bool start_object(std::size_t) { return begin(nlohmann::json::value_t::object); }
  bool start_array(std::size_t) { return begin(nlohmann::json::value_t::array); }
  bool end_object() { return end(); }
  bool end_array() { return end(); }
  static bool parse_error(std::size_t, const std::string&, const std::exception&) { return false; }

  bool key(const std::string& name) {
    if (skipped_depth_ == 0 && std::ranges::binary_search(names_, std::string_view(name)))
      next_ = &(*open_.back())[name];
    return true;
  }

 private:
  // nullptr: the next value is skipped.
  nlohmann::json* take_place() {
    if (skipped_depth_ > 0) return nullptr;
    if (!open_.empty() && open_.back()->is_array()) return &open_.back()->emplace_back();
    return std::exchange(next_, nullptr);
  }

  template <class Value>
  bool add(const Value& value) {
    if (auto* const place = take_place()) *place = value;
    return true;
  }

  bool begin(nlohmann::json::value_t type) {
    if (auto* const place = take_place()) {
      *place = nlohmann::json(type);
      open_.push_back(place);
    } else {
      ++skipped_depth_;
    }
    return true;
  }

  bool end() {
    if (skipped_depth_ > 0) {
      --skipped_depth_;
    } else {
      open_.pop_back();
    }
    return true;
  }

  std::span<const std::string_view> names_;
  nlohmann::json* next_;
  std::vector<nlohmann::json*> open_;
  std::size_t skipped_depth_ = 0;
};

}  // namespace

nlohmann::json parse_json_fields(std::string_view text, std::span<const std::string_view> names) {
  nlohmann::json result;
  FieldFilter filter(names, result);
  if (!nlohmann::json::sax_parse(text, &filter)) result = nullptr;
  return result;
}

}  // namespace etcdmon::recovery
