package io.kringle.transport.tcp;

import io.kringle.codec.CertificatesRevoked;
import io.kringle.codec.LivenessProbe;
import io.kringle.codec.LivenessReply;
import io.kringle.codec.RevocationsKnown;
import io.kringle.codec.UnknownType;
import io.kringle.codec.WireMessages;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.UnknownMessage;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the messages of the transport itself, and passes all others to the node. */
record ControlMessages(
    TransportContext context,
    DuplicateIdResolver duplicates,
    RevocationGossip revocations,
    BiConsumer<Peer, Message> send) {
  private static final Logger log = LoggerFactory.getLogger(ControlMessages.class);

  void received(Peer from, Message message) {
    if (message instanceof LivenessProbe) {
      send.accept(from, new LivenessReply());
    } else if (message instanceof LivenessReply) {
      duplicates.onAlive(from);
    } else if (message instanceof RevocationsKnown known) {
      revocations.compare(known, reply -> send.accept(from, reply));
    } else if (message instanceof CertificatesRevoked revoked) {
      revocations.learn(from, revoked);
    } else if (message instanceof UnknownMessage unknown) {
      sentUnknown(from, unknown.number());
    } else {
      context.inbound().received(from, message);
    }
  }

  /** Replies with {@link UnknownType}, except to an UnknownType or a GoAway. */
  private void sentUnknown(Peer peer, int number) {
    log.debug("{} sent a message of unknown type {}", peer, number);
    if (number != WireMessages.UNKNOWN_TYPE && number != WireMessages.GO_AWAY) {
      send.accept(peer, new UnknownType(number));
    }
  }
}
