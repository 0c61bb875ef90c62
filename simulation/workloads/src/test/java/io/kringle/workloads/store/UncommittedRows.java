package io.kringle.workloads.store;

import io.kringle.common.Bytes;
import io.kringle.replication.messages.LogMessage.Append;
import io.kringle.replication.messages.LogMessage.AppendReply;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.RowChange;
import io.kringle.ring.Codec;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The world of a node, which notes the rows that the node has proposed and not seen committed. */
final class UncommittedRows extends ForwardingWorld {
  private final Codec codec;
  private final Map<String, Proposed> rows = new HashMap<>();

  /** The latest term of each arc. */
  private final Map<Long, Long> terms = new HashMap<>();

  private record Proposed(long arc, long term, long index, Bytes row) {}

  UncommittedRows(World world, Codec codec) {
    super(world);
    this.codec = codec;
  }

  @Override
  public boolean send(Peer to, Message message) {
    if (message instanceof AppendReply reply) {
      terms.put(reply.arc(), reply.term());
    } else if (message instanceof Append append) {
      terms.put(append.arc(), append.term());
      note(append);
    }
    return super.send(to, message);
  }

  private void note(Append append) {
    long index = append.previous();
    for (Bytes encoded : append.entries()) {
      index++;
      if (codec.decode(encoded.array()) instanceof Entry.Rows entry
          && entry.term() == append.term()) {
        for (RowChange row : entry.rows()) {
          rows.put(row.key(), new Proposed(append.arc(), append.term(), index, row.value()));
        }
      }
    }
    rows.values()
        .removeIf(row ->
            row.arc == append.arc() && row.term == append.term() && row.index <= append.commit());
  }

  /** Returns the row of a key that was proposed in the current term. */
  Optional<Bytes> pending(String key) {
    return find(key, true);
  }

  /** Returns the row of a key that was still pending when its term ended. */
  Optional<Bytes> abandoned(String key) {
    return find(key, false);
  }

  private Optional<Bytes> find(String key, boolean isOfCurrentTerm) {
    return Optional.ofNullable(rows.get(key))
        .filter(found -> (found.term == terms.get(found.arc)) == isOfCurrentTerm)
        .map(Proposed::row)
        .filter(row -> row.size() > 0);
  }
}
