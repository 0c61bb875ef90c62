package io.kringle.routing.messages;

import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;

/**
 * Assigns the ids that identify routing message types on the wire: 50 to 99. The ring registers
 * {@code Peer}.
 */
public final class RoutingWireNumbers {

  private RoutingWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .add(50, RoutingMessage.Hop.class)
        .add(51, RoutingMessage.Acks.class)
        .add(52, RoutingMessage.Nack.class)
        .add(53, RoutingMessage.Reply.class)
        .add(54, RoutingMessage.Refusal.class)
        .add(55, RoutingMessage.Ping.class)
        .add(56, RoutingMessage.RowRequest.class)
        .add(57, RoutingMessage.RowReply.class)
        .add(58, RoutingMessage.Sighting.class)
        .add(59, RoutingMessage.EntryAdded.class)
        .add(60, RoutingMessage.Holders.class)
        .add(61, RoutingMessage.Gone.class)
        .add(62, RoutingMessage.Stuck.class)
        .add(63, RoutingMessage.InProgress.class)
        .add(64, RoutingMessage.NearestRequest.class)
        .add(65, RoutingMessage.NearestReply.class)
        .add(66, RoutingMessage.SignedNearestRequest.class)
        .add(67, RoutingMessage.SignedNearestReply.class)
        .add(68, RoutingMessage.Referral.class)
        .add(69, RoutingMessage.Relayed.class)
        .add(70, RoutingMessage.Undeliverable.class);
    schema
        .allowFromAllClients(
            RoutingMessage.Acks.class,
            RoutingMessage.Nack.class,
            RoutingMessage.Reply.class,
            RoutingMessage.Refusal.class,
            RoutingMessage.Ping.class,
            RoutingMessage.InProgress.class)
        .allowFromClients(RoutingMessage.Hop.class, hop -> Requirement.from(hop.origin()));
  }
}
