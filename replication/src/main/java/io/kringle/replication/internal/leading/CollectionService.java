package io.kringle.replication.internal.leading;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.internal.machine.WriteBuffer;
import io.kringle.replication.messages.BackupRows;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.CollectionMessage;
import io.kringle.replication.messages.Entry;
import io.kringle.replication.messages.OpId;
import io.kringle.replication.messages.RecordChecksum;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.StorageKeys;
import io.kringle.replication.messages.Stored;
import io.kringle.ring.Arc;
import io.kringle.ring.BoundedMap;
import io.kringle.ring.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Serves reads, requests and changes of replicated collections at the Raft leader. */
final class CollectionService {
  /** The maximum number of unanswered requests; more are rejected. */
  private static final int MAX_OPEN = 65_536;

  private static final int MAX_CACHED_CLOCKS = 4_096;

  private final Replica replica;
  private final Proposals proposals;

  /** The unanswered requests, by number. */
  private final Map<Long, Consumer<ClientMessage.Reply>> open = new LinkedHashMap<>();

  /** The offsets of the collections' clocks from the arc's clock; 0 unless they were restored. */
  private final Map<Id, Long> offsets = new BoundedMap<>(MAX_CACHED_CLOCKS);

  private long requests;

  CollectionService(Replica replica, Proposals proposals) {
    this.replica = replica;
    this.proposals = proposals;
  }

  /**
   * Passes a request to its handler. A request that this node cannot decode, or has not answered
   * when the term ends, is left to another leader.
   */
  void handle(CollectionMessage.CollectionRequest ask, Consumer<ClientMessage.Reply> done) {
    if (open.size() >= MAX_OPEN) {
      done.accept(new ClientMessage.Busy());
      return;
    }
    Optional<ItemCollections.Handler> handler =
        replica.node.collectionHandlers.of(ask.collection());
    if (handler.isEmpty()) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    Codec codec = replica.node.codec;
    Message request;
    try {
      request = codec.decode(ask.request().array());
    } catch (MalformedMessageException unreadable) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    long number = requests++;
    open.put(number, done);
    handler
        .get()
        .onRequest(
            ask.collection(),
            request,
            answer -> {
              if (open.remove(number) != null) {
                done.accept(new CollectionMessage.CollectionReply(Bytes.of(codec.encode(answer))));
              }
            });
  }

  /** Returns the time of a collection, which continues across a backup and restore. */
  long time(Id collection) {
    Long offset = offsets.get(collection);
    if (offset == null) {
      offset = item(collection, BackupRows.CLOCK_KEY).map(BackupRows::offset).orElse(0L);
      offsets.put(collection, offset);
    }
    return replica.clock.now() + offset;
  }

  /** Removes the clock of a restored collection once no item, stored or pending, depends on it. */
  void removeUnusedClock(Id collection) {
    if (items(collection, BackupRows.CLOCK_KEY, 1).isEmpty()
        && replica.isLeader()
        && !hasPendingChange(collection)) {
      List<String> clock = List.of(BackupRows.CLOCK_KEY);
      replica.append(
          new Entry.ChangeCollection(
              replica.term(), collection, List.of(), clock, replica.clock.now(), false));
      offsets.put(collection, 0L);
    }
  }

  private boolean hasPendingChange(Id collection) {
    return LongStream.rangeClosed(replica.applied() + 1, replica.log.last())
        .mapToObj(replica.log::entry)
        .anyMatch(
            entry ->
                entry instanceof Entry.ChangeCollection change
                    && change.collection().equals(collection));
  }

  /** Drops the unanswered requests and the cached clocks. */
  void end() {
    offsets.clear();
    List<Consumer<ClientMessage.Reply>> unanswered = List.copyOf(open.values());
    open.clear();
    unanswered.forEach(done -> done.accept(new ClientMessage.Dropped()));
  }

  /** Proposes a change, as {@link ItemCollections#change} specifies. */
  Optional<Failure> change(
      OpId op, Id collection, ItemCollections.Change change, Consumer<Boolean> done) {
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
    Entry entry =
        new Entry.ChangeCollection(
            replica.term(),
            collection,
            change.puts(),
            change.removed(),
            replica.clock.now(),
            addsData);
    Optional<ClientMessage.Reply> refusal = proposals.refusal(entry);
    if (refusal.isPresent()) {
      return refusal.get() instanceof ClientMessage.Busy
          ? refused(
              Failure.Kind.OVERLOADED,
              "too many changes are pending at the leader of the key range; retry later")
          : refused(
              Failure.Kind.UNAVAILABLE,
              refusal.get() instanceof ClientMessage.OutOfSpace outOfSpace
                  ? outOfSpace.message()
                  : "a majority of the replicas is unreachable, so the change cannot be committed");
    }
    proposals.propose(op, entry, reply -> done.accept(reply instanceof RecordMessage.WriteReply));
    return Optional.empty();
  }

  private static Optional<Failure> refused(Failure.Kind kind, String reason) {
    return Optional.of(Failure.of(kind, reason));
  }

  /** Returns an item. If it is corrupt, returns empty, and this node steps down. */
  Optional<Bytes> item(Id collection, String key) {
    WriteBuffer.Found<Stored.CollectionItem> found =
        new WriteBuffer(replica.node.storage, replica.node.codec)
            .stored(
                Stored.CollectionItem.class,
                collection,
                StorageKeys.ofCollectionItem(collection, key));
    if (found.isDamaged()) {
      replica.damaged(collection);
    }
    return found.value().map(Stored.CollectionItem::value);
  }

  /** Returns the items after a key. If one is corrupt, returns none, and this node steps down. */
  List<ItemCollections.Item> items(Id collection, String after, int maxBytes) {
    ArcStorage.RecordKey position =
        new ArcStorage.RecordKey(collection, StorageKeys.ofCollectionItem(collection, after));
    List<ItemCollections.Item> items = new ArrayList<>();
    for (ArcStorage.StoredRecord stored :
        replica.node.storage.scan(
            new Arc(collection, collection.next()), Optional.of(position), maxBytes)) {
      Optional<Stored> opened = RecordChecksum.open(replica.node.codec, stored.record());
      if (opened.isEmpty()) {
        replica.damaged(collection);
        return List.of();
      }
      Optional<String> key = StorageKeys.keyOnCollection(stored.key());
      if (key.isPresent() && opened.get() instanceof Stored.CollectionItem item) {
        items.add(new ItemCollections.Item(key.get(), item.value()));
      }
    }
    return items;
  }
}
