package io.kringle.sim.eclipse;

/**
 * Counts how many honest nodes manage to join the ring in a simulation in which malicious nodes try
 * to isolate them.
 *
 * @param begun the nodes that tried to join
 * @param joined the nodes that consider themselves joined
 * @param atHome the nodes that know, and are known to, the next honest node on each side
 * @param lookups the lookups of keys that newcomers own
 */
public record NewcomerFigures(int begun, int joined, int atHome, EclipseFigures lookups) {}
