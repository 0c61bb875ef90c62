package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admission;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes that mount the key and certificate of one node. */
@Tag("long")
final class SharedKeyTest {
  private final RingKey ring = RingKey.create("test", Instant.now());

  @TempDir Path directory;

  private Path admit(String name, double position) {
    Path secret = directory.resolve(name);
    SigningKey key = NodeKeyFile.readOrCreate(secret);
    Optional<Id> id = Optional.of(EvenIds.at(position, Id.ofKey(name)));
    Admission admission =
        Admission.of(SigningKey.publicKey(key.publicText()), id, name, Duration.ofDays(1));
    NodeKeyFile.admit(secret, ring.admit(admission, Instant.now()).pem());
    return secret;
  }

  private static KringleBuilder mounting(Path secret, Path issuers, boolean isClient) {
    return Kringle.builder()
        .set("client", isClient)
        .set("security.key", secret.resolve("node.key").toString())
        .set("security.certificate", secret.resolve("node.crt").toString())
        .set("security.issuers", issuers.toString());
  }

  @Test
  void theSecondProcessIsRefusedAtAnySeedAndASuccessorIsAccepted() throws IOException {
    Path shared = admit("shared", 0.1);
    // Written once: a node reconnects after each change, and may meanwhile lose its id to the copy.
    Path issuers = Files.writeString(directory.resolve("ring.crt"), ring.certificatePem());
    try (Kringle near = Kringle.builder().data(admit("near", 0)).startAndWait();
        Kringle far =
            Kringle.builder().data(admit("far", 0.5)).seeds(near.endpoint()).startAndWait()) {
      for (boolean isFirstClient : List.of(true, false)) {
        try (Kringle first =
            mounting(shared, issuers, isFirstClient).seeds(near.endpoint()).startAndWait()) {
          // Asks every arc, so both members are connected to the first process.
          assertThat(first.store().count("absent").await()).isZero();
          for (boolean isSecondClient : List.of(false, true)) {
            for (Kringle seed : List.of(far, near)) {
              KringleBuilder second =
                  mounting(shared, issuers, isSecondClient).seeds(seed.endpoint());
              assertThatThrownBy(second::startAndWait)
                  .hasMessageContainingAll(first.id(), "same node key");
            }
          }
          first.store().put("key", "value").await();
          assertThat(first.ended().toCompletableFuture()).isNotDone();
        }
      }
    }
  }
}
