#include "ctl/analysis/key_difference.hpp"

#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "ctl/text/go_json_writer.hpp"

namespace etcdmon::ctl {

namespace {

std::string value_size(const snapshot::KeyEntry& kv) {
  return fmt::format("{} B", kv.value.size());
}

std::vector<std::string> different_fields(const snapshot::KeyEntry& first,
                                          const snapshot::KeyEntry& second, CompareMode mode) {
  std::vector<std::string> out;
  if (first.value != second.value)
    out.push_back(fmt::format("value ({}, {})", value_size(first), value_size(second)));
  if (mode == CompareMode::kValue) return out;
  const auto compare = [&](std::string_view name, std::int64_t a, std::int64_t b) {
    if (a != b) out.push_back(fmt::format("{} ({}, {})", name, a, b));
  };
  compare("mod_revision", first.revision, second.revision);
  compare("create_revision", first.create_revision, second.create_revision);
  compare("version", first.version, second.version);
  if (first.lease != second.lease)
    out.push_back(fmt::format("lease ({:x}, {:x})", static_cast<std::uint64_t>(first.lease),
                              static_cast<std::uint64_t>(second.lease)));
  return out;
}

void append_key(GoJsonWriter& json, std::string_view name, const snapshot::KeyEntry* kv) {
  if (kv == nullptr) return;
  json.key(name).open('{').field("mod_revision", kv->revision);
  json.field("size_bytes", kv->value.size()).close('}');
}

}  // namespace

std::string describe_difference(const KeyPair& pair, CompareMode mode, Format format) {
  const auto* const first = pair.first;
  const auto* const second = pair.second;
  const bool both = first != nullptr && second != nullptr;
  const auto fields = both ? different_fields(*first, *second, mode) : std::vector<std::string>{};
  if (both && fields.empty()) return {};
  if (format == Format::kJson) {
    std::string out;
    GoJsonWriter json(out);
    json.open('{').field("key", pair.key);
    json.field("difference", std::string_view(both               ? "unlike"
                                              : first != nullptr ? "only_first"
                                                                 : "only_second"));
    append_key(json, "first", first);
    append_key(json, "second", second);
    json.close('}');
    return out;
  }
  const auto key = go_quoted(pair.key);
  if (both) return fmt::format("~ {}  {}", key, fmt::join(fields, ", "));
  const auto& existing = first != nullptr ? *first : *second;
  return fmt::format("{} {}  {}, revision {}", first != nullptr ? '-' : '+', key,
                     value_size(existing), existing.revision);
}

}  // namespace etcdmon::ctl
