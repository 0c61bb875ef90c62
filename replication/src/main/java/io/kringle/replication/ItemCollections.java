package io.kringle.replication;

import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Item collections: small items in the order of their keys, each collection at an id of its own,
 * and replicated by the arc of that id. All items of an item collection that are changed together
 * are changed by one entry of the log; one that is removed leaves nothing behind.
 *
 * <p>Only the leader changes an item collection. Other nodes {@link #request} it, and a {@link
 * Handler} there decides what that comes to. What a handler remembers besides the items is good for
 * one {@link LeaderTerm}: a later one begins with what the items say.
 *
 * <p>Called within steps of the node; callbacks come in a later step, exactly once.
 */
public interface ItemCollections {
  /** For so long a handler may hold the answer to a question that {@link #longPoll} has asked. */
  Duration LONG_POLL_TIMEOUT = Duration.ofSeconds(2);

  /** The most that a crash sets {@link #time} back while a handler has a deadline. */
  Duration MAX_CLOCK_LOSS = Duration.ofSeconds(5);

  /** What can be changed together, items and their keys. */
  int MAX_CHANGE_BYTES = ReplicationConfig.MAX_RECORD_BYTES;

  /**
   * Asks the handler of an item collection, at its leader. A question may come there several times,
   * and to several leaders, one after the other: the handler has to recognise it. What it says
   * reaches the asking node only if no newer leader had taken over by then.
   *
   * @param done the handler's answer; {@code UNAVAILABLE} if the question certainly had and will
   *     have no effect, {@code OUTCOME_UNKNOWN} if it may have
   */
  void request(Id collection, Message request, Duration timeout, Consumer<Result<Message>> done);

  /**
   * The same, for a question that the handler may hold until there is an answer, up to {@link
   * #LONG_POLL_TIMEOUT}. Any other counts as lost after a second, and is asked again.
   */
  void longPoll(Id collection, Message request, Duration timeout, Consumer<Result<Message>> done);

  /**
   * The time of an item collection that this node leads, in milliseconds since its arc was made. It
   * stands still only while a majority is down, and is never set. A crash sets it back by at most
   * {@link #MAX_CLOCK_LOSS} while the handler {@linkplain Handler#hasDeadline has a deadline}. 0 if
   * this node does not lead the collection.
   */
  long time(Id collection);

  /**
   * The term in which this node leads an item collection, with everything applied that was ever
   * decided.
   */
  Optional<LeaderTerm> term(Id collection);

  /**
   * An item as it is decided, of an item collection that this node leads; empty if there is none.
   */
  Optional<Bytes> item(Id collection, String key);

  /**
   * Items of an item collection that this node leads, in the order of their keys as UTF-8.
   *
   * @param after the items behind this key
   * @param maxBytes of items and keys; but one item is given at least if there is one
   */
  List<Item> items(Id collection, String after, int maxBytes);

  /**
   * Changes items of an item collection that this node leads, all or none of them. The changes of
   * one term are decided in the order of the calls, and if one of them is not, neither is any after
   * it: so a handler may decide by what it has changed before, although that is still under way.
   *
   * @param done whether it was decided; if not, the term is over, and the next leader may yet find
   *     it decided. Not called if the change is refused
   * @return why it is refused: nothing was or will be changed by it, and the term goes on; {@code
   *     OVERLOADED}, {@code TOO_LARGE}, or {@code UNAVAILABLE} as long as there is no majority, no
   *     room, or another leader about to take over
   */
  Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done);

  /**
   * Registers the handler for the item collections of one kind that this node leads. The handler
   * never sees an item collection of another kind. A node leaves the item collections of an
   * unregistered kind as they are, and rejects requests for them.
   *
   * @throws IllegalStateException if the kind already has a handler
   */
  void register(Kind kind, Handler handler);

  /**
   * A namespace of item collections, such as task queues or remembered replies. The kind is the
   * last byte of an item collection's id, so item collections of different kinds never share an id,
   * whatever their names. The id is part of every request, log entry and stored item, so all of
   * these identify their kind.
   *
   * @param number 0 to 255; persisted, so a kind keeps its number for good
   */
  record Kind(int number) {
    private static final int MASK = 0xff;

    /** Checks the range. */
    public Kind {
      if (number < 0 || number > MASK) {
        throw new IllegalArgumentException("a kind of collection must be 0 to 255, not " + number);
      }
    }

    /** Returns the kind of an item collection. */
    public static Kind of(Id collection) {
      return new Kind(collection.low() & MASK);
    }

    /**
     * Returns the id of the collection of this kind with the given name. It differs from {@link
     * Id#ofKey} of the name in the last byte only, so in practice both have the same owner.
     */
    public Id collection(String name) {
      Id hash = Id.ofKey(name);
      return Id.fromWords(hash.high(), hash.middle(), (hash.low() & ~MASK) | number);
    }
  }

  /** Answers for the item collections of one kind that this node leads. */
  interface Handler {
    /**
     * A node asks about an item collection that is led here. If the term ends before the answer,
     * the node asks the next leader.
     *
     * @param answer to be called once, in this step or a later one
     */
    void onRequest(Id collection, Message request, Consumer<Message> answer);

    /** Some item collections are led by this node from now on, or no more. */
    void onLeadershipChanged();

    /** There are items on this collection, which is led here. Told now and again. */
    void onItemsFound(Id collection);

    /**
     * Whether an item collection in this range is waiting for its {@link ItemCollections#time}.
     * While that is so, the arc persists its clock every few seconds. Called every few seconds for
     * each quiet arc that is led here.
     */
    boolean hasDeadline(Arc range);
  }

  /**
   * The time in which one node leads an item collection.
   *
   * @param arc the number of its arc
   * @param term of that arc
   */
  record LeaderTerm(long arc, long term) {}

  /**
   * An item.
   *
   * @param key 1 to 1 024 bytes of UTF-8
   */
  record Item(String key, Bytes value) {}

  /**
   * What becomes of some items.
   *
   * @param puts items that are there from then on, instead of those with the same keys
   * @param removed the keys of items that are not, whether they were there or not
   * @param addsData whether the change brings new data, such as a task, and so is rejected when
   *     space is low. A change that only advances existing data must not be: it is how space is
   *     freed
   */
  record Change(List<Item> puts, List<String> removed, boolean addsData) {
    /** Copies the lists. */
    public Change {
      puts = List.copyOf(puts);
      removed = List.copyOf(removed);
    }

    /** Creates a change that only advances existing data. */
    public Change(List<Item> puts, List<String> removed) {
      this(puts, removed, false);
    }

    /** How large it is: its items and keys, a character counted as three bytes. */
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
