package io.kringle.testkit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.common.io.Pem;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;

/**
 * A self-signed certificate for the local machine, created with the JDK's {@code keytool} for TLS
 * tests.
 *
 * @param certificate the PEM file of the certificate, which clients must trust
 * @param key the PEM file of the private key
 */
public record TestCertificate(Path certificate, Path key) {
  private static final char[] PASSWORD = "password".toCharArray();

  /**
   * Creates or replaces the files in a directory. The algorithm is {@code EC}, {@code RSA} or
   * {@code Ed25519}.
   */
  public static TestCertificate in(Path directory, String algorithm) {
    Path store = directory.resolve("certificate.p12");
    try {
      Files.deleteIfExists(store);
      generate(store, algorithm);
      KeyStore keys = KeyStore.getInstance("PKCS12");
      try (InputStream file = Files.newInputStream(store)) {
        keys.load(file, PASSWORD);
      }
      return new TestCertificate(
          write(
              directory.resolve("certificate.pem"),
              "CERTIFICATE",
              keys.getCertificate("node").getEncoded()),
          write(
              directory.resolve("key.pem"),
              "PRIVATE KEY",
              keys.getKey("node", PASSWORD).getEncoded()));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static void generate(Path store, String algorithm) throws IOException {
    Process keytool =
        new ProcessBuilder(
                List.of(
                    Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                    "-J-XX:TieredStopAtLevel=1",
                    "-J-XX:+UseSerialGC",
                    // The store is read once, so its password needs no protection.
                    "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                    "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                    "-J-Dkeystore.pkcs12.macIterationCount=1",
                    "-genkeypair",
                    "-alias",
                    "node",
                    "-keyalg",
                    algorithm,
                    "-dname",
                    "CN=a node",
                    "-ext",
                    "san=ip:127.0.0.1,dns:localhost",
                    "-storetype",
                    "PKCS12",
                    "-keystore",
                    store.toString(),
                    "-storepass",
                    new String(PASSWORD)))
            .redirectErrorStream(true)
            .start();
    String said = new String(keytool.getInputStream().readAllBytes(), US_ASCII);
    if (!Files.exists(store)) {
      throw new IllegalStateException("keytool failed: " + said);
    }
  }

  /** Writes a PEM file. */
  public static Path write(Path file, String what, byte[] content) throws IOException {
    return Files.writeString(file, Pem.write(what, content));
  }
}
