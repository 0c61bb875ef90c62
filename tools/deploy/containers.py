"""Images and containers without a container runtime.

A container is a process in the network namespace of its pod. It runs as the given user, in a read-only root directory
that has the machine's programs, the files of its image, and its volumes.
"""
import json
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

from network import GATEWAY
from ring import check

HERE = Path(__file__).resolve().parent
JAVA_HOME = Path(os.environ.get('JAVA_HOME') or Path(shutil.which('java') or 'java').resolve().parent.parent)
# The JVMs share a few cores, and run too briefly for the optimizing compiler.
JVM_OPTIONS = '-XX:TieredStopAtLevel=1 -XX:-UsePerfData'
VARIABLES = {'PATH': '/opt/kringle/bin:/opt/java/bin:/usr/bin:/bin', 'JAVA_HOME': '/opt/java'}


class Image(NamedTuple):
    """The directory home appears as /opt/kringle."""
    home: Path
    user: int
    variables: dict
    entrypoint: list
    command: list


def server_image(home):
    """Takes the user, the variables and the command from the Containerfile of an unpacked archive."""
    instructions = dict(re.findall(r'(?m)^([A-Z]+) (.*)', (home / 'deploy/Containerfile').read_text()))
    created = subprocess.run([home / 'bin/kringle', 'node', '--print-config'], capture_output=True, text=True)
    check(created.returncode == 0, f'the archive does not run: {created.stderr}')
    variables = dict(pair.split('=', 1) for pair in instructions['ENV'].split())
    return Image(home, int(instructions['USER'].split(':')[0]), variables, json.loads(instructions['ENTRYPOINT']),
                 json.loads(instructions['CMD']))


def application_image(server):
    """Compiles Shop.java, which stands in for the application of the examples."""
    compiler = subprocess.run([JAVA_HOME / 'bin/javac', '-J-XX:TieredStopAtLevel=1', '-proc:none', '-cp',
                               f'{server.home}/lib/*', '-d', server.home / 'shop', HERE / 'Shop.java'])
    check(compiler.returncode == 0, 'Shop.java does not compile')
    shutil.copy(HERE.parent / 'nat/logback.xml', server.home / 'shop')
    return Image(server.home, server.user, {}, ['java', '-Xmx192m', '-XX:+UseSerialGC', '-cp',
                                                '/opt/kringle/shop:/opt/kringle/lib/*', 'Shop'], [])


class Sandbox(NamedTuple):
    """The parts that the containers of a pod share."""
    directory: Path
    address: str
    hostname: str
    search_domains: list


def write_launcher(sandbox, name, image, variables, mounts, user, working_directory='/'):
    """Writes a script that runs its arguments in a container. A mount is a source, a target, and 'ro' or 'rw'."""
    root = sandbox.directory / f'{name}.root'
    root.mkdir(exist_ok=True)
    (sandbox.directory / 'hosts').write_text(f'127.0.0.1 localhost\n{sandbox.address} {sandbox.hostname}\n')
    (sandbox.directory / 'resolv.conf').write_text(
        f'nameserver {GATEWAY}\nsearch {" ".join(sandbox.search_domains)}\noptions ndots:5\n')
    system = []
    for path in map(Path, ('/usr', '/etc', '/bin', '/sbin', '/lib', '/lib64', '/dev', '/proc', '/sys')):
        if path.is_symlink() and not (root / path.name).is_symlink():
            (root / path.name).symlink_to(os.readlink(path))
        elif path.is_dir() and not path.is_symlink():
            system.append((path, path, 'rw' if path.name in ('dev', 'proc') else 'ro'))
    # The JDKs of Linux distributions have relative links to files outside their directory.
    java = (Path('/opt/java'), JAVA_HOME) if JAVA_HOME.is_relative_to('/usr') else None
    mounts = [*system, (image.home, '/opt/kringle', 'ro'), *([] if java else [(JAVA_HOME, '/opt/java', 'ro')]), *mounts]
    lines = [['hostname', sandbox.hostname], ['mount', '--bind', root, root]]
    for source, target, mode in mounts:
        Path(f'{root}{target}').mkdir(parents=True, exist_ok=True)
        lines.append(['mount', '--bind', '-o', mode, source, f'{root}{target}'])
    if java and not (root / 'opt/java').is_symlink():
        (root / 'opt/java').symlink_to(JAVA_HOME)
    lines += [['mount', '--bind', sandbox.directory / file, root / 'etc' / file] for file in ('hosts', 'resolv.conf')]
    lines.append(['mount', '-o', 'remount,bind,ro', root])
    variables = {**VARIABLES, 'HOSTNAME': sandbox.hostname, 'JAVA_TOOL_OPTIONS': JVM_OPTIONS, **image.variables,
                 **variables}
    uid, gid, groups = user
    enter = ['chroot', f'--userspec={uid}:{gid}', f'--groups={",".join(map(str, groups))}', root, '/usr/bin/env',
             '--ignore-environment', f'--chdir={working_directory}', *(f'{k}={v}' for k, v in variables.items())]
    inside = ''.join(shlex.join(map(str, line)) + '\n' for line in lines) + f'exec {shlex.join(map(str, enter))} "$@"'
    launcher = sandbox.directory / name
    launcher.write_text(f'#!/bin/sh\nexec nsenter --net=/run/netns/{sandbox.address} unshare --mount --uts '
                        f'sh -ec {shlex.quote(inside)} sh "$@"\n')
    launcher.chmod(0o700)
    return launcher


def start(launcher, command, log):
    """Starts the main process of a container, and appends its output to a log."""
    with log.open('a') as output:
        print(f'== starting {launcher.name} in {launcher.parent.name}', file=output, flush=True)
        return subprocess.Popen([launcher, *command], stdin=subprocess.DEVNULL, stdout=output, stderr=output)
