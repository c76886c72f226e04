#include "recovery/history/key_target.hpp"

#include "base/key_argument.hpp"

namespace etcdmon::recovery {

KeySet KeyTarget::keys() const {
  if (match == Match::kPrefix && !ignored_prefix.empty()) {
    return {etcd::KeyRange::prefix(word),
            [this](std::string_view key) { return !key.starts_with(ignored_prefix); }};
  }
  if (parent.empty())
    return {match == Match::kKey ? etcd::KeyRange::one(word) : etcd::KeyRange::prefix(word)};
  const auto place = roots.path_of(parent);
  const auto name = std::string_view(parent).substr(place.prefix.size());
  return {.filter = [this, place, name, by_namespace = is_namespace()](std::string_view key) {
    const auto path = roots.path_of(key);
    return key == parent || (path.root == place.root &&
                             (by_namespace ? path.name_space == name : path.resource() == name));
  }};
}

bool KeyTarget::has_folder(std::string_view folder) const {
  if (match == Match::kParent) return keys().has(std::string(folder) + "x");
  return match == Match::kPrefix && folder.starts_with(word);
}

std::string KeyTarget::argument() const {
  const bool needs_flag = match == Match::kPrefix && !word.ends_with('/');
  return (needs_flag ? "--prefix " : "") + key_argument(word);
}

}  // namespace etcdmon::recovery
