"""Collects the description of each RPC from the comments in the protos and from its declaration."""

import re
from collections.abc import Iterator
from dataclasses import asdict, replace
from functools import cache
from typing import Any

from gaia.access.v1 import access_pb2
from gaia.common.v1 import common_pb2
from gaia.raft.v1 import raft_pb2
from google.protobuf.descriptor import EnumDescriptor
from google.protobuf.descriptor_pb2 import FieldDescriptorProto, FileDescriptorSet
from google.protobuf.message_factory import GetMessageClass

from gaia_grpc.common.ids import PLAIN_RULE, SCHOOL_RULE
from gaia_grpc.config import LimitsConfig
from gaia_grpc.services.methods import Method
from gaia_grpc.services.port.validation import (
    Items,
    Part,
    Prose,
    Rules,
    SchoolId,
    SchoolIds,
    Unless,
    WhenSet,
    describe,
)
from gaia_grpc.services.registry import METHODS, SERVICES
from tests.reference.service_config import describe_policy, retry_rule
from tests.support.pages import ROOT

TERMS = {
    "plain id": f"It {PLAIN_RULE}.",
    "roster id": f"It names a student, teacher, classroom or app, and {SCHOOL_RULE}.",
    "log time": "The cluster's own clock, in UTC. It pauses without a leader, and then catches up.",
    "feature level": "The version of the behavior that all peers support. An upgrade raises it.",
    "bytes": "In JSON they are base64.",
    "Duration": 'In JSON it is a text with seconds, such as "90s" or "0.5s".',
    "Timestamp": 'In JSON it is a text such as "2030-01-31T08:00:00Z".',
}
KINDS = {
    (False, False): "unary",
    (False, True): "server streaming",
    (True, False): "client streaming",
    (True, True): "bidirectional streaming",
}


def collect() -> dict[str, Any]:
    """Returns all services with their methods, and the messages and enums that these use."""
    types = {"gaia.common.v1.ErrorReason": _type(common_pb2.ErrorReason.DESCRIPTOR)}
    services = {}
    for name, service in sorted(SERVICES.items()):
        methods = {
            each.name: _method(METHODS[f"/{name}/{each.name}"], types) for each in service.methods
        }
        services[name] = {
            "file": service.file.name,
            "about": _comment(service.file.name, name),
            "methods": methods,
        }
    return {"terms": TERMS, "services": services, "types": dict(sorted(types.items()))}


def collect_peer_port() -> dict[str, Any]:
    """The same for the services between peers, which have no roles and no rules for fields."""
    types: dict[str, Any] = {}
    services = {
        service.full_name: {
            "file": service.file.name,
            "about": _comment(service.file.name, service.full_name),
            "methods": {each.name: _peer_method(each, types) for each in service.methods},
        }
        for service in raft_pb2.DESCRIPTOR.services_by_name.values()
    }
    return {"terms": {}, "services": services, "types": types}


def _peer_method(rpc: Any, types: dict[str, Any]) -> dict[str, Any]:
    fields = [field for each in (rpc.input_type, rpc.output_type) for _, field in _paths(each)]
    used = [field.enum_type or field.message_type for field in fields]
    types |= {each.full_name: _type(each) for each in used if _is_own(each)}
    return {
        **_about(rpc),
        "facts": {"Kind": KINDS[rpc.client_streaming, rpc.server_streaming]},
        "request": _type(rpc.input_type),
        "response": _type(rpc.output_type),
    }


def _about(rpc: Any) -> dict[str, str]:
    about = _comment(rpc.containing_service.file.name, rpc.full_name)
    summary = re.split(r"(?<=\.)\s", about.removeprefix(f"{rpc.name} "))[0]
    return {"summary": summary[0].upper() + summary[1:], "about": about}


def _method(method: Method, types: dict[str, Any]) -> dict[str, Any]:
    """Describes an RPC, and adds the types that it uses to `types`."""
    rpc: Any = method.descriptor
    roles = sorted(access_pb2.Role.Name(role)[5:].lower() for role in method.rights.roles)
    facts = {
        "Kind": KINDS[rpc.client_streaming, rpc.server_streaming],
        "Roles": ", ".join(roles) or "none; the caller has a join token",
        "Audited": "yes" if method.rights.audited else "no",
        "In a RunBatch": "yes" if method.batched else "no",
        "Retry": retry_rule(method),
        "Service config": describe_policy(method),
    }
    if "check" in method.options and (rule := describe(method.options["check"])):
        facts["Rule"] = rule
    asked = dict(_paths(rpc.input_type))
    limits = _limits_with_settings(method)
    fields = [
        _field(field) | {"name": path} | ({"limits": limits[path]} if limits.get(path) else {})
        for path, field in asked.items()
    ]
    # The request shows the fields of its parts itself, since their limits depend on the RPC.
    used = [field.enum_type for field in asked.values()]
    used += [field.enum_type or field.message_type for _, field in _paths(rpc.output_type)]
    uses = {each.full_name: _type(each) for each in used if _is_own(each)}
    types |= uses
    return {
        **_about(rpc),
        "facts": facts,
        "request": _type(rpc.input_type) | {"fields": fields},
        "response": _type(rpc.output_type),
        "uses": list(uses),
    }


