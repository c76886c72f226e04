#include "recovery/history/stored_object.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <google/protobuf/io/coded_stream.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"
#include "base/rfc3339.hpp"
#include "recovery/detail/json_fields.hpp"
#include "snapshot/kubernetes.hpp"

namespace etcdmon::recovery {

namespace {

constexpr std::string_view kEncryptionMark = "k8s:enc:";
constexpr auto kServerMetadata = std::to_array<std::string_view>(
    {"uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp",
     "deletionGracePeriodSeconds", "managedFields", "selfLink"});

// The names on the paths that read_object() follows. Sorted.
constexpr auto kReadFields = std::to_array<std::string_view>({"annotations",
                                                              "claimRef",
                                                              "clusterIP",
                                                              "clusterIPs",
                                                              "deletionGracePeriodSeconds",
                                                              "deletionTimestamp",
                                                              "healthCheckNodePort",
                                                              "jobTemplate",
                                                              "kind",
                                                              "labels",
                                                              "meta.helm.sh/release-name",
                                                              "meta.helm.sh/release-namespace",
                                                              "metadata",
                                                              "name",
                                                              "nodePort",
                                                              "ownerReferences",
                                                              "ports",
                                                              "scaleTargetRef",
                                                              "spec",
                                                              "status",
                                                              "template",
                                                              "uid",
                                                              "volumeName"});
static_assert(std::ranges::is_sorted(kReadFields));

constexpr std::string_view kProtobufMark("k8s\0", 4);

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

std::vector<std::string> allocations_of(const nlohmann::json& service) {
  std::vector<std::string> found;
  const auto add_address = [&found](const nlohmann::json& field) {
    const auto address = field.is_string() ? field.get<std::string>() : std::string();
    if (!address.empty() && address != "None")
      found.push_back("cluster IP " + printable_line(address));
  };
  // Kubernetes allocates a port for all protocols at once.
  const auto add_port = [&found](const nlohmann::json& port) {
    if (port.is_number_integer() && port != 0) found.push_back("node port " + port.dump());
  };
  for (const auto& address : object_field(service, "/spec/clusterIPs")) add_address(address);
  if (found.empty()) add_address(object_field(service, "/spec/clusterIP"));
  for (const auto& port : object_field(service, "/spec/ports"))
    add_port(object_field(port, "/nodePort"));
  add_port(object_field(service, "/spec/healthCheckNodePort"));
  return found;
}

// An EncryptedObject of KMS v2 begins with the data and the key ID. Empty: it is damaged.
std::string kms_key_id(std::string_view message) {
  constexpr std::uint32_t kDataTag = 0x0a;
  constexpr std::uint32_t kKeyIdTag = 0x12;
  google::protobuf::io::CodedInputStream in(reinterpret_cast<const std::uint8_t*>(message.data()),
                                            static_cast<int>(message.size()));
  int size = 0;
  std::string id;
  const bool is_read = in.ReadTag() == kDataTag && in.ReadVarintSizeAsInt(&size) && in.Skip(size) &&
                       in.ReadTag() == kKeyIdTag && in.ReadVarintSizeAsInt(&size) &&
                       in.ReadString(&id, size);
  return is_read ? id : std::string();
}

// The first field with that number in a protobuf message, if it is a message too.
std::optional<std::string_view> message_in(std::string_view message, std::uint32_t number) {
  google::protobuf::io::CodedInputStream in(reinterpret_cast<const std::uint8_t*>(message.data()),
                                            static_cast<int>(message.size()));
  for (std::uint64_t value = 0;;) {
    const auto tag = in.ReadTag();
    const bool has_bytes = (tag & 7U) == 2;
    if (tag == 0 || ((tag & 7U) != 0 && !has_bytes) || !in.ReadVarint64(&value)) break;
    if (!has_bytes) continue;
    const auto begin = static_cast<std::size_t>(in.CurrentPosition());
    if (value > message.size() - begin) break;
    if (tag >> 3U == number) return message.substr(begin, value);
    in.Skip(static_cast<int>(value));
  }
  return std::nullopt;
}

// Few objects have one, and this is much faster than read_object().
bool may_have_deletion_timestamp(std::string_view value) {
  if (!value.starts_with(kProtobufMark))
    return value.starts_with('{') && value.find("\"deletionTimestamp\"") != std::string_view::npos;
  // The fields raw of Unknown, metadata of the object, and deletionTimestamp of ObjectMeta.
  std::optional message = value.substr(kProtobufMark.size());
  for (const std::uint32_t number : {2U, 1U, 9U})
    if (message) message = message_in(*message, number);
  return message.has_value();
}

bool may_be_object(std::string_view value) {
  return value.starts_with(kProtobufMark) ||
         (value.starts_with('{') && value.find("\"kind\"") != std::string_view::npos);
}

}  // namespace

const std::optional<StoredObject>& ObjectCache::of(std::string_view value, std::int64_t revision) {
  static const std::optional<StoredObject> kNone;
  if (!may_be_object(value)) return kNone;
  auto& parsed = by_address_[value.data()];
  if (const std::pair identity(revision, value.size()); parsed.revision_and_size != identity)
    parsed = {identity, read_object(value)};
  return parsed.object;
}

std::optional<StoredObject> read_object(std::string_view value) {
  if (!may_be_object(value)) return std::nullopt;
  const auto json =
      value.starts_with('{')
          ? parse_json_fields(value, kReadFields)
          : parse_json_fields(snapshot::brief_kubernetes_json(value).value_or(""), kReadFields);
  StoredObject object{.kind = object_text(json, "/kind"),
                      .uid = object_text(json, "/metadata/uid")};
  // The API server stores its allocators without a uid.
  if (object.kind.empty() || (object.uid.empty() && object.kind != "RangeAllocation"))
    return std::nullopt;
  for (const auto& owner : object_field(json, "/metadata/ownerReferences"))
    object.owners.push_back(object_text(owner, "/uid"));
  object.is_terminating = !object_text(json, "/metadata/deletionTimestamp").empty();
  if (const auto time = parse_rfc3339(object_text(json, "/metadata/deletionTimestamp"))) {
    // The timestamp is the end of the grace period.
    const auto& grace = object_field(json, "/metadata/deletionGracePeriodSeconds");
    object.deleted = *time - std::chrono::seconds(grace.is_number_integer() ? grace.get<int>() : 0);
  }
  if (const auto name = object_text(json, "/metadata/annotations/meta.helm.sh~1release-name");
      !name.empty())
    object.release =
        object_text(json, "/metadata/annotations/meta.helm.sh~1release-namespace") + '/' + name;
  object.is_uninstalling = object_text(json, "/metadata/labels/status") == "uninstalling";
  object.runs_pods = object.kind == "Pod" || object_field(json, "/spec/template").is_object() ||
                     object_field(json, "/spec/jobTemplate").is_object();
  if (object.kind == "PersistentVolumeClaim") object.volume = object_text(json, "/spec/volumeName");
  if (object.kind == "PersistentVolume") object.claim = object_text(json, "/spec/claimRef/uid");
  if (object.kind == "HorizontalPodAutoscaler")
    object.scale_target = object_text(json, "/spec/scaleTargetRef/kind") + '/' +
                          object_text(json, "/spec/scaleTargetRef/name");
  if (object.kind == "Service") object.allocations = allocations_of(json);
  return object;
}

bool is_set_by_api_server(std::string_view field) {
  constexpr std::string_view kMetadata = "metadata.";
  return field == "status" || (field.starts_with(kMetadata) &&
                               std::ranges::find(kServerMetadata, field.substr(kMetadata.size())) !=
                                   kServerMetadata.end());
}

std::optional<std::string> whole_json_of(std::string_view value) {
  // Writing JSON is recursive.
  constexpr int kMaxNesting = 200;
  using Json = nlohmann::ordered_json;
  auto text = snapshot::kubernetes_json(value);
  if (!text) return std::nullopt;
  bool is_whole = true;
  bool is_status = false;
  const auto check = [&](int depth, Json::parse_event_t event, const Json& parsed) {
    const bool is_key = event == Json::parse_event_t::key;
    if (is_key && depth == 1) is_status = parsed == "status";
    // The status is left out, so it may have unknown fields.
    const bool is_undecoded = is_key && !is_status && parsed == "undecoded";
    is_whole = is_whole && depth <= kMaxNesting && !is_undecoded;
    return is_whole;
  };
  auto object = Json::parse(*text, check, false);
  if (!is_whole || !object.is_object() || !object["metadata"].is_object()) return std::nullopt;
  return *std::move(text);
}

std::optional<std::string> manifest_of(std::string_view value) {
  using Json = nlohmann::ordered_json;
  const auto text = whole_json_of(value);
  if (!text) return std::nullopt;
  auto object = Json::parse(*text);
  object.erase("status");
  auto& metadata = object["metadata"];
  for (const auto name : kServerMetadata) metadata.erase(std::string(name));
  // If the owners are gone, the garbage collector deletes the object.
  metadata.erase("ownerReferences");
  // kubectl would record the whole manifest there, and its next apply would remove most of it.
  if (const auto found = metadata.find("annotations");
      found != metadata.end() && found->is_object())
    found->erase(std::string(kLastAppliedAnnotation));
  return object.dump(-1, ' ', false, Json::error_handler_t::replace);
}

ObjectOutline outline_of(std::string_view value) {
  // Hashing JSON is recursive.
  constexpr int kDeepest = 200;
  using Event = nlohmann::json::parse_event_t;
  const auto text = value.starts_with('{') ? std::string(value)
                                           : snapshot::brief_kubernetes_json(value).value_or("");
  if (text.empty()) return {};
  bool is_shallow = true;
  const auto keeps = [&is_shallow](int depth, Event event, const nlohmann::json& name) {
    is_shallow = is_shallow && depth <= kDeepest;
    if (event != Event::key || depth > 3) return is_shallow;
    const auto& field = name.get_ref<const std::string&>();
    if (depth == 1) return field != "status";
    return field != (depth == 2 ? "managedFields" : "deployment.kubernetes.io/revision");
  };
  auto object = nlohmann::json::parse(text, keeps, false);
  if (!is_shallow || !object_field(object, "/metadata").is_object()) return {};
  auto& metadata = object["metadata"];
  if (object_field(metadata, "/annotations").empty()) metadata.erase("annotations");
  return {std::hash<nlohmann::json>{}(object) | 1U, metadata.contains("deletionTimestamp")};
}

bool is_terminating_object(std::string_view value) {
  if (!may_have_deletion_timestamp(value)) return false;
  const auto object = read_object(value);
  return object && object->is_terminating;
}

std::optional<WallTime> deletion_time_of(std::string_view value) {
  if (!may_have_deletion_timestamp(value)) return std::nullopt;
  const auto object = read_object(value);
  return object ? object->deleted : std::nullopt;
}

bool has_kubernetes_mark(std::string_view value) {
  return value.starts_with(kProtobufMark) || value.starts_with(kEncryptionMark);
}

bool is_cbor(std::string_view value) {
  return value.starts_with("\xd9\xd9\xf7");
}

std::string encryption_of(std::string_view value) {
  constexpr std::size_t kLongest = 300;
  if (!value.starts_with(kEncryptionMark)) return {};
  value.remove_prefix(kEncryptionMark.size());
  const auto head = value.substr(0, kLongest);
  std::size_t end = 0;
  for (int part = 0; part < 3 && end != std::string_view::npos; ++part)
    end = head.find(':', end + 1);
  std::string name(head.substr(0, end));
  if (!name.starts_with("kms:v2:")) return name;
  // This name is the provider's, and stays the same when the key is rotated.
  const auto id = end == std::string_view::npos ? std::string() : kms_key_id(value.substr(end + 1));
  return id.empty() ? id : name + ':' + id;
}

}  // namespace etcdmon::recovery
