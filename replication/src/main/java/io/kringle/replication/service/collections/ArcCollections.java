package io.kringle.replication.service.collections;

import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.CommandId;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.arcs.leader.Proposals;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.stored.CollectionClock;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.RowRead;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.Stored.CollectionItem;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRejected;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRequest;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads and changes the replicated sorted maps (collections) of a key range, at its leader. */
public final class ArcCollections {
  private static final int MAX_CACHED_CLOCKS = 4_096;
  private static final int ENVELOPE_BYTES = 32;
  private static final Reply COMMITTED = new CollectionMessage.CollectionReply(Bytes.EMPTY);

  final CollectionHandlers handlers;
  final ItemReader itemReader;

  private final Replica replica;
  private final Leadership leadership;
  private final Proposals proposals;
  private final Overlay overlay;
  private final RequestSlots slots;
  final Suspensions suspensions;
  private final CollectionEraser eraser;

  /** The offsets of the collections' clocks from the arc's clock; 0 unless they were restored. */
  private final Map<Id, Long> offsets = new BoundedMap<>(MAX_CACHED_CLOCKS);

  ArcCollections(ArcLeader leader, CollectionHandlers handlers, ItemReader itemReader) {
    this.handlers = handlers;
    this.itemReader = itemReader;
    this.replica = leader.replica;
    this.leadership = leader.leadership;
    this.proposals = leader.proposals;
    this.overlay = leader.overlay;
    this.slots = new RequestSlots(replica.node.world);
    this.suspensions = new Suspensions(replica, this, slots);
    this.eraser = new CollectionEraser(replica, leadership, this);
  }

  /**
   * Passes a request to its handler. A request that this node cannot decode, or has not answered
   * when the term ends, is left to another leader.
   */
  void handle(Id sender, CollectionRequest ask, Optional<Message> request, Consumer<Reply> done) {
    Id collection = ask.collection();
    Optional<ItemCollections.Handler> handler = handlers.of(collection);
    if (handler.isEmpty() || request.isEmpty()) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    Optional<CollectionRejected> rejection = rejection(handler.get(), collection, request.get());
    if (rejection.isPresent()) {
      done.accept(rejection.get());
      return;
    }
    String token = replica.node.callers.ofClient.apply(sender).orElse(ask.token());
    slots
        .admit(sender, token, collection, ask.request().size(), done)
        .ifPresentOrElse(
            open -> pass(ask, token, request.get(), open),
            () -> done.accept(new ClientMessage.Busy()));
  }

  /** Returns the {@linkplain ItemCollections.Handler#preparation preparation} of a request. */
  Optional<Runnable> preparation(Id collection, Message request) {
    return handlers
        .of(collection)
        .filter(handler -> handler.requestTypes().contains(request.getClass()))
        .flatMap(handler -> handler.preparation(collection))
        .map(work -> () -> guard(collection, work));
  }

  /** Makes the dry run of a request; without one, that of {@link #onItemsFound}. */
  void dryRun(
      StorageReader reader, Id collection, Optional<Message> request, Optional<CommandId> id) {
    itemReader.dryRun(reader, () -> prefetch(collection, request, id));
  }

  private void prefetch(Id collection, Optional<Message> request, Optional<CommandId> id) {
    if (isClosed(collection)) {
      return;
    }
    time(collection);
    ItemPrefetcher items = key -> itemReader.get(collection, key);
    handlers
        .of(collection)
        .filter(handler ->
            request.isEmpty() || handler.requestTypes().contains(request.get().getClass()))
        .ifPresent(handler -> handler.prefetch(collection, request, id, items));
  }

  Optional<Message> decode(Bytes request) {
    try {
      return Optional.of(replica.node.codec.decode(request.array()));
    } catch (MalformedMessageException unreadable) {
      return Optional.empty();
    }
  }

  private Optional<CollectionRejected> rejection(
      ItemCollections.Handler handler, Id collection, Message request) {
    if (!handler.requestTypes().contains(request.getClass())) {
      String reason = "collection %s accepts no request of the type %s";
      return Optional.of(
          new CollectionRejected(
              Failure.Kind.INVALID,
              reason.formatted(collection, request.getClass().getSimpleName())));
    }
    return eraser.isDeleting(collection)
        ? Optional.of(
            new CollectionRejected(
                Failure.Kind.UNAVAILABLE,
                "collection " + collection + " is being deleted; retry later"))
        : suspensions.rejection(collection);
  }

