package io.kringle.node.files;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.KringleException;
import io.kringle.common.io.AtomicFile;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads and creates {@code node.key}, the node's private key in its data directory. */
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
      throw NodeFiles.failure("cannot write " + file, unusable);
    }
  }

  /**
   * Reads the key of a data directory, or creates one that only the owner can read.
   *
   * @throws KringleException of kind {@code CANNOT_START} that names the file
   */
  public static SigningKey readOrCreate(Path directory) {
    Path file = directory.resolve("node.key");
    try {
      if (Files.exists(file)) {
        return SigningKey.ofPem(Files.readString(file));
      }
      Path certificate = CredentialFiles.admission(directory);
      if (Files.exists(certificate) && Files.size(certificate) > 0) {
        // A new key would not fit it, and would hide that the right one is missing.
        throw new IllegalArgumentException(
            "it is missing: copy it with " + certificate + ", or delete that to admit a new key");
      }
      PrivateFiles.createDirectory(directory);
      SigningKey key = SigningKey.create();
      AtomicFile.write(file, key.toPem().getBytes(US_ASCII));
      return key;
    } catch (IOException | IllegalArgumentException unusable) {
      throw NodeFiles.failure("cannot use " + file, unusable);
    }
  }
}
