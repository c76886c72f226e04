#include "base/log.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

#include <fmt/format.h>

#include "base/clock.hpp"
#include "base/json_text.hpp"
#include "base/standard_streams.hpp"
#include "os/terminal.hpp"

namespace etcdmon::log {

namespace {

// Values can come from unauthenticated clients: quoting keeps them from adding log lines or sending
// control sequences to a terminal.
bool needs_quotes(std::string_view text) {
  return text.empty() || !std::ranges::all_of(text, [](char c) {
           return c > ' ' && c < '\x7F' && c != '"' && c != '=' && c != '\\';
         });
}

void append_value(std::string& out, const Field::Value& value, Format format) {
  if (const auto* text = std::get_if<std::string>(&value)) {
    if (format == Format::kJson || needs_quotes(*text)) {
      append_json_string(out, *text);
    } else {
      out += *text;
    }
    return;
  }
  std::visit(
      [&out](const auto& v) {
        if constexpr (!std::is_same_v<std::decay_t<decltype(v)>, std::string>)
          fmt::format_to(std::back_inserter(out), "{}", v);
      },
      value);
}

void append_field(std::string& out, const Field& field, Format format) {
  if (format == Format::kJson) {
    out += ',';
    append_json_string(out, field.name);
    out += ':';
  } else {
    out += ' ';
    out += field.name;
    out += '=';
  }
  append_value(out, field.value, format);
}

class StderrSink final : public Sink {
 public:
  StderrSink(Level level, Format format) : format_(format), level_(level) {}

  void write(Level level, std::string_view message, const std::vector<Field>& bound,
             std::initializer_list<Field> fields) override {
    auto line =
        format_line(format_, to_rfc3339(SystemClock{}.now().wall), level, message, bound, fields);
    line += '\n';
    write_standard_stream(os::kStderr, std::move(line));
  }
  bool enabled(Level level) const override {
    return level >= level_.load(std::memory_order_relaxed);
  }
  void set_level(Level level) override { level_.store(level, std::memory_order_relaxed); }
  void flush() override { flush_standard_streams(); }

 private:
  const Format format_;
  std::atomic<Level> level_;
};

}  // namespace

std::string_view name_of(Level level) {
  switch (level) {
    case Level::kDebug:
      return "debug";
    case Level::kInfo:
      return "info";
    case Level::kWarn:
      return "warn";
    case Level::kError:
      return "error";
  }
  return "info";
}

std::string format_line(Format format, std::string_view timestamp, Level level,
                        std::string_view message, const std::vector<Field>& bound,
                        std::initializer_list<Field> fields) {
  std::string out;
  if (format == Format::kJson) {
    out += R"({"time":)";
    append_json_string(out, timestamp);
    out += R"(,"level":)";
    append_json_string(out, name_of(level));
    out += R"(,"message":)";
    append_json_string(out, message);
  } else {
    fmt::format_to(std::back_inserter(out), "{} {:<5} {}", timestamp, name_of(level), message);
  }
  for (const auto& field : bound) append_field(out, field, format);
  for (const auto& field : fields) append_field(out, field, format);
  if (format == Format::kJson) out += '}';
  return out;
}

Logger::Logger() = default;

Logger Logger::with(Field field) const {
  Logger copy = *this;
  copy.bound_.push_back(std::move(field));
  return copy;
}

void Logger::write(Level level, std::string_view message,
                   std::initializer_list<Field> fields) const {
  if (!enabled(level)) return;
  sink_->write(level, message, bound_, fields);
}

std::shared_ptr<Sink> stderr_sink(Level level, Format format) {
  return std::make_shared<StderrSink>(level, format);
}

}  // namespace etcdmon::log
