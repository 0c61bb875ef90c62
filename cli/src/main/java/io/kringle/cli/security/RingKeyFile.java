package io.kringle.cli.security;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.SecretFileReader;
import io.kringle.cli.support.Terminal;
import io.kringle.common.io.AtomicFile;
import io.kringle.common.io.FileFailures;
import io.kringle.node.files.SecretFile;
import io.kringle.transport.identity.Revocation;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admitted;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Reads and writes the ring's CA key file, and its lists of issued and revoked certificates. */
final class RingKeyFile {
  private static final int HEXADECIMAL = 16;
  private static final String TAB = "\t";
  private static final int FIXED_COLUMNS = 5;
  private static final String GROUP = "group";
  private static final String TAGS = "tags=";
  private static final String HOSTS = "hosts=";

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "File with the ring key, which signs node certificates. Default: ring.key.")
  private Path file = Path.of("ring.key");

  /**
   * An issued certificate; {@code node} is the node's public key and {@code until} the expiry. A
   * group's has the word {@code group} in place of an id.
   */
  record Issued(
      BigInteger serial,
      String id,
      String node,
      String name,
      Instant until,
      List<String> tags,
      List<String> hosts) {
    static Issued of(Admitted admitted, RingKey.Admission admission) {
      return new Issued(
          admitted.serial(),
          admitted.id().toString(),
          SigningKey.text(admission.node()),
          admitted.name(),
          admitted.until(),
          admission.tags(),
          admission.hosts());
    }

    private static Issued parse(String line) {
      String[] parts = line.split(TAB, -1);
      return new Issued(
          new BigInteger(parts[0], HEXADECIMAL),
          parts[1],
          parts[2],
          parts[3],
          Instant.parse(parts[4]),
          values(parts, TAGS),
          values(parts, HOSTS));
    }

    private static List<String> values(String[] parts, String label) {
      return Stream.of(parts)
          .skip(FIXED_COLUMNS)
          .filter(part -> part.startsWith(label))
          .flatMap(part -> Stream.of(part.substring(label.length()).split(",")))
          .toList();
    }

    private static String column(String label, List<String> values) {
      return values.isEmpty() ? "" : TAB + label + String.join(",", values);
    }

    Issued asGroup() {
      return movedTo(GROUP);
    }

    boolean isGroup() {
      return id.equals(GROUP);
    }

    Issued movedTo(String newId) {
      return new Issued(serial, newId, node, name, until, tags, hosts);
    }

    /** Returns whether the text is this certificate's name, key, serial number or id. */
    boolean matches(String text) {
      return List.of(name, node, serial.toString(HEXADECIMAL)).contains(text)
          || (!isGroup() && id.equals(text));
    }

    @Override
    public String toString() {
      return String.join(TAB, serial.toString(HEXADECIMAL), id, node, name, until.toString())
          + column(TAGS, tags)
          + column(HOSTS, hosts);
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
      throw failure("cannot create ", file, unwritable);
    }
  }

  RingKey read() {
    try {
      return RingKey.ofPem(SecretFileReader.read("the ring key", file));
    } catch (IllegalArgumentException unusable) {
      throw failure("cannot read the ring key from ", file, unusable);
    }
  }

  private Path admissions() {
    return file.resolveSibling(file.getFileName() + ".admitted");
  }

  void record(Issued certificate) {
    append(admissions(), certificate + "\n");
  }

  private static void append(Path path, String text) {
    try {
      SecretFile.append(path, text);
    } catch (IOException unwritable) {
      throw failure("cannot write ", path, unwritable);
    }
  }

  List<Issued> allIssued() {
    try {
      return Files.exists(admissions())
          ? Files.readAllLines(admissions()).stream().map(Issued::parse).toList()
          : List.of();
    } catch (IOException | RuntimeException unusable) {
      throw failure("cannot read ", admissions(), unusable);
    }
  }

  /** Returns the last record of each admitted member that is not revoked. */
  List<Issued> members() {
    Map<String, Issued> latest = new LinkedHashMap<>();
    allIssued().forEach(issued -> latest.put(issued.node(), issued));
    return latest.values().stream()
        .filter(issued -> !issued.isGroup() && !isRevoked(issued))
        .toList();
  }

  /** Returns the hosts in the certificates of the members. */
  List<String> hosts() {
    return members().stream().flatMap(member -> member.hosts().stream()).distinct().toList();
  }

  /** Returns the certificate that clients should trust, which vouches only for those hosts. */
  String authority(RingKey key) {
    return key.authorityPem(hosts());
  }

  /** Extends the {@code ring.crt} next to the key, and that of the client folder, to new hosts. */
  void updateAuthority(RingKey key, List<String> hostsBefore) {
    if (!hostsBefore.containsAll(hosts())) {
      String authority = authority(key);
      Path client = file.resolveSibling(RingDirectory.CLIENT);
      update(file.resolveSibling(RingDirectory.RING_CERTIFICATE), key, authority);
      update(client.resolve(RingDirectory.RING_CERTIFICATE), key, authority);
    }
  }

  private static void update(Path published, RingKey key, String authority) {
    try {
      if (Files.exists(published) && key.isAuthority(Files.readString(published))) {
        AtomicFile.write(published, authority.getBytes(StandardCharsets.US_ASCII));
        Terminal.note(
            published + " now covers the new hosts: replace its copies, or HTTPS will reject them");
      }
    } catch (IOException unusable) {
      throw failure("cannot update ", published, unusable);
    }
  }

  /** Runs an action while no other thread or process issues a certificate with this key. */
  <T> T locked(Supplier<T> action) {
    Path lock = file.resolveSibling(file.getFileName() + ".lock");
    synchronized (RingKeyFile.class) {
      append(lock, "");
      try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE)) {
        var unusedUntilClosed = channel.lock();
        return action.get();
      } catch (IOException unusable) {
        throw failure("cannot lock ", lock, unusable);
      }
    }
  }

  private Path revocations() {
    return file.resolveSibling(file.getFileName() + ".revoked");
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
    append(
        revocations(), statements.stream().map(each -> each + "\n").collect(Collectors.joining()));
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

  static CommandFailure failure(String action, Path path, Exception reason) {
    String detail =
        reason instanceof FileAlreadyExistsException
            ? "the file already exists, and nodes may depend on it"
            : FileFailures.explain(reason);
    return CommandFailure.failed(action + path + ": " + detail);
  }
}
