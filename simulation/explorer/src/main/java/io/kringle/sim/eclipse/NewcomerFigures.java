package io.kringle.sim.eclipse;

/**
 * Measures how well honest nodes can join the ring during a simulated attack.
 *
 * @param begun the nodes that tried to join
 * @param joined the nodes that consider themselves joined
 * @param atHome the nodes that know, and are known to, the next honest node on each side
 * @param lookups the lookups of keys that newcomers own
 */
public record NewcomerFigures(int begun, int joined, int atHome, EclipseFigures lookups) {}
