package io.kringle.sim.lifecycle;

import io.kringle.Kringle;
import java.util.function.BooleanSupplier;

/** One process with an embedded member or client, from its start to its end. */
public final class Application {
  private final String name;
  private final boolean isClient;
  private final Kringle kringle;
  private final Volume volume;
  private final BooleanSupplier isUp;
  private boolean hasEnded;

  Application(String name, boolean isClient, Kringle kringle, Volume volume, BooleanSupplier isUp) {
    this.name = name;
    this.isClient = isClient;
    this.kringle = kringle;
    this.volume = volume;
    this.isUp = isUp;
  }

  public boolean isClient() {
    return isClient;
  }

  public Kringle kringle() {
    return kringle;
  }

  /** Returns the place of the node's files, which is temporary without a data directory. */
  public Volume volume() {
    return volume;
  }

  /** Returns whether the process runs. The operations of an ended process never complete. */
  public boolean isRunning() {
    return !hasEnded && isUp.getAsBoolean();
  }

  /** Called before the next process starts on the same machine. */
  void end() {
    hasEnded = true;
  }

  @Override
  public String toString() {
    return name;
  }
}
