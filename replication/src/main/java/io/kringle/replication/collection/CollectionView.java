package io.kringle.replication.collection;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The items of an item collection as they will be when all changes under way are decided: by this
 * its leader decides, see {@link ItemCollections#change}.
 */
public final class CollectionView {
  private static final int PAGE_BYTES = 128 * 1024;

  /** A first page has room for as many items of this size as are wanted. */
  private static final int DEFAULT_BYTES = 256;

  private final CollectionContext node;
  private final Id collection;

  /** What items will be, by changes under way; empty: gone. */
  private final NavigableMap<String, Proposed> inFlight = new TreeMap<>();

  /** How many changes were proposed, and how many of these are decided. */
  private long changes;

  private long decided;

  /** What waits for changes under way. */
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  private record Waiting(long change, Runnable then) {}

  private record Proposed(Optional<Message> item, long change) {}

  /** An item and its key. */
  public record Found<T>(String key, T item) {}

  /** The collection as its items say. */
  public CollectionView(CollectionContext node, Id collection) {
    this.node = node;
    this.collection = collection;
  }

  /** Nothing is to change yet. */
  public WriteBatch draft() {
    return new WriteBatch(node.codec());
  }

  /** What is to become of some items. */
  public static final class WriteBatch {
    /**
     * With more than this, a change ends. Whatever one task may add fits besides: its body, that of
     * the next one of its lane, and its result.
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

    /** An item is there from then on. */
    public void put(String key, Message item) {
      set(key, new Drafted(Optional.of(item), Bytes.of(codec.encode(item))));
    }

    /**
     * Marks the change as one that is rejected when space is low: see {@link
     * ItemCollections.Change}.
     */
    public void markAddsData() {
      addsData = true;
    }

    /** An item is not. */
    public void remove(String key) {
      set(key, Drafted.GONE);
    }

    private void set(String key, Drafted drafted) {
      Drafted before = items.put(key, drafted);
      long known = before == null ? -3L * key.length() : before.value().size();
      bytes += drafted.value().size() - known;
    }

    /** Whether another task is to be changed together with these, rather than after them. */
    public boolean hasRoom() {
      return bytes <= ENOUGH_BYTES;
    }

    /** Whether nothing is to change. */
    public boolean isEmpty() {
      return items.isEmpty();
    }

    /** Whether an item is to go. */
    public boolean removes(String key) {
      return items.containsKey(key) && items.get(key).item().isEmpty();
    }
  }

  /** An item of this type; empty if there is none. */
  public <T extends Message> Optional<T> find(Class<T> type, String key) {
    Proposed proposed = inFlight.get(key);
    Optional<Message> item =
        proposed != null
            ? proposed.item()
            : node.collections().item(collection, key).flatMap(this::read);
    return item.filter(type::isInstance).map(type::cast);
  }

  /** The same as it will be once this draft is decided too. */
  public <T extends Message> Optional<T> find(Class<T> type, String key, WriteBatch draft) {
    WriteBatch.Drafted drafted = draft.items.get(key);
    return drafted == null
        ? find(type, key)
        : drafted.item().filter(type::isInstance).map(type::cast);
  }

  /** Empty where it is of a newer build: then it is left alone. */
  private Optional<Message> read(Bytes item) {
    try {
      return Optional.of(node.codec().decode(item.array()));
    } catch (MalformedMessageException unknown) {
      return Optional.empty();
    }
  }

  /**
   * Items of one type, in the order of their keys.
   *
   * @param prefix that their keys have
   * @param from the first that may be among them
   * @param max so many at the most
   */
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
          here.put(item.key(), read(item.value()));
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

  /** A key behind which {@code key} is the next one, as keys are here. */
  private static String before(String key) {
    int last = key.length() - 1;
    return key.substring(0, last) + (char) (key.charAt(last) - 1) + '\uffff';
  }

  /**
   * Changes items.
   *
   * @return why it was refused; empty if it was not, and this view has the change already
   */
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

  /** Whether no change is under way. */
  public boolean isSettled() {
    return decided == changes;
  }

  /**
   * Runs something once all changes so far are decided: whatever a node is told by this view has to
   * wait for that. Never, if one of them is not: the term is over then, and the next leader knows
   * nothing of it.
   */
  public void whenDecided(Runnable then) {
    if (decided == changes) {
      then.run();
    } else {
      waiting.add(new Waiting(changes, then));
    }
  }
}
