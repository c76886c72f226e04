#include "snapshot/kubernetes.hpp"

#include <gtest/gtest.h>

#include "etcd/redact.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::snapshot {
namespace {

using namespace std::string_literals;

// Encodes fields as the API server does.
std::string varint(std::size_t value) {
  if (value < 128) return {static_cast<char>(value)};
  return static_cast<char>((value & 127U) | 128U) + varint(value >> 7U);
}
std::string text(unsigned field, const std::string& bytes) {
  return varint(field << 3U | 2U) + varint(bytes.size()) + bytes;
}
std::string number(int field, int value) {
  return static_cast<char>(field << 3) + varint(static_cast<std::size_t>(value));
}
std::string object(const std::string& version, const std::string& kind, const std::string& raw) {
  return "k8s\0"s + text(1, text(1, version) + text(2, kind)) + text(2, raw) + text(3, "") +
         text(4, "");
}

std::string json_of(const std::string& value) {
  const auto json = kubernetes_json(value);
  return json ? *json : json.error().message;
}

TEST(KubernetesJson, MatchesTheOutputOfTheApiServer) {
  // 2004-01-01T01:01:01Z is 1072918861, a varint of five bytes.
  const std::string seconds = "\x08\xcd\xe2\xcd\xff\x03"s;
  const auto meta = text(1, "a") + text(2, "") + number(7, 0) + text(8, seconds + number(2, 0)) +
                    text(11, text(1, "app") + text(2, "x")) + text(14, "f1") + text(14, "f2");
  EXPECT_EQ(json_of(object(
                "coordination.k8s.io/v1", "Lease",
                text(1, meta) + text(2, text(1, "me") + number(2, 15) +
                                            text(4, seconds + "\x10\xa0\x1f"s) + number(5, 0)))),
            R"({"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"a",)"
            R"("creationTimestamp":"2004-01-01T01:01:01Z","labels":{"app":"x"},)"
            R"("finalizers":["f1","f2"]},"spec":{"holderIdentity":"me","leaseDurationSeconds":15,)"
            R"("renewTime":"2004-01-01T01:01:01.000004Z","leaseTransitions":0}})");
  // Base64, an embedded message, a number or a name, JSON, a quantity.
  EXPECT_EQ(json_of(object("v1", "ConfigMap", text(3, text(1, "k") + text(2, "\xff"s)))),
            R"({"apiVersion":"v1","kind":"ConfigMap","binaryData":{"k":"/w=="}})");
  EXPECT_EQ(
      json_of(object("v1", "Service",
                     text(2, text(1, number(3, 80) + text(4, number(1, 1) + text(3, "web"))) +
                                 text(1, number(3, 81) + text(4, number(2, 8)))))),
      R"({"apiVersion":"v1","kind":"Service","spec":{"ports":[{"port":80,"targetPort":"web"},)"
      R"({"port":81,"targetPort":8}]}})");
  EXPECT_EQ(json_of(object("apps/v1", "ControllerRevision", text(2, text(1, R"({"a":[1]})")))),
            R"({"apiVersion":"apps/v1","kind":"ControllerRevision","data":{"a":[1]}})");
  EXPECT_EQ(json_of(object("v1", "ResourceQuota",
                           text(2, text(1, text(1, "cpu") + text(2, text(1, "500m")))))),
            R"({"apiVersion":"v1","kind":"ResourceQuota","spec":{"hard":{"cpu":"500m"}}})");
}

// A field that the schema lacks is shown as "undecoded".
TEST(KubernetesJson, DecodesStableApisWhole) {
  const struct {
    const char* version;
    const char* kind;
    std::string fields;
    const char* json;
  } cases[] = {
      {"resource.k8s.io/v1", "ResourceClaim",
       text(2, text(1, text(1, text(1, "gpu") + text(2, text(1, "nvidia"))))),
       R"("spec":{"devices":{"requests":[{"name":"gpu","exactly":{"deviceClassName":"nvidia"}}]}})"},
      {"resource.k8s.io/v1", "ResourceSlice", text(2, text(1, "gpu.example.com")),
       R"("spec":{"driver":"gpu.example.com"})"},
      {"storagemigration.k8s.io/v1", "StorageVersionMigration",
       text(2, text(1, text(1, "apps") + text(2, "deployments"))),
       R"("spec":{"resource":{"group":"apps","resource":"deployments"}})"},
      {"certificates.k8s.io/v1", "CertificateSigningRequest",
       text(2, text(2, "ann") + text(6, text(1, "scopes") + text(2, text(1, "a") + text(1, "b")))),
       R"("spec":{"username":"ann","extra":{"scopes":["a","b"]}})"},
  };
  for (const auto& c : cases) {
    EXPECT_EQ(json_of(object(c.version, c.kind, c.fields)), std::string(R"({"apiVersion":")") +
                                                                c.version + R"(","kind":")" +
                                                                c.kind + "\"," + c.json + "}");
  }
}

