#include "api/metrics/exposition.hpp"

#include <cmath>
#include <iterator>
#include <variant>

#include <fmt/format.h>

namespace etcdmon::api {

namespace {

constexpr std::string_view kTotal = "_total";

void append_number(std::string& out, double value) {
  if (std::isinf(value)) {
    out += value > 0 ? "+Inf" : "-Inf";
  } else {
    fmt::format_to(std::back_inserter(out), "{}", value);
  }
}

}  // namespace

void append_label(std::string& labels, std::string_view name, std::string_view value) {
  if (!labels.empty()) labels += ',';
  labels += name;
  labels += "=\"";
  for (const char c : value) {
    switch (c) {
      case '\\':
        labels += "\\\\";
        break;
      case '"':
        labels += "\\\"";
        break;
      case '\n':
        labels += "\\n";
        break;
      default:
        labels += c;
    }
  }
  labels += '"';
}

std::vector<std::pair<std::string, std::string>> split_labels(std::string_view labels) {
  std::vector<std::pair<std::string, std::string>> all;
  std::size_t at = 0;
  while (at < labels.size()) {
    const auto equals = labels.find('=', at);
    auto& [name, value] = all.emplace_back(labels.substr(at, equals - at), "");
    for (at = equals + 2; labels[at] != '"'; ++at) {
      if (labels[at] != '\\') {
        value += labels[at];
      } else {
        ++at;
        value += labels[at] == 'n' ? '\n' : labels[at];
      }
    }
    at += 2;  // the quote and a comma
  }
  return all;
}

void ExpositionWriter::family(std::string_view name, std::string_view help, metrics::Kind kind) {
  family_ = {name, help, kind};
  begun_ = false;
}

void ExpositionWriter::begin_once() {
  if (!std::exchange(begun_, true)) begin_family();
}

void ExpositionWriter::sample(std::string_view labels, double value) {
  if (std::isnan(value)) return;
  begin_once();
  write(labels, value);
}

void ExpositionWriter::sample(std::string_view labels, std::uint64_t value) {
  begin_once();
  write(labels, value);
}

void ExpositionWriter::histogram(const std::string& labels,
                                 const metrics::Histogram::Snapshot& snapshot) {
  begin_once();
  write(labels, snapshot);
}

std::string_view unit_of(std::string_view family) {
  if (family.ends_with(kTotal)) family.remove_suffix(kTotal.size());
  for (const std::string_view unit : {"seconds", "bytes", "ratio"}) {
    if (family.ends_with(unit) && family.size() > unit.size() &&
        family[family.size() - unit.size() - 1] == '_') {
      return unit;
    }
  }
  return {};
}

std::string bound_label(double bound) {
  std::string text;
  append_number(text, bound);
  // OpenMetrics requires a decimal point; Prometheus accepts both.
  if (text.find_first_not_of("-0123456789") == std::string::npos) text += ".0";
  return text;
}

void TextWriter::begin_family() {
  const bool open = format_ == TextFormat::kOpenMetrics;
  auto name = family().name;
  // In OpenMetrics, the name of a counter's family lacks the suffix of its samples.
  if (open && family().kind == metrics::Kind::kCounter && name.ends_with(kTotal))
    name.remove_suffix(kTotal.size());
  out_ += "# HELP ";
  out_ += name;
  out_ += ' ';
  for (const char c : family().help) {
    if (c == '\\') {
      out_ += "\\\\";
    } else if (c == '\n') {
      out_ += "\\n";
    } else if (c == '"' && open) {
      out_ += "\\\"";
    } else {
      out_ += c;
    }
  }
  out_ += "\n# TYPE ";
  out_ += name;
  out_ += ' ';
  out_ += metrics::name_of(family().kind);
  out_ += '\n';
  const auto unit = unit_of(name);
  if (open && !unit.empty()) fmt::format_to(std::back_inserter(out_), "# UNIT {} {}\n", name, unit);
}

void TextWriter::finish() {
  if (format_ == TextFormat::kOpenMetrics) out_ += "# EOF\n";
}

void TextWriter::begin_sample(std::string_view suffix, std::string_view labels) {
  out_ += family().name;
  out_ += suffix;
  if (!labels.empty()) {
    out_ += '{';
    out_ += labels;
    out_ += '}';
  }
  out_ += ' ';
}

void TextWriter::write(std::string_view labels, double value) {
  begin_sample({}, labels);
  append_number(out_, value);
  out_ += '\n';
}

void TextWriter::write(std::string_view labels, std::uint64_t value) {
  begin_sample({}, labels);
  fmt::format_to(std::back_inserter(out_), "{}\n", value);
}

void TextWriter::write(const std::string& labels, const metrics::Histogram::Snapshot& snapshot) {
  const auto bucket = [&](double bound, std::uint64_t count) {
    std::string with_bound = labels;
    append_label(with_bound, "le", bound_label(bound));
    begin_sample("_bucket", with_bound);
    fmt::format_to(std::back_inserter(out_), "{}\n", count);
  };
  for (std::size_t i = 0; i < snapshot.bounds.size(); ++i) {
    bucket(snapshot.bounds[i], snapshot.cumulative[i]);
  }
  bucket(INFINITY, snapshot.count);
  begin_sample("_sum", labels);
  append_number(out_, snapshot.sum);
  out_ += '\n';
  begin_sample("_count", labels);
  fmt::format_to(std::back_inserter(out_), "{}\n", snapshot.count);
}

void append_registry(ExpositionWriter& writer, const metrics::Registry& registry) {
  std::string current;
  std::string help;
  registry.for_each([&](const metrics::Family& family, const metrics::Labels& labels,
                        const metrics::Value& value) {
    if (family.name != current) {
      current = family.name;
      help = family.help;
      writer.family(current, help, family.kind);
    }
    std::string text;
    for (const auto& [name, content] : labels) append_label(text, name, content);
    if (const auto* count = std::get_if<std::uint64_t>(&value)) {
      writer.sample(text, *count);
    } else if (const auto* number = std::get_if<double>(&value)) {
      writer.sample(text, *number);
    } else {
      writer.histogram(text, std::get<metrics::Histogram::Snapshot>(value));
    }
  });
}

}  // namespace etcdmon::api
