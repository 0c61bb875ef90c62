package io.kringle.testing;

import io.kringle.ring.World;
import io.kringle.testkit.SimulatedNode;

/**
 * The simulated node on which an application's handler runs. The handler waits in that node's time.
 */
record HandlerOwner(SimulatedNode process, World world) {

  boolean isUp() {
    return process.isUp();
  }

  String name() {
    return process.peer().endpoint().host();
  }
}
