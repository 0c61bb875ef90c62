package io.kringle.sim.faults;

import io.kringle.sim.FaultKind;

/** Injects one fault into a simulation each time it is randomly chosen. */
public record Fault(FaultKind kind, Runnable act) {}
