package io.kringle.replication.watches;

import io.kringle.common.FairShare;
import io.kringle.common.PrefixIndex;
import io.kringle.common.Timer;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.watches.WatchMessage.WatchRequest;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Answers long polls for changes of watched keys, at the leader. A request without changes is held
 * until a change occurs, or for {@link #HOLD}. The leader keeps no state between two requests of a
 * watch. Keys and prefixes have a limit each, of which a sender may hold as much as is still free.
 * Beyond that, a request is answered at once. The {@linkplain CatchUpScan scans} in progress are
 * limited in the same way, and a further one is rejected.
 *
 * <p>Invariant: each held request is in {@code held}, and in {@code prefixes} or under its key in
 * {@code keys}.
 */
public final class WatchHub {
  /** The maximum time for which a request is held. */
  public static final Duration HOLD = OperationClient.MAX_HOLD;

  private static final int MAX_KEYS = 4_096;
  private static final int MAX_PREFIXES = 1_024;
  private static final int MAX_SCANS = 16;
  private static final int OLD_ENTRIES = 256;

  private final Replica replica;
  private final ChangeHistory history;
  private final ArcLeader leader;

  private final FairShare scans = new FairShare(MAX_SCANS, Long.MAX_VALUE);
  private final FairShare heldKeys = new FairShare(MAX_KEYS, Long.MAX_VALUE);
  private final FairShare heldPrefixes = new FairShare(MAX_PREFIXES, Long.MAX_VALUE);

  /** Ordered by deadline. */
  private final Set<Held> held = new LinkedHashSet<>();

  private final PrefixIndex<Held> prefixes = new PrefixIndex<>();
  private final Map<String, Set<Held>> keys = new HashMap<>();

  /** Created by the first request of each kind: whether it is for invalidations. */
  private final Map<Boolean, RecordChanges> changes = new TreeMap<>();

  /** No held request for a prefix has a change up to this log index. */
  private long quietUpTo;

  private Arc range;
  private Timer timer = Timer.NONE;

  /** A held request, compared by identity. */
  private static final class Held {
    final Id sender;
    final WatchRequest request;
    final long until;
    final Consumer<Reply> done;

    Held(Id sender, WatchRequest request, long until, Consumer<Reply> done) {
      this.sender = sender;
      this.request = request;
      this.until = until;
      this.done = done;
    }
  }

  WatchHub(ArcLeader leader, ChangeHistory history) {
    this.history = history;
    this.leader = leader;
    this.replica = leader.replica;
    this.range = replica.range();
  }

  /** Handles a request that arrived before leadership was confirmed, so no reply knew more. */
  void handle(Id sender, WatchRequest request, Consumer<Reply> done) {
    if (changesFor(request).isEmpty()) {
      changes.put(request.isInvalidation(), new RecordChanges(replica, request.isInvalidation()));
    }
    respond(sender, request, reply -> replyOrHold(sender, request, reply, done));
  }

  private void replyOrHold(Id sender, WatchRequest request, Reply reply, Consumer<Reply> done) {
    boolean isNews =
        !(reply instanceof WatchMessage.WatchReply changed)
            || !changed.changes().isEmpty()
            || changed.reset()
            || !changed.all()
            || !changed.arcEnd().equals(request.to());
    if (isNews || !request.hold() || !shareOf(request).tryTake(sender, 0)) {
      done.accept(reply);
    } else {
      hold(sender, skipped(request), done);
    }
  }

  private FairShare shareOf(WatchRequest request) {
    return request.exact() ? heldKeys : heldPrefixes;
  }

  /** Reads what {@link #handle} will read. */
  void dryRun(StorageReader reader, WatchRequest request) {
    if (changesFor(request).isEmpty()) {
      RecordChanges.dryRunStart(reader, replica);
    }
    if (replica.range().contains(request.at())) {
      RecordChanges.dryRun(reader, replica, changesFor(request), skipped(request));
    }
  }

  private Optional<RecordChanges> changesFor(WatchRequest request) {
    return Optional.ofNullable(changes.get(request.isInvalidation()));
  }

  private void respond(Id sender, WatchRequest asked, Consumer<Reply> done) {
    if (!replica.range().contains(asked.at())) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    WatchRequest request = skipped(asked);
    if (changesFor(request).filter(each -> each.needsScan(request)).isEmpty()) {
      done.accept(answer(request));
    } else if (!scans.tryTake(sender, 0)) {
      done.accept(new ClientMessage.Busy());
    } else {

      Consumer<Reply> ended =
          reply -> {
            scans.release(sender, 0);
            done.accept(reply);
          };
      new CatchUpScan(replica.node.world, request, this::readChunk, ended).take(answer(request));
    }
  }

  private void readChunk(WatchRequest request, Consumer<Reply> done) {
    leader.readApplied(from -> dryRun(from, request), reply -> reply.accept(answer(request)), done);
  }

  private Reply answer(WatchRequest request) {
    if (!replica.range().contains(request.at())) {
      return ClientMessage.NotLeader.UNKNOWN;
    }
    return changesFor(request)
        .flatMap(each -> each.changesFor(request))
        .<Reply>map(changed -> changed)
        .orElse(ClientMessage.NotLeader.UNKNOWN);
  }

  /** A resting watch may have no index, or one so old that it would cause a scan or a reset. */
  private WatchRequest skipped(WatchRequest request) {
    long after = request.after();
    boolean isOld =
        after <= WatchRequest.LOG_START
            || after < Math.max(replica.marks().purgedIndex(), replica.applied() - OLD_ENTRIES);
    if (request.exact() || request.lagMillis() == 0 || after == 0 || !isOld) {
      return request;
    }
    Arc arc = request.within(replica.range());
    long lagNanos = Duration.ofMillis(request.lagMillis()).toNanos();
    return request.startingAfter(
        history.skip(arc, request.text(), after, lagNanos, replica.known()));
  }

  private void hold(Id sender, WatchRequest request, Consumer<Reply> done) {
    Held waiting = new Held(sender, request, replica.node.world.now() + HOLD.toNanos(), done);
    held.add(waiting);

    if (request.exact()) {
      keys.computeIfAbsent(request.text(), key -> new LinkedHashSet<>()).add(waiting);
    } else {
      prefixes.add(request.text(), waiting);
    }
    if (timer.equals(Timer.NONE)) {
      timer = replica.node.world.after(HOLD, this::onTimeout);
    }
  }

  /** Releases the requests for the changed records, or all requests if the range changed. */
  void applied(List<DecodedRow> touched) {
    if (!changes.isEmpty()) {
      changes.values().forEach(each -> touched.forEach(each::update));
    }
    if (held.isEmpty()) {
      range = replica.range();
    } else if (!replica.range().equals(range)) {
      range = replica.range();
      release(List.copyOf(held));
    } else {
      Set<Held> concerned = new LinkedHashSet<>();
      for (DecodedRow record : touched) {
        concerned.addAll(keys.getOrDefault(record.key(), Collections.emptySet()));
        prefixes.matching(record.key()).stream()
            .filter(
                each -> !StorageKeys.isReserved(record.key()) && each.request.matches(record.key()))
            .forEach(concerned::add);
      }
      release(List.copyOf(concerned));
    }
    quietUpTo = replica.known();
  }

  private void onTimeout() {
    timer = Timer.NONE;
    long now = replica.node.world.now();
    List<Held> due = new ArrayList<>();
    for (Held each : held) {
      if (each.until > now) {
        timer = replica.node.world.after(Duration.ofNanos(each.until - now), this::onTimeout);
        break;
      }
      due.add(each);
    }
    release(due);
  }

  /** Removes all requests before replying, as a reply may trigger the next request. */
  private void release(List<Held> some) {
    some.forEach(this::drop);
    some.forEach(each -> respond(each.sender, advanced(each.request), each.done));
  }

  /** Skips the changes of other keys. On a busy arc they leave the cache, which forces a scan. */
  private WatchRequest advanced(WatchRequest request) {
    return request.exact() ? request : request.startingAfter(Math.max(request.after(), quietUpTo));
  }

  private void drop(Held waiting) {
    held.remove(waiting);
    shareOf(waiting.request).release(waiting.sender, 0);
    prefixes.remove(waiting.request.text(), waiting);
    keys.computeIfPresent(
        waiting.request.text(),
        (key, others) -> others.remove(waiting) && others.isEmpty() ? null : others);
  }

  /** Redirects all requests after a step-down. */
  void end() {
    timer.cancel();
    List<Held> all = List.copyOf(held);
    all.forEach(this::drop);
    all.forEach(each -> each.done.accept(ClientMessage.NotLeader.UNKNOWN));
  }
}
