package io.kringle.sim.eclipse;

/**
 * Measures how well lookups and joins work in one simulated ring with hostile nodes.
 *
 * @param honest lookups of random keys that honest nodes own
 * @param crowded lookups of the key next to the chosen ids; in a public ring, of honest keys among
 *     those ids; none unless ids are chosen
 * @param newcomers the nodes that joined during the attack
 * @param messagesPerLookup includes acknowledgements
 * @param messagesPerNodeSecond the traffic without lookups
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
