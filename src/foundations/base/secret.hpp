// base/secret.hpp: text that must not appear in logs and output.
#pragma once

#include <string>
#include <utility>

#include <fmt/format.h>

namespace etcdmon {

/// A password, key or token. It formats as "<secret>" and has no stream operator. Only reveal()
/// returns the text, so that a search finds all uses.
class Secret {
 public:
  Secret() = default;
  explicit Secret(std::string text) : text_(std::move(text)) {}

  bool empty() const { return text_.empty(); }
  const std::string& reveal() const { return text_; }
  bool operator==(const Secret&) const = default;

 private:
  std::string text_;
};

}  // namespace etcdmon

template <>
struct fmt::formatter<etcdmon::Secret> : fmt::formatter<std::string_view> {
  template <class Context>
  auto format(const etcdmon::Secret& secret, Context& context) const {
    return fmt::formatter<std::string_view>::format(secret.empty() ? "" : "<secret>", context);
  }
};
