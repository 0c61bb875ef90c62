package io.kringle.node;

import io.kringle.Kringle;

/** What a bug in a protocol does to a node: a step throws. */
final class Breakdown {
  private Breakdown() {}

  /** The next step of the node throws. */
  static void of(Kringle node) {
    ((LiveNode) node)
        .supervisor
        .mailbox()
        .tell(
            stack -> {
              throw new IllegalStateException("broken for a test");
            });
  }
}
