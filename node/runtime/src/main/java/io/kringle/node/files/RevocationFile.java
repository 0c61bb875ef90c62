package io.kringle.node.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import io.kringle.common.io.TextInput;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.Revocation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads and extends {@code revoked.txt}, which lists revoked node keys, one per line. An operator
 * may add lines; the node appends revocations from its peers, and never removes any. Only {@link
 * #warning} is thread-safe.
 */
final class RevocationFile {
  private static final Logger LOG = Logs.get(RevocationFile.class);
  private static final int LARGEST_BYTES = 4 << 20;

  private final Path file;
  private final PeerAuthenticator identification;
  private final Set<Revocation> inFile = new HashSet<>();
  private @Nullable Version read;
  private Optional<String> invalidLines = Optional.empty();
  private volatile Optional<String> warning = Optional.empty();

  /** Includes the credentials, since the validity of a line depends on the trusted ring keys. */
  private record Version(FileTime modified, long size, int credentials) {}

  RevocationFile(Path directory, PeerAuthenticator identification) {
    this.file = directory.resolve("revoked.txt");
    this.identification = identification;
  }

  /** Describes the invalid lines of the file, or why it is unusable, for as long as that lasts. */
  Optional<String> warning() {
    return warning;
  }

  /** Appends the revocations received from peers, and returns those that were new in the file. */
  List<Revocation> exchange() {
    List<Revocation> fresh = new ArrayList<>();
    try {
      readIfChanged(fresh);
      appendMissing();
      report(invalidLines);
    } catch (IOException unusable) {
      report(Optional.of("cannot use " + file + ": " + FileFailures.explain(unusable)));
    }
    return fresh;
  }

  private void report(Optional<String> current) {
    if (!current.equals(warning)) {
      warning = current;
      current.ifPresent(LOG::warn);
    }
  }

  private void readIfChanged(List<Revocation> fresh) throws IOException {
    if (!Files.exists(file)) {
      read = null;
      inFile.clear();
      invalidLines = Optional.empty();
      return;
    }
    Version version =
        new Version(Files.getLastModifiedTime(file), Files.size(file), identification.generation());
    if (version.equals(read)) {
      return;
    }
    if (version.size() > LARGEST_BYTES) {
      throw new IOException("it has more than " + LARGEST_BYTES + " bytes");
    }
    List<String> lines;
    try (InputStream in = TextInput.open(file)) {
      lines = new String(in.readAllBytes(), ISO_8859_1).lines().toList();
    }
    read = version;
    inFile.clear();
    List<String> errors = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      List<Revocation> found = Revocation.findAll(lines.get(i));
      inFile.addAll(found);
      fresh.addAll(identification.revoke(found));
      int number = i + 1;
      error(lines.get(i), found)
          .ifPresent(
              reason -> errors.add("line %d of %s is invalid: %s".formatted(number, file, reason)));
    }
    String more = errors.size() > 1 ? " (" + errors.size() + " invalid lines in all)" : "";
    invalidLines = errors.stream().findFirst().map(first -> first + more);
  }

  private Optional<String> error(String line, List<Revocation> found) {
    String rest = line;
    for (Revocation each : found) {
      rest = rest.replace(each.toString(), "");
    }
    if (!rest.isBlank()) {
      return Optional.of("expected 'revoked KEY TIME SIGNATURE' from 'kringle ring-key revoke'");
    }
    return found.stream().allMatch(identification::isInForce)
        ? Optional.empty()
        : Optional.of(
            "the revocation is not signed by a trusted ring key, or that key has reached its limit"
                + " of revocations");
  }

  private void appendMissing() throws IOException {
    List<Revocation> missing =
        identification.revocations().stream().filter(each -> !inFile.contains(each)).toList();
    if (!missing.isEmpty()) {
      // The operator's last line may lack a newline.
      SecretFile.append(
          file, missing.stream().map(each -> "\n" + each).collect(Collectors.joining()) + "\n");
      inFile.addAll(missing);
    }
  }
}
