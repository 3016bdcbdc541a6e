"""Runs the manifest's pod templates as containers, with their variables, users, limits and probes.

There is no kubelet, so nothing here tests scheduling, Services or the network policy.
"""

import os
import re
import shlex
import ssl
import subprocess
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import urlopen

import grpc
import yaml
from grpc_health.v1 import health_pb2, health_pb2_grpc

from tests.containers.host import CLONE, containers, shell

NETWORK = "pods"
MANIFEST = "deploy/kubernetes/gaia.yaml"
SECRETS = CLONE / "secrets"


def type_commands(script):
    """Runs commands of the manual, with the `kubectl` of kubectl.sh."""
    return shell(f"SECRETS={SECRETS}; . {Path(__file__).with_name('kubectl.sh')}\n{script}", CLONE)


def read_workloads(text):
    """Returns the specification of each StatefulSet, Deployment and job, by name."""
    documents = yaml.safe_load_all(text)
    return {
        each["metadata"]["name"]: each["spec"].get("jobTemplate", each)["spec"]
        for each in documents
        if each["kind"] in ("StatefulSet", "Deployment", "CronJob")
    }


class Pod:
    def __init__(self, name, workload, folder, *flags):
        self.name, self._folder, self._flags = name, folder / name, flags
        self._spec = workload["template"]["spec"]
        [self._container] = self._spec["containers"]
        if service := workload.get("serviceName"):
            self._flags += (f"--network-alias={name}.{service}",)

    def volume(self, name):
        """Returns the volume's folder. A new one looks like a disk that `fsGroup` has prepared."""
        folder = self._folder / name
        if not folder.exists():
            for each in (folder, folder / "lost+found"):
                each.mkdir(parents=True)
                os.chown(each, 0, self._spec["securityContext"].get("fsGroup", 0))
                each.chmod(0o2775)
        return folder

    def _mounted_secret(self, name, secret):
        """Returns a folder with those files of a Secret that the volume names."""
        source, folder = SECRETS / secret["secretName"], self.volume(name)
        every = [{"key": each.name, "path": each.name} for each in source.iterdir()]
        for item in secret.get("items", every):
            copy = folder / item["path"]
            copy.write_bytes((source / item["key"]).read_bytes())
            os.chown(copy, 0, self._spec["securityContext"].get("fsGroup", 0))
            copy.chmod(secret["defaultMode"])
        return folder

    def mount(self, name, path):
        """Returns the flag that mounts a volume of this pod."""
        for each in self._spec.get("volumes", ()):
            if each["name"] == name and "secret" in each:
                return f"--volume={self._mounted_secret(name, each['secret'])}:{path}:ro"
        return f"--volume={self.volume(name)}:{path}"

    def run(self, *flags, args=None, config_maps=None):
        """With `args` it is another pod with the same volumes, without the init containers."""
        for each in () if args else self._spec.get("initContainers", ()):
            program, *rest = each["command"]
            self._run(each, ["--rm", f"--entrypoint={program}"], rest)
        own = [f"--name={self.name}", f"--hostname={self.name}", *self._flags, *flags]
        own += [f"--env={key}={value}" for key, value in self._variables(config_maps or {})]
        return self._run(self._container, own, args or self._container.get("args", ()))

    def _run(self, container, flags, args):
        words = ["docker", "run", f"--network={NETWORK}", *flags, *self._restrictions(container)]
        words += [
            self.mount(at["name"], at["mountPath"]) for at in container.get("volumeMounts", ())
        ]
        return shell(shlex.join([*words, container["image"], *args]))

    def _restrictions(self, container):
        context = self._spec["securityContext"] | container["securityContext"]
        return [
            f"--user={context['runAsUser']}:{context['runAsGroup']}",
            f"--read-only={context['readOnlyRootFilesystem']}",
            f"--security-opt=no-new-privileges={not context['allowPrivilegeEscalation']}",
            *(f"--cap-drop={each}" for each in context["capabilities"]["drop"]),
            f"--memory={container['resources']['limits']['memory']}B",
            f"--stop-timeout={self._spec.get('terminationGracePeriodSeconds', 30)}",
        ]

    def _variables(self, config_maps):
        values, fields = {}, {"metadata.name": self.name}
        for source in self._container.get("envFrom", ()):
            values |= config_maps.get(source["configMapRef"]["name"], {})
        for each in self._container["env"]:
            value = each.get("value") or fields[each["valueFrom"]["fieldRef"]["fieldPath"]]
            values[each["name"]] = re.sub(r"\$\((\w+)\)", lambda found: values[found[1]], value)
        return values.items()

    def delete(self):
        shell(f"docker stop {self.name}")
        assert shell(f"docker wait {self.name}") == "0\n", "it must exit within its grace period"
        shell(f"docker rm {self.name}")

    def address(self):
        return containers()[self.name]["NetworkSettings"]["Networks"][NETWORK]["IPAddress"]

    def passes_probes(self):
        probes = [probe for key, probe in self._container.items() if key.endswith("Probe")]
        assert probes
        try:
            return all(map(self._passes, probes))
        except OSError, grpc.RpcError, subprocess.TimeoutExpired:
            return False

    def _passes(self, probe):
        timeout_s = probe.get("timeoutSeconds", 1)
        if "exec" in probe:
            command = ["docker", "exec", self.name, *probe["exec"]["command"]]
            return subprocess.run(command, timeout=timeout_s, check=False).returncode == 0
        if "grpc" in probe:
            request = health_pb2.HealthCheckRequest(service=probe["grpc"].get("service"))
            with grpc.insecure_channel(f"{self.address()}:{probe['grpc']['port']}") as channel:
                response = health_pb2_grpc.HealthStub(channel).Check(request, timeout=timeout_s)
            return response.status == response.SERVING
        ports = {each["name"]: each["containerPort"] for each in self._container["ports"]}
        port, path = ports[probe["httpGet"]["port"]], probe["httpGet"]["path"]
        url = f"{probe['httpGet'].get('scheme', 'HTTP')}://{self.address()}:{port}{path}"
        unchecked = ssl._create_unverified_context()  # like the kubelet
        try:
            response = urlopen(url, timeout=timeout_s, context=unchecked)
        except HTTPError as refusal:
            response = refusal
        with response:
            return response.status == 200
