#include "app/recording.hpp"

#include <array>
#include <charconv>
#include <cstdlib>
#include <fstream>
#include <type_traits>

#include <fmt/format.h>

#include "app/recorded_fields.hpp"
#include "base/json_text.hpp"
#include "base/standard_streams.hpp"
#include "base/stored_fields.hpp"
#include "os/process.hpp"
#include "os/terminal.hpp"

namespace etcdmon::app {

namespace {

class StepWriter {
 public:
  explicit StepWriter(std::string& out) : out_(out) {}

  template <class T>
  void write(const T& value) {
    if constexpr (std::is_enum_v<T> || std::is_same_v<T, bool>) {
      number(static_cast<int>(value));
    } else if constexpr (std::is_arithmetic_v<T>) {
      number(value);
    } else if constexpr (std::is_convertible_v<T, std::string_view>) {
      append_json_string(begin_line(), value);
      out_ += '\n';
    } else if constexpr (requires { value.none(); }) {
      write(etcdmon::to_hex(value));
    } else if constexpr (requires { value.time_since_epoch(); }) {
      write(value.time_since_epoch());
    } else if constexpr (std::is_convertible_v<T, Duration>) {
      number(Duration(value).count(), "ns\n");
    } else if constexpr (requires { *value; }) {
      if (value) return write(*value);
      begin_line() += "null\n";
    } else if constexpr (requires { typename T::mapped_type; }) {
      std::string keys;
      for (const auto& entry : value) keys += entry.first + '\n';
      write(keys);
      std::size_t index = 0;
      for (const auto& entry : value) field(std::to_string(index++), entry.second);
    } else if constexpr (requires { value.begin(); }) {
      number(value.size());
      std::size_t index = 0;
      for (const auto& item : value) field(std::to_string(index++), item);
    } else if constexpr (std::is_same_v<T, model::MetricValues>) {
      for (const auto& each : model::metric_definitions()) field(each.name, value.get(each.metric));
    } else {
      const auto visit = [this](const char* name, const auto& each) { this->field(name, each); };
      stored::visit_fields<StepFormat>(value, visit);
    }
  }

  // Only /metrics reads them.
  void write(const std::shared_ptr<const model::MemberCounters>& /*counters*/) {}
  // Only users' rules read them.
  void write(const alert::LiveSource::Members& /*series*/) {}

 private:
  template <class T>
  void field(std::string_view name, const T& value) {
    const auto length = path_.size();
    path_.append(".").append(name.data(), name.size());
    write(value);
    path_.resize(length);
  }

  template <class T>
  void number(T value, const char* end_of_line = "\n") {
    std::array<char, 32> digits{};
    std::to_chars(digits.data(), &digits.back(), value);
    begin_line().append(digits.data()).append(end_of_line);
  }

  std::string& begin_line() { return out_.append(path_).append(" "); }

  std::string& out_;
  std::string path_;
};

}  // namespace

std::string recorded_text(const RecordedStep& step) {
  std::string text;
  StepWriter(text).write(step);
  text += '\n';
  return text;
}

void record_step(const evaluation::Input& input, const model::KnownCluster& known,
                 SteadyTime started) {
  constexpr std::streamoff kLargestFile = 1 << 30;
  static const char* path = std::getenv("ETCDMON_RECORDING");
  if (path == nullptr) return;
  std::ofstream file(path, std::ios::app);
  file << recorded_text({os::process_id(), started, known, input});
  if (file.flush() && file.tellp() < kLargestFile) return;
  write_standard_stream(os::kStderr,
                        fmt::format("ETCDMON_RECORDING: the recording ends, because {} {}\n", path,
                                    file ? "has reached 1 GiB" : "cannot be written"));
  path = nullptr;
}

}  // namespace etcdmon::app
