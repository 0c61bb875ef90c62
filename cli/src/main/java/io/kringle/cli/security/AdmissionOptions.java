package io.kringle.cli.security;

import io.kringle.ring.Id;
import io.kringle.ring.identity.RingKey;
import io.kringle.ring.identity.RingKey.Admission;
import io.kringle.ring.identity.RingKey.Admitted;
import io.kringle.ring.identity.SigningKey;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Holds the command-line options for node certificates, and issues certificates with them. */
final class AdmissionOptions {
  /** The length of the key prefix that is the default name of a node. */
  private static final int DEFAULT_NAME_LENGTH = 8;

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      description = "Lifetime of the certificate. Default: 90d.")
  private Duration expires = Duration.ofDays(90);

  @Option(
      names = "--tags",
      paramLabel = "TAG",
      split = ",",
      description = "Tags to include in the certificate, such as zone=a.")
  private List<String> tags = List.of();

  @Option(
      names = "--hosts",
      paramLabel = "HOST",
      split = ",",
      description =
          "Host names and IP addresses to include in the certificate, if the node also serves"
              + " HTTPS.")
  private List<String> hosts = List.of();

  /**
   * Signs a certificate and records it next to the ring key. By default, a node that was admitted
   * before keeps its id and name, and a new node gets a random id and is named after its key.
   *
   * @throws IllegalArgumentException if a name or tag is malformed, another node has the name, or
   *     the node's key was revoked
   */
  Admitted admit(
      RingKeyFile file, RingKey key, PublicKey node, Optional<String> name, Optional<Id> keptId) {
    String text = SigningKey.text(node);
    List<RingKeyFile.Issued> all = file.allIssued();
    Optional<RingKeyFile.Issued> previous =
        all.stream().filter(issued -> issued.node().equals(text)).reduce((first, last) -> last);
    if (previous.filter(file::isRevoked).isPresent()) {
      throw new IllegalArgumentException(
          "key %s was revoked: delete node.key on its machine, and admit the new key"
              .formatted(text));
    }
    String nodeName =
        name.or(() -> previous.map(RingKeyFile.Issued::name))
            .orElse(text.substring(0, DEFAULT_NAME_LENGTH));
    requireUniqueName(file, all, nodeName, text);
    Optional<Id> nodeId = keptId.or(() -> previous.map(issued -> Id.ofHex(issued.id())));
    Admitted admitted =
        key.admit(new Admission(node, nodeId, nodeName, expires, tags, hosts), Instant.now());
    file.record(
        new RingKeyFile.Issued(
            admitted.serial(), admitted.id().toString(), text, nodeName, admitted.until()));
    return admitted;
  }

  /** Names must be unique, so that a node can be revoked by name. */
  private static void requireUniqueName(
      RingKeyFile file, List<RingKeyFile.Issued> all, String name, String node) {
    for (RingKeyFile.Issued issued : all) {
      if (issued.name().equals(name) && !issued.node().equals(node) && !file.isRevoked(issued)) {
        throw new IllegalArgumentException(
            "'%s' is the name of the node with the key %s: choose another name, or revoke that node"
                .formatted(name, issued.node()));
      }
    }
  }
}
