"""A node is killed under load, and started again."""
from load import Load


def run(ring):
    ring.start()
    with Load(ring) as load:
        load.await_progress()
        ring.nodes[0].kill()
        ring.within(30, lambda: ring.health(ring.nodes[1])['problems'], 'the status has a problem')
        load.await_progress()
        ring.start()
        load.finish()
    load.verify()
