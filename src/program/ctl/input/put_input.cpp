#include "ctl/input/put_input.hpp"

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "base/trim.hpp"
#include "etcd/redact.hpp"
#include "snapshot/kubernetes.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::string_view kProtobufObject{"k8s\0", 4};
constexpr std::string_view kEncryptedObject = "k8s:enc:";
constexpr std::string_view kEncryptedInBlocks = "k8s:enc:aescbc:v1:";
constexpr std::size_t kCipherBlock = 16;

// Bytes after the name of the key.
std::size_t encrypted_size(std::string_view object) {
  const auto name_ends = object.find(':', kEncryptedInBlocks.size());
  return name_ends == std::string_view::npos ? 0 : object.size() - name_ends - 1;
}

}  // namespace

std::optional<Exit> refuse_placeholder(std::string_view key, std::string_view value) {
  if (!etcd::is_placeholder(value)) return std::nullopt;
  return bad_arguments(fmt::format(
      "refused to write {} to {}: this is the placeholder that a terminal shows for a Kubernetes "
      "Secret. Save "
      "the Secret itself with `get KEY --print-value-only | head -c -1 >FILE`, or print it with "
      "--show-secrets",
      go_quoted(trim(value)), go_quoted(key)));
}

std::string remove_added_newline(std::string& value) {
  if (!value.ends_with('\n')) return {};
  if (value.starts_with(kEncryptedInBlocks)) {
    if (encrypted_size(value) % kCipherBlock == 1) value.pop_back();
    return {};
  }
  if (value.starts_with(kEncryptedObject))
    return "Warning: The value is encrypted and ends with a newline. If `get --print-value-only` "
           "added it, the API server cannot decrypt the value: write it again without its last "
           "byte (head -c -1).";
  if (!value.starts_with(kProtobufObject) || snapshot::kubernetes_json(value)) return {};
  value.pop_back();
  if (!snapshot::kubernetes_json(value)) value.push_back('\n');
  return {};
}

}  // namespace etcdmon::ctl
