package io.kringle.sim.eclipse;

/**
 * What became of honest nodes that joined while hostile ones were at work.
 *
 * @param begun how many tried to join
 * @param joined how many believe that they have
 * @param atHome how many know the next honest node on each side, and are known to it
 * @param lookups of keys that newcomers own
 */
public record NewcomerFigures(int begun, int joined, int atHome, EclipseFigures lookups) {}