TEST(KubernetesJson, UsesTheVersionsThatTheApiServerAccepts) {
  const struct {
    std::string stored;
    const char* json;
  } cases[] = {
      {object("resource.k8s.io/v1beta2", "DeviceClass", text(2, text(1, text(1, text(1, "true"))))),
       R"({"apiVersion":"resource.k8s.io/v1","kind":"DeviceClass",)"
       R"("spec":{"selectors":[{"cel":{"expression":"true"}}]}})"},
      {"{\"kind\":\n\"Custom\"}\n", R"({"kind":"Custom"})"},
      {R"({"kind":"CustomResourceDefinition","apiVersion":"apiextensions.k8s.io/v1beta1","spec":{)"
       R"("version":"v1","validation":{"openAPIV3Schema":{}},"versions":[{"name":"v1"}],)"
       R"("additionalPrinterColumns":[{"JSONPath":".a"}],"preserveUnknownFields":false,)"
       R"("conversion":{"strategy":"Webhook","webhookClientConfig":{"url":"u"}}}})",
       R"({"kind":"CustomResourceDefinition","apiVersion":"apiextensions.k8s.io/v1","spec":{)"
       R"("versions":[{"name":"v1","schema":{"openAPIV3Schema":{}},)"
       R"("additionalPrinterColumns":[{"jsonPath":".a"}]}],)"
       R"("conversion":{"strategy":"Webhook","webhook":{"clientConfig":{"url":"u"}}}}})"},
      {R"({"kind":"CustomResourceDefinition","apiVersion":"apiextensions.k8s.io/v1beta1","spec":{)"
       R"("validation":1,"versions":[2,{"additionalPrinterColumns":3}],"conversion":4}})",
       R"({"kind":"CustomResourceDefinition","apiVersion":"apiextensions.k8s.io/v1","spec":{)"
       R"("versions":[2,{"additionalPrinterColumns":3,"schema":1}],"conversion":4}})"},
  };
  for (const auto& c : cases) EXPECT_EQ(json_of(c.stored), c.json);
}

TEST(KubernetesWriter, IsTheLastManagerOrTheReporterOfAnEvent) {
  const auto managed = [](const char* manager, int time) {
    return text(17,
                text(1, manager) + text(2, "Update") + text(3, "v1") + text(4, number(1, time)));
  };
  const auto by_two = text(1, text(1, "web") + managed("kubelet", 9) + managed("argocd", 5));
  const struct {
    std::string object;
    const char* writer;
  } cases[] = {
      {object("v1", "Pod", by_two), "kubelet"},
      {object("v1", "Event",
              text(1, text(1, "web.1") + managed("manager", 5)) + text(14, "payment-operator")),
       "payment-operator"},
      {object("v1", "Event", text(5, text(1, "kubelet"))), "kubelet"},
      {object("v1", "Event", text(1, managed("helm", 5))), "helm"},
      {R"({"metadata":{"managedFields":[{"manager":"argocd","time":"2026-01-02T00:00:00Z"},)"
       R"({"manager":"kubectl","time":"2026-01-01T00:00:00Z"}]},"spec":{"manager":"x"}})",
       "argocd"},
      {R"({"metadata":{}})", ""},
      {object("v1", "Pod", text(1, text(1, "web"))), ""},
      {"k8s\0broken"s, ""},
      {"", ""},
  };
  for (const auto& c : cases) EXPECT_EQ(last_manager_of(c.object), c.writer) << c.object;
}

