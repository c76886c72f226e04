#include "model/check.hpp"

#include <algorithm>
#include <array>

namespace etcdmon::model {

namespace {

using enum CheckSubject;
using enum CheckEffect;

constexpr std::array kChecks = std::to_array<CheckDefinition>({
#define CHECK(name, subject, effect, report, restore) {Check::k##name, #name, subject, effect},
#include "model/checks.def"
});

}  // namespace

const CheckDefinition& definition_of(Check check) {
  return kChecks.at(static_cast<std::size_t>(check));
}

std::string_view name_of(Check check) {
  return definition_of(check).name;
}

std::optional<Check> parse_check(std::string_view name) {
  const auto found = std::ranges::find(kChecks, name, &CheckDefinition::name);
  if (found == kChecks.end()) return std::nullopt;
  return found->check;
}

}  // namespace etcdmon::model
