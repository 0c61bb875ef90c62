package io.kringle.transport.tcp;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Inbound;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Queues outgoing messages for an address until a connection reveals which node is there. A contact
 * exists while its dial is in progress; its messages then move to the link of the node that
 * answers.
 */
final class PendingDials {
  private final TransportContext context;
  private final Function<Endpoint, Connection> dial;
  private final Map<Endpoint, Contact> contacts = new LinkedHashMap<>();

  private record Contact(Endpoint endpoint, Connection connection, FrameQueue queue) {}

  PendingDials(TransportContext context, Function<Endpoint, Connection> dial) {
    this.context = context;
    this.dial = dial;
  }

  /** Queues a frame; returns false if the queue is full. */
  boolean send(Endpoint to, byte[] message, int length) {
    Contact contact = contacts.get(to);
    if (contact == null) {
      contact = new Contact(to, dial.apply(to), new FrameQueue(context.budget()));
      contacts.put(to, contact);
    }
    long bytes = FrameQueue.HEADER + (long) length;
    boolean fits =
        contact.queue().bytes() + bytes <= context.config().limits().maxQueuedBytes()
            && context.budget().hasCapacity(bytes, true);
    if (fits) {
      contact.queue().add(message, length);
    }
    return fits;
  }

  /** Ends the contact of a connection, if any, and returns its queued frames. */
  Optional<FrameQueue> answered(Connection connection) {
    return take(connection).map(Contact::queue);
  }

  /** Ends the contact of a failed dial, if any, and returns its endpoint. */
  Optional<Endpoint> failed(Connection connection) {
    Optional<Contact> contact = take(connection);
    contact.ifPresent(failed -> failed.queue().clear());
    return contact.map(Contact::endpoint);
  }

  private Optional<Contact> take(Connection connection) {
    Contact contact = connection.dialledEndpoint().map(contacts::get).orElse(null);
    if (contact == null || contact.connection() != connection) {
      return Optional.empty();
    }
    contacts.remove(contact.endpoint());
    return Optional.of(contact);
  }

  /** Reports a failed contact to the node. */
  void report(Endpoint endpoint, ConnectionEnd end) {
    Inbound inbound = context.inbound();
    if (end instanceof ConnectionEnd.OtherRing other) {
      inbound.otherRing(endpoint, other.ring(), end.reason());
    } else if (end instanceof ConnectionEnd.Unreachable unreachable) {
      inbound.dialBackFailed(
          endpoint, unreachable.verdict().certain(), unreachable.verdict().reason());
    } else if (end instanceof ConnectionEnd.Self) {
      inbound.contactIsSelf(endpoint);
    } else if (end.isPermanent()) {
      inbound.contactRefused(endpoint, end.reason());
    } else {
      inbound.contactFailed(endpoint, end.reason());
    }
  }

  void dropQueues() {
    contacts.values().forEach(contact -> contact.queue().clear());
  }
}
