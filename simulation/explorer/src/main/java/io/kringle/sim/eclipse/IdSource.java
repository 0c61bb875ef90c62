package io.kringle.sim.eclipse;

import java.util.Locale;

/** How the ids of hostile nodes come about. */
public enum IdSource {
  /** An admission draws them at random, as those of all nodes. */
  ADMITTED,

  /** Each hostile node chooses its own: all stand beside one key. */
  CHOSEN;

  /** As one writes it on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
