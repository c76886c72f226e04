#include "ctl/undelete/stored_object.hpp"

#include <nlohmann/json.hpp>

#include "base/key_prefix.hpp"
#include "etcd/kubernetes.hpp"

namespace etcdmon::ctl {

namespace {

// Null if the object lacks the path.
const nlohmann::json& object_field(const nlohmann::json& object, const char* path) {
  static const nlohmann::json kNull;
  const nlohmann::json::json_pointer pointer(path);
  return object.contains(pointer) ? object[pointer] : kNull;
}

std::string object_text(const nlohmann::json& object, const char* path) {
  const auto& field = object_field(object, path);
  return field.is_string() ? field.get<std::string>() : std::string();
}

}  // namespace

std::optional<StoredObject> read_object(std::string_view value) {
  const auto text =
      value.starts_with('{') ? std::string(value) : etcd::kubernetes_json(value).value_or("");
  if (text.empty()) return std::nullopt;
  const auto json = nlohmann::json::parse(text, nullptr, false);
  StoredObject object{.kind = object_text(json, "/kind"),
                      .uid = object_text(json, "/metadata/uid")};
  if (object.kind.empty() || object.uid.empty()) return std::nullopt;
  for (const auto& owner : object_field(json, "/metadata/ownerReferences"))
    object.owners.push_back(object_text(owner, "/uid"));
  object.is_terminating = !object_text(json, "/metadata/deletionTimestamp").empty();
  object.runs_pods = object.kind == "Pod" || object_field(json, "/spec/template").is_object() ||
                     object_field(json, "/spec/jobTemplate").is_object();
  if (object.kind == "PersistentVolumeClaim") object.volume = object_text(json, "/spec/volumeName");
  if (object.kind == "PersistentVolume") object.claim = object_text(json, "/spec/claimRef/uid");
  return object;
}

std::string_view encryption_of(std::string_view value) {
  constexpr std::string_view kMark = "k8s:enc:";
  constexpr std::size_t kLongest = 300;
  if (!value.starts_with(kMark)) return {};
  value = value.substr(kMark.size(), kLongest);
  std::size_t end = 0;
  for (int part = 0; part < 3 && end != std::string_view::npos; ++part)
    end = value.find(':', end + 1);
  return value.substr(0, end);
}

std::string_view namespace_of(std::string_view key) {
  const auto resource = kubernetes_prefix(key);
  if (resource.empty()) return {};
  key.remove_prefix(resource.size());
  const auto slash = key.find('/');
  return slash == std::string_view::npos ? std::string_view() : key.substr(0, slash);
}

}  // namespace etcdmon::ctl
