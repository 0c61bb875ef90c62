package io.kringle.workloads.scale;

import io.kringle.Kringle;
import io.kringle.ring.Id;

/** A node and its application. A node that replaces another one takes over its slot. */
final class ScaleNode {
  /** The nodes of a team share a prefix, a topic, a queue and a lock. */
  private static final int TEAM_SIZE = 10;

  private final int number;
  private final int slot;
  private final Kringle kringle;
  private final Id id;
  private boolean hasDeparted;

  ScaleNode(int number, int slot, Kringle kringle) {
    this.number = number;
    this.slot = slot;
    this.kringle = kringle;
    id = Id.ofHex(kringle.id());
  }

  /** Returns the number of the node in the simulated ring. */
  int number() {
    return number;
  }

  int slot() {
    return slot;
  }

  String team() {
    return "team-" + slot / TEAM_SIZE;
  }

  Kringle kringle() {
    return kringle;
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
    return "node" + number;
  }
}
