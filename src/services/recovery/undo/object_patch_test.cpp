#include "recovery/undo/object_patch.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace etcdmon::recovery {
namespace {

using nlohmann::json;

json object_with(std::string_view kind, std::string_view fields) {
  json object{{"kind", kind}, {"apiVersion", "v1"}, {"metadata", {{"name", "a"}, {"uid", "1"}}}};
  object.merge_patch(json::parse(fields));
  return object;
}

// The reverted fields; then "=" for each one that is kept, and "!" for each obstacle.
std::string summary_of(const ObjectPatch& patch) {
  std::vector<std::string> words;
  words.reserve(patch.fields.size() + patch.kept.size());
  for (const auto& each : patch.fields) words.push_back(each.name);
  for (const auto& each : patch.kept) words.push_back((each.is_obstacle ? "!" : "=") + each.name);
  return fmt::to_string(fmt::join(words, " "));
}

TEST(ObjectPatch, RevertsOnlyWhatUsersMayChange) {
  const struct {
    std::string_view kind, then, now, summary;
  } cases[] = {
      {"A", R"({"status":1,"metadata":{"generation":1}})", R"({"status":2})", ""},
      {"A", R"({"a":{"x/~":1,"y":2}})", R"({"a":{"y":2,"z":3}})", "a.x/~ a.z"},
      {"A", R"({"a":[{"name":"x","b":1}]})", R"({"a":[{"name":"x","b":2}]})", "a[0].b"},
      {"A", R"({"a":[{"name":"x"}]})", R"({"a":[{"name":"y"}]})", "a"},
      {"A", R"({"a":{"emptyDir":{}}})", R"({"a":{"hostPath":{"b":1}}})", "a.emptyDir a.hostPath.b"},
      {"A", R"({"a":{"b":1}})", R"({"a":"text"})", "a"},
      {"A", R"({"a":1,"metadata":{"ownerReferences":[{"uid":"2"}]}})",
       R"({"metadata":{"ownerReferences":[{"uid":"3"}],"finalizers":["x"]}})",
       "a =metadata.finalizers =metadata.ownerReferences[0].uid"},
      {"A", R"({"a":1,"b":1})",
       R"({"a":2,"b":2,"metadata":{"managedFields":[)"
       R"({"manager":"keda","subresource":"scale","fieldsV1":{"f:a":{}}},)"
       R"({"manager":"kubectl","subresource":"scale","fieldsV1":{"f:b":{}}}]}})",
       "b =a"},
      {"A", R"({"a":1,"b":1,"c":1})",
       R"({"a":2,"b":2,"c":2,"metadata":{"managedFields":[)"
       R"({"manager":"k9s","subresource":"scale","fieldsV1":{"f:a":{}}},)"
       R"({"manager":"kube-controller-manager","subresource":"scale","fieldsV1":{"f:b":{}}},)"
       R"({"manager":"operator","subresource":"status","fieldsV1":{"f:c":{}}}]}})",
       "a =b =c"},
      {"A", R"({"a":1,"metadata":{"managedFields":[{"manager":"kubelet","fieldsV1":{"f:a":{}}}]}})",
       "{}", "=a"},
      {"A",
       R"({"a":1,"metadata":{"managedFields":[7,{"manager":"kubelet","fieldsV1":{"":{"k:{":[]}}}]}})",
       R"({"metadata":{"managedFields":{}}})", "a"},
      {"Secret", R"({"data":{"a":"1"}})", R"({"data":{"a":"2"},"immutable":true})",
       "!data.a !immutable"},
      {"Secret", R"({"data":{"a":"1"},"immutable":true})", R"({"data":{"a":"2"}})",
       "data.a immutable"},
      {"Secret", R"({"apiVersion":"example.com/v1","type":"a"})",
       R"({"apiVersion":"example.com/v1"})", "type"},
      {"Service", R"({"spec":{"clusterIP":"a"}})", R"({"spec":{"clusterIP":"b"}})",
       "=spec.clusterIP"},
      {"Service", "{}", R"({"spec":{"clusterIP":"b"}})", "spec.clusterIP"},
      {"RoleBinding", R"({"roleRef":{"name":"view"},"subjects":[1]})",
       R"({"roleRef":{"name":"admin"},"metadata":{"uid":"2"}})", "!roleRef.name"},
      {"PersistentVolume", R"({"spec":{"persistentVolumeReclaimPolicy":"Delete"}})",
       R"({"spec":{"persistentVolumeReclaimPolicy":"Retain","claimRef":{"name":"a"}}})",
       "=spec.claimRef.name !spec.persistentVolumeReclaimPolicy"},
      {"Pod", R"({"spec":{"containers":[{"image":"a","tty":true}]}})",
       R"({"spec":{"containers":[{"image":"b"}]}})",
       "spec.containers[0].image !spec.containers[0].tty"},
  };
  for (const auto& each : cases) {
    const auto then = object_with(each.kind, each.then);
    auto now = object_with(each.kind, each.now);
    const auto patch = patch_to_revert(then.dump(), now.dump(), 9).value();
    EXPECT_EQ(summary_of(patch), each.summary) << each.then;
    if (patch.fields.empty()) continue;
    now["metadata"]["resourceVersion"] = "9";
    const auto patched = now.patch(json::parse(patch.values));
    EXPECT_TRUE(patch_to_revert(then.dump(), patched.dump(), 10).value().fields.empty()) << patched;
  }
}

TEST(ObjectPatch, AnAutoscalerKeepsTheReplicasUnlessTheyAreZero) {
  const auto scaled = [](int replicas) {
    return object_with("Deployment", fmt::format(R"({{"spec":{{"replicas":{}}}}})", replicas))
        .dump();
  };
  EXPECT_EQ(summary_of(patch_to_revert(scaled(3), scaled(8), 9, true).value()), "=spec.replicas");
  EXPECT_EQ(summary_of(patch_to_revert(scaled(3), scaled(0), 9, true).value()), "spec.replicas");
}

TEST(ObjectPatch, WarnsIfScalingDownDeletesClaims) {
  for (const std::string_view policy : {"Retain", "Delete"}) {
    const auto scaled = [policy](int replicas) {
      return object_with(
                 "StatefulSet",
                 fmt::format(R"({{"spec":{{"replicas":{},"persistentVolumeClaimRetentionPolicy":)"
                             R"({{"whenScaled":"{}"}}}}}})",
                             replicas, policy))
          .dump();
    };
    EXPECT_EQ(patch_to_revert(scaled(1), scaled(3), 9).value().notes.empty(), policy == "Retain");
  }
}

TEST(ObjectPatch, OldRecordOfKubectlDoesNotClaimTheReplicasOfAnAutoscaler) {
  const json::json_pointer record(
      "/metadata/annotations/kubectl.kubernetes.io~1last-applied-configuration");
  auto then = object_with("Deployment", R"({"spec":{"replicas":2,"paused":true}})");
  then[record] = then.dump();
  const auto now = object_with(
      "Deployment",
      R"({"spec":{"replicas":8},"metadata":{"resourceVersion":"9","managedFields":[)"
      R"({"manager":"keda","subresource":"scale","fieldsV1":{"f:spec":{"f:replicas":{}}}}]}})");
  const auto patched =
      now.patch(json::parse(patch_to_revert(then.dump(), now.dump(), 9).value().values));
  EXPECT_EQ(json::parse(patched[record].get<std::string>())["spec"].dump(), R"({"paused":true})");
}

TEST(ObjectPatch, ReturnsFieldsOnlyToManagersThatAreStillInCharge) {
  const auto managed = [](int value, std::string_view uid, std::string_view manager,
                          std::string_view operation) {
    return object_with(
               "A",
               fmt::format(R"({{"a":{},"metadata":{{"uid":"{}","managedFields":[)"
                           R"({{"manager":"{}","operation":"{}","fieldsV1":{{"f:a":{{}}}}}}]}}}})",
                           value, uid, manager, operation))
        .dump();
  };
  const struct {
    std::string then, now;
    bool is_returned;
  } cases[] = {
      {managed(1, "1", "helm", "Apply"), managed(2, "1", "helm", "Apply"), true},
      {managed(1, "1", "helm", "Apply"), managed(2, "1", "kubectl-edit", "Update"), true},
      {managed(1, "1", "helm", "Update"), managed(2, "1", "helm", "Apply"), false},
      {managed(1, "1", "helm", "Apply"), managed(2, "2", "helm", "Apply"), true},
      {managed(1, "1", "helm", "Apply"), managed(2, "2", "argocd", "Apply"), false},
  };
  for (const auto& each : cases) {
    const auto ownership = patch_to_revert(each.then, each.now, 9).value().ownership;
    EXPECT_EQ(ownership.find("f:a") != std::string::npos, each.is_returned)
        << each.then << each.now;
  }
}

}  // namespace
}  // namespace etcdmon::recovery
