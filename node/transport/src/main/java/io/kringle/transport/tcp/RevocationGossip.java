package io.kringle.transport.tcp;

import io.kringle.codec.CertificatesRevoked;
import io.kringle.codec.RevocationsKnown;
import io.kringle.common.io.Logs;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.Revocation;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Spreads certificate revocations through the ring. Each node forwards new revocations, and two
 * nodes compare their sets when they connect, so a disconnected node catches up when it returns.
 */
final class RevocationGossip {
  private static final Logger log = Logs.get(RevocationGossip.class);

  /** The maximum number of revocations per message: about 150 kB. */
  private static final int MAX_PER_MESSAGE = 1_000;

  private final PeerAuthenticator authenticator;
  private final Consumer<Message> toAll;

  RevocationGossip(PeerAuthenticator authenticator, Consumer<Message> toAll) {
    this.authenticator = authenticator;
    this.toAll = toAll;
  }

  /** Returns the digest that a node sends to each new peer. */
  RevocationsKnown known() {
    return new RevocationsKnown(digest());
  }

  private long digest() {
    return authenticator.revocations().stream()
        .mapToLong(each -> HexFormat.fromHexDigitsToLong(each.key(), 0, 2 * Long.BYTES))
        .sum();
  }

  /** Sends all revocations to a peer whose digest differs. That peer does the same. */
  void compare(RevocationsKnown received, Consumer<Message> answer) {
    if (received.digest() != digest()) {
      send(authenticator.revocations(), answer);
    }
  }

  /**
   * Adds a member's revocations, and forwards the new ones. A client's are ignored, since it could
   * keep the event loop busy with verifying signatures.
   */
  void learn(Peer from, CertificatesRevoked received) {
    if (from.isClient()) {
      return;
    }
    List<Revocation> read = new ArrayList<>();
    try {
      received.revocations().stream()
          .limit(MAX_PER_MESSAGE)
          .map(Revocation::parse)
          .forEach(read::add);
    } catch (IllegalArgumentException malformed) {
      log.debug("ignoring a list of revocations: {}", malformed.getMessage());
      return;
    }
    pass(authenticator.revoke(read));
  }

  /** Logs new revocations, and sends them to all peers. */
  void pass(List<Revocation> fresh) {
    fresh.forEach(each -> log.info("node key {} was revoked at {}", each.key(), each.at()));
    send(fresh, toAll);
  }

  private static void send(List<Revocation> revocations, Consumer<Message> target) {
    for (int from = 0; from < revocations.size(); from += MAX_PER_MESSAGE) {
      int to = Math.min(revocations.size(), from + MAX_PER_MESSAGE);
      target.accept(
          new CertificatesRevoked(
              revocations.subList(from, to).stream().map(Revocation::toString).toList()));
    }
  }
}
