"""Nobody reads the pipe that a node logs to."""
import fcntl
import os
import signal

from load import Load
from ring import check

PAGE = 4096


def run(ring):
    node = ring.nodes[0]
    reader, writer = os.pipe()
    ring.resources.callback(os.close, reader)
    ring.resources.callback(os.close, writer)
    fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, PAGE)
    os.write(writer, bytes(PAGE))
    node.launch(output=writer)
    ring.start()
    with Load(ring) as load:
        ring.within(10, lambda: ring.findings('log-blocked', ring.nodes[1]), 'the status names the log')
        load.await_progress()
        check(ring.is_ok(), 'the blocked log has harmed the ring')
        load.finish()
    node.process.send_signal(signal.SIGTERM)
    ring.within(30, lambda: node.process.poll() is not None, 'the node exits with its log blocked')
    node.kill()
    ring.start()
    load.verify()
