package io.kringle.sim.overlay;

import io.kringle.sim.Distribution;
import java.util.Map;

/**
 * The lookup, join and traffic statistics of a routing simulation. Times are virtual.
 *
 * @param joins the join times in milliseconds during the lookups or, if no node joined then, before
 * @param joinsFailed the number of join attempts that were retried
 * @param maintenancePerNodeSecond the rate of messages without a lookup, including
 *     acknowledgements, during the lookups
 * @param messagesByType the rate of delivered messages by type, including lookups
 */
public record OverlayReport(
    int nodes,
    LookupFigures lookups,
    Distribution joins,
    int joinsFailed,
    double maintenancePerNodeSecond,
    Map<String, Double> messagesByType,
    long messages,
    double virtualSeconds,
    long traceHash) {}
