package io.kringle.ring.tcp;

import io.kringle.ring.Message;
import io.kringle.ring.identity.PeerAuthenticator;
import io.kringle.ring.identity.Revocation;
import io.kringle.ring.wire.CertificatesRevoked;
import io.kringle.ring.wire.RevocationsKnown;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spreads revocations of certificates through the ring: each node passes on what is new to it, and
 * two nodes that connect compare what they know. So a node that was cut off learns of them as soon
 * as it returns.
 */
final class RevocationGossip {
  private static final Logger log = LoggerFactory.getLogger(RevocationGossip.class);

  /** How many revocations are in one message: some 150 kB. */
  private static final int IN_ONE_MESSAGE = 1_000;

  private final PeerAuthenticator identification;
  private final Consumer<Message> toAll;

  /**
   * Begins with what the node knows.
   *
   * @param toAll sends a message to all peers
   */
  RevocationGossip(PeerAuthenticator identification, Consumer<Message> toAll) {
    this.identification = identification;
    this.toAll = toAll;
  }

  /** What a node tells each peer first. */
  RevocationsKnown known() {
    return new RevocationsKnown(digest());
  }

  private long digest() {
    return identification.revocations().stream()
        .mapToLong(each -> HexFormat.fromHexDigitsToLong(each.key(), 0, 2 * Long.BYTES))
        .sum();
  }

  /**
   * A peer knows other revocations, fewer or more: it is told all, and tells this node the same.
   */
  void compare(RevocationsKnown told, Consumer<Message> answer) {
    if (told.digest() != digest()) {
      send(identification.revocations(), answer);
    }
  }

  /** Takes note of what a peer has told, and passes on what is new. */
  void learn(CertificatesRevoked told) {
    List<Revocation> read = new ArrayList<>();
    try {
      told.revocations().stream().limit(IN_ONE_MESSAGE).map(Revocation::parse).forEach(read::add);
    } catch (IllegalArgumentException malformed) {
      log.debug("ignoring a list of revocations: {}", malformed.getMessage());
      return;
    }
    pass(identification.revoke(read));
  }

  /** Passes on what this node has learned in another way. */
  void pass(List<Revocation> fresh) {
    fresh.forEach(each -> log.info("node key {} was revoked at {}", each.key(), each.at()));
    send(fresh, toAll);
  }

  private static void send(List<Revocation> revocations, Consumer<Message> target) {
    for (int from = 0; from < revocations.size(); from += IN_ONE_MESSAGE) {
      int to = Math.min(revocations.size(), from + IN_ONE_MESSAGE);
      target.accept(
          new CertificatesRevoked(
              revocations.subList(from, to).stream().map(Revocation::toString).toList()));
    }
  }
}