TEST(KubernetesWriter, OfAChangeIsAManagerThatWasActiveThen) {
  constexpr int kNow = 1'800'000'000;
  const auto managed = [](const char* manager, int age) {
    return text(17, text(1, manager) + text(4, number(1, kNow - age)));
  };
  const struct {
    const char* name;
    std::string entries;
    const char* writer;
  } changes[] = {
      {"the first one seen has left no entry", managed("helm", 3'600), ""},
      {"an ordinary update", managed("helm", 3'600) + managed("kubelet", 0), "kubelet"},
      {"scaling leaves no entry", managed("helm", 20), ""},
      {"made in the previous second", managed("argocd", 1), "argocd"},
      {"two in one second", managed("vpa", 0) + managed("argocd", 0), "argocd or vpa"},
      {"one with two entries", managed("vpa", 0) + managed("vpa", 1), "vpa"},
      {"a time far in the future", managed("importer", -86'400), "importer"},
      {"which does not hide later ones", managed("kubelet", -1), "kubelet"},
  };
  WriterClock clock;
  for (const auto& [name, entries, writer] : changes) {
    EXPECT_EQ(clock.writer_of(object("v1", "Pod", text(1, entries)),
                              WallTime(std::chrono::seconds(kNow))),
              writer)
        << name;
  }
}

TEST(KubernetesJson, ListsUnknownFieldsAndRejectsOtherValues) {
  EXPECT_EQ(json_of(object("example.com/v9", "Thing", text(1, text(1, "a")) + text(2, "1234"))),
            R"({"apiVersion":"example.com/v9","kind":"Thing","metadata":{"name":"a"},)"
            R"("undecoded":{"2":"4 bytes"}})");
  EXPECT_EQ(json_of(object("v1", "ConfigMap", text(1, text(1, "a") + text(15, "")))),
            R"({"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a"}})");
  EXPECT_EQ(json_of(R"({"kind":"Custom"})"), R"({"kind":"Custom"})");
  EXPECT_EQ(json_of("k8s:enc:aescbc:v1:key1:\x01"s),
            "the API server encrypted this value (aescbc)");
  EXPECT_EQ(json_of("plain"), "not a Kubernetes object");
  EXPECT_EQ(json_of(""), "not a Kubernetes object");
  EXPECT_EQ(json_of("{broken"), "not a Kubernetes object");
}

TEST(KubernetesJson, RejectsDamagedObjects) {
  const auto whole =
      object("v1", "Pod", text(1, text(1, "name")) + text(2, text(2, text(1, "web"))));
  ASSERT_TRUE(kubernetes_json(whole));
  for (std::size_t size = 4; size < whole.size(); ++size) json_of(whole.substr(0, size));
  EXPECT_EQ(json_of(whole.substr(0, 9)), "the Kubernetes object is damaged");
  EXPECT_EQ(json_of(object("v1", "Pod", text(1, "\x0a\x09x"s))),
            "the Kubernetes object is damaged");
}

TEST(Redact, RecognisesItsPlaceholder) {
  wire::KeyValue kv;
  kv.set_key("/registry/secrets/default/a");
  kv.set_value("token");
  EXPECT_TRUE(etcd::redact(kv));
  EXPECT_TRUE(etcd::is_placeholder(kv.value()));
  EXPECT_TRUE(etcd::is_placeholder(kv.value() + "\n")) << "as `get --print-value-only` prints it";
  for (const auto* text :
       {"", "<redacted: >", "<redacted:  bytes>", "<redacted: bytes>", "<redacted: x bytes>",
        "see <redacted: 5 bytes>", "<redacted: 5 bytes>."})
    EXPECT_FALSE(etcd::is_placeholder(text)) << text;
}

TEST(Redact, RecognisesSecretsByKeyAndByKind) {
  const struct {
    const char* key;
    std::string value;
    bool secret;
  } cases[] = {
      {"/registry/secrets/default/a", "x", true},
      {"/registry/secrets/default/a", "", false},
      {"/registry/pods/default/a", object("v1", "Pod", "x"), false},
      {"/kubernetes.io/secrets/default/a", object("v1", "Secret", "x"), true},
      {"copy", R"({"kind":"Secret","apiVersion":"v1","data":{}})", true},
      {"copy", R"({"kind":"SecretStore","apiVersion":"v1"})", false},
  };
  for (const auto& c : cases) {
    wire::KeyValue kv;
    kv.set_key(c.key);
    kv.set_value(c.value);
    EXPECT_EQ(etcd::is_secret(kv), c.secret) << c.key << " " << c.value;
    etcd::redact(kv);
    EXPECT_EQ(kv.value() == c.value, !c.secret);
  }
}

}  // namespace
}  // namespace etcdmon::snapshot
