// notify/secret_mask.hpp: removes configured secrets from what a service or a program answers.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "config/schema.hpp"
#include "notify/channel.hpp"
#include "notify/outcome.hpp"

namespace etcdmon::notify {

/// Knows each option that its schema declares as a secret. Any part of a URL, a header, a body or
/// an argument may be the token, so all of their parts are masked, whatever they look like.
class SecretMask {
 public:
  template <class Options>
  explicit SecretMask(const Options& options) {
    add_section(config::schema_of<Options>(), &options);
  }

  /// Appends the start of Outcome::answer to Outcome::why, with "<secret>" for each secret. Of a
  /// program's output, it appends the end.
  Outcome apply(Outcome outcome) const;

 private:
  void add_section(const config::Schema& schema, const void* options);
  void add_secret(std::string_view value);
  std::vector<bool> find_parts(std::string_view text, std::size_t min_length) const;
  void mark_base64(std::string_view text, std::vector<bool>& is_secret) const;
  std::string masked(std::string_view text, std::size_t min_length) const;

  std::set<std::string, std::less<>> parts_;
  bool quotes_end_ = false;
};

/// The same channel, with the mask applied to all of its outcomes.
std::unique_ptr<Channel> with_mask(std::unique_ptr<Channel> channel, SecretMask mask);

}  // namespace etcdmon::notify