  private void pass(
      CollectionRequest ask, String token, Message request, RequestSlots.Request open) {
    Id collection = ask.collection();
    Consumer<Message> answer =
        reply ->
            open.answer(reply instanceof CollectionRejected rejection ? rejection : encode(reply));
    ItemCollections.Sender sender = new ItemCollections.Sender(ask.id(), token);
    replica.node.callers.current = token;
    guard(
        collection,
        () -> handlers.requests(collection).onRequest(collection, request, sender, answer));
  }

  private Reply encode(Message reply) {
    Bytes encoded = Bytes.of(replica.node.codec.encode(reply));
    int max = ItemCollections.MAX_MESSAGE_BYTES;
    return encoded.size() > max
        ? new CollectionRejected(
            Failure.Kind.TOO_LARGE,
            "the response has " + encoded.size() + " bytes, more than " + max)
        : new CollectionMessage.CollectionReply(encoded);
  }

  /** Tells the handler that a collection has items, unless the collection is closed. */
  void onItemsFound(Id collection) {
    if (!isClosed(collection)) {
      handlers
          .of(collection)
          .ifPresent(handler -> guard(collection, () -> handler.onItemsFound(collection)));
    }
  }

  private void guard(Id collection, Runnable action) {
    handlers.guard(collection, action, fault -> suspend(collection, fault));
  }

  /** A handler may fail after it has read a corrupt item, which has ended the term. */
  void suspend(Id collection, RuntimeException fault) {
    if (replica.isLeader()) {
      suspensions.suspend(collection, fault);
    }
  }

  /** Whether a collection is suspended or being deleted, so that its handler must not use it. */
  boolean isClosed(Id collection) {
    return suspensions.isSuspended(collection) || eraser.isDeleting(collection);
  }

  /** Deletes a collection that has failed. The sender retries until the deletion is complete. */
  void delete(Id collection, Consumer<Reply> done) {
    if (eraser.isDeleting(collection)) {
      done.accept(new ClientMessage.Dropped());
    } else if (suspensions.hasFailed(collection)) {
      eraser.begin(collection);
      slots.answerAll(collection::equals, new ClientMessage.Dropped());
      handlers.leadershipChanged(collection);
      done.accept(new ClientMessage.Dropped());
    } else if (eraser.wasDeleted(collection)) {
      done.accept(new CollectionMessage.CollectionReply(Bytes.EMPTY));
    } else {
      String reason =
          "collection %s is not suspended, and only a suspended collection can be deleted this way;"
              + " 'kringle status' lists them";
      done.accept(new CollectionRejected(Failure.Kind.NOT_FOUND, reason.formatted(collection)));
    }
  }

  void onDeleted(Id collection) {
    suspensions.forget(collection);
    handlers.leadershipChanged(collection);
    onItemsFound(collection);
  }

  /** Returns the time of a collection, which continues across a backup and restore. */
  long time(Id collection) {
    Long offset = offsets.get(collection);
    if (offset == null) {
      offset = item(collection, CollectionClock.KEY).map(CollectionClock::offset).orElse(0L);
      if (!itemReader.isDryRun()) {
        offsets.put(collection, offset);
      }
    }
    return replica.clock.now() + offset;
  }

  /** Removes the clock of a restored collection once no item, stored or pending, depends on it. */
  void removeUnusedClock(Id collection) {
    if (items(collection, CollectionClock.KEY, 1).isEmpty()
        && replica.isLeader()
        && !hasPendingChange(collection)) {
      append(collection, List.of(), List.of(CollectionClock.KEY));
      offsets.put(collection, 0L);
    }
  }

  /**
   * Appends a change of the leader's own, unless the term has ended or the collection moves away.
   */
  void append(Id collection, List<ItemCollections.Item> puts, List<String> removed) {
    if (overlay.covers(collection)) {
      put(overlay, collection, new ItemCollections.Change(puts, removed));
    }
  }

  /** Adds a change to the next log entry, and returns an upper bound of its size. */
  public static int put(Overlay overlay, Id collection, ItemCollections.Change change) {
    int bytes = ENVELOPE_BYTES + (int) change.bytes();
    overlay.take(bytes);
    overlay.put(new Entry.RowGroup(collection, change.puts(), change.removed()));
    return bytes;
  }

