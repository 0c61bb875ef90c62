"""Random sets of nodes lose power, with the durability fsync. Nothing may be lost."""
import power

IS_LONG = True


def run(ring):
    power.run(ring, 'fsync')
