package io.kringle.replication.service;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemCollections.Change;
import io.kringle.replication.KeyScan;
import io.kringle.replication.LeaderMemory.Account;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads a replicated service's stored items at the leader, including the changes that are proposed
 * but not yet committed. See {@link ItemCollections#change}.
 */
public final class CollectionView {
  private static final int PAGE_BYTES = 128 * 1024;

  /** The assumed size of an item, which determines the size of the first page. */
  private static final int DEFAULT_BYTES = 256;

  /** The assumed heap of the objects around an item. */
  private static final int OBJECT_BYTES = 256;

  private final Codec codec;
  private final ItemCollections collections;
  private final Consumer<Runnable> guard;
  private final Id collection;
  private final TokenCharges tokens;

  /** The uncommitted state of items; an empty item is a removal. */
  private final NavigableMap<String, Proposed> inFlight = new TreeMap<>(KeyScan.ORDER);

  /** The number of proposed changes, and of committed ones. */
  private long changes;

  private long committed;

  private final Deque<Waiting> waiting = new ArrayDeque<>();

  /** The size of the uncommitted changes. */
  private long pendingBytes;

  private Optional<Account> account = Optional.empty();
  private boolean admitsAll;

  /** The latest failure that {@link #change} has returned for a lack of space. */
  private Optional<Failure> outOfSpace = Optional.empty();

  /** Proposes a batch with the receipt for its response; present while a command runs. */
  private Optional<BiFunction<WriteBatch, Message, Optional<Failure>>> recorder = Optional.empty();

  private record Waiting(long change, Runnable then) {}

  private record Proposed(Optional<Message> item, long change) {}

  /** An item and its key. */
  public record Found<T>(String key, T item) {}

  CollectionView(
      Codec codec,
      ItemCollections collections,
      Id collection,
      TokenCharges tokens,
      Consumer<Runnable> guard) {
    this.tokens = tokens;
    this.codec = codec;
    this.collections = collections;
    this.collection = collection;
    this.guard = guard;
  }

  /** Counts the changes in an account; with {@code admitsAll}, no batch counts as new data. */
  void chargeTo(Account budget, boolean admitsAll) {
    this.account = Optional.of(budget);
    this.admitsAll = admitsAll;
  }

  /** Returns why the collection's state must not grow now; empty if it may. */
  public Optional<Failure> memoryRefusal() {
    return admitsAll ? Optional.empty() : account.flatMap(own -> own.refusal(tokens.caller()));
  }

  /** Estimates the heap of an item that is kept in memory. */
  public long bytesOf(Message item) {
    return OBJECT_BYTES + 3L * codec.encode(item).length;
  }

  /** Estimates the heap of the uncommitted changes, and of the actions that wait for them. */
  long heapBytes() {
    return 2 * pendingBytes + (long) OBJECT_BYTES * (inFlight.size() + waiting.size());
  }

  /** Returns an empty batch. */
  public WriteBatch batch() {
    return new WriteBatch(codec);
  }

  /** An atomic batch of puts and removals. */
  public static final class WriteBatch {
    /**
     * A batch is full above this size. One more task still fits: its body, the body of the next
     * task of its lane, and its result.
     */
    private static final int ENOUGH_BYTES = 240 * 1024;

    private final Codec codec;
    private final Map<String, Staged> items = new TreeMap<>();
    private long bytes;
    private boolean addsData;
    private boolean needsMemory;
    private Optional<Message> response = Optional.empty();

    private record Staged(Optional<Message> item, Bytes value) {
      static final Staged GONE = new Staged(Optional.empty(), Bytes.EMPTY);
    }

    private WriteBatch(Codec codec) {
      this.codec = codec;
    }

    /** Inserts or replaces an item. */
    public void put(String key, Message item) {
      set(key, new Staged(Optional.of(item), Bytes.of(codec.encode(item))));
    }

    /** Marks the batch as new data, which is rejected when space or leader memory is low. */
    public void markAddsData() {
      addsData = true;
      needsMemory = true;
    }

    /** Marks the batch as new data whose memory is already accounted for, but not its space. */
    public void markAddsStoredData() {
      addsData = true;
    }

    /**
     * Names the response that the running {@linkplain ServiceBuilder#command command} returns if
     * this batch is accepted, so that both are stored together. Has no effect outside a command.
     */
    public void respondWith(Message response) {
      this.response = Optional.of(response);
    }

    /** Removes an item. */
    public void remove(String key) {
      set(key, Staged.GONE);
    }

    private void set(String key, Staged staged) {
      Staged before = items.put(key, staged);
      long known = before == null ? -3L * key.length() : before.value().size();
      bytes += staged.value().size() - known;
    }

    /** Whether the batch can take the changes of another task. */
    public boolean hasCapacity() {
      return bytes <= ENOUGH_BYTES;
    }

    boolean needsMemory() {
      return needsMemory;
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
            : collections
                .item(collection, key)
                .map(value -> new EncodedItem(key, value, codec).decode());
    return item.map(found -> EncodedItem.cast(type, key, found));
  }

  /** Returns the item as it will be after this batch. */
  public <T extends Message> Optional<T> find(Class<T> type, String key, WriteBatch batch) {
    WriteBatch.Staged staged = batch.items.get(key);
    return staged == null
        ? find(type, key)
        : staged.item().filter(type::isInstance).map(type::cast);
  }

  /**
   * Returns at most {@code max} items of a type and prefix, in the UTF-8 order of their keys, from
   * {@code from} on.
   */
  public <T extends Message> List<Found<T>> from(
      Class<T> type, String prefix, String from, int max) {
    return stream(type, prefix, from, max).toList();
  }

  /** Returns all items of a type and prefix as {@link #stream} does. */
  public <T extends Message> Stream<Found<T>> all(Class<T> type, String prefix) {
    return stream(type, prefix, prefix, Integer.MAX_VALUE);
  }

  /**
   * Returns the items of {@link #from}, but holds only one page of them at a time. Consume the
   * stream before the next change.
   */
  public <T extends Message> Stream<Found<T>> stream(
      Class<T> type, String prefix, String from, int max) {
    // A page reads past the prefix, and perhaps across many deleted rows, which is slow. So a read
    // of all items first checks whether there is any.
    int firstBytes =
        max == Integer.MAX_VALUE ? 1 : (int) Math.min(PAGE_BYTES, (long) max * DEFAULT_BYTES);
    KeyRange range = new KeyRange(prefix, KeyScan.ORDER.compare(from, prefix) > 0 ? from : prefix);
    return Stream.iterate(
            Optional.of(page(type, range, before(range.start()), firstBytes)),
            Optional::isPresent,
            page -> page.flatMap(known -> following(known, type, range, max)))
        .flatMap(page -> page.orElseThrow().items().entrySet().stream())
        .filter(each -> type.isInstance(each.getValue()))
        .map(each -> new Found<>(each.getKey(), type.cast(each.getValue())))
        .limit(max);
  }

  /** Within a dry run, reads the pages that {@link #all} will read, but decodes no item. */
  public void prefetchAll(String prefix) {
    KeyRange range = new KeyRange(prefix, prefix);
    List<ItemCollections.Item> page = collections.items(collection, before(prefix), 1);
    while (!page.isEmpty() && range.reaches(page.getLast().key())) {
      page = collections.items(collection, page.getLast().key(), PAGE_BYTES);
    }
  }

  /** The keys with a prefix, from {@code start} on. The empty prefix leaves out the receipts. */
  private record KeyRange(String prefix, String start) {
    boolean startsAfter(String key) {
      return KeyScan.ORDER.compare(key, start) < 0;
    }

    boolean contains(String key) {
      return !startsAfter(key)
          && key.startsWith(prefix)
          && !(prefix.isEmpty() && key.startsWith(Names.RESERVED));
    }

    boolean reaches(String key) {
      return startsAfter(key) || contains(key);
    }
  }

  /** Items by key, and the key after which the next page starts, if there may be one. */
  private record Page(Map<String, Message> items, Optional<String> last, int maxBytes) {}

  /** The pages of a limited read grow gradually, because it mostly lacks only a few more items. */
  private Optional<Page> following(
      Page page, Class<? extends Message> type, KeyRange range, int max) {
    int bytes = max == Integer.MAX_VALUE ? PAGE_BYTES : Math.min(PAGE_BYTES, 2 * page.maxBytes());
    return page.last().map(last -> page(type, range, last, bytes));
  }

  private Page page(Class<? extends Message> type, KeyRange range, String after, int maxBytes) {
    List<ItemCollections.Item> stored = collections.items(collection, after, maxBytes);
    Optional<String> last =
        stored.isEmpty() ? Optional.empty() : Optional.of(stored.getLast().key());
    Map<String, Message> items = new TreeMap<>(KeyScan.ORDER);
    for (ItemCollections.Item item : stored) {
      if (range.contains(item.key()) && !inFlight.containsKey(item.key())) {
        new EncodedItem(item.key(), item.value(), codec)
            .read(type)
            .ifPresent(value -> items.put(item.key(), value));
      }
    }
    Map<String, Proposed> proposed =
        last.map(end -> inFlight.subMap(after, false, end, true))
            .orElseGet(() -> inFlight.tailMap(after, false));
    for (Map.Entry<String, Proposed> each : proposed.entrySet()) {
      if (range.contains(each.getKey())) {
        each.getValue().item().ifPresent(value -> items.put(each.getKey(), value));
      } else if (!range.startsAfter(each.getKey())) {
        break;
      }
    }
    return new Page(items, last.filter(range::reaches), maxBytes);
  }

  /** Returns a key shortly before {@code key}, or the empty key, which no item has. */
  private static String before(String key) {
    if (key.isEmpty()) {
      return key;
    }
    int last = key.codePointBefore(key.length());
    String head = key.substring(0, key.length() - Character.charCount(last));
    int previous = last - 1 == Character.MAX_SURROGATE ? Character.MIN_SURROGATE - 1 : last - 1;
    return last == 0 ? head : head + Character.toString(previous) + Names.RESERVED;
  }

  /**
   * Proposes a batch, which this view then reflects. Returns the failure if it is rejected, which
   * is {@code INVALID} unless all its keys are {@linkplain Names names}.
   */
  public Optional<Failure> change(WriteBatch batch) {
    for (String key : batch.items.keySet()) {
      Optional<String> violation = Names.validate(key);
      if (violation.isPresent()) {
        return Optional.of(
            Failure.of(Failure.Kind.INVALID, "the key of an item " + violation.get()));
      }
    }
    return recorder.isPresent() && batch.response.isPresent()
        ? recorder.get().apply(batch, batch.response.get())
        : propose(batch);
  }

  /** Proposes a batch {@linkplain WriteBatch#respondWith with a response}, and returns that. */
  public <R extends Message> Result<R> change(WriteBatch batch, R response) {
    batch.respondWith(response);
    return change(batch).map(Result::<R>failed).orElseGet(() -> Result.ok(response));
  }

  /** Runs a command, and passes its batches that have a response to {@code store}. */
  Message recording(
      BiFunction<WriteBatch, Message, Optional<Failure>> store, Supplier<Message> command) {
    recorder = Optional.of(store);
    try {
      return command.get();
    } finally {
      recorder = Optional.empty();
    }
  }

  /** Returns the number of accepted batches. */
  long changes() {
    return changes;
  }

  Optional<Failure> propose(WriteBatch batch) {
    Optional<Failure> full = batch.needsMemory ? memoryRefusal() : Optional.empty();
    if (full.isPresent()) {
      return full;
    }
    List<ItemCollections.Item> puts = new ArrayList<>();
    List<String> removed = new ArrayList<>();
    batch.items.forEach((key, staged) -> {
      if (staged.item().isPresent()) {
        puts.add(new ItemCollections.Item(key, staged.value()));
      } else {
        removed.add(key);
      }
    });
    long change = changes + 1;
    Consumer<Boolean> done =
        isCommitted -> {
          if (isCommitted) {
            pendingBytes -= batch.bytes;
            batch.items.keySet().forEach(key -> settled(key, change));
            guard.accept(() -> committed(change));
            // Otherwise committed changes would count until all states are measured again.
            account.ifPresent(Account::touch);
          }
        };
    Change all = new Change(puts, removed, batch.addsData && !admitsAll, tokens.caller());
    Optional<Failure> refusal = collections.change(collection, all, done);
    if (refusal.isEmpty()) {
      changes = change;
      pendingBytes += batch.bytes;
      batch.items.forEach((key, staged) -> inFlight.put(key, new Proposed(staged.item(), change)));
    }
    if (refusal.isPresent() && refusal.get().kind() == Failure.Kind.NO_SPACE) {
      // Callers see the same kind as for a write to a record.
      outOfSpace = Optional.of(Failure.of(Failure.Kind.UNAVAILABLE, refusal.get().message()));
      return outOfSpace;
    }
    return refusal;
  }

  /** Whether a handler's failure is this view's rejection of a change for a lack of space. */
  boolean isOutOfSpace(Failure failure) {
    return outOfSpace.equals(Optional.of(failure));
  }

  private void settled(String key, long change) {
    Proposed proposed = inFlight.get(key);
    if (proposed != null && proposed.change() == change) {
      inFlight.remove(key);
    }
  }

  private void committed(long change) {
    committed = change;
    while (!waiting.isEmpty() && waiting.peekFirst().change() <= committed) {
      waiting.removeFirst().then().run();
    }
  }

  /** Whether all proposed changes are committed. */
  public boolean isSettled() {
    return committed == changes;
  }

  /**
   * Runs an action once all changes so far are committed; any reply based on this view must wait
   * for that. If a change fails, the term has ended, and the action never runs.
   */
  public void whenCommitted(Runnable then) {
    if (isSettled()) {
      then.run();
    } else {
      waiting.add(new Waiting(changes, then));
    }
  }
}