  boolean hasPendingChange(Id collection) {
    return overlay.changes(collection);
  }

  /** Drops the unanswered requests, the suspensions and the cached clocks. */
  void end() {
    offsets.clear();
    suspensions.end();
    eraser.end();
    slots.answerAll(any -> true, new ClientMessage.Dropped());
  }

  /** Proposes a change, as {@link ItemCollections#change} specifies. */
  Optional<Failure> change(Id collection, ItemCollections.Change change, Consumer<Boolean> done) {
    if (!leadership.mayPropose() || !overlay.covers(collection)) {
      return refused(
          Failure.Kind.UNAVAILABLE,
          "the key's range is moving to another leader or merging with a neighbouring range;"
              + " retry later");
    }
    if (isClosed(collection)) {
      return refused(Failure.Kind.UNAVAILABLE, "collection " + collection + " is suspended");
    }
    if (change.puts().stream().anyMatch(item -> isReserved(item.key()))) {
      return refused(Failure.Kind.INVALID, "the key of an item is reserved");
    }
    if (change.bytes() > ItemCollections.MAX_CHANGE_BYTES) {
      return refused(
          Failure.Kind.TOO_LARGE,
          "the change to a replicated collection exceeds the maximum of "
              + ItemCollections.MAX_CHANGE_BYTES
              + " bytes");
    }
    // Without any space, even bookkeeping is rejected unless it removes something.
    boolean addsData =
        change.addsData()
            || (replica.node.spaceLevel() == SpaceLevel.FULL && change.removed().isEmpty());
    CollectionKind kind = CollectionKind.of(collection);
    Proposals.Demand demand = new Proposals.Demand(addsData, kind.isUrgent(), kind.isDisposable());
    Optional<Reply> refusal = proposals.refusal(demand, change.token(), 1);
    if (refusal.isPresent()) {
      if (refusal.get() instanceof ClientMessage.OutOfSpace outOfSpace) {
        return refused(Failure.Kind.NO_SPACE, outOfSpace.message());
      }
      return refusal.get() instanceof ClientMessage.Busy
          ? Optional.of(ItemCollections.BUSY)
          : refused(
              Failure.Kind.UNAVAILABLE,
              "a majority of the replicas is unreachable, so the change cannot be committed");
    }

    handlers.changeReplica(() -> {
      int bytes = put(overlay, collection, change);
      String payer = proposals.charge(demand, change.token(), 1, bytes);
      proposals.await(
          null, payer, bytes, () -> COMMITTED, reply -> done.accept(COMMITTED.equals(reply)));
    });
    return Optional.empty();
  }

  private static boolean isReserved(String key) {
    return key.equals(CollectionClock.KEY) || key.equals(CollectionEraser.MARKER);
  }

  private static Optional<Failure> refused(Failure.Kind kind, String reason) {
    return Optional.of(Failure.of(kind, reason));
  }

  /** Returns an item. If it is corrupt, returns empty, and this node steps down. */
  Optional<Bytes> item(Id collection, String key) {
    RowRead<CollectionItem> found =
        RowRead.of(replica.node.codec, CollectionItem.class, itemReader.get(collection, key));
    if (found.isDamaged()) {
      damaged(collection);
    }
    return found.value().map(CollectionItem::value);
  }

  /** Returns the items after a key. If one is corrupt, returns none, and this node steps down. */
  List<ItemCollections.Item> items(Id collection, String after, int maxBytes) {
    List<ItemCollections.Item> items = new ArrayList<>();
    for (ArcStorage.StoredRecord stored : itemReader.scan(collection, after, maxBytes)) {
      Optional<Stored> opened = RecordChecksum.open(replica.node.codec, stored.record());
      if (opened.isEmpty()) {
        damaged(collection);
        return new ArrayList<>();
      }
      Optional<String> key = StorageKeys.keyOnCollection(stored.key());
      if (key.isPresent() && opened.get() instanceof CollectionItem item) {
        items.add(new ItemCollections.Item(key.get(), item.value()));
      }
    }
    return items;
  }

  private void damaged(Id collection) {
    if (!itemReader.isDryRun()) {
      replica.damaged(collection);
    }
  }
}
