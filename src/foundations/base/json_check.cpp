#include "base/json_check.hpp"

#include <set>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace etcdmon {

namespace {

using nlohmann::json;

/// Receives the parts of a text from the parser; false stops it.
class JsonReader final : public nlohmann::json_sax<json> {
 public:
  explicit JsonReader(std::size_t max_depth) : max_depth_(max_depth) {}

  const std::string& fault() const { return fault_; }

  bool null() override { return true; }
  bool boolean(bool) override { return true; }
  bool number_integer(number_integer_t) override { return true; }
  bool number_unsigned(number_unsigned_t) override { return true; }
  bool number_float(number_float_t, const string_t&) override { return true; }
  bool string(string_t&) override { return true; }
  bool binary(binary_t&) override { return true; }
  bool start_object(std::size_t) override { return enter(); }
  bool start_array(std::size_t) override { return enter(); }
  bool end_object() override { return leave(); }
  bool end_array() override { return leave(); }
  bool key(string_t& name) override {
    if (levels_.back().insert(name).second) return true;
    fault_ = fmt::format("\"{}\" appears twice", name);
    return false;
  }
  bool parse_error(std::size_t, const std::string&, const json::exception& error) override {
    // "[json.exception.parse_error.101] parse error at line 1, column 2: …"
    const std::string_view message(error.what());
    const auto id_end = message.find("] ");
    fault_ = message.substr(id_end == std::string_view::npos ? 0 : id_end + 2);
    return false;
  }

 private:
  bool enter() {
    levels_.emplace_back();
    if (levels_.size() <= max_depth_) return true;
    fault_ = fmt::format("more than {} levels", max_depth_);
    return false;
  }
  bool leave() {
    levels_.pop_back();
    return true;
  }

  std::size_t max_depth_;
  std::vector<std::set<std::string>> levels_;
  std::string fault_;
};

}  // namespace

std::optional<std::string> json_fault(std::string_view text, std::size_t max_depth) {
  JsonReader reader(max_depth);
  if (json::sax_parse(text, &reader)) return std::nullopt;
  return reader.fault();
}

}  // namespace etcdmon
