"""Compose and Kubernetes read their files as docs/operators/containers.md says.

No container runs; `make containers` does that.
"""

import json
import os
import re
import subprocess
import sys
from base64 import b64decode
from contextlib import ExitStack
from pathlib import Path

from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from tests.cli.init.school import write_inputs
from tests.deploy.readers import DEPLOY, find_program
from tests.support.local_cluster import until
from tests.support.pages import FENCED, ROOT
from tests.support.ports import free_port

COMPOSE, MANIFEST = DEPLOY / "docker/compose.yaml", DEPLOY / "kubernetes/gaia.yaml"


def test_kubernetes_replaces_no_peer_by_itself():
    assert re.search(r"updateStrategy:\s+type: OnDelete", MANIFEST.read_text())


def test_the_manifest_is_secure_and_the_manual_makes_each_of_its_secrets(tmp_path):
    manifest = MANIFEST.read_text()
    assert "insecure" not in manifest.lower()
    assert not re.search(r"^ +grpc:", manifest, re.M), "such a probe can't use TLS"
    write_inputs(tmp_path)
    manual = (ROOT / "docs/operators/containers.md").read_text()
    script = "".join(code for _, code in FENCED.findall(manual) if "create secret" in code)
    kubectl = find_program("kubectl", "conda-forge: kubernetes-client")
    keys = "{{range $key, $_ := .data}}{{$.metadata.name}}/{{$key}} {{end}}"
    shown = f"--dry-run=client -o go-template='{keys}'"
    offline = f'kubectl() {{ [ $1 = exec ] || {kubectl} --kubeconfig=/dev/null "$@" {shown}; }}'
    variables = {"PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}
    made = subprocess.check_output(
        ["bash", "-ec", f"{offline}\n{script}"], cwd=tmp_path, env=variables, text=True
    )
    secrets = dict(re.findall(r"- name: (\S+)\s+secret:\s+secretName: (\S+)", manifest))
    mounts = re.findall(r"- name: (\S+)\s+mountPath: /run/(\S+)", manifest)
    places = {folder: secrets[volume] for volume, folder in mounts}
    read = re.findall(r"/run/([\w-]+)/([\w.]+)", manifest)
    assert {f"{places[folder]}/{name}" for folder, name in read} == set(
        re.findall(r"gaia-\S+/\S+", made)
    )
    assert (tmp_path / "tokens.json").stat().st_mode & 0o777 == 0o600


def test_each_service_of_compose_says_that_it_is_open_and_only_this_machine_reaches_it():
    services = read_compose()["services"]
    assert "--insecure" in services["web"]["command"]
    assert {services[name]["environment"]["GAIA_INSECURE"] for name in ("n1", "n2", "n3")} == {
        "true"
    }
    ports = [port for each in services.values() for port in each.get("ports", ())]
    assert {port["host_ip"] for port in ports} == {"127.0.0.1"}


def read_compose(**variables):
    program = find_program("docker-compose", "conda-forge: docker-compose")
    command = [program, "-f", COMPOSE, "--env-file", os.devnull, "config", "--format", "json"]
    return json.loads(subprocess.check_output(command, env={**os.environ, **variables}))


def run_backup_loop(*exit_codes):
    """Returns the commands and pauses of the service `backup` if `gaia` exits with these codes."""
    *shell, loop = read_compose()["services"]["backup"]["entrypoint"]
    stand_ins = (
        "gaia() { read code || exit 0; echo $1 >&2; return $code; }; sleep() { echo $1 >&2; }"
    )
    codes = "".join(f"{code}\n" for code in exit_codes)
    command = [*shell, f"{stand_ins}; {loop}"]
    done = subprocess.run(command, input=codes, capture_output=True, text=True, check=True)
    return done.stderr.split()


def test_compose_repeats_a_failed_backup_soon_and_a_good_one_the_next_day():
    assert run_backup_loop(0, 1, 0, 0) == ["status", "backup", "5m", "status", "backup", "1d"]


def test_the_first_backup_waits_for_the_cluster():
    assert run_backup_loop(1, 1, 0, 0) == ["status", "5", "status", "5", "status", "backup", "1d"]


def test_no_service_needs_a_limit_of_open_files_or_three_healthy_peers_to_start():
    for service in read_compose()["services"].values():
        assert "ulimits" not in service
        for dependency in service.get("depends_on", {}).values():
            assert dependency["condition"] == "service_started"


def test_compose_keeps_the_volumes_of_earlier_releases():
    config = read_compose()
    mounts = {
        name: (config["volumes"][mount["source"]]["name"], mount["target"])
        for name, service in config["services"].items()
        for mount in service.get("volumes", ())
    }
    released = {"n1": "n1", "n2": "n2", "n3": "n3", "web": "web", "backup": "backups"}
    assert mounts == {name: (f"gaia_{each}", "/var/lib/gaia") for name, each in released.items()}


def test_compose_deletes_no_backup_with_its_volumes():
    """`down --volumes` spares only external volumes, which `up` does not create."""
    [name] = [each["name"] for each in read_compose()["volumes"].values() if each.get("external")]
    manual = (ROOT / "docs/operators/containers.md").read_text()
    assert name == "gaia_backups"
    assert manual.index(f"docker volume create {name}") < manual.index("docker compose up")
    assert name not in str(read_compose(GAIA_BACKUPS="/mnt/backup/gaia")["volumes"])


def test_compose_passes_a_pinned_feature_level_to_each_peer():
    pin = "GAIA_CONSENSUS_MAX_FEATURE_LEVEL"
    services = read_compose(**{pin: "27"})["services"]
    assert [services[name]["environment"][pin] for name in ("n1", "n2", "n3")] == ["27"] * 3


def test_compose_passes_the_previous_python_to_each_peer():
    name = "GAIA_PREVIOUS_PYTHON"
    services = read_compose(**{name: "3.13"})["services"]
    assert [services[each]["environment"][name] for each in ("n1", "n2", "n3")] == ["3.13"] * 3


def test_the_manual_changes_a_running_cluster_one_container_at_a_time():
    manual = (ROOT / "docs/operators/containers.md").read_text()
    sections = manual[manual.index("### Replace a peer") : manual.index("## Kubernetes")]
    code = "".join(block for _, block in FENCED.findall(sections))
    services = re.findall(r"compose up(?: --\S+)*([^|\n]*)", code)
    assert {len(each.split()) for each in services} == {1}


def test_compose_builds_the_image_once_with_the_extras_and_pulls_none():
    services = read_compose(GAIA_EXTRAS="nats")["services"].values()
    assert [each["build"]["args"] for each in services if "build" in each] == [{"EXTRAS": "nats"}]
    assert {(each["image"], each["pull_policy"]) for each in services} == {("gaia", "never")}


class ControlPlane:
    """Kubernetes on loopback without any node. The test says which pods are ready."""

    def __init__(self, folder, stack):
        self.folder, self._stack = folder, stack
        self.port = free_port()
        server = {"server": f"https://127.0.0.1:{self.port}"}
        config = {
            "current-context": "test",
            "clusters": [
                {"name": "test", "cluster": server | {"certificate-authority": "apiserver.crt"}}
            ],
            "users": [{"name": "test", "user": {"token": "test"}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        }
        (folder / "config").write_text(json.dumps(config))
        (folder / "tokens").write_text("test,test,1,system:masters\n")
        key = ec.generate_private_key(ec.SECP256R1())
        pem = key.private_bytes(Encoding.PEM, PrivateFormat.TraditionalOpenSSL, NoEncryption())
        (folder / "key").write_bytes(pem)

    async def start(self):
        client, peer = (f"http://127.0.0.1:{free_port()}" for _ in range(2))
        self._run(
            "etcd", listen_client_urls=client, advertise_client_urls=client, listen_peer_urls=peer,
            initial_advertise_peer_urls=peer, initial_cluster=f"default={peer}",
        )  # fmt: skip
        self._run(
            "kube-apiserver", etcd_servers=client, bind_address="127.0.0.1", secure_port=self.port,
            advertise_address="127.0.0.1", endpoint_reconciler_type="none", cert_dir=".",
            token_auth_file="tokens", service_account_key_file="key",
            service_account_signing_key_file="key", service_account_issuer="https://127.0.0.1",
            disable_admission_plugins="ServiceAccount", service_cluster_ip_range="192.0.2.0/24",
        )  # fmt: skip
        await until(lambda: self.kubectl("get", "namespace", "default", check=False))
        self._run(
            "kube-controller-manager", kubeconfig="config", secure_port=0, leader_elect="false",
            controllers="statefulset",
        )  # fmt: skip

    def _run(self, name, **options):
        flags = [f"--{key.replace('_', '-')}={value}" for key, value in options.items()]
        program = find_program(name, "conda-forge: etcd, kubernetes-server")
        log = self._stack.enter_context((self.folder / f"{name}.log").open("w"))
        process = subprocess.Popen([program, *flags], cwd=self.folder, stdout=log, stderr=log)
        self._stack.enter_context(process)
        self._stack.callback(process.kill)

    def kubectl(self, *words, check=True):
        program = find_program("kubectl", "conda-forge: kubernetes-client")
        command = [program, "--kubeconfig=config", "--cache-dir=cache", *words]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        assert not (check and done.returncode), done.stderr
        return done.stdout

    def images(self):
        pods = json.loads(self.kubectl("get", "pods", "-l", "app=gaia", "-o", "json"))["items"]
        return [pod["spec"]["containers"][0]["image"] for pod in pods]

    def report(self, pod, is_ready):
        ready = {"type": "Ready", "status": str(is_ready)}
        ready["lastTransitionTime"] = "2020-01-01T00:00:00Z"
        patch = json.dumps({"status": {"phase": "Running", "conditions": [ready]}})
        self.kubectl("patch", "pod", pod, "--subresource=status", "--type=merge", "-p", patch)

    def wait_for(self, field, value):
        condition = f"--for=jsonpath={{.status.{field}}}={value}"
        self.kubectl("wait", "statefulset/gaia", condition, "--timeout=2m")


async def test_a_new_image_takes_no_second_peer_while_one_is_down(tmp_path):
    with ExitStack() as stack:
        plane = ControlPlane(tmp_path, stack)
        await plane.start()
        plane.kubectl("apply", "--validate=strict", "-f", MANIFEST)
        await until(lambda: len(plane.images()) == 3)
        for number in range(3):
            plane.report(f"gaia-{number}", is_ready=number > 0)
        plane.wait_for("readyReplicas", 2)
        plane.kubectl("set", "image", "statefulset/gaia", "peer=gaia:2")
        plane.wait_for("observedGeneration", 2)  # the controller has acted on it
        assert plane.images() == ["gaia"] * 3
        plane.kubectl("delete", "pod", "gaia-0", "--wait=false")
        await until(lambda: plane.images() == ["gaia:2", "gaia", "gaia"])


async def test_the_steps_for_a_stolen_machine_replace_the_secrets_that_the_pods_mount(tmp_path):
    manual = (ROOT / "docs/operators/security.md").read_text()
    steps = re.findall(
        r"^kubectl (create secret .*) \| kubectl replace -f -$", manual, re.MULTILINE
    )
    manifest = (ROOT / "deploy/kubernetes/gaia.yaml").read_text()
    (tmp_path / "new-tls").mkdir()
    files = "web.json", "grader.json", "backup.json", "tokens.json"
    for name in ("new-tls/ca.pem", "new-tls/ca.key", *files):
        (tmp_path / name).write_text("new")
    with ExitStack() as stack:
        plane = ControlPlane(tmp_path, stack)
        await plane.start()
        for secret, step in zip(("gaia-ca", "gaia-credentials", "gaia-web"), steps, strict=True):
            assert f"secretName: {secret}\n" in manifest
            plane.kubectl("create", "secret", "generic", secret, "--from-literal=ca.pem=old")
            (tmp_path / "secret.yaml").write_text(plane.kubectl(*step.split()))
            plane.kubectl("replace", "-f", "secret.yaml")
            data = json.loads(plane.kubectl("get", "secret", secret, "-o", "json"))["data"]
            assert {b64decode(each) for each in data.values()} == {b"new"}
