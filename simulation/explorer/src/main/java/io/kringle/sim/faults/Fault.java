package io.kringle.sim.faults;

/** An action that injects one fault each time it is drawn. */
public record Fault(FaultKind kind, Runnable act) {}
