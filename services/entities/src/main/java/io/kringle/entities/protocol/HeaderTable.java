package io.kringle.entities.protocol;

import io.kringle.common.Bytes;
import io.kringle.entities.messages.EntityMetadata.Outgoing;
import io.kringle.entities.messages.EntityMetadata.SharedHeaders;
import io.kringle.node.spi.Envelope;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Stores each set of headers of an entity's messages and timers once, so that inherited headers do
 * not multiply the size of an effect. The id 0 stands for no headers.
 */
final class HeaderTable {
  private final Map<Long, SharedHeaders> byId = new LinkedHashMap<>();
  private final Map<Bytes, Long> ids = new HashMap<>();

  /** The number of messages and timers that refer to an id; positive. */
  private final Map<Long, Integer> references = new HashMap<>();

  private long lastId;

  /** Creates a table without references. */
  HeaderTable(List<SharedHeaders> stored) {
    stored.forEach(this::add);
  }

  private void add(SharedHeaders headers) {
    byId.put(headers.id(), headers);
    ids.put(headers.envelope(), headers.id());
    lastId = Math.max(lastId, headers.id());
  }

  /** Returns the id of some headers, which take no room until something refers to them. */
  long idOf(Bytes envelope) {
    if (envelope.size() > 0 && !ids.containsKey(envelope)) {
      add(new SharedHeaders(lastId + 1, envelope));
    }
    return ids.getOrDefault(envelope, 0L);
  }

  /** Returns the bytes that a change in the number of references would add, or free if negative. */
  int growth(long id, int change) {
    SharedHeaders headers = byId.get(id);
    int before = references.getOrDefault(id, 0);
    return headers == null
        ? 0
        : headers.bytes() * (Integer.signum(before + change) - Integer.signum(before));
  }

  /** Changes the number of references, and returns the {@link #growth}. */
  int refer(long id, int change) {
    if (id == 0) {
      return 0;
    }
    int growth = growth(id, change);
    references.merge(id, change, Integer::sum);
    references.remove(id, 0);
    return growth;
  }

  /** Returns the headers to which something refers. */
  List<SharedHeaders> referenced() {
    return byId.values().stream().filter(each -> references.containsKey(each.id())).toList();
  }

  /** Returns a command with the shared headers in front, unless it has its own. */
  Bytes complete(Bytes command, long id) {
    SharedHeaders headers = byId.get(id);
    if (headers == null) {
      return command;
    }
    Envelope own = Envelope.open(command);
    return Envelope.seal(
        own.headers().isEmpty() ? Envelope.headers(headers.envelope()) : own.headers(),
        Bytes.of(own.payload()));
  }

  /** Returns a message that needs no table. */
  Outgoing complete(Outgoing message) {
    return new Outgoing(
        message.id(),
        message.time(),
        message.to(),
        complete(message.command(), message.headers()),
        0,
        message.payer(),
        message.terms());
  }

  /**
   * Returns an upper bound of the size of the {@linkplain #complete(Outgoing) complete} message.
   */
  int completeBytes(Outgoing message) {
    SharedHeaders headers = byId.get(message.headers());
    return message.bytes() + (headers == null ? 0 : headers.envelope().size());
  }
}
