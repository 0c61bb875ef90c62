package io.kringle.cli.security;

import io.kringle.cli.support.DurationConverter;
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

/** What the certificates of nodes are to say. */
final class AdmissionOptions {
  /** So many characters of its key name a node that has no other name. */
  private static final int NAMED_BY = 8;

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "How long a certificate is valid (default: 90d).")
  private Duration expires = Duration.ofDays(90);

  @Option(
      names = "--tags",
      paramLabel = "TAG",
      split = ",",
      description = "Words that stand in a certificate, such as zone=a.")
  private List<String> tags = List.of();

  @Option(
      names = "--hosts",
      paramLabel = "HOST",
      split = ",",
      description = "Names and addresses of the machine, for a node that serves HTTPS as well.")
  private List<String> hosts = List.of();

  /**
   * Signs a certificate, and writes it down beside the ring's key. A node that the key has admitted
   * before keeps its place and its name.
   *
   * @param name of the node; empty: the one that it has, or else how its key begins
   * @param kept the place that the node has; empty: the one that its key has got before, or else a
   *     random one
   * @throws IllegalArgumentException if a name or a tag is malformed, the name is that of another
   *     node, or the node's key was revoked
   */
  Admitted admit(
      RingKeyFile file, RingKey key, PublicKey node, Optional<String> name, Optional<Id> kept) {
    String text = SigningKey.text(node);
    List<RingKeyFile.Issued> all = file.allIssued();
    Optional<RingKeyFile.Issued> before =
        all.stream().filter(issued -> issued.node().equals(text)).reduce((first, last) -> last);
    if (before.filter(file::isRevoked).isPresent()) {
      throw new IllegalArgumentException(
          "key %s was revoked: delete node.key on its machine, and admit the new key"
              .formatted(text));
    }
    String called =
        name.or(() -> before.map(RingKeyFile.Issued::name)).orElse(text.substring(0, NAMED_BY));
    refuseNameOfAnother(file, all, called, text);
    Optional<Id> place = kept.or(() -> before.map(issued -> Id.ofHex(issued.id())));
    Admitted admitted =
        key.admit(new Admission(node, place, called, expires, tags, hosts), Instant.now());
    file.issued(
        new RingKeyFile.Issued(
            admitted.serial(), admitted.id().toString(), text, called, admitted.until()));
    return admitted;
  }

  /** Otherwise a node could not be revoked by its name. */
  private static void refuseNameOfAnother(
      RingKeyFile file, List<RingKeyFile.Issued> all, String name, String node) {
    all.stream()
        .filter(issued -> issued.name().equals(name) && !issued.node().equals(node))
        .filter(issued -> !file.isRevoked(issued))
        .findFirst()
        .ifPresent(
            issued -> {
              throw new IllegalArgumentException(
                  "'%s' is the name of the node with the key %s: choose another, or revoke that one"
                      .formatted(name, issued.node()));
            });
  }
}
