# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Writes the reference of the gRPC API as Markdown, from the descriptors and comments that protoc reads."""

import re
import sys
import tempfile
import textwrap
from collections.abc import Iterator
from pathlib import Path

from google.protobuf import descriptor_pb2 as pb
from grpc_tools import protoc

# The reference begins with these.
CLIENT_CALLS = ["Registry/Connect", "Config/Watch", "Config/Get", "Config/Acknowledge", "Auth/Login"]

OVERVIEW = """# gRPC API

This reference is generated from the `.proto` files of the package `roster.v1`. The page [Registry]({conventions}.md)
begins with the conventions that hold for all calls.

## Calls for clients

An application needs only these calls. [Write a client](writing-a-client.md) shows how to use them.

{calls}

## Calls for operators and tools

The command line and the console use the other calls. You can make each unary one with
[`roster call`](commands.md#call), or [as JSON over HTTP](getting-started.md#call-the-api).

{files}

```{{toctree}}
:hidden:
{pages}
```
"""

# The place of a declaration in its file: the numbers of fields in descriptor.proto, each followed by an index.
type Location = tuple[int, ...]

SYNTAX, SERVICES, MESSAGES, ENUMS = 12, 6, 4, 5
MEMBERS, NESTED_MESSAGES, NESTED_ENUMS, ONEOFS = 2, 3, 4, 8


class GrpcApi:
    def __init__(self, protos: Path) -> None:
        with tempfile.NamedTemporaryFile() as output:
            names = sorted(file.relative_to(protos).as_posix() for file in protos.rglob("*.proto"))
            if protoc.main(["protoc", f"-I{protos}", "--include_source_info", f"-o{output.name}", *names]):
                sys.exit("protoc cannot read the files of the gRPC API.")
            descriptors = sorted(pb.FileDescriptorSet.FromString(output.read()).file, key=lambda each: each.name)
        self.files = [ProtoFile(each, self) for each in descriptors]
        self.targets = {name: f"{file.page}.md#{anchor(name)}" for file in self.files for name in file.names()}
        self.calls = {name: text for file in self.files for name, text in file.calls().items()}

    def pages(self) -> dict[str, str]:
        return {"grpc-api": self.overview()} | {file.page: file.text() for file in self.files}

    def link(self, name: str) -> str:
        name = name.removeprefix(".roster.v1.")
        return f"[`{name}`]({self.targets[name]})"

    def overview(self) -> str:
        calls = [(self.link(name), first_sentence(self.calls[name])) for name in CLIENT_CALLS]
        files = [(f"[{file.title}]({file.page}.md)", first_sentence(file.comment(SYNTAX))) for file in self.files]
        return OVERVIEW.format(
            conventions=page_of(Path("registry.proto")),
            calls=table(("Call", "Purpose"), calls),
            files=table(("Page", "Subject"), files),
            pages="\n".join(file.page for file in self.files),
        )


