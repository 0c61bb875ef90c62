package io.kringle.replication.records;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Records;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.requests.ClientOperation;
import io.kringle.replication.requests.LeaderCache;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads or writes many keys in one call, grouped by their leaders. Each leader gets its keys in one
 * {@link BatchPart}, and an unknown leader is looked up once per arc. A request that no leader has
 * answered continues alone, as a {@link ClientOperation} with the same operation id.
 *
 * <p>Invariant: until it has a result, each request is in exactly one place: a part, a list that
 * waits for a leader lookup, or its own operation.
 */
public final class BatchOperation {
  /** After this many redirects, an item continues alone. */
  private static final int MAX_ATTEMPTS = 3;

  private static final Duration LOCATE_TIMEOUT = Duration.ofSeconds(1);

  final OperationClient client;
  final long deadline;
  private final List<Item> items;
  private final List<Optional<Result<ClientMessage.Reply>>> results;
  private final Consumer<List<Result<ClientMessage.Reply>>> done;
  private int open;
  private long valueBytes;

  /** The request for one key, and its failed attempts. */
  static final class Item {
    final int position;
    final Id id;
    RecordMessage.ByKey request;
    private int tries;

    Item(int position, RecordMessage.ByKey request) {
      this.position = position;
      this.id = Id.ofKey(request.key());
      this.request = request;
    }

    /** Stamps a first attempt with the known index of the arc's log. */
    void bornAt(long applied) {
      if (request instanceof RecordMessage.WriteRequest write) {
        request = write.bornAt(applied);
      }
    }
  }

  BatchOperation(
      OperationClient client,
      List<? extends RecordMessage.ByKey> requests,
      long deadline,
      Consumer<List<Result<ClientMessage.Reply>>> done) {
    this.client = client;
    this.deadline = deadline;
    this.done = done;
    this.open = requests.size();
    this.results = new ArrayList<>(Collections.nCopies(open, Optional.empty()));
    this.items = new ArrayList<>(open);
    for (RecordMessage.ByKey request : requests) {
      items.add(new Item(items.size(), request));
    }
  }

  void begin() {
    items.sort((one, other) -> one.id.compareTo(other.id));
    dispatch(items, true);
  }

  /**
   * Sends the items of known arcs, and looks up the leaders of the others.
   *
   * @param wanted in id order
   * @param all whether one arc may cover both ends of the list
   */
  private void dispatch(List<Item> wanted, boolean all) {
    Map<Peer, List<Item>> known = new LinkedHashMap<>();
    List<Item> unknown = new ArrayList<>();
    for (Item item : wanted) {
      Optional<Peer> leader = client.known(item.id).map(LeaderCache.Known::leader);
      leader
          .map(it -> known.computeIfAbsent(it, none -> new ArrayList<>()))
          .orElse(unknown)
          .add(item);
    }
    known.forEach((leader, theirs) -> new BatchPart(this, leader, theirs).next());
    if (!unknown.isEmpty()) {
      locate(unknown, all);
    }
  }

  /**
   * Looks up the middle item, then both remaining sides concurrently. So many arcs take few round
   * trips, and no arc is looked up twice.
   */
  private void locate(List<Item> unknown, boolean all) {
    int middle = unknown.size() / 2;
    Id id = unknown.get(middle).id;
    long left = Math.max(1, deadline - client.node.world.now());
    client.execute(
        id,
        new ClientMessage.Locate(id, Optional.empty()),
        Duration.ofNanos(Math.min(left, LOCATE_TIMEOUT.toNanos())),
        result -> {
          if (result instanceof Result.Ok<ClientMessage.Reply> ok
              && ok.value() instanceof ClientMessage.Located found) {
            found(unknown, middle, found, all);
          } else {
            unknown.forEach(item -> retryAlone(item, false, Optional.empty()));
          }
        });
  }

  private void found(List<Item> unknown, int middle, ClientMessage.Located located, boolean all) {
    Arc arc = located.status().arc();
    List<Item> here = new ArrayList<>();
    List<Item> before = new ArrayList<>();
    List<Item> after = new ArrayList<>();
    for (int i = 0; i < unknown.size(); i++) {
      Item item = unknown.get(i);
      List<Item> side = i < middle ? before : after;
      (arc.contains(item.id) ? here : side).add(item);
    }
    new BatchPart(this, located.leader(), here).next();
    if (all) {
      // Continue clockwise from the end of this arc, which no other arc crosses.
      after.addAll(before);
      dispatch(after, false);
    } else {
      dispatch(before, false);
      dispatch(after, false);
    }
  }

  /** Dispatches items again that were sent to the wrong node, without effect. */
  void redispatch(List<Item> missed) {
    List<Item> again = new ArrayList<>();
    for (Item item : missed) {
      client.leaders.forget(item.id);
      item.tries++;
      if (item.tries < MAX_ATTEMPTS) {
        again.add(item);
      } else {
        retryAlone(item, false, Optional.empty());
      }
    }
    if (!again.isEmpty()) {
      dispatch(again, true);
    }
  }

  void retryAlone(Item item, boolean maybeAppended, Optional<Id> unreachable) {
    client.resume(
        item.id,
        item.request,
        maybeAppended && item.request instanceof RecordMessage.WriteRequest,
        unreachable,
        deadline,
        result -> settle(item, result));
  }

  /** Whether the values read so far have reached the limit of a batch. */
  boolean isFull() {
    return valueBytes >= Records.MAX_BATCH_BYTES;
  }

  void rejectTooLarge(Item item) {
    settle(
        item,
        Result.failed(
            Failure.Kind.TOO_LARGE,
            "the values of this call exceed the maximum of " + Records.MAX_BATCH_BYTES + " bytes"));
  }

  /** Records the result of an item. */
  void settle(Item item, Result<ClientMessage.Reply> result) {
    if (results.get(item.position).isPresent()) {
      throw new IllegalStateException(item.request.key() + " has two results");
    }
    if (result instanceof Result.Ok<ClientMessage.Reply> ok
        && ok.value() instanceof DataReply.ReadReply found) {
      valueBytes += found.bytes();
    }
    results.set(item.position, Optional.of(result));
    open--;
    if (open == 0) {
      done.accept(results.stream().map(Optional::orElseThrow).toList());
    }
  }
}
