#!/usr/bin/env python3
"""chart_test.py HELM PROGRAM TOOLS: tests the Helm chart with each file of its folder ci/.

PROGRAM is etcd-monitor, which reads the rendered configurations. TOOLS is where tests/helm/package.json is installed.
"""

import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
CHART = ROOT / "deploy/helm/etcd-monitor"
sys.path[:0] = [str(ROOT / "scripts/generate"), str(ROOT / "tests/helm")]
import helm_schema  # noqa: E402
import object_types  # noqa: E402

HELM = PROGRAM = TOOLS = None


def helm(*arguments):
    return subprocess.run([HELM, *arguments], capture_output=True, text=True)


def render(*arguments, chart=CHART):
    result = helm("template", "etcd-monitor", str(chart), "--namespace=monitoring", *arguments)
    if result.returncode:
        raise AssertionError(result.stderr)
    return [item for item in yaml.safe_load_all(result.stdout) if item]


def one(objects, kind, name="etcd-monitor"):
    return next(item for item in objects if item["kind"] == kind and item["metadata"]["name"] == name)


def pod_of(objects):
    return one(objects, "Deployment")["spec"]["template"]["spec"]


def config_of(objects):
    return one(objects, "Secret")["stringData"]["config.yaml"]


class Chart(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cases = {path.name.removesuffix("-values.yaml"): render(f"--values={path}") for path in sorted(CHART.glob("ci/*.yaml"))}

    def test_lint(self):
        for path in CHART.glob("ci/*.yaml"):
            result = helm("lint", "--strict", str(CHART), f"--values={path}")
            self.assertEqual(result.returncode, 0, f"{path.name}: {result.stdout}{result.stderr}")

    def test_every_distribution_has_a_case(self):
        tested = {name.removesuffix("-host") for name in self.cases}
        self.assertEqual(set(helm_schema.CHOICES["distribution"]) - {"none"} - tested, set())

    def test_the_schema_is_current(self):
        self.assertEqual((CHART / "values.schema.json").read_text(), helm_schema.text(PROGRAM), "run scripts/generate/helm_schema.py PROGRAM")

    def test_the_plain_manifests_are_current(self):
        for path in (ROOT / "deploy/kubernetes").iterdir():
            text = path.read_text()
            flags = text.partition("\n")[0].split()[2:]
            result = subprocess.run([ROOT / "scripts/kubernetes-manifests.sh", *flags], capture_output=True, text=True, check=True)
            self.assertEqual(text, result.stdout, f"{path.name}: run scripts/kubernetes-manifests.sh --update")

    def test_kubernetes_accepts_the_objects(self):
        objects = [(name, item) for name, items in self.cases.items() for item in items]
        self.assertEqual(object_types.errors(objects, TOOLS), [])
        wrong = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "a"}, "spec": {"prots": []}}
        self.assertIn("prots", "".join(object_types.errors([("wrong", wrong)], TOOLS)))

    def test_the_program_accepts_the_configuration(self):
        for name, objects in self.cases.items():
            with self.subTest(name), tempfile.TemporaryDirectory() as folder:
                text = config_of(objects).replace("/run/etcd-monitor", folder)
                for path in re.findall(r"_file: (.*)", text):
                    pathlib.Path(path).parent.mkdir(exist_ok=True)
                    pathlib.Path(path).write_text("https://example.com/x")
                file = pathlib.Path(folder, "config.yaml")
                file.write_text(text)
                # Of the Secret in etcd.auth.
                login = {"ETCD_MONITOR_USER": "ann"} if "password_file" in text else {}
                result = subprocess.run([PROGRAM, "config", "show", f"--config={file}"], env=login, capture_output=True, text=True)
                self.assertEqual(result.returncode, 0, text + result.stderr)
                self.assertEqual("user: ann" in result.stdout, bool(login))

    def test_files_of_the_configuration_are_mounted(self):
        for name, objects in self.cases.items():
            pod = pod_of(objects)
            mounted = [mount["mountPath"] + "/" for mount in pod["containers"][0]["volumeMounts"]]
            files = re.findall(r"_file: (.*)", config_of(objects))
            programs = yaml.safe_load(config_of(objects)).get("backup", {}).get("verify", {}).get("etcd_dir", [])
            for path in files + [folder + "/etcd" for folder in programs]:
                self.assertTrue(any(path.startswith(folder) for folder in mounted), f"{name}: {path}")

    def test_the_etcd_image_is_mounted_whole(self):
        """containerd before 2.2 ignores subPath for an image volume."""
        objects = self.cases["everything"]
        mount = next(each for each in pod_of(objects)["containers"][0]["volumeMounts"] if each["name"] == "etcd-programs")
        self.assertNotIn("subPath", mount)
        self.assertEqual(yaml.safe_load(config_of(objects))["backup"]["verify"]["etcd_dir"], [mount["mountPath"] + "/usr/local/bin"])

    def test_pods_are_restricted(self):
        """The rules of Pod Security `restricted`, for every pod except those that need the node."""
        for name, objects in self.cases.items():
            if name.endswith("-host"):
                continue
            for pod in (pod_of(objects), one(objects, "Pod", "etcd-monitor-test")["spec"]):
                # Kubernetes allows `image` since version 1.33.
                allowed = {"configMap", "emptyDir", "image", "persistentVolumeClaim", "projected", "secret"}
                self.assertLessEqual({kind for volume in pod.get("volumes", []) for kind in volume if kind != "name"}, allowed, name)
                self.assertNotIn("hostNetwork", pod)
                self.assertTrue(pod["securityContext"]["runAsNonRoot"])
                self.assertEqual(pod["securityContext"]["seccompProfile"], {"type": "RuntimeDefault"})
                context = pod["containers"][0]["securityContext"]
                self.assertEqual(context["capabilities"], {"drop": ["ALL"]})
                self.assertFalse(context["allowPrivilegeEscalation"])

    def test_openshift_chooses_the_user(self):
        self.assertEqual(set(pod_of(self.cases["openshift"])["securityContext"]), {"runAsNonRoot", "seccompProfile"})

    def test_selectors_never_change(self):
        """Kubernetes refuses an upgrade that changes them."""
        expected = {"app.kubernetes.io/name": "etcd-monitor", "app.kubernetes.io/instance": "etcd-monitor"}
        for name, objects in self.cases.items():
            self.assertEqual(one(objects, "Deployment")["spec"]["selector"], {"matchLabels": expected}, name)

    def test_a_changed_configuration_restarts_the_pod(self):
        def checksum(*arguments):
            return one(render(*arguments), "Deployment")["spec"]["template"]["metadata"]["annotations"]["checksum/config"]

        self.assertNotEqual(checksum(), checksum("--set=clusterName=a"))
        self.assertEqual(checksum(), checksum("--set=commonLabels.a=b"))

    def test_an_upgrade_checks_the_configuration_first(self):
        for path in CHART.glob("ci/*.yaml"):
            objects = render("--is-upgrade", f"--values={path}", "--set=extraObjects=null")
            check, monitor = one(objects, "Pod", "etcd-monitor-check"), pod_of(objects)
            self.assertEqual(check["metadata"]["annotations"]["helm.sh/hook"], "pre-upgrade")
            self.assertEqual(one(objects, "Secret", "etcd-monitor-check")["stringData"]["config.yaml"], config_of(objects))
            for field in ("image", "env", "volumeMounts", "securityContext"):
                self.assertEqual(check["spec"]["containers"][0][field], monitor["containers"][0][field], f"{path.name}: {field}")
            self.assertEqual(check["spec"]["volumes"][2:], monitor["volumes"][2:])
            self.assertEqual(object_types.errors([(path.name, check)], TOOLS), [])
        for flags in ([], ["--is-upgrade", "--set=configCheck.enabled=false"]):
            self.assertNotIn("etcd-monitor-check", [item["metadata"]["name"] for item in render(*flags)])

    def test_everything_has_the_dashboards_and_rules(self):
        objects = self.cases["everything"]
        boards = {key for item in objects if item["kind"] == "ConfigMap" for key in item["data"] if key.endswith(".json")}
        self.assertEqual(boards, {f"etcd-monitor-{path.name}" for path in (ROOT / "deploy/grafana/dashboards").iterdir()})
        self.assertEqual([group["name"] for group in one(objects, "PrometheusRule")["spec"]["groups"]], ["etcd-monitor", "etcd-clusters"])

    def test_own_values_win(self):
        objects = render(
            "--set=podSecurityContext.runAsNonRoot=false,podSecurityContext.runAsUser=0,securityContext.readOnlyRootFilesystem=false",
            "--set=distribution=k3s,config.monitoring.election_timeout=2s,config.etcd.endpoints={https://a:2379},config.etcd.metrics_url=",
            "--set=etcd.auth.existingSecret=login,extraEnv[0].name=ETCD_MONITOR_USER,extraEnv[0].value=ann",
        )
        pod = pod_of(objects)
        self.assertEqual((pod["securityContext"]["runAsNonRoot"], pod["securityContext"]["runAsUser"]), (False, 0))
        self.assertFalse(pod["containers"][0]["securityContext"]["readOnlyRootFilesystem"])
        users = [variable for variable in pod["containers"][0]["env"] if variable["name"] == "ETCD_MONITOR_USER"]
        self.assertEqual(users, [{"name": "ETCD_MONITOR_USER", "value": "ann"}])
        config = yaml.safe_load(config_of(objects))
        self.assertEqual(config["monitoring"]["election_timeout"], "2s")
        self.assertEqual((config["etcd"]["endpoints"], config["etcd"]["metrics_url"]), (["https://a:2379"], ""))

    def test_prometheus_does_not_take_the_monitor_for_etcd(self):
        """The rules of kube-prometheus-stack select job=~".*etcd.*"."""
        endpoint = one(self.cases["everything"], "ServiceMonitor")["spec"]["endpoints"][0]
        self.assertEqual([rule["replacement"] for rule in endpoint["relabelings"] if rule["targetLabel"] == "job"], ["cluster-monitor"])

    def test_the_schema_knows_the_fields_of_kubernetes(self):
        for path, (name, allowed) in helm_schema.OBJECTS.items():
            known = object_types.fields(name, TOOLS)
            if name == "v1/Probe":
                known -= {"exec", "grpc", "httpGet", "tcpSocket"}  # the chart sets how it asks
            self.assertEqual(set(allowed.split()), known, path)

    def test_misspelled_keys_are_refused(self):
        paths = [path.replace("[]", "[0]") for path in [*helm_schema.OBJECTS, "secrets[]", "persistence", "config.api", "config.alerts.rules[]"]]
        found = helm("template", "etcd-monitor", str(CHART), *(f"--set={path}.mispelled=1" for path in paths)).stderr
        for path in paths:
            self.assertIn(f"at '/{path.replace('.', '/').replace('[0]', '/0')}': additional properties 'mispelled' not allowed", found)

    def test_the_network_policy_opens_only_what_is_needed(self):
        for values, ports in {
            "distribution=kubeadm": {2379},
            "distribution=k3s,etcd.endpoints={https://10.0.0.1:2379}": {2379, 2381},
            "distribution=talos,etcd.endpoints={https://[fd00::1]:2379}": {2379, 2383},
            "distribution=openshift": {2379, 9978},
            "distribution=none,etcd.endpoints={https://a:4001},config.etcd.node_exporter_url=http://{host}:9100/metrics": {2379, 4001, 9100},
        }.items():
            with self.subTest(values):
                dns, etcd = one(render(f"--set={values},networkPolicy.enabled=true,networkPolicy.controlPlane={{10.0.0.0/28}}"), "NetworkPolicy")["spec"]["egress"]
                self.assertEqual({rule["port"] for rule in etcd["ports"]}, ports)
                # The pods of OpenShift's DNS listen on 5353.
                self.assertEqual({(rule["port"], rule["protocol"]) for rule in dns["ports"]}, {(port, kind) for port in (53, 5353) for kind in ("TCP", "UDP")})

    def test_prometheus_has_a_token_if_it_needs_one(self):
        values = ["--set=serviceMonitor.enabled=true,config.api.auth.enabled=true,config.api.auth.allow_plain_http=true"]
        endpoint = one(render(*values), "ServiceMonitor")["spec"]["endpoints"][0]
        self.assertEqual(endpoint["authorization"], {"credentials": {"name": "etcd-monitor-metrics", "key": "token"}})
        notes = helm("install", "etcd-monitor", str(CHART), "--dry-run=client", "--namespace=monitoring", *values).stdout.partition("\nNOTES:")[2]
        self.assertIn("create secret generic etcd-monitor-metrics --from-literal=token=", notes)
        self.assertTrue(notes.rstrip().endswith('exec deploy/etcd-monitor -- etcd-monitor doctor'), notes)
        self.assertNotIn("authorization", one(render("--set=serviceMonitor.enabled=true"), "ServiceMonitor")["spec"]["endpoints"][0])

    def test_a_changed_value_keeps_the_state(self):
        for name, objects in self.cases.items():
            if name == "fleet":
                continue  # in PostgreSQL
            state = next(volume for volume in pod_of(objects)["volumes"] if volume["name"] == "state")
            self.assertEqual(state["persistentVolumeClaim"], {"claimName": one(objects, "PersistentVolumeClaim")["metadata"]["name"]}, name)

    def test_backups_outlive_the_release_or_the_chart_refuses(self):
        claim = one(self.cases["everything"], "PersistentVolumeClaim")
        self.assertEqual(claim["metadata"]["annotations"], {"helm.sh/resource-policy": "keep"})
        below_state = "config.backup.directory=/var/lib/etcd-monitor/backups"
        pair = "replicas=2,config.fleet.enabled=true"
        mounted = "extraVolumeMounts[0].name=b,extraVolumeMounts[0].mountPath=/var/lib/etcd-monitor/backups/,extraVolumes[0].name=b"
        for values, is_persistent in {
            below_state: True,
            f"{below_state},persistence.enabled=false": False,
            f"{below_state},persistence.enabled=false,persistence.existingClaim=a": True,
            f"{below_state},persistence.hostPath=/srv/monitor,mode=host": True,
            f"{below_state},{pair}": False,
            f"{below_state},{pair},{mounted},extraVolumes[0].persistentVolumeClaim.claimName=a": True,
            f"{below_state},{mounted},extraVolumes[0].emptyDir.medium=Memory": False,
            "config.backup.directory=/var/lib/etcd-monitor-backups": False,
            f"config.backup.s3.bucket=a,{pair}": True,
            f"extraArgs[0]=--backup-directory=/var/lib/etcd-monitor/b,{pair}": False,
            "extraArgs[0]=--backup-directory,extraArgs[1]=/var/lib/etcd-monitor/b": True,
            "extraEnv[0].name=ETCD_MONITOR_BACKUP_DIRECTORY,extraEnv[0].value=/tmp": False,
        }.items():
            result = helm("install", "etcd-monitor", str(CHART), "--dry-run=client", f"--set={values}")
            self.assertEqual(result.returncode == 0, is_persistent, values + result.stderr)
            self.assertEqual("is not on a persistent volume" in result.stderr, not is_persistent, values)

    def test_services_set_no_variables(self):
        """ETCD_MONITOR_API_PORT=tcp://… of a Service etcd-monitor-api is not a valid port."""
        objects = self.cases["plain"]
        for pod in (pod_of(objects), one(objects, "Pod", "etcd-monitor-test")["spec"]):
            self.assertIs(pod["enableServiceLinks"], False)

    def test_released_values_are_accepted(self):
        def keys_of(values, path=""):
            return {key for name, value in values.items() for key in {path + name} | (keys_of(value, f"{path}{name}.") if isinstance(value, dict) else set())}

        files = sorted(ROOT.glob("tests/data/released/*/helm-values.yaml"))
        self.assertTrue(files)
        for path in files:
            self.assertEqual(keys_of(yaml.safe_load(path.read_text())) - keys_of(yaml.safe_load((CHART / "values.yaml").read_text())), set(), path)
            self.assertEqual(render(f"--values={path}"), render(), path)

    def test_an_upgrade_sets_the_number_of_replicas(self):
        for value, replicas in {"1": 1, "null": 1, "0": 0}.items():
            objects = render(f"--set=replicas={value},persistence.enabled=true")
            self.assertEqual(one(objects, "Deployment")["spec"].get("replicas"), replicas, value)
            self.assertIn("PersistentVolumeClaim", [item["kind"] for item in objects], value)

    def test_a_standby_is_ready_before_a_monitor_stops(self):
        objects = self.cases["fleet"]
        spec = one(objects, "Deployment")["spec"]
        self.assertEqual((spec["replicas"], spec["strategy"]["rollingUpdate"]), (2, {"maxSurge": 1, "maxUnavailable": 0}))
        self.assertIn({"name": "state", "emptyDir": {}}, spec["template"]["spec"]["volumes"])
        self.assertNotIn("PersistentVolumeClaim", [item["kind"] for item in objects])
        self.assertEqual(one(objects, "Service")["spec"]["sessionAffinity"], "ClientIP")
        budget = one(objects, "PodDisruptionBudget")["spec"]
        self.assertEqual((budget["maxUnavailable"], budget["selector"]), (1, spec["selector"]))
        spread = spec["template"]["spec"]["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"]
        self.assertEqual(spread[0]["podAffinityTerm"]["labelSelector"], spec["selector"])
        on_nodes = render("--set=replicas=2,mode=host,config.fleet.enabled=true,config.storage.type=postgres")
        self.assertEqual(one(on_nodes, "Deployment")["spec"]["strategy"]["rollingUpdate"], {"maxSurge": 0, "maxUnavailable": 1})

    def test_mistakes_are_explained(self):
        for values, message in {
            "mode=pod": "'secret', 'host'",
            "config.api.prot=1": "'prot' not allowed",
            "distribution=k3s": "Specify at least one member",
            "distribution=kops": "set mode=host",
            "distribution=talos,mode=host,etcd.endpoints={https://a:2379}": "set etcd.tls.existingSecret",
            "mode=host,ingress.enabled=true": "config.api.host",
            "mode=host,networkPolicy.enabled=true": "has no effect",
            "persistence.hostPath=/var/lib/etcd-monitor": "needs mode: host",
            "config.api.auth.enabled=true": "in clear text",
            "replicas=2": "config.fleet.enabled=true",
            "replicas=2,config.fleet.enabled=true,persistence.existingClaim=a": "cannot share",
        }.items():
            result = helm("template", "etcd-monitor", str(CHART), f"--set={values}")
            self.assertNotEqual(result.returncode, 0, values)
            self.assertIn(message, result.stderr, values)


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    HELM, PROGRAM = sys.argv.pop(1), sys.argv.pop(1)
    TOOLS = pathlib.Path(sys.argv.pop(1))
    unittest.main()
