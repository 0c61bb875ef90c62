package io.kringle.workloads.leases;

import io.kringle.sim.fleet.Application;
import java.util.function.BooleanSupplier;

/**
 * The period during which a simulated application believes that it holds a lease. The holder judges
 * by its own clock, which may drift, and keeps its belief while its process is paused.
 */
final class Belief {
  final Application node;
  final String resource;
  final long token;
  private final BooleanSupplier isValid;
  private final Runnable release;
  private boolean hasEnded;

  Belief(Application node, String resource, long token, BooleanSupplier isValid, Runnable release) {
    this.node = node;
    this.resource = resource;
    this.token = token;
    this.isValid = isValid;
    this.release = release;
  }

  /** Returns what the holder would find at this moment of true time. A belief never resumes. */
  boolean isValid() {
    hasEnded = hasEnded || !node.isRunning() || !isValid.getAsBoolean();
    return !hasEnded;
  }

  /** Stops using the lease. A detached lease then expires like that of a dead holder. */
  void end() {
    hasEnded = true;
  }

  void release() {
    end();
    release.run();
  }

  @Override
  public String toString() {
    return node + " with token " + token;
  }
}
