"""Runs the Python and TypeScript examples of the READMEs and guides with the installed packages.

Arguments: a Python that has the wheel, and a folder that has the npm package. The current folder has the ring's files.
"""

import re
import signal
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TOOLS = ROOT / "clients/typescript/node_modules"
TIMEOUT = 120

# For each document whose examples run until they are stopped: a program that needs one of them to finish.
CALLERS = {
    "tasks": """
tasks = ring.queue("mail")
task = tasks.enqueue("to ann")
while not (result := tasks.status(task).result):
    pass
assert result == b'"TO ANN"'
""",
    "hosts": """
with ring.topic("sums").subscribe() as sums:
    assert ring.entities("counter").ask(uuid.uuid4().hex, 5) == next(sums).value == 5
""",
}


def extract(folder):
    """Writes each example to a file, and returns the files."""
    files = []
    for document in [ROOT / "README.md", *ROOT.glob("docs/**/*.md"), *ROOT.glob("clients/*/README.md")]:
        for language, code in re.findall(r"(?ms)^```(python|ts)\n(.*?)^```", document.read_text(encoding="utf-8")):
            files.append(folder / f"{document.stem}_{len(files)}.{'py' if language == 'python' else 'mts'}")
            files[-1].write_text(code, encoding="utf-8")
    assert {file.suffix for file in files} == {".py", ".mts"}
    return files


def check_types(files, python):
    python_files, typescript_files = ([file for file in files if file.suffix == each] for each in (".py", ".mts"))
    subprocess.run(["mypy", "--strict", "--python-executable", python, *python_files], check=True)
    options = ["--ignoreConfig", "--strict", "--module", "nodenext", "--target", "es2026", "--noEmit"]
    types = ["--lib", "es2026,esnext.disposable", "--typeRoots", TOOLS / "@types", "--types", "node"]
    subprocess.run([TOOLS / ".bin/tsc", *options, *types, *typescript_files], check=True)


def run(file, python):
    command = [python, "-W", "error", file] if file.suffix == ".py" else ["node", file]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as example:
        try:
            if caller := CALLERS.get(file.stem.partition("_")[0]):
                program = f"import uuid, kringle.blocking\nring = kringle.blocking.connect(){caller}ring.close()"
                subprocess.run([python, "-c", program], check=True, timeout=TIMEOUT)
                example.send_signal(signal.SIGTERM)
            output, errors = example.communicate(timeout=TIMEOUT)
        finally:
            example.kill()
    assert example.returncode == 0 and not errors and (caller or output), f"{file.name}: {example.returncode} {errors}"


def main(python, folder):
    files = extract(Path(folder))
    check_types(files, python)
    for file in files:
        run(file, python)
    print(f"{len(files)} examples passed")


if __name__ == "__main__":
    main(*sys.argv[1:])
