"""Builds and unpacks the distribution, and reports progress. The tools in ../deploy and ../faults use this file too."""
import os
import subprocess
import time

BEGAN = time.monotonic()


class CannotStart(Exception):
    """Something that a test needs cannot be found or built."""


def report(text):
    print(f'{time.monotonic() - BEGAN:4.0f} s  {text}', flush=True)


def build(source, log):
    command = 'mvn -B -ntp -q -Dmaven.test.skip=true -Pdist -pl tools/dist -am package'.split()
    # The build is too short for the optimizing compiler.
    environment = {'MAVEN_OPTS': '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC', **os.environ}
    with log.open('w') as output:
        if subprocess.run(command, cwd=source, env=environment, stdout=output, stderr=output).returncode != 0:
            raise CannotStart(f'the build failed:\n{log.read_text()[-2000:]}')
    return next(source.glob('tools/dist/target/kringle-*.tar.gz'))


def unpack(archive, directory, *options):
    directory.mkdir()
    if subprocess.run(['tar', '-xf', archive, '-C', directory, *options]).returncode != 0:
        raise CannotStart(f'cannot unpack {archive}')
    return directory