def _is_own(type_: Any) -> bool:
    return type_ is not None and type_.full_name.startswith("gaia.")


def _paths(message: Any, prefix: str = "") -> Iterator[tuple[str, Any]]:
    """Yields the fields of a message and of its parts, as `tasks` and `tasks[].payload`."""
    for field in message.fields:
        yield prefix + field.name, field
        if _is_own(field.message_type):
            yield from _paths(field.message_type, _below(prefix, field))


def _below(prefix: str, field: Any) -> str:
    return f"{prefix}{field.name}{'[]' if field.is_repeated else ''}."


def _type(type_: Any) -> dict[str, Any]:
    file, name = type_.file.name, type_.full_name
    if isinstance(type_, EnumDescriptor):
        fields = [
            {"name": v.name, "type": str(v.number), "about": _comment(file, f"{name}.{v.name}")}
            for v in type_.values
        ]
    else:
        fields = [_field(field) for field in type_.fields]
    kind = "enum" if isinstance(type_, EnumDescriptor) else "message"
    return {"name": _name(type_), "kind": kind, "about": _comment(file, name), "fields": fields}


def _name(type_: Any) -> str:
    """Returns the short name, unless several packages have it."""
    files: list[Any] = [service.file for service in SERVICES.values()]
    same = [f for f in files if type_.name in (*f.message_types_by_name, *f.enum_types_by_name)]
    return str(type_.full_name if len(same) > 1 else type_.name)


def _field(field: Any) -> dict[str, str]:
    named = field.message_type or field.enum_type
    type_ = _name(named) if named else FieldDescriptorProto.Type.Name(field.type)[5:].lower()
    about = _comment(field.file.name, field.full_name)
    oneof = field.containing_oneof
    if oneof and len(oneof.fields) > 1:
        about += f" At most one of {', '.join(each.name for each in oneof.fields)} is set."
    elif oneof or field.is_repeated:
        type_ = f"{'optional' if oneof else 'repeated'} {type_}"
    return {"name": field.name, "type": type_, "about": about}


def _limits_with_settings(method: Method) -> dict[str, str]:
    """Returns the default limits by path, each with the settings that would change it."""

    def under(config: LimitsConfig) -> dict[str, str]:
        return dict(_limits(method.descriptor.input_type, method.rules(config)))

    default = under(LimitsConfig())
    limits = dict(default)
    for name, value in asdict(LimitsConfig()).items():
        for path, text in under(replace(LimitsConfig(), **{name: value + 1})).items():
            if text != default[path]:
                limits[path] += f" Set by `GAIA_LIMITS_{name.upper()}`."
    return limits


def _limits(message: Any, rules: Rules, prefix: str = "") -> Iterator[tuple[str, str]]:
    unset = GetMessageClass(message)()
    for name, rule in rules.items():
        field = message.fields_by_name[name]
        required, text = False, ""
        match rule:
            case Part():
                pass
            case Items(least=least, most=most, unique=unique):
                required = least > 0
                text = f"{least:,} to {most:,} items" if least else f"At most {most:,} items"
                text += f", each with another `{unique}`." if unique else "."
            case WhenSet():
                text = f"If set: {describe(rule.rule)}"
            case Unless():
                text = f"{describe(rule.rule)} Required without `{rule.other}`, and unset with it."
            case Prose():
                required = bool(rule.rule(""))
                text = f"Any text: the peer cleans it, and cuts it to {rule.most:,} characters."
            case SchoolId():
                required, text = rule.required, "A roster id."
            case SchoolIds():
                text = f"At most {rule.most:,} items. Each: A roster id."
            case _:
                required, text = bool(rule(getattr(unset, name))), describe(rule)
        yield prefix + name, f"Required. {text}".strip() if required else text
        if isinstance(rule, Part | Items):
            yield from _limits(field.message_type, rule.rules, _below(prefix, field))


def _comment(file_name: str, full_name: str) -> str:
    """Returns a comment with one line for each paragraph, and for each item of a list."""
    text = re.sub(r"\n\s*\n\s*", "\n\n", _comments(file_name)[full_name].strip())
    return re.sub(r"(?<!\n)\n +(\d+\. |- )?", lambda m: f"\n{m[1]}" if m[1] else " ", text)


@cache
def _comments(file_name: str) -> dict[str, str]:
    """Returns the comments of a proto file, by the full name of what they describe."""
    described = (ROOT / "generated" / file_name).with_suffix(".binpb")
    [file] = FileDescriptorSet.FromString(described.read_bytes()).file
    found = {}
    for place in file.source_code_info.location:
        # The path of a definition has pairs: the number of a list in the descriptor, and an index.
        if place.leading_comments and len(place.path) % 2 == 0:
            part: Any = file
            name = file.package
            for number, index in zip(place.path[::2], place.path[1::2], strict=True):
                part = getattr(part, part.DESCRIPTOR.fields_by_number[number].name)[index]
                name += f".{part.name}"
            found[name] = place.leading_comments
    return found
