# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""The instances of one service, as the section "Keep a list" of the manual's page "Write a client" describes."""

import random
import struct

from roster.v1.registry_pb2 import Diff, Have, Instance, InstanceKey, Snapshot

type Key = tuple[str, int, str]

MASK = 2**64 - 1


class InstanceList:
    def __init__(self) -> None:
        # The last list that was complete, from which a new stream resumes.
        self.have: Have | None = None
        self._listed: dict[Key, Instance] = {}
        # Instances that a server in its startup grace does not know yet.
        self._kept: dict[Key, Instance] = {}
        self._version = (0, 0)
        self._is_protected = False

    def choose(self) -> Instance | None:
        """Returns an instance for the next call, if there is one."""
        instances = (self._kept | self._listed).values()
        usable = [each for each in instances if each.weight > 0 and (each.healthy or self._is_protected)]
        return random.choices(usable, [each.weight for each in usable])[0] if usable else None

    def replace(self, snapshot: Snapshot) -> None:
        self._kept = self._kept | self._listed if snapshot.startup_grace else {}
        for removed in snapshot.removed:
            self._kept.pop(key_of(removed), None)
        self._listed = {key_of(each): each for each in snapshot.instances}
        self._advance(snapshot.epoch, snapshot.revision, snapshot.protected)

    def apply(self, diff: Diff) -> bool:
        """Returns False, and changes nothing, if the diff does not fit the list."""
        removed = {key_of(each) for each in diff.removed}
        listed = {key: each for key, each in self._listed.items() if key not in removed}
        listed |= {key_of(each): each for each in diff.upserted}
        if (diff.epoch, diff.from_revision) != self._version or sum(map(digest, listed.values())) & MASK != diff.digest:
            return False
        self._listed = listed
        self._kept = {key: each for key, each in self._kept.items() if key not in removed}
        self._advance(diff.epoch, diff.to_revision, diff.protected)
        return True

    def _advance(self, epoch: int, revision: int, is_protected: bool) -> None:
        self._version, self._is_protected = (epoch, revision), is_protected
        self._kept = {key: each for key, each in self._kept.items() if key not in self._listed}
        if not self._kept:
            self.have = Have(epoch=epoch, revision=revision)


def key_of(instance: Instance | InstanceKey) -> Key:
    return instance.ip, instance.port, instance.cluster


def digest(instance: Instance) -> int:
    address = f"{instance.ip}\0{instance.port}\0{instance.cluster}\0".encode()
    own = fnv(address + struct.pack(">d?", instance.weight, instance.healthy))
    metadata = sum(mix(fnv(f"{key}\0{value}".encode())) for key, value in instance.metadata.items())
    return mix((own + metadata) & MASK)


def fnv(data: bytes) -> int:
    value = 0xCBF29CE484222325
    for byte in data:
        value = (value ^ byte) * 0x100000001B3 & MASK
    return value


def mix(value: int) -> int:
    value = (value ^ value >> 33) * 0xFF51AFD7ED558CCD & MASK
    value = (value ^ value >> 33) * 0xC4CEB9FE1A85EC53 & MASK
    return value ^ value >> 33
