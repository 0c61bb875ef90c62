package io.kringle.cli.security;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.SecretFileReader;
import io.kringle.node.files.SecretFile;
import io.kringle.ring.identity.Revocation;
import io.kringle.ring.identity.RingKey;
import io.kringle.ring.identity.SigningKey;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * The file with a ring's key, and beside it the lists of all certificates that the key has issued
 * and revoked.
 */
final class RingKeyFile {
  private static final int HEXADECIMAL = 16;
  private static final String TAB = "\t";

  @Option(
      names = "--key",
      paramLabel = "FILE",
      defaultValue = "ring.key",
      description = "The file with the ring's key (default: ring.key).")
  private Path file = Path.of("ring.key");

  /**
   * A certificate that was issued.
   *
   * @param serial its number
   * @param id of the node
   * @param node its public key
   * @param name of the node
   * @param until when it expires
   */
  record Issued(BigInteger serial, String id, String node, String name, Instant until) {
    private static Issued parse(String line) {
      String[] parts = line.split(TAB, -1);
      return new Issued(
          new BigInteger(parts[0], HEXADECIMAL),
          parts[1],
          parts[2],
          parts[3],
          Instant.parse(parts[4]));
    }

    /** Whether a person means this one: by its name, id, key or number. */
    boolean isMeantBy(String text) {
      return List.of(name, id, node, serial.toString(HEXADECIMAL)).contains(text);
    }

    @Override
    public String toString() {
      return String.join(TAB, serial.toString(HEXADECIMAL), id, node, name, until.toString());
    }
  }

  RingKeyFile() {}

  RingKeyFile(Path file) {
    this.file = file;
  }

  Path path() {
    return file;
  }

  void create(RingKey key) {
    try {
      SecretFile.create(file, key.toPem());
    } catch (IOException unwritable) {
      throw failure("cannot make ", file, unwritable);
    }
  }

  RingKey read() {
    try {
      return RingKey.ofPem(SecretFileReader.read("the key of the ring", file));
    } catch (IllegalArgumentException unusable) {
      throw failure("cannot read a ring's key from ", file, unusable);
    }
  }

  private Path list() {
    return file.resolveSibling(file.getFileName() + ".admitted");
  }

  void issued(Issued certificate) {
    try {
      SecretFile.append(list(), certificate + "\n");
    } catch (IOException unwritable) {
      throw failure("cannot write ", list(), unwritable);
    }
  }

  List<Issued> allIssued() {
    try {
      return Files.exists(list())
          ? Files.readAllLines(list()).stream().map(Issued::parse).toList()
          : List.of();
    } catch (IOException | RuntimeException unusable) {
      throw failure("cannot read ", list(), unusable);
    }
  }

  private Path revocations() {
    return file.resolveSibling(file.getFileName() + ".revoked");
  }

  private void revoked(List<Revocation> statements) {
    try {
      SecretFile.append(
          revocations(),
          statements.stream().map(each -> each + "\n").collect(Collectors.joining()));
    } catch (IOException unwritable) {
      throw failure("cannot write ", revocations(), unwritable);
    }
  }

  /** Signs and records one revocation for each node key among some certificates. */
  List<Revocation> revoke(RingKey key, Stream<Issued> certificates) {
    Instant now = Instant.now();
    List<Revocation> statements =
        certificates
            .map(Issued::node)
            .distinct()
            .map(node -> key.revoke(SigningKey.publicKey(node), now))
            .toList();
    revoked(statements);
    return statements;
  }

  boolean isRevoked(Issued certificate) {
    try {
      return Files.exists(revocations())
          && Revocation.findAll(Files.readString(revocations())).stream()
              .anyMatch(each -> each.key().equals(certificate.node()));
    } catch (IOException unreadable) {
      throw failure("cannot read ", revocations(), unreadable);
    }
  }

  private static CommandFailure failure(String what, Path path, Exception reason) {
    return new CommandFailure(
        Exit.FAILED,
        reason instanceof FileAlreadyExistsException
            ? what + path + ": there is one already, and nodes may depend on it"
            : what + path + ": " + reason.getClass().getSimpleName() + ": " + reason.getMessage());
  }
}
