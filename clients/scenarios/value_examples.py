"""Every language writes the examples of value-examples.json, and reads those of the file and of all the others."""

import json
import os
import subprocess
import sys

from remote import AGENTS, CLIENTS, TEXT, TIMEOUT

EXAMPLES = json.loads((CLIENTS / "scenarios/value-examples.json").read_text(encoding="utf-8"))
WRITERS = ["file", "java", "python", "pydantic", "typescript"]
LIBRARIES = [[sys.executable, AGENTS / "value_examples.py"], ["node", AGENTS / "value-examples.mjs"]]

JAVA = """
import module java.base;
import io.kringle.Kringle;
import io.kringle.TypeToken;

enum Status { NEW, PAID }
sealed interface Command {}
record Deposit(int amount) implements Command {}
record Withdraw(int amount) implements Command {}
record Holder<T>(T value) {}

<T> void check(Kringle ring, String[] writers, String name, TypeToken<Holder<T>> type, T value) {
  ring.store().map("examples-java", type).put(name, new Holder<>(value)).await();
  for (String writer : writers) {
    T read = ring.store().map("examples-" + writer, type).get(name).await().orElseThrow().value();
    if (!Objects.deepEquals(read, value)) {
      throw new AssertionError("java reads the " + name + " of " + writer + " as " + read);
    }
  }
}

void main(String[] arguments) {
  String[] writers = Arrays.copyOfRange(arguments, 1, arguments.length);
  try (Kringle ring = Kringle.builder().config(Path.of(arguments[0])).startAndWait()) {
    CHECKS
  }
}
"""
CHECK = 'check(ring, writers, "{name}", new TypeToken<Holder<{type}>>() {{}}, {value});'


def compare(contexts):
    t = contexts[0]
    for example in EXAMPLES:
        t.ring.map("examples-file", TEXT).put(example["name"], f'{{"value":{example["json"]}}}')
    for program in LIBRARIES:
        _run([*program, t.folder])

    source = t.servers.work / "ValueExamples.java"
    checks = "\n".join(CHECK.format(name=each["name"], **each["java"]) for each in EXAMPLES)
    source.write_text(JAVA.replace("CHECKS", checks), encoding="utf-8")
    jars = CLIENTS.parent / "cli/target/lib/*"
    _run(["java", "-XX:TieredStopAtLevel=1", "-cp", jars, source, t.folder / "kringle.conf", *WRITERS])

    for program in LIBRARIES:
        _run([*program, t.folder, *WRITERS])


def _run(command):
    environment = {**os.environ, "PYTHONPATH": CLIENTS / "python/src"}
    ended = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=TIMEOUT, check=False)
    assert ended.returncode == 0, ended.stderr
