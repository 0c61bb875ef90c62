package io.kringle.sim;

import io.kringle.testkit.Simulation;

/**
 * What every part of one exploration works with.
 *
 * @param simulation where the nodes live
 * @param random the choices of this seed
 * @param filter what stands between each node and its world
 * @param log what is done to the ring
 */
public record RunContext(
    Simulation simulation, SeededRandom random, WorldFilter filter, SimulationLog log) {}
