package io.kringle.cli.security;

import io.kringle.cli.security.Rollout.Content;
import io.kringle.cli.support.CommandFailure;
import io.kringle.common.io.SyncedFiles;
import io.kringle.transport.identity.RingKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Replaces the key of the ring's certificate authority, in two rounds. The old key certifies the
 * new one, so whoever trusts only the old key accepts the new certificates, and the nodes may get
 * their files in any order.
 *
 * <p>Invariant: no node stops trusting the old key before all use a certificate of the new one. The
 * command can be repeated after a failure at any point.
 */
@Command(
    name = "rotate",
    description = {
      "Replace the ring key of a ring from init, and all certificates.",
      "All nodes must be running; none restarts. Applications and browsers keep working, but trust"
          + " the old key until you give them the new ring.crt."
    })
final class RingKeyRotateCommand implements Runnable {
  private static final String TRUSTED = "trusted.crt";

  @Mixin private final Rollout rollout = new Rollout();

  @Override
  public void run() {
    RingKeyFile file = rollout.file;
    Path marker = rollout.previousAuthority();
    RingKey key = rollout.readKey();
    requireNoGroup(file);
    try {
      if (!Files.exists(marker) || key.isAuthority(Files.readString(marker))) {
        Rollout.write(marker, file.authority(key));
        key = key.successor(Instant.now());
        Rollout.write(file.path(), key.toPem());
      }
      String authority = file.authority(key);
      String both = Files.readString(marker) + authority;
      publish(both);
      rollout.issue(key, List.of(new Content(TRUSTED, both)));
      // Another certificate shows that a node has read the file before it.
      rollout.issue(key, List.of(new Content(TRUSTED, authority)));
      revokeAgain(file, key);
      publish(authority);
      SyncedFiles.delete(marker);
    } catch (IOException unusable) {
      throw RingKeyFile.failure("cannot use ", marker, unusable);
    }
    System.out.printf(
        "all nodes trust only the new key: back up %s, and give %s to applications and browsers%n",
        file.path(), rollout.resolve(RingDirectory.RING_CERTIFICATE));
  }

  private static void requireNoGroup(RingKeyFile file) {
    for (RingKeyFile.Issued each : file.allIssued()) {
      if (each.isGroup() && each.until().isAfter(Instant.now()) && !file.isRevoked(each)) {
        throw CommandFailure.failed(
            "this would cut off the group '%s': rotate the key by hand, as docs/reference/security.md describes"
                .formatted(each.name()));
      }
    }
  }

  private void publish(String authorities) {
    Rollout.write(rollout.resolve(RingDirectory.RING_CERTIFICATE), authorities);
    Rollout.write(
        rollout.resolve(RingDirectory.CLIENT).resolve(RingDirectory.RING_CERTIFICATE), authorities);
  }

  /** The nodes would report the revocations of the old key as wrongly signed. */
  private void revokeAgain(RingKeyFile file, RingKey key) {
    String lines =
        file.revoke(key, file.allIssued().stream().filter(file::isRevoked)).stream()
            .map(each -> each + "\n")
            .collect(Collectors.joining());
    if (!lines.isEmpty()) {
      file.members()
          .forEach(
              node -> rollout.deliver(node.name(), List.of(new Content("revoked.txt", lines))));
    }
  }
}
