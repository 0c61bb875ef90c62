package io.kringle.cli.security;

import io.kringle.auth.InitialTokens;
import io.kringle.auth.Tokens;
import io.kringle.common.access.Role;
import io.kringle.common.io.FileTrees;
import io.kringle.common.io.SyncedFiles;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.node.files.SecretFile;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Writes the files of a new ring. Only the owner can read any of them, and none names an absolute
 * path, so each directory can be copied to its machine.
 */
final class RingDirectory {
  static final String RING_KEY = "ring.key";
  static final String RING_CERTIFICATE = "ring.crt";
  static final String ADMIN_TOKEN = "admin.token";
  static final String PROFILE = "admin.profile";
  static final String CLIENT = "client";
  static final String SETTINGS = "kringle.conf";

  private static final String NODE_SETTINGS =
      """
      # Start this node with: kringle node --config kringle.conf
      # ${CONFIG_DIR} is the directory of this file. Add --print-config to list every setting.
      kringle {
        name = "%s"
        data = ${CONFIG_DIR}
        listen = "%s"
        advertise = "%s"

        # At their first start, these nodes wait for each other. For a node that joins later, remove expect.
        seeds = [%s]
        expect = %d
        start-timeout = 10m

        http = "%s"
        http-gateway {
          access = tokens
          tls.certificates = ${CONFIG_DIR}/node.crt
          tls.key = ${CONFIG_DIR}/node.key
        }
      }
      """;

  private static final String CLIENT_SETTINGS =
      """
      # For Kringle.builder().config(file). ${CONFIG_DIR} is the directory of this file.
      kringle {
        client = true
        seeds = [%s]
        token-file = ${CONFIG_DIR}/client.token
        security.issuers = ${CONFIG_DIR}/ring.crt
      }
      """;

  private static final String PROFILE_TEXT =
      """
      # For --profile or $KRINGLE_PROFILE. The token is sent only to these nodes.
      node = %s
      ca = %s
      token-file = %s
      # Used only if the ring cannot verify the token, as after a lost majority.
      ring-key = %s
      """;

  private static final String CLIENT_PROFILE_TEXT =
      """
      # For the Python and TypeScript libraries, --profile or $KRINGLE_PROFILE.
      node = %s
      ca = ring.crt
      token-file = client.token
      """;

  private final List<Founder> founders;
  private final Duration validity;

  RingDirectory(List<Founder> founders, Duration validity) {
    this.founders = founders;
    this.validity = validity;
  }

  /**
   * Creates the directory, which appears only once it is complete.
   *
   * @throws IOException also if it exists
   */
  void create(Path directory) throws IOException {
    Path parent = Objects.requireNonNull(directory.toAbsolutePath().getParent());
    SyncedFiles.createDirectories(parent);
    Path partial = Files.createTempDirectory(parent, ".kringle-init-");
    try {
      fill(partial);
      // A rename would replace an empty directory.
      if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
        throw new FileAlreadyExistsException(directory.toString());
      }
      SyncedFiles.rename(partial, directory);
    } finally {
      FileTrees.delete(partial);
    }
  }

  private void fill(Path directory) throws IOException {
    Instant now = Instant.now();
    RingKey key = RingKey.create("kringle", now);
    RingKeyFile keyFile = new RingKeyFile(directory.resolve(RING_KEY));
    keyFile.create(key);

    Tokens.Created admin = InitialTokens.generate("admin", EnumSet.of(Role.ADMIN), now);
    SecretFile.create(directory.resolve(ADMIN_TOKEN), admin.text() + "\n");
    String urls = founders.stream().map(Founder::url).collect(Collectors.joining(","));
    SecretFile.create(
        directory.resolve(PROFILE),
        PROFILE_TEXT.formatted(urls, RING_CERTIFICATE, ADMIN_TOKEN, RING_KEY));

    Tokens.Created client =
        InitialTokens.generate(
            CLIENT, EnumSet.of(Role.READ, Role.WRITE, Role.PUBLISH, Role.WORK), now);
    Path ofClient = directory.resolve(CLIENT);
    SecretFile.createDirectory(ofClient);
    SecretFile.create(ofClient.resolve("client.token"), client.text() + "\n");
    SecretFile.create(ofClient.resolve(SETTINGS), CLIENT_SETTINGS.formatted(seeds()));
    SecretFile.create(ofClient.resolve("client.profile"), CLIENT_PROFILE_TEXT.formatted(urls));

    InitialTokens tokens = new InitialTokens(List.of(admin.issued(), client.issued()));
    for (Founder node : founders) {
      Path data = directory.resolve(node.name());
      admit(node, data, keyFile, key);
      SecretFile.create(data.resolve(InitialTokens.FILE), tokens.text());
      SecretFile.create(data.resolve(SETTINGS), settings(node));
    }
    String authority = keyFile.authority(key);
    SecretFile.create(directory.resolve(RING_CERTIFICATE), authority);
    SecretFile.create(ofClient.resolve(RING_CERTIFICATE), authority);
  }

  private void admit(Founder node, Path data, RingKeyFile keyFile, RingKey key) {
    PublicKey own = SigningKey.publicKey(NodeKeyFile.readOrCreate(data).publicText());
    RingKey.Admitted admitted =
        new AdmissionOptions(validity, node.hosts(), founders.size())
            .admit(keyFile, key, own, Optional.of(node.name()), Optional.empty());
    NodeKeyFile.admit(data, admitted.pem());
  }

  private String settings(Founder node) {
    return NODE_SETTINGS.formatted(
        node.name(),
        Founder.listening(node.ring()),
        node.ring(),
        seeds(),
        founders.size(),
        Founder.listening(node.http()));
  }

  private String seeds() {
    return founders.stream()
        .map(node -> "\"" + node.ring() + "\"")
        .collect(Collectors.joining(", "));
  }
}
