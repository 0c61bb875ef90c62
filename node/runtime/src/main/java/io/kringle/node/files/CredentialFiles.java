package io.kringle.node.files;

import io.kringle.KringleException;
import io.kringle.common.io.FileFailures;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.ApiFailures;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.Revocation;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads a node's TLS certificate and private key. They come from a group credential or the
 * configured files, or else from {@code node.crt} and {@code node.key} in its data directory, plus
 * {@code trusted.crt} during a rotation of the ring key. Not thread-safe.
 */
final class CredentialFiles {
  private final NodeConfig.Security settings;
  private final Optional<Path> data;
  private @Nullable SigningKey ownKey;
  private List<Version> seen = List.of();
  private List<Revocation> revocations = List.of();

  /** Includes the file's identity, since an update of a Secret links to another file. */
  private record Version(FileTime modified, long size, @Nullable Object file) {}

  CredentialFiles(NodeConfig config) {
    settings = config.security();
    data = config.data();
  }

  /** Returns the file for a certificate issued with the ring's key. */
  static Path admission(Path directory) {
    return directory.resolve("node.crt");
  }

  /** The optional file with the certificates of further ring keys that the node trusts. */
  static Path trusted(Path directory) {
    return directory.resolve("trusted.crt");
  }

  /** Returns whether the node has a certificate from a ring's key, a group or an authority. */
  boolean hasCertificate() {
    return settings.certificate().isPresent()
        || settings.credential().isPresent()
        || data.map(CredentialFiles::admission).filter(Files::exists).isPresent();
  }

  /** Returns the node's self-generated key, which is temporary without a data directory. */
  SigningKey ownKey() {
    SigningKey key = ownKey;
    if (key == null) {
      key = data.map(NodeKeyFile::readOrCreate).orElseGet(SigningKey::create);
      ownKey = key;
    }
    return key;
  }

  /**
   * Reads the credentials.
   *
   * @throws KringleException of kind {@code CANNOT_START} that names the file
   */
  Credentials read() {
    seen = versions();
    if (settings.credential().isPresent()) {
      Credentials own = ofGroup(settings.credential().get());
      return data.map(directory -> trusting(own, trusted(directory))).orElse(own);
    }
    if (settings.certificate().isPresent()) {
      return issued(settings.certificate().get());
    }
    if (!hasCertificate()) {
      return settings.issuers().map(this::ofClient).orElseGet(() -> Credentials.of(ownKey()));
    }
    return trusting(admitted(admission(data.orElseThrow())), trusted(data.orElseThrow()));
  }

  private Credentials ofClient(String issuers) {
    try {
      return Credentials.ofClient(ownKey(), Files.readString(Path.of(issuers)));
    } catch (IOException | IllegalArgumentException unusable) {
      throw ApiFailures.cannotStart(
          "cannot use the ring's certificate %s (kringle.security.issuers): %s; it must contain the output of 'kringle ring-key certificate'"
              .formatted(issuers, FileFailures.explain(unusable)),
          unusable);
    }
  }

  private Credentials ofGroup(Path file) {
    try {
      String text = Files.readString(file);
      revocations = Revocation.findAll(text);
      return Credentials.ofGroup(ownKey(), text);
    } catch (IOException | IllegalArgumentException unusable) {
      throw ApiFailures.cannotStart(
          "cannot use the credential %s (kringle.security.credential): %s; it must contain the output of 'kringle ring-key admit --group'"
              .formatted(file, FileFailures.explain(unusable)),
          unusable);
    }
  }

  /** Returns the revocations in the file of the group credential, when it was last read. */
  List<Revocation> revocations() {
    return revocations;
  }

  private static Credentials trusting(Credentials own, Path file) {
    try {
      return Files.exists(file) ? own.trusting(Files.readString(file)) : own;
    } catch (IOException | IllegalArgumentException unusable) {
      throw ApiFailures.cannotStart(
          "cannot use %s: %s; it must contain the output of 'kringle ring-key certificate'"
              .formatted(file, FileFailures.explain(unusable)),
          unusable);
    }
  }

  private Credentials admitted(Path file) {
    try {
      return Credentials.admitted(ownKey(), Files.readString(file));
    } catch (IOException | IllegalArgumentException unusable) {
      throw unusable(file, unusable);
    }
  }

  private Credentials issued(String certificate) {
    try {
      return Credentials.issued(
          Files.readString(Path.of(settings.key().orElseThrow())),
          Files.readString(Path.of(certificate)),
          Files.readString(Path.of(settings.issuers().orElseThrow())));
    } catch (IOException | IllegalArgumentException unusable) {
      throw unusable(Path.of(certificate), unusable);
    }
  }

  private static KringleException unusable(Path file, Exception why) {
    return ApiFailures.cannotStart(
        "cannot use the certificate %s: %s%s"
            .formatted(
                file,
                FileFailures.explain(why),
                why instanceof AccessDeniedException
                    ? ""
                    : "; replace it with the output of 'kringle ring-key admit'"),
        why);
  }

  /** Returns whether a file has changed since it was last read. */
  boolean haveChanged() {
    return !versions().equals(seen);
  }

  private List<Version> versions() {
    Stream<Path> configured =
        Stream.of(settings.certificate(), settings.key(), settings.issuers())
            .flatMap(Optional::stream)
            .map(Path::of);
    Stream<Path> own = data.stream().flatMap(path -> Stream.of(admission(path), trusted(path)));
    return Stream.of(configured, settings.credential().stream(), own)
        .flatMap(paths -> paths)
        .map(CredentialFiles::version)
        .toList();
  }

  private static Version version(Path file) {
    try {
      BasicFileAttributes read = Files.readAttributes(file, BasicFileAttributes.class);
      return new Version(read.lastModifiedTime(), read.size(), read.fileKey());
    } catch (IOException missing) {
      return new Version(FileTime.fromMillis(0), 0, null);
    }
  }
}
