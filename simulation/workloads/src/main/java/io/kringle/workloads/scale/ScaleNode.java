package io.kringle.workloads.scale;

import io.kringle.Kringle;
import io.kringle.ring.Id;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.SimulatedMachine;

/** A simulated node and its application. A node that replaces another one takes over its slot. */
final class ScaleNode {
  /** The nodes of a team share a prefix, a topic, a queue and a lock. */
  private static final int TEAM_SIZE = 10;

  private final Application process;
  private final int slot;
  private final Id id;
  private boolean hasDeparted;

  ScaleNode(Application process, int slot) {
    this.process = process;
    this.slot = slot;
    id = Id.ofHex(kringle().id());
  }

  SimulatedMachine machine() {
    return process.machine();
  }

  int slot() {
    return slot;
  }

  String team() {
    return "team-" + slot / TEAM_SIZE;
  }

  Kringle kringle() {
    return process.kringle();
  }

  Id id() {
    return id;
  }

  /** Returns whether the node has crashed or was told to leave. */
  boolean hasDeparted() {
    return hasDeparted;
  }

  void depart() {
    hasDeparted = true;
  }

  @Override
  public String toString() {
    return process.toString();
  }
}
