package io.kringle.cli.security;

import io.kringle.cli.support.ArgumentChecks;
import io.kringle.ring.Id;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admission;
import io.kringle.transport.identity.RingKey.Admitted;
import io.kringle.transport.identity.SigningKey;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Holds the command-line options for node certificates, and issues certificates with them. */
final class AdmissionOptions {
  /** A ring stops when its certificates expire, and a lost key can be revoked instead. */
  static final Duration DEFAULT_LIFETIME = Duration.ofDays(3_650);

  /** The length of the key prefix that is the default name of a node. */
  private static final int DEFAULT_NAME_LENGTH = 8;

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      description = "Lifetime of the certificate. Default: 3650d.")
  private Duration expires = DEFAULT_LIFETIME;

  @Option(
      names = "--tags",
      paramLabel = "TAG",
      split = ",",
      description =
          "Tags to include in the certificate, such as zone=a. Default: the previous ones.")
  private @Nullable List<String> tags;

  @Option(
      names = "--hosts",
      paramLabel = "HOST",
      split = ",",
      description =
          "Host names and IP addresses to include in the certificate, if the node also serves"
              + " HTTPS. Default: the previous ones.")
  private @Nullable List<String> hosts;

  @Mixin private final IdOptions ids = new IdOptions();

  AdmissionOptions() {}

  /** Creates the options of one of the {@code founders} members that start a ring. */
  AdmissionOptions(Duration expires, List<String> hosts, int founders) {
    this.expires = expires;
    this.hosts = hosts;
    ids.expect(founders);
  }

  /**
   * Signs a certificate and records it next to the ring key. By default, a node that was admitted
   * before keeps its id, name, tags and hosts, and a new node gets an id in the largest gap and is
   * named after its key.
   *
   * @throws IllegalArgumentException if a name or tag is malformed, another node has the name, or
   *     the node's key was revoked
   */
  Admitted admit(
      RingKeyFile file, RingKey key, PublicKey node, Optional<String> name, Optional<Id> keptId) {
    return file.locked(() -> issue(file, key, node, name, keptId));
  }

  /** Like the other {@code admit}, for arguments as text; reports a failure as a usage error. */
  Admitted admit(
      RingKeyFile file, RingKey key, String node, Optional<String> name, Optional<String> keptId) {
    return ArgumentChecks.parsed(
        () -> admit(file, key, SigningKey.publicKey(node), name, keptId.map(Id::ofHex)));
  }

  private Admitted issue(
      RingKeyFile file, RingKey key, PublicKey node, Optional<String> name, Optional<Id> keptId) {
    String text = SigningKey.text(node);
    List<RingKeyFile.Issued> all = file.allIssued();
    Optional<RingKeyFile.Issued> previous =
        all.stream()
            .filter(issued -> issued.node().equals(text) && !issued.isGroup())
            .reduce((first, last) -> last);
    if (previous.filter(file::isRevoked).isPresent()) {
      throw new IllegalArgumentException(
          "key %s was revoked: delete node.key and node.crt on its machine, and admit a new key"
              .formatted(text));
    }
    String nodeName =
        name.or(() -> previous.map(RingKeyFile.Issued::name))
            .orElse(text.substring(0, DEFAULT_NAME_LENGTH));
    requireUniqueName(file, nodeName, issued -> issued.node().equals(text) && !issued.isGroup());
    Id id =
        keptId
            .or(() -> previous.map(issued -> Id.ofHex(issued.id())))
            .orElseGet(() -> ids.next(file));
    Admission admission =
        new Admission(
            node,
            Optional.of(id),
            nodeName,
            expires,
            given(tags, previous.map(RingKeyFile.Issued::tags)),
            given(hosts, previous.map(RingKeyFile.Issued::hosts)));
    Instant now = Instant.now();
    Admitted admitted = key.admit(admission, now);
    List<String> hostsBefore = file.hosts();
    file.record(RingKeyFile.Issued.of(admitted, admission));
    file.updateAuthority(key, hostsBefore);
    return admitted;
  }

  /** An option with an empty value removes the previous values. */
  private static List<String> given(
      @Nullable List<String> option, Optional<List<String>> previous) {
    return option == null
        ? previous.orElse(List.of())
        : option.stream().filter(value -> !value.isEmpty()).toList();
  }

  /** Fails on malformed options, before any node is invited. */
  void check() {
    ids.check();
  }

  /**
   * Issues and records a group credential with a new key. Earlier credentials of the group stay
   * valid.
   *
   * @throws IllegalArgumentException if the name is malformed, or is that of a node
   */
  Admitted admitGroup(RingKeyFile file, RingKey key, String name) {
    if (tags != null || hosts != null || ids.isGiven()) {
      throw new IllegalArgumentException(
          "--tags, --hosts, --expect and --members do not apply to a group: its members make their"
              + " own certificates, and the ring assigns their ids");
    }
    SigningKey group = SigningKey.create();
    Admission admission =
        Admission.of(SigningKey.publicKey(group.publicText()), Optional.empty(), name, expires);
    return file.locked(() -> {
      requireUniqueName(file, name, RingKeyFile.Issued::isGroup);
      Admitted admitted = key.admitGroup(group, admission, Instant.now());
      file.record(RingKeyFile.Issued.of(admitted, admission).asGroup());
      return admitted;
    });
  }

  /** Names must be unique, so that a node or group can be revoked by name. */
  private static void requireUniqueName(
      RingKeyFile file, String name, Predicate<RingKeyFile.Issued> isRenewed) {
    for (RingKeyFile.Issued issued : file.allIssued()) {
      if (issued.name().equals(name) && !isRenewed.test(issued) && !file.isRevoked(issued)) {
        String kind = issued.isGroup() ? "group" : "node";
        throw new IllegalArgumentException(
            "'%s' is the name of the %s with the key %s: choose another name, or revoke that %s"
                .formatted(name, kind, issued.node(), kind));
      }
    }
  }
}
