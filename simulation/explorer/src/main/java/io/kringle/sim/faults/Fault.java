package io.kringle.sim.faults;

/** Something that is done to an explored ring, once each time it is drawn. */
public record Fault(FaultKind kind, Runnable act) {}
