"""Gives each server a system clock of its own, with libfaketime."""
from pathlib import Path

from archive import CannotStart


def set_clock(node, offset):
    """Replaces the file atomically, since the process reads it at any time."""
    draft = node.ring.work / 'clock.draft'
    draft.write_text(offset)
    draft.replace(node.ring.work / f'{node.name}.clock')


def fake_clocks(ring):
    """Lets set_clock affect the nodes from their next launch on."""
    library = next(Path('/usr/lib').glob('*/faketime/libfaketimeMT.so.1'), None)
    if not library:
        raise CannotStart('libfaketime is missing: install the package faketime')
    for node in ring.nodes:
        set_clock(node, '+0')
        node.environment = {'LD_PRELOAD': str(library), 'FAKETIME_TIMESTAMP_FILE': str(ring.work / f'{node.name}.clock'),
                            'FAKETIME_CACHE_DURATION': '1', 'FAKETIME_DONT_FAKE_MONOTONIC': '1',
                            'FAKETIME_FORCE_MONOTONIC_FIX': '0'}
