package io.kringle.node.files;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.KringleException;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.identity.Credentials;
import io.kringle.ring.identity.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file {@code node.key} in a data directory: the secret by which a node is known. */
public final class NodeKeyFile {
  private NodeKeyFile() {}

  /**
   * Stores the certificate with which a ring has admitted the node.
   *
   * @return the file
   * @throws KringleException of kind {@code CANNOT_START} that names the file, if the certificate
   *     is not that of the node
   */
  public static Path admit(Path directory, String certificate) {
    Path file = CredentialFiles.admission(directory);
    try {
      Credentials.admitted(readOrCreate(directory), certificate);
      AtomicFile.write(file, certificate.getBytes(US_ASCII));
      return file;
    } catch (IOException | IllegalArgumentException unusable) {
      throw ApiFailures.cannotStart(
          "cannot write " + file + ": " + CredentialFiles.reason(unusable), unusable);
    }
  }

  /**
   * Reads the key of a data directory, or makes one if there is none. Only the owner of the
   * directory can read it.
   *
   * @throws KringleException of kind {@code CANNOT_START} that names the file
   */
  public static SigningKey readOrCreate(Path directory) {
    Path file = directory.resolve("node.key");
    try {
      if (Files.exists(file)) {
        return SigningKey.ofPem(Files.readString(file));
      }
      PrivateFiles.createDirectory(directory);
      SigningKey key = SigningKey.create();
      AtomicFile.write(file, key.toPem().getBytes(US_ASCII));
      return key;
    } catch (IOException | IllegalArgumentException unusable) {
      throw ApiFailures.cannotStart(
          "cannot use " + file + ": " + CredentialFiles.reason(unusable), unusable);
    }
  }
}
