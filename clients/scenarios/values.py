"""Values and odd keys that one language writes read the same in the others."""

import base64
import json
import subprocess

from context import equal
from remote import AGENTS, BYTES, CLIENTS, TEXT, TIMEOUT

KEYS = [
    ".",
    "..",
    "a/../b",
    "/",
    "//x/",
    " a b ",
    "50% +1?x=y#z&;",
    "%2F",
    "\\",
    "\x00\n\r\t",
    "é",
    "e\u0301",
    "😀",
    "k" * 990,
]
DATA = bytes(range(256))
SAMPLE = {
    "large": -(2**63) + 1,
    "fraction": 1.5e300,
    "text": '\ufeff"12345678901234567890" \\ \x00\n\u2028 é😀',
    "data": base64.b64encode(DATA).decode(),
    "list": [True, False],
    "map": {"__proto__": 2**53 + 1, "": 0},
}


def compare(contexts):
    rings = {t.library: t.ring for t in contexts}
    for writer, ring in rings.items():
        ring.records(TEXT).put("values-text-" + writer, SAMPLE["text"])
        ring.records(BYTES).put("values-bytes-" + writer, DATA)
        for key in KEYS:
            ring.map("values-" + writer).put(key, {**SAMPLE, "data": DATA})

    expected = [[SAMPLE] * len(KEYS), SAMPLE["text"], SAMPLE["data"]]
    equal(_run_java(contexts[0], list(rings)), [expected] * len(rings))

    for ring in rings.values():
        for writer in ["java", *rings]:
            records = ring.map("values-" + writer)
            equal([records.get(key) for key in KEYS], expected[0])
            equal({each["key"]: each["value"] for each in records.scan()}, dict.fromkeys(KEYS, SAMPLE))
            equal(ring.records(TEXT).get("values-text-" + writer), SAMPLE["text"])
            equal(ring.records(BYTES).get("values-bytes-" + writer), DATA)
        # Without a prefix, most HTTP libraries would remove these from the path.
        for key in KEYS[:2]:
            ring.store().put(key, key)
            equal(ring.store().scan(key)[0]["value"], key)


def _run_java(t, writers):
    result = t.servers.work / "values.json"
    libraries = CLIENTS.parent / "cli/target/lib/*"
    with (t.servers.work / "java.log").open("w") as log:
        subprocess.run(
            [
                "java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                libraries,
                AGENTS / "Values.java",
                t.folder / "kringle.conf",
                result,
            ],
            input=json.dumps({"keys": KEYS, "sample": SAMPLE, "writers": writers}).encode(),
            stdout=log,
            stderr=log,
            timeout=TIMEOUT,
            check=True,
        )
    return json.loads(result.read_text(encoding="utf-8"))
