"""Random sets of nodes lose power, with the durability os. Only a majority may lose its last writes."""
import power

IS_LONG = True


def run(ring):
    power.run(ring, 'os')
