package io.kringle.node.files;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.common.io.AtomicFile;
import io.kringle.ring.Id;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Changes the id, the certificate and the records of a data directory together. The change is first
 * written to {@code move.txt}, the new id on one line and then any certificate, so that the next
 * start can finish it after a crash.
 */
record MoveFile(Path directory, Path records) {

  private Path file() {
    return directory.resolve("move.txt");
  }

  void write(Id target, Optional<String> certificate) {
    NodeFiles.write(file(), target + "\n" + certificate.orElse(""));
  }

  /** Makes the change, if there is one. Each step may be repeated. */
  void finish(RandomGenerator random) {
    if (!Files.exists(file())) {
      return;
    }
    try {
      String[] parts = Files.readString(file()).split("\n", 2);
      Id target = Id.ofHex(parts[0]);
      if (parts.length > 1 && !parts[1].isEmpty()) {
        AtomicFile.write(CredentialFiles.admission(directory), parts[1].getBytes(US_ASCII));
      }
      IdentityFile identity = new IdentityFile(directory);
      Identity before = identity.read();
      // Once the id has changed, any records are those of the new member.
      if (!before.id().equals(target)) {
        RecordBackups.delete(records);
        identity.write(new Identity(target, random.nextLong(), before.ringId()), false);
      }
      Files.delete(file());
    } catch (IOException | UncheckedIOException | IllegalArgumentException failed) {
      throw NodeFiles.failure("cannot move the node as " + file() + " says", failed);
    }
  }
}
