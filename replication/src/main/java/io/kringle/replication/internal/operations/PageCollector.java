package io.kringle.replication.internal.operations;

import io.kringle.replication.Scan;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Assembles one page of a scan of the store, by asking the leaders of successive arcs. A page is
 * full at the limit or at {@value #MAX_BYTES} bytes, unless it is the last. It ends early if that
 * takes too long or the next arc is unavailable, and fails only if it has made no progress.
 */
final class PageCollector {
  /** The size of keys and values at which a page is full; one record may exceed it. */
  static final int MAX_BYTES = 4 << 20;

  /** The precision of the cursor of an empty page, in hexadecimal digits of the distance walked. */
  private static final int CURSOR_DIGITS = 2;

  private final ReplicationContext node;
  private final OperationClient client;
  private final Scan scan;
  private final Duration timeout;
  private final long begin;
  private final Consumer<Result<Scan.Page>> done;
  private final List<Scan.Listed> found = new ArrayList<>();
  private Scan.Position at;
  private long bytes;

  PageCollector(
      ReplicationContext node,
      OperationClient client,
      Scan scan,
      Duration timeout,
      Consumer<Result<Scan.Page>> done) {
    this.node = node;
    this.client = client;
    this.scan = scan;
    this.timeout = timeout;
    this.done = done;
    this.begin = node.world.now();
    this.at = scan.from();
  }

  void walk() {
    client.execute(
        at.id(),
        new RecordMessage.ScanRequest(
            at.id(), at.key(), scan.prefix(), scan.limit() - found.size(), Optional.empty()),
        timeout.minusNanos(node.world.now() - begin),
        this::take);
  }

  private void take(Result<ClientMessage.Reply> reply) {
    Result<Scan.Page> given =
        reply.then(
            any ->
                OperationClient.as(
                    RecordMessage.ScanReply.class, RecordMessage.ScanReply::page, any));
    if (given instanceof Result.Ok<Scan.Page> some) {
      take(some.value());
    } else if (at.equals(scan.from())) {
      done.accept(given);
    } else {
      end(Optional.of(at));
    }
  }

  private void take(Scan.Page some) {
    some.records().forEach(this::take);
    boolean isLate = node.world.now() - begin > timeout.toNanos() / 2;
    boolean isFull = found.size() >= scan.limit() || bytes >= MAX_BYTES;
    if (some.next().isEmpty() || isFull || isLate) {
      end(some.next());
    } else {
      at = some.next().get();
      node.world.after(Duration.ZERO, this::walk);
    }
  }

  private void take(Scan.Listed one) {
    found.add(one);
    bytes += one.bytes();
  }

  private void end(Optional<Scan.Position> next) {
    done.accept(
        Result.ok(new Scan.Page(found, next.map(reached -> cursor(scan.from(), found, reached)))));
  }

  /**
   * Returns the position at which the next page starts. The walk may have stopped at a record
   * outside the prefix, and neither the key nor the id (a hash of the key) of that record may reach
   * the caller. No matching record lies between the last listed one and {@code reached}, so every
   * position in between is equivalent.
   */
  static Scan.Position cursor(Scan.Position from, List<Scan.Listed> found, Scan.Position reached) {
    if (!found.isEmpty()) {
      String last = found.get(found.size() - 1).key();
      return new Scan.Position(Id.ofKey(last), last);
    }
    Id start = from.id();
    if (reached.id().equals(start)) {
      return from;
    }
    // Rounded down, but still beyond the start: the next page keeps most of the progress.
    int digits = Math.min(Id.DIGITS, start.sharedPrefix(reached.id()) + CURSOR_DIGITS);
    String rounded = reached.id().toString().substring(0, digits) + "0".repeat(Id.DIGITS - digits);
    return new Scan.Position(Id.ofHex(rounded), "");
  }
}
