package io.kringle.cli.security;

import io.kringle.cli.support.CommandFailure;
import io.kringle.transport.identity.RingKey;
import java.nio.file.Files;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Renews the certificates of all nodes. */
@Command(
    name = "renew",
    description = {
      "Renew the certificates of all nodes of a ring from init.",
      "Writes node.crt into the directory of each node, next to the ring key, and waits until all"
          + " nodes use it. No node restarts."
    })
final class RingKeyRenewCommand implements Runnable {
  @Mixin private final Rollout rollout = new Rollout();

  @Override
  public void run() {
    RingKey key = rollout.readKey();
    if (Files.exists(rollout.previousAuthority())) {
      throw CommandFailure.failed(
          "a rotation is unfinished: run 'ring-key rotate', which also renews the certificates");
    }
    rollout.issue(key, List.of());
    System.out.println("all nodes use their new certificates");
  }
}
