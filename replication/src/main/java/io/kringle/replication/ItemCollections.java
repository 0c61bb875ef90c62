package io.kringle.replication;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Replicated sorted maps, which features use through {@link
 * io.kringle.replication.service.ReplicatedService}. A collection holds small items in key order,
 * and is replicated by the arc of its id. One log entry changes several items atomically; a removed
 * item leaves no tombstone.
 *
 * <p>Only the leader changes a collection. Other nodes send a {@link #request} to the leader's
 * {@link RequestHandler}. A handler's in-memory state is valid for one {@link LeaderTerm}; a later
 * term starts from the items.
 *
 * <p>An exception in a handler <em>suspends</em> the one collection: its leader rejects its
 * requests for a while, and the handler sees the end of the term. The items stay as they are.
 *
 * <p>Call it within a step of the node. Each callback runs exactly once, in a later step.
 */
public interface ItemCollections {
  /** The maximum time for which a handler may hold back its reply to a long poll. */
  Duration LONG_POLL_TIMEOUT = Duration.ofSeconds(2);

  /** The maximum that a crash sets {@link #time} back while a handler has a deadline. */
  Duration MAX_CLOCK_LOSS = ReplicationConfig.MAX_CLOCK_LOSS;

  /** The maximum size of one change, including keys. */
  int MAX_CHANGE_BYTES = ReplicationConfig.MAX_RECORD_BYTES;

  /** The maximum size of an encoded request or reply. With its envelope, it can be routed. */
  int MAX_MESSAGE_BYTES = 975 * 1024;

  /** The rejection of a change while too many others are pending, or the disks are behind. */
  Failure BUSY =
      Failure.of(
          Failure.Kind.OVERLOADED,
          "too many changes are pending at the leader of the key range, or the disks of its"
              + " replicas are behind; retry later");

  /**
   * Sends a request to the handler at the collection's leader. The request may arrive several
   * times, and at successive leaders, so the handler must deduplicate it. A reply is delivered only
   * if no newer leader had taken over when it was made.
   *
   * @param done the reply; {@code UNAVAILABLE} if the request had and will have no effect, {@code
   *     OUTCOME_UNKNOWN} if it may have one
   */
  void request(
      Id collection, Message request, RequestOptions options, Consumer<Result<Message>> done);

  /**
   * Returns the collection's clock, in milliseconds since its arc was created; 0 if this node does
   * not lead it. The clock stops only while a majority is down, and between a backup and its
   * restore. A crash sets it back by at most {@link #MAX_CLOCK_LOSS} while the handler {@linkplain
   * Handler#hasDeadline has a deadline}.
   */
  long time(Id collection);

  /**
   * Returns the current term if this node leads the collection and has applied all commits, and the
   * collection is not suspended.
   */
  Optional<LeaderTerm> term(Id collection);

  /** Returns a committed item of a collection that this node leads. */
  Optional<Bytes> item(Id collection, String key);

  /**
   * Returns items of a collection that this node leads, in the UTF-8 order of their keys.
   *
   * @param after the exclusive lower bound of the keys
   * @param maxBytes limits the size of items and keys; the first item may exceed it
   */
  List<Item> items(Id collection, String after, int maxBytes);

  /**
   * Proposes an atomic change to a collection that this node leads. The changes of one term commit
   * in call order, and if one does not commit, no later one does. So a handler may build on changes
   * that are still in flight.
   *
   * @param done whether the change was committed; if not, the term has ended, and the next leader
   *     may still commit it. Not called if the change is rejected
   * @return the reason for a rejection, which changes nothing and does not end the term: {@code
   *     OVERLOADED}, {@code TOO_LARGE}, {@code NO_SPACE}, or {@code UNAVAILABLE} without a majority
   *     or during a leadership transfer
   */
  Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done);

  /** Returns the storage of this node. */
  LocalStorage storage();

  /** Returns the arcs of which this node stores a replica, or is receiving one. */
  List<LocalStorage.Placement> placements();

  /**
   * Runs code of a collection's handler, and suspends the collection if that code throws. The calls
   * of {@link RequestHandler#onRequest} and {@link Handler#onItemsFound} are guarded already. A
   * service guards all other uses of a handler's state.
   */
  void guard(Id collection, Runnable action);

  /** Returns the suspended collections of a kind that this node leads. Their items can be read. */
  List<Id> suspended(CollectionKind kind);

  /**
   * Registers the handler for the item collections of one kind that this node leads. The handler
   * never sees an item collection of another kind. A node leaves the item collections of an
   * unregistered kind as they are, and rejects requests for them.
   *
   * @throws IllegalStateException if the kind already has a handler
   */
  void register(CollectionKind kind, RequestHandler requests, Handler handler);

  /**
   * How a request is sent.
   *
   * @param id lets the handler recognize the copies of a command
   * @param isLongPoll whether the handler may hold back its reply for up to {@link
   *     #LONG_POLL_TIMEOUT}. Any other request is retried after a second
   */
  record RequestOptions(Duration timeout, Optional<CommandId> id, boolean isLongPoll) {

    /** Returns the options of a request that has no id and is answered soon. */
    public static RequestOptions within(Duration timeout) {
      return new RequestOptions(timeout, Optional.empty(), false);
    }

    /** Returns the options of a command. */
    public static RequestOptions command(CommandId id, Duration timeout) {
      return new RequestOptions(timeout, Optional.of(id), false);
    }
  }

  /** The id with which a request was sent, and the label of the token that is charged for it. */
  record Sender(Optional<CommandId> id, String token) {}

  /** Answers the requests for the item collections of one kind that this node leads. */
  @FunctionalInterface
  interface RequestHandler {

    /**
     * Handles a request. If the term ends before the reply, the sender retries at the next leader.
     *
     * @param answer must be called once, in this step or a later one: with a reply, or a {@code
     *     CollectionRejected}
     */
    void onRequest(Id collection, Message request, Sender sender, Consumer<Message> answer);
  }

  /** Manages the in-memory state of the item collections of one kind that this node leads. */
  interface Handler {
    /** Returns the types of the requests that are answered. All others are rejected. */
    List<Class<? extends Message>> requestTypes();

    /**
     * Returns all collections of the kind in ascending order, if they are a fixed set. Reading an
     * empty one then costs nothing.
     */
    default List<Id> shards() {
      return List.of();
    }

    /**
     * Names a collection that has just been suspended, as its users know it: {@code queue 'mail'}.
     * Any of its items may be unreadable.
     */
    String describe(Id collection);

    /**
     * Reads or names the items that a request, or without one {@link #onItemsFound}, will read, so
     * that they are loaded from disk first. It is a {@linkplain ItemLoader#isLoaded dry run}.
     */
    default void prefetch(
        Id collection, Optional<Message> request, Optional<CommandId> id, ItemPrefetcher items) {}

    /**
     * Returns the work that must precede an exact {@link #prefetch}, such as building a state. It
     * runs after a dry run of its own, and may be left out.
     */
    default Optional<Runnable> preparation(Id collection) {
      return Optional.empty();
    }

    /** Called when this node has gained or lost the leadership of some collections. */
    void onLeadershipChanged();

    /** Called periodically for each non-empty collection that this node leads. */
    void onItemsFound(Id collection);

    /**
     * Whether an item collection in this range is waiting for its {@link ItemCollections#time}.
     * While that is so, the arc persists its clock every few seconds. Called every few seconds for
     * each quiet arc that is led here.
     */
    boolean hasDeadline(Arc range);

    /**
     * Returns the value with which an item of a backup is restored; empty to leave the item out.
     * Override it for items that refer to the nodes of the original ring. Times need no change, as
     * the collection's {@link ItemCollections#time} continues. If the method throws, the item is
     * restored as it is.
     */
    default Optional<Bytes> restoredValue(Item item) {
      return Optional.of(item.value());
    }

    /**
     * Makes the items of a collection fit together, when an operator recovers its arc from an
     * incomplete replica. If the method throws, they stay as they are.
     */
    default void mend(IncompleteItems items) {}

    /**
     * Returns the few items that remain when an operator deletes a suspended collection, such as a
     * counter that must never repeat a number. Any of the present items may be unreadable. If the
     * deletion is interrupted, the next leader calls this method again.
     */
    default List<Item> remainder(Id collection, LeaderTerm term) {
      return List.of();
    }
  }

  /** An item, whose key has 1 to 1 024 bytes of UTF-8. */
  record Item(String key, Bytes value) {}

  /**
   * An atomic change of a collection.
   *
   * @param puts items to insert or replace
   * @param removed keys to remove, if present
   * @param addsData whether the change brings new data, such as a task, and so is rejected when
   *     space is low. A change that only advances existing data must not be: it is how space is
   *     freed
   * @param token the label of the token whose share of the space the new data takes
   */
  record Change(List<Item> puts, List<String> removed, boolean addsData, String token) {
    public Change {
      puts = List.copyOf(puts);
      removed = List.copyOf(removed);
    }

    /** Creates a change that only advances existing data. */
    public Change(List<Item> puts, List<String> removed) {
      this(puts, removed, false, FairShare.ANONYMOUS);
    }

    /** Returns the size of the items and keys, counting three bytes per character. */
    public long bytes() {
      long bytes = 0;
      for (Item item : puts) {
        bytes += 3L * item.key().length() + item.value().size();
      }
      for (String key : removed) {
        bytes += 3L * key.length();
      }
      return bytes;
    }
  }
}
