package io.kringle.replication.records;

import io.kringle.replication.messages.ClientMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Combines the results of a multi-key read from all Raft groups that this node leads. The records
 * total at most {@value #MAX_BYTES} bytes, unless a single one is larger.
 */
public final class ReadReplies {
  /** A reply of this size, or with a single larger record, fits a frame. */
  public static final int MAX_BYTES = 512 * 1024;

  private final Consumer<ClientMessage.Reply> done;
  private final List<RecordMessage.ReadAllReply.At> found = new ArrayList<>();
  private final List<Integer> locked = new ArrayList<>();
  private Optional<ClientMessage.Reply> refusal = Optional.empty();
  private boolean full;
  private int bytes;
  private int open;

  public ReadReplies(int arcs, Consumer<ClientMessage.Reply> done) {
    this.open = arcs;
    this.done = done;
  }

  /** Whether the reply can hold further bytes. It takes its first record in any case. */
  boolean fits(int more, boolean isFirstOfArc) {
    return bytes + more <= MAX_BYTES || (isFirstOfArc && found.isEmpty());
  }

  void take(ClientMessage.Reply reply) {
    if (reply instanceof RecordMessage.ReadAllReply part) {
      part.found().forEach(each -> bytes += each.found().bytes());
      found.addAll(part.found());
      locked.addAll(part.locked());
      full |= part.full();
    } else {
      refusal = Optional.of(reply);
    }
    open--;
    if (open == 0) {
      found.sort(Comparator.comparingInt(RecordMessage.ReadAllReply.At::position));
      done.accept(
          refusal
              .filter(none -> found.isEmpty())
              .orElseGet(() -> new RecordMessage.ReadAllReply(found, full, locked)));
    }
  }
}
