package io.kringle.sim.eclipse;

/**
 * What came of lookups past hostile nodes, in one ring.
 *
 * @param honest lookups of random keys that honest nodes own
 * @param crowded lookups of the key beside which hostile nodes chose their ids; in a public ring of
 *     keys among those ids that honest nodes own; none if hostile nodes did not choose
 * @param newcomers nodes that joined while hostile ones were at work
 * @param messagesPerLookup what all nodes sent for a lookup, acknowledgements included
 * @param messagesPerNodeSecond what a node sends while there is no lookup
 * @param messages that all nodes sent in all
 * @param virtualSeconds that passed in all
 * @param traceHash a digest of every delivery in its order: equal for equal plans
 */
public record EclipseOutcome(
    EclipseFigures honest,
    EclipseFigures crowded,
    NewcomerFigures newcomers,
    double messagesPerLookup,
    double messagesPerNodeSecond,
    long messages,
    double virtualSeconds,
    long traceHash) {}
