#include "bench/http2/header_encoder.hpp"

#include <algorithm>
#include <array>

namespace etcdmon::bench {

namespace {

constexpr std::size_t kEntryOverhead = 32;
constexpr std::size_t kStaticEntries = 61;
constexpr std::uint32_t kMaxTable = 4'096;

// An integer as RFC 7541 5.1 encodes it: `bits` is the size of its prefix, and `first` contains the
// bits before the prefix.
void append_number(std::string& out, unsigned first, unsigned bits, std::size_t number) {
  const std::size_t max_prefix = (std::size_t{1} << bits) - 1;
  if (number < max_prefix) {
    out.push_back(static_cast<char>(first | number));
    return;
  }
  out.push_back(static_cast<char>(first | max_prefix));
  number -= max_prefix;
  for (; number >= 0x80; number >>= 7U) out.push_back(static_cast<char>(0x80U | (number & 0x7fU)));
  out.push_back(static_cast<char>(number));
}

void append_text(std::string& out, std::string_view text) {
  append_number(out, 0, 7, text.size());
  out.append(text);
}

// The index of the name in the static table; 0: it is not in the table.
std::size_t static_name_index(std::string_view name) {
  static constexpr std::array<std::pair<std::string_view, std::size_t>, 4> kNames{
      {{":authority", 1}, {":path", 4}, {"content-type", 31}, {"user-agent", 58}}};
  const auto* found =
      std::ranges::find(kNames, name, &std::pair<std::string_view, std::size_t>::first);
  return found == kNames.end() ? 0 : found->second;
}

}  // namespace

HeaderEncoder::HeaderEncoder(const TransportOptions& options)
    : static_fields_(options.tls ? "\x83\x87" : "\x83\x86"),  // :method POST, :scheme
      common_fields_{{":authority", options.authority},
                     {"te", "trailers"},
                     {"content-type", "application/grpc"},
                     {"user-agent", options.user_agent}} {
  if (!options.token.empty()) common_fields_.push_back({"token", options.token});
}

void HeaderEncoder::limit_table(std::uint32_t size) {
  const auto limit = std::min(size, kMaxTable);
  if (limit == table_limit_) return;
  // The server would evict entries. Instead, the table is emptied and no longer used.
  if (limit < table_size_) {
    table_.clear();
    table_size_ = 0;
    table_limit_ = 0;
  } else {
    table_limit_ = limit;
  }
  announce_limit_ = true;
  blocks_.clear();
}

std::string_view HeaderEncoder::block(std::string_view path) {
  auto found = std::ranges::find_if(
      blocks_, [path](const PathBlock& b) { return b.path.data() == path.data(); });
  if (found == blocks_.end()) {
    blocks_.push_back(PathBlock{.path = path, .block = {}, .table_entries = 0});
    found = std::prev(blocks_.end());
  }
  // Indexes count from the newest entry, so a block is valid until the table grows.
  if (!found->block.empty() && found->table_entries == table_.size()) return found->block;
  first_block_ = encode(path);
  // The second encoding finds all fields in the table.
  found->block = encode(path);
  found->table_entries = table_.size();
  return first_block_;
}

std::string HeaderEncoder::encode(std::string_view path) {
  std::string block;
  if (std::exchange(announce_limit_, false)) append_number(block, 0x20, 5, table_limit_);
  block += static_fields_;
  append_field(block, ":path", path);
  for (const auto& field : common_fields_) append_field(block, field.name, field.value);
  return block;
}

void HeaderEncoder::append_field(std::string& block, std::string_view name,
                                 std::string_view value) {
  const auto found = std::ranges::find_if(
      table_, [&](const Field& field) { return field.name == name && field.value == value; });
  if (found != table_.end()) {
    const auto age = static_cast<std::size_t>(table_.end() - found);
    append_number(block, 0x80, 7, kStaticEntries + age);
    return;
  }
  const auto size = name.size() + value.size() + kEntryOverhead;
  const bool fits = table_size_ + size <= table_limit_;
  append_number(block, fits ? 0x40 : 0, fits ? 6 : 4, static_name_index(name));
  if (static_name_index(name) == 0) append_text(block, name);
  append_text(block, value);
  if (!fits) return;
  table_.push_back(Field{std::string(name), std::string(value)});
  table_size_ += size;
}

}  // namespace etcdmon::bench
