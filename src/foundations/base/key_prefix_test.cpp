#include "base/key_prefix.hpp"

#include <algorithm>

#include <gtest/gtest.h>

namespace etcdmon {
namespace {

TEST(KeyPrefix, HasAsManySegmentsAsRequested) {
  EXPECT_EQ(path_prefix("/registry/pods/default/web", "", 2), "/registry/pods/");
  EXPECT_EQ(path_prefix("/registry/ranges", "", 2), "/registry/");
  EXPECT_EQ(path_prefix("a/b/c", "", 1), "a/");
  EXPECT_EQ(path_prefix("plain", "", 2), "");
  EXPECT_EQ(path_prefix("/registry/pods/default/web", "/registry/pods/", 1),
            "/registry/pods/default/");
}

TEST(KeyPrefix, NamesResourcesOfKubernetes) {
  struct Row {
    std::string_view key;
    std::string_view prefix;
    std::string_view resource;
  };
  for (const auto& row : {
           Row{"/registry/pods/default/web", "/registry/pods/", "pods"},
           Row{"/registry/minions/node1", "/registry/minions/", "nodes"},
           Row{"/registry/services/specs/default/web", "/registry/services/specs/", "services"},
           Row{"/registry/services/endpoints/default/web", "/registry/services/endpoints/",
               "endpoints"},
           Row{"/registry/cert-manager.io/certificates/default/web",
               "/registry/cert-manager.io/certificates/", "certificates.cert-manager.io"},
           Row{"/kubernetes.io/secrets/default/web", "/kubernetes.io/secrets/", "secrets"},
           Row{"/registry/ingress/default/web", "/registry/ingress/", "ingresses"},
           Row{"/registry/apiextensions.k8s.io/customresourcedefinitions/x.example.com",
               "/registry/apiextensions.k8s.io/customresourcedefinitions/",
               "customresourcedefinitions"},
           Row{"/registry/health", "/registry/", ""},
           Row{"/registry/cert-manager.io/x", "/registry/cert-manager.io/", ""},
           Row{"/app/config/x", "", ""},
       }) {
    EXPECT_EQ(kubernetes_prefix(row.key), row.prefix) << row.key;
    EXPECT_EQ(kubernetes_resource(row.prefix), row.resource) << row.prefix;
  }
  EXPECT_EQ(kubernetes_resource("/registry/pods/default/"), "") << "a namespace";
}

TEST(KeyPrefix, IsFoundForResourcesAsKubectlNamesThem) {
  const struct {
    std::string_view resource;
    std::vector<std::string_view> prefixes;  ///< in this order, possibly with others between them
  } rows[] = {
      {"pods", {"/registry/pods/", "/kubernetes.io/pods/"}},
      {"pod", {"/registry/pods/"}},
      {"po", {"/registry/pods/"}},
      {"nodes", {"/registry/minions/"}},
      {"svc", {"/registry/services/specs/"}},
      {"ingresses.networking.k8s.io", {"/registry/ingress/"}},
      {"ingress", {"/registry/ingress/"}},
      {"networkpolicy", {"/registry/networkpolicies/"}},
      {"deployments.apps", {"/registry/deployments/"}},
      {"crds", {"/registry/apiextensions.k8s.io/customresourcedefinitions/"}},
      {"widgets.example.com", {"/registry/example.com/widgets/"}},
      {"gateway.gateway.networking.k8s.io", {"/registry/gateway.networking.k8s.io/gateways/"}},
      {"routes.route.openshift.io", {"/openshift.io/routes/"}},
      {"ingresscontrollers.operator.openshift.io",
       {"/kubernetes.io/operator.openshift.io/ingresscontrollers/"}},
      {"/registry/pods/", {}},
      {"Pods", {}},
      {"", {}},
  };
  for (const auto& row : rows) {
    const auto found = resource_prefixes(row.resource);
    EXPECT_EQ(found.empty(), row.prefixes.empty()) << row.resource;
    auto from = found.begin();
    for (const auto prefix : row.prefixes) {
      from = std::find(from, found.end(), prefix);
      EXPECT_NE(from, found.end()) << row.resource << " has no " << prefix;
    }
  }
  for (const auto* prefix :
       {"/registry/minions/", "/registry/example.com/widgets/", "/registry/services/endpoints/",
        "/registry/apiregistration.k8s.io/apiservices/"}) {
    const auto found = resource_prefixes(kubernetes_resource(prefix));
    EXPECT_NE(std::ranges::find(found, prefix), found.end()) << "what is printed can be typed";
  }
}

}  // namespace
}  // namespace etcdmon
