// config/misplaced_secret.hpp: keeps a secret that is in the wrong place out of the error about it.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "config/node.hpp"

namespace etcdmon::config {

/// The message with "<secret>" for each text in `value` that looks like a token, a login or a
/// private key. For errors of options that are not secrets, which quote their value.
std::string without_secrets(std::string message, const Node& value);

/// Whether `text` is a key or a certificate, and not the path of one.
bool is_file_content(std::string_view text);

/// Why the file of the secret `key` was not read. It has the path only if there is such a file,
/// because the "path" may be the secret itself.
std::string secret_file_error(const Error& error, std::string_view path, std::string_view key);

struct KeyError {
  std::string key;  ///< empty: it cannot be shown
  std::string message;
};

/// The error about an entry whose key is not one of `known`. If a colon or a space is missing, YAML
/// takes the value for a part of the key.
KeyError unknown_key_error(const Node& entry, std::span<const std::string> known);

/// The first space, quote or other sign that is not ASCII, as word processors insert them. Unlike a
/// letter, it is unlikely to be a part of a password.
std::string_view first_punctuation(std::string_view text);

}  // namespace etcdmon::config
