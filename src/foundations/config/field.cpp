#include "config/field.hpp"

#include <fmt/format.h>

namespace etcdmon::config {

namespace {

void* option_at(void* owner, std::size_t offset) {
  return static_cast<std::byte*>(owner) + offset;
}
const void* option_at(const void* owner, std::size_t offset) {
  return static_cast<const std::byte*>(owner) + offset;
}

}  // namespace

Result<void> Field::store(void* owner, const Node& value) const {
  return access->store(option_at(owner, offset), value, rules);
}

Node Field::to_node(const void* owner) const {
  return access->to_node(option_at(owner, offset));
}

void* Field::section(void* owner, std::size_t index) const {
  return access->section(option_at(owner, offset), index);
}

const void* Field::section(const void* owner, std::size_t index) const {
  // Finding a section changes nothing.
  return section(const_cast<void*>(owner), index);  // NOLINT(*-const-cast)
}

std::size_t Field::count(const void* owner) const {
  return access->count(option_at(owner, offset));
}

void Field::append(void* owner) const {
  access->append(option_at(owner, offset));
}

void Field::clear(void* owner) const {
  access->clear(option_at(owner, offset));
}

namespace detail {

ValueError too_small(const std::string& bound, const Node& value, bool zero_is_off) {
  return fmt::format("must be {}at least {}, not {}", zero_is_off ? "0 (off) or " : "", bound,
                     value.text);
}

ValueError too_large(const std::string& bound, const Node& value) {
  return fmt::format("must be at most {}, not {}", bound, value.text);
}

}  // namespace detail

}  // namespace etcdmon::config