class ProtoFile:
    """The page of one file."""

    def __init__(self, file: pb.FileDescriptorProto, api: GrpcApi) -> None:
        self.file, self.api = file, api
        self.page = page_of(Path(file.name))
        self.title = Path(file.name).stem.replace("_", " ").capitalize()
        self.comments = {
            tuple(each.path): each.leading_comments or each.trailing_comments for each in file.source_code_info.location
        }

    def comment(self, *location: int) -> str:
        text = textwrap.dedent(self.comments.get(location, ""))
        return re.sub(r"[\\`*_<>|~[\]]", r"\\\g<0>", text).strip()

    def calls(self) -> dict[str, str]:
        return {
            f"{service.name}/{method.name}": self.comment(SERVICES, i, MEMBERS, j)
            for i, service in enumerate(self.file.service)
            for j, method in enumerate(service.method)
        }

    def names(self) -> list[str]:
        return [*self.calls(), *(name for name, _, _ in self.types())]

    def types(self) -> Iterator[tuple[str, Location, pb.DescriptorProto | pb.EnumDescriptorProto]]:
        def walk(name: str, at: Location, message: pb.DescriptorProto) -> Iterator:
            yield name, at, message
            for i, enum in enumerate(message.enum_type):
                yield f"{name}.{enum.name}", (*at, NESTED_ENUMS, i), enum
            for i, nested in enumerate(message.nested_type):
                if not nested.options.map_entry:
                    yield from walk(f"{name}.{nested.name}", (*at, NESTED_MESSAGES, i), nested)

        for i, message in enumerate(self.file.message_type):
            yield from walk(message.name, (MESSAGES, i), message)
        for i, enum in enumerate(self.file.enum_type):
            yield enum.name, (ENUMS, i), enum

    def text(self) -> str:
        parts = [f"# {self.title}", prose(self.comment(SYNTAX)), f"File: `{self.file.name}`"]
        for i, service in enumerate(self.file.service):
            parts += [f"## Service {service.name}", prose(self.comment(SERVICES, i))]
            for j, method in enumerate(service.method):
                request = "a stream of " * method.client_streaming + self.api.link(method.input_type)
                response = "a stream of " * method.server_streaming + self.api.link(method.output_type)
                # The search takes Config/Get for one word, so the page has the name in both forms.
                parts.append(f"### {service.name}: {method.name}")
                parts.append(f"`{service.name}/{method.name}` takes {request}, and returns {response}.")
                parts.append(prose(self.comment(SERVICES, i, MEMBERS, j)))
        parts.append("## Messages and enums")
        for name, at, declaration in self.types():
            parts += [f"### {name}", prose(self.comment(*at)), self.members(at, declaration)]
        return "\n\n".join(parts) + "\n"

    def members(self, at: Location, declaration: pb.DescriptorProto | pb.EnumDescriptorProto) -> str:
        if isinstance(declaration, pb.EnumDescriptorProto):
            values = [(f"`{each.name}`", self.comment(*at, MEMBERS, i)) for i, each in enumerate(declaration.value)]
            return table(("Value", "Meaning"), values)
        rows = []
        for i, field in enumerate(declaration.field):
            meaning = self.comment(*at, MEMBERS, i)
            if field.HasField("oneof_index") and not field.proto3_optional:
                meaning += f" One of `{declaration.oneof_decl[field.oneof_index].name}`."
            rows.append((f"`{field.name}`", self.type_of(field, declaration), meaning))
        oneofs = [(each.name, self.comment(*at, ONEOFS, i)) for i, each in enumerate(declaration.oneof_decl)]
        notes = "".join(f"\n\n`{name}`: {comment}" for name, comment in oneofs if comment)
        return table(("Field", "Type", "Meaning"), rows) + notes if rows else "It has no fields."

    def type_of(self, field: pb.FieldDescriptorProto, owner: pb.DescriptorProto) -> str:
        for nested in owner.nested_type:
            if nested.options.map_entry and field.type_name.endswith(f".{nested.name}"):
                return "map of " + " to ".join(self.type_of(each, nested) for each in nested.field)
        label = "repeated " * (field.label == field.LABEL_REPEATED) + "optional " * field.proto3_optional
        scalar = pb.FieldDescriptorProto.Type.Name(field.type).removeprefix("TYPE_").lower()
        return label + (self.api.link(field.type_name) if field.type_name else scalar)


def page_of(proto: Path) -> str:
    return "api-" + proto.stem.replace("_", "-")


def anchor(name: str) -> str:
    return name.replace("/", "-").replace(".", "").lower()


def first_sentence(text: str) -> str:
    return re.split(r"(?<=\.)\s", text, maxsplit=1)[0]


def prose(comment: str) -> str:
    """Indented lines outside a list are formulas, and become a code block."""

    def block(lines: re.Match[str]) -> str:
        return "\n```text\n" + re.sub(r"\\(.)", r"\1", textwrap.dedent(lines[0])).strip("\n") + "\n```\n"

    return comment if "\n- " in comment else re.sub(r"(\n  .*)+", block, comment)


def table(header: tuple[str, ...], rows: list) -> str:
    lines = [header, ("---",) * len(header), *rows]
    return "\n".join("| " + " | ".join(" ".join(cell.split()) for cell in line) + " |" for line in lines)
