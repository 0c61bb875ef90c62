package io.kringle.replication.internal.leading;

import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.RecordMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What the arcs of one leader answer to one question about several keys, until all have. The
 * records of the reply have {@value #MAX_BYTES} bytes together, or there is a single one that is
 * larger.
 */
public final class ReadReplies {
  /** Or a single record that is larger: either fits a frame. */
  public static final int MAX_BYTES = 512 * 1024;

  private final Consumer<ClientMessage.Reply> done;
  private final List<RecordMessage.ReadAllReply.At> found = new ArrayList<>();
  private Optional<ClientMessage.Reply> refusal = Optional.empty();
  private boolean full;
  private int bytes;
  private int open;

  /** Of so many arcs, at least one. */
  public ReadReplies(int arcs, Consumer<ClientMessage.Reply> done) {
    this.open = arcs;
    this.done = done;
  }

  boolean isEnoughFor(int more) {
    return bytes + more <= MAX_BYTES;
  }

  boolean isEmpty() {
    return found.isEmpty();
  }

  /** Takes what one arc has answered. */
  void take(ClientMessage.Reply reply) {
    if (reply instanceof RecordMessage.ReadAllReply part) {
      part.found().forEach(each -> bytes += each.found().bytes());
      found.addAll(part.found());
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
              .orElseGet(() -> new RecordMessage.ReadAllReply(found, full)));
    }
  }
}
