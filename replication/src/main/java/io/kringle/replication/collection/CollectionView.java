package io.kringle.replication.collection;

import io.kringle.Names;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads an item collection at its leader, including the changes that are proposed but not yet
 * committed. See {@link ItemCollections#change}.
 */
public final class CollectionView {
  private static final int PAGE_BYTES = 128 * 1024;

  /** The assumed size of an item, which determines the size of the first page. */
  private static final int DEFAULT_BYTES = 256;

  private final CollectionContext node;
  private final Id collection;

  /** The uncommitted state of items; an empty item is a removal. */
  private final NavigableMap<String, Proposed> inFlight = new TreeMap<>();

  /** The number of proposed changes, and of committed ones. */
  private long changes;

  private long decided;

  private final Deque<Waiting> waiting = new ArrayDeque<>();

  private record Waiting(long change, Runnable then) {}

  private record Proposed(Optional<Message> item, long change) {}

  /** An item and its key. */
  public record Found<T>(String key, T item) {}

  /** Creates a view without uncommitted changes. */
  public CollectionView(CollectionContext node, Id collection) {
    this.node = node;
    this.collection = collection;
  }

  /** Returns an empty batch. */
  public WriteBatch draft() {
    return new WriteBatch(node.codec());
  }

  /** An atomic batch of puts and removals. */
  public static final class WriteBatch {
    /**
     * A batch is full above this size. One more task still fits: its body, the body of the next
     * task of its lane, and its result.
     */
    private static final int ENOUGH_BYTES = 240 * 1024;

    private final Codec codec;
    private final Map<String, Drafted> items = new TreeMap<>();
    private long bytes;
    private boolean addsData;

    private record Drafted(Optional<Message> item, Bytes value) {
      static final Drafted GONE = new Drafted(Optional.empty(), Bytes.EMPTY);
    }

    private WriteBatch(Codec codec) {
      this.codec = codec;
    }

    /** Inserts or replaces an item. */
    public void put(String key, Message item) {
      set(key, new Drafted(Optional.of(item), Bytes.of(codec.encode(item))));
    }

    /** Marks the batch as new data, which is rejected when space is low. */
    public void markAddsData() {
      addsData = true;
    }

    /** Removes an item. */
    public void remove(String key) {
      set(key, Drafted.GONE);
    }

    private void set(String key, Drafted drafted) {
      Drafted before = items.put(key, drafted);
      long known = before == null ? -3L * key.length() : before.value().size();
      bytes += drafted.value().size() - known;
    }

    /** Whether the batch can take the changes of another task. */
    public boolean hasCapacity() {
      return bytes <= ENOUGH_BYTES;
    }

    /** Whether the batch has no changes. */
    public boolean isEmpty() {
      return items.isEmpty();
    }

    /** Whether the batch removes an item. */
    public boolean removes(String key) {
      return items.containsKey(key) && items.get(key).item().isEmpty();
    }
  }

  /**
   * Returns the item of a key.
   *
   * @throws IllegalStateException if the item is unreadable or has another type. To take it for
   *     absent could overwrite it
   */
  public <T extends Message> Optional<T> find(Class<T> type, String key) {
    Proposed proposed = inFlight.get(key);
    Optional<Message> item =
        proposed != null
            ? proposed.item()
            : node.collections()
                .item(collection, key)
                .map(value -> decode(node.codec(), key, value));
    return item.map(found -> cast(type, key, found));
  }

  /** Returns the item as it will be after this batch. */
  public <T extends Message> Optional<T> find(Class<T> type, String key, WriteBatch draft) {
    WriteBatch.Drafted drafted = draft.items.get(key);
    return drafted == null
        ? find(type, key)
        : drafted.item().filter(type::isInstance).map(type::cast);
  }

  /**
   * Decodes an item that a scan has found; empty if its type is from a newer release.
   *
   * @throws IllegalStateException if the item is unreadable or has another known type
   */
  public static <T extends Message> Optional<T> read(
      Codec codec, Class<T> type, ItemCollections.Item item) {
    return Optional.of(decode(codec, item.key(), item.value()))
        .filter(found -> !(found instanceof UnknownMessage))
        .map(found -> cast(type, item.key(), found));
  }

  /** Decodes an item of a suspended collection; empty if it is unreadable or has another type. */
  public static <T extends Message> Optional<T> salvage(Codec codec, Class<T> type, Bytes value) {
    try {
      return Optional.of(codec.decode(value.array())).filter(type::isInstance).map(type::cast);
    } catch (MalformedMessageException unreadable) {
      return Optional.empty();
    }
  }

  private static Message decode(Codec codec, String key, Bytes value) {
    try {
      return codec.decode(value.array());
    } catch (MalformedMessageException malformed) {
      throw new IllegalStateException(unreadable(key, malformed.getMessage()), malformed);
    }
  }

  private static <T> T cast(Class<T> type, String key, Message item) {
    if (!type.isInstance(item)) {
      throw new IllegalStateException(unreadable(key, "it is no " + type.getSimpleName()));
    }
    return type.cast(item);
  }

  private static String unreadable(String key, @Nullable String reason) {
    return "the stored item " + Names.abbreviate(key) + " cannot be read: " + reason;
  }

  /** Returns at most {@code max} items of a type and prefix, in key order, from {@code from} on. */
  public <T extends Message> List<Found<T>> from(
      Class<T> type, String prefix, String from, int max) {
    List<Found<T>> found = new ArrayList<>();
    String after = before(from);
    boolean isMore = true;
    // A page reads past the prefix, and perhaps across many deleted rows, which is slow. So a read
    // of all items first checks whether there is any.
    int pageBytes =
        max == Integer.MAX_VALUE ? 1 : (int) Math.min(PAGE_BYTES, (long) max * DEFAULT_BYTES);
    while (isMore && found.size() < max) {
      List<ItemCollections.Item> page = node.collections().items(collection, after, pageBytes);
      String last = page.isEmpty() ? prefix + '\uffff' : page.get(page.size() - 1).key();
      TreeMap<String, Optional<Message>> here = new TreeMap<>();
      page.forEach(item -> here.put(item.key(), Optional.empty()));
      for (ItemCollections.Item item : page) {
        if (item.key().startsWith(prefix) && !inFlight.containsKey(item.key())) {
          here.put(item.key(), read(node.codec(), type, item).map(Message.class::cast));
        }
      }
      inFlight
          .subMap(after, false, last, true)
          .forEach((key, proposed) -> here.put(key, proposed.item()));
      here.forEach(
          (key, item) -> {
            if (key.startsWith(prefix) && item.filter(type::isInstance).isPresent()) {
              found.add(new Found<>(key, type.cast(item.get())));
            }
          });
      pageBytes = PAGE_BYTES;
      isMore = !page.isEmpty() && last.startsWith(prefix);
      after = last;
    }
    return found.size() > max ? found.subList(0, max) : found;
  }

  /** Returns a key that directly precedes {@code key}, among the keys in use. */
  private static String before(String key) {
    int last = key.length() - 1;
    return key.substring(0, last) + (char) (key.charAt(last) - 1) + '\uffff';
  }

  /** Proposes a batch, which this view then reflects. Returns the failure if it is rejected. */
  public Optional<Failure> change(WriteBatch draft) {
    List<ItemCollections.Item> puts = new ArrayList<>();
    List<String> removed = new ArrayList<>();
    draft.items.forEach(
        (key, drafted) -> {
          if (drafted.item().isPresent()) {
            puts.add(new ItemCollections.Item(key, drafted.value()));
          } else {
            removed.add(key);
          }
        });
    long change = changes + 1;
    Optional<Failure> refusal =
        node.collections()
            .change(
                collection,
                new ItemCollections.Change(puts, removed, draft.addsData),
                isDecided -> {
                  if (isDecided) {
                    draft.items.keySet().forEach(key -> settled(key, change));
                    decided(change);
                  }
                });
    if (refusal.isEmpty()) {
      changes = change;
      draft.items.forEach(
          (key, drafted) -> inFlight.put(key, new Proposed(drafted.item(), change)));
    }
    return refusal;
  }

  private void settled(String key, long change) {
    Proposed proposed = inFlight.get(key);
    if (proposed != null && proposed.change() == change) {
      inFlight.remove(key);
    }
  }

  private void decided(long change) {
    decided = change;
    while (!waiting.isEmpty() && waiting.peekFirst().change() <= decided) {
      waiting.removeFirst().then().run();
    }
  }

  /** Whether all proposed changes are committed. */
  public boolean isSettled() {
    return decided == changes;
  }

  /**
   * Runs an action once all changes so far are committed; any reply based on this view must wait
   * for that. If a change fails, the term has ended, and the action never runs.
   */
  public void whenDecided(Runnable then) {
    if (decided == changes) {
      then.run();
    } else {
      waiting.add(new Waiting(changes, then));
    }
  }
}
