"""`gaia settings`: shows and changes the settings that all peers share."""

from typing import Annotated

import typer
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.cli.ask import ask
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, parse_pairs
from gaia_grpc.cli.output import ListByDefault, print_json, print_result, print_table
from gaia_grpc.common.durations import is_same_value
from gaia_grpc.errors import NotFoundError

app = typer.Typer(cls=ListByDefault)


@app.command("list")
def list_settings(
    cluster: ClusterOption = DEFAULT_CLUSTER, json_output: JsonOption = False
) -> None:
    """List all settings, with the defaults of those that were changed."""
    found = ask(
        cluster, lambda peer: peer.cluster.GetSettings, cluster_pb2.GetSettingsRequest()
    ).settings
    if json_output:
        print_json(found)
        return
    print_table(
        ("SETTING", "VALUE", "DEFAULT", "DESCRIPTION"),
        (
            (
                item.name,
                item.value,
                _default_text(item.value, item.default_value),
                item.description,
            )
            for item in found.settings
        ),
        "no settings",
    )
    if found.base_rates:
        print()
        print_table(
            ("APP", "BASE RATE", "LEARNT FROM"),
            (
                (each.app_name, f"{each.base_rate:.0%}", f"{each.outcomes} x 5 min")
                for each in found.base_rates
            ),
            "",
        )


def _default_text(value: str, default: str) -> str:
    """Returns the default if the value differs from it."""
    return "" if is_same_value(value, default) else default


@app.command("get")
def get_setting(
    name: Annotated[str, typer.Argument(metavar="NAME")],
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Print the value of one setting."""
    found = ask(
        cluster, lambda peer: peer.cluster.GetSettings, cluster_pb2.GetSettingsRequest()
    ).settings
    setting = next((item for item in found.settings if item.name == name), None)
    if setting is None:
        raise NotFoundError(f"no setting {name}; `gaia settings` lists them")
    print_result(setting, json_output, setting.value)


@app.command("set")
def set_settings(
    changes: Annotated[list[str], typer.Argument(metavar="NAME=VALUE...")],
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Change settings. If one is invalid, none of them changes."""
    pairs = parse_pairs("set", changes)
    request = cluster_pb2.UpdateSettingsRequest(
        changes=[cluster_pb2.SettingChange(name=name, value=value) for name, value in pairs]
    )
    answer = ask(cluster, lambda peer: peer.cluster.UpdateSettings, request)
    if json_output:
        print_json(answer)
        return
    values = {item.name: item.value for item in answer.settings.settings}
    for name, _ in pairs:
        print(f"{name}={values.get(name, '')}")
