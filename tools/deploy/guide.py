"""Runs the commands of docs/guides/install.md and kubernetes.md, as an operator does in one shell."""
import re
import subprocess
from pathlib import Path

from ring import check

GUIDES = [Path(__file__).resolve().parents[2] / 'docs/guides' / name for name in ('install.md', 'kubernetes.md')]


class Guide:
    """Each block inherits the functions and the exported variables of the earlier ones."""

    def __init__(self, home, log, environment, wait):
        self.home, self.log, self.environment, self.wait = home, log, environment, wait
        self.state = log.with_suffix('.state')
        self.state.touch()

    def follow(self, heading, number=1):
        """Runs a block of commands below a heading, and returns its output."""
        text = ''.join(guide.read_text() for guide in GUIDES)
        section = re.search(rf'(?ms)^#+ {heading}\n(.*?)(^##|\Z)', text)
        blocks = re.findall(r'(?s)```bash\n(.*?)```', section[1] if section else '')
        check(len(blocks) >= number, f'the guides have no block {number} below the heading "{heading}"')
        return self.run(blocks[number - 1])

    def run(self, commands):
        with self.log.open('a') as log:
            print(f'== {commands}', file=log)
        begin = self.log.stat().st_size
        process = self.start(f'{commands}\n{{ declare -f; export -p; }} > {self.state}', self.log)
        self.wait(lambda: process.poll() is not None, f'these commands:\n{commands}')
        output = self.log.read_bytes()[begin:].decode()
        check(process.returncode == 0, f'these commands failed:\n{commands}\n{output[-2000:]}')
        return output

    def start(self, commands, log):
        with log.open('a') as output:
            return subprocess.Popen(['bash', '-euo', 'pipefail', '-c', f'source {self.state}\n{commands}'],
                                    cwd=self.home, env=self.environment, stdin=subprocess.DEVNULL, stdout=output,
                                    stderr=output)
