#!/usr/bin/env python3
"""helm_schema.py PROGRAM: writes the chart's values.schema.json, so that Helm refuses misspelled and mistyped values.

The part `config` is what PROGRAM (etcd-monitor) says about its configuration. The rest follows from values.yaml.
"""

import json
import pathlib
import subprocess
import sys
from typing import Any, Dict

import yaml

CHART = pathlib.Path(__file__).resolve().parents[2] / "deploy/helm/etcd-monitor"
CHOICES = {
    "mode": ["secret", "host"],
    "distribution": list(yaml.safe_load((CHART / "files/distributions.yaml").read_text())),
    "image.pullPolicy": ["Always", "IfNotPresent", "Never"],
    "service.type": ["ClusterIP", "NodePort", "LoadBalancer"],
}
OPEN = {"dashboards.labels"}  # has a default, and any other key
# Lists of texts.
TEXTS = {"etcd.endpoints", "extraArgs", "ingress.hosts", "route.hostnames", "networkPolicy.controlPlane"}
# Objects that the chart passes on: their type in the API of Kubernetes, and its fields. [] marks the entries of a list.
OBJECTS = {
    "podSecurityContext": ("v1/PodSecurityContext", "appArmorProfile fsGroup fsGroupChangePolicy runAsGroup runAsNonRoot runAsUser seLinuxChangePolicy "
                           "seLinuxOptions seccompProfile supplementalGroups supplementalGroupsPolicy sysctls windowsOptions"),
    "securityContext": ("v1/SecurityContext", "allowPrivilegeEscalation appArmorProfile capabilities privileged procMount readOnlyRootFilesystem "
                        "runAsGroup runAsNonRoot runAsUser seLinuxOptions seccompProfile windowsOptions"),
    "resources": ("v1/ResourceRequirements", "claims limits requests"),
    "tolerations[]": ("v1/Toleration", "effect key operator tolerationSeconds value"),
    "affinity": ("v1/Affinity", "nodeAffinity podAffinity podAntiAffinity"),
    "livenessProbe": ("v1/Probe", PROBE := "failureThreshold initialDelaySeconds periodSeconds successThreshold terminationGracePeriodSeconds timeoutSeconds"),
    "readinessProbe": ("v1/Probe", PROBE),
    "extraEnv[]": ("v1/EnvVar", "name value valueFrom"),
    "extraEnvFrom[]": ("v1/EnvFromSource", "configMapRef prefix secretRef"),
    "extraVolumeMounts[]": ("v1/VolumeMount", "mountPath mountPropagation name readOnly recursiveReadOnly subPath subPathExpr"),
    "imagePullSecrets[]": ("v1/LocalObjectReference", "name"),
    "ingress.tls[]": ("networking.k8s.io/v1/IngressTLS", "hosts secretName"),
    "route.parentRefs[]": ("gateway.networking.k8s.io/v1/ParentReference", "group kind name namespace port sectionName"),
    "networkPolicy.from[]": ("networking.k8s.io/v1/NetworkPolicyPeer", "ipBlock namespaceSelector podSelector"),
    "networkPolicy.egress[]": ("networking.k8s.io/v1/NetworkPolicyEgressRule", "ports to"),
    "serviceMonitor.tlsConfig": ("monitoring.coreos.com/v1/TLSConfig",
                                 "ca caFile cert certFile insecureSkipVerify keyFile keySecret maxVersion minVersion serverName"),
    "serviceMonitor.relabelings[]": ("monitoring.coreos.com/v1/RelabelConfig", RELABEL := "action modulus regex replacement separator sourceLabels targetLabel"),
    "serviceMonitor.metricRelabelings[]": ("monitoring.coreos.com/v1/RelabelConfig", RELABEL),
}
TYPES = {bool: "boolean", int: "integer", str: "string", list: "array", dict: "object"}


def object_with(keys: "list[str]") -> Dict[str, Any]:
    return {"type": ["object", "null"], "additionalProperties": False, "properties": {key: {} for key in keys}}


def schema_of(value: Any, path: str) -> Dict[str, Any]:
    if path in CHOICES:
        return {"enum": CHOICES[path]}
    schema: Dict[str, Any] = {"type": [TYPES[type(value)], "null"]}
    if path in OBJECTS:
        return object_with(OBJECTS[path][1].split())
    if path == "secrets":
        schema["items"] = object_with(["name", "key", "path"])
    elif f"{path}[]" in OBJECTS:
        schema["items"] = object_with(OBJECTS[f"{path}[]"][1].split())
    elif path in TEXTS:
        schema["items"] = {"type": "string"}
    elif isinstance(value, dict) and value and path not in OPEN:
        schema["additionalProperties"] = False
        schema["properties"] = {key: schema_of(child, f"{path}.{key}".lstrip(".")) for key, child in value.items()}
    return schema


def text(program: str) -> str:
    config = json.loads(subprocess.run([program, "config", "schema"], capture_output=True, text=True, check=True).stdout)
    schema = schema_of(yaml.safe_load((CHART / "values.yaml").read_text()), "")
    schema["properties"]["config"] = {key: value for key, value in config.items() if key not in ("$schema", "title")}
    schema["properties"]["global"] = {"type": ["object", "null"]}
    # Older versions of Helm know no later draft.
    schema = {"$schema": "http://json-schema.org/draft-07/schema#", **schema}
    return json.dumps(schema, indent=1, ensure_ascii=False) + "\n"


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    (CHART / "values.schema.json").write_text(text(sys.argv[1]))
