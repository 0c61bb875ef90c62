package io.kringle.pubsub.protocol;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Ledgers that never lose an item, and are led by whichever live node is closest: what the topics
 * take for granted. Those of all nodes share what is in them.
 */
public final class FakeLedgers implements Ledgers {
  private static final Duration ONE_WAY = Duration.ofMillis(20);

  private final World world;
  private final Peer self;
  private final Shared shared;
  private Optional<Listener> desk = Optional.empty();

  /** What is in the ledgers of a ring, and which nodes lead them. */
  public static final class Shared {
    private final Map<Id, List<Item>> items = new HashMap<>();
    private final Map<Keyed, Long> keys = new HashMap<>();
    private final Map<Id, Long> firsts = new HashMap<>();
    private final Map<Id, Integer> mosts = new HashMap<>();
    private final Map<Peer, FakeLedgers> byPeer = new HashMap<>();
    private final Map<Id, Term> terms = new HashMap<>();
    private final Function<Id, Peer> closest;
    private final Map<Id, LedgerEpochs> epochs = new HashMap<>();
    private Optional<Peer> dead = Optional.empty();
    private boolean isDamaged;
    private boolean isUnsettled;
    private double unreadable;
    private final Set<Item> onDisk = new HashSet<>();
    private int blockingReads;
    private final Map<List<Long>, Bytes> chunks = new HashMap<>();

    Shared(Function<Id, Peer> closest) {
      this.closest = closest;
    }

    /** No other node takes over from this leader. */
    public void staysWith(Peer leader) {
      dead = Optional.of(leader);
    }

    /** Whether no node can read what is here. */
    public void damaged(boolean is) {
      isDamaged = is;
    }

    /** Evicts the present items of a ledger from the cache. */
    void evict(Id ledger) {
      onDisk.addAll(of(ledger));
    }

    /** Returns the number of local reads that had to wait for an evicted item. */
    int blockingReads() {
      return blockingReads;
    }

    /** Whether no ledger has a leader. */
    public void unsettled(boolean is) {
      isUnsettled = is;
    }

    /** An operator has recovered a ledger, from replicas that had so much. */
    public void cutTo(Id ledger, int last) {
      of(ledger).subList(last, of(ledger).size()).clear();
      epochs.put(ledger, epochs(ledger).entering(epochs(ledger).current() + 1, last));
    }

    private LedgerEpochs epochs(Id ledger) {
      return epochs.getOrDefault(ledger, LedgerEpochs.NONE);
    }

    /** How many of the reads from afar fail; 1: all of them. */
    public void unreadable(double share) {
      unreadable = share;
    }

    private Peer leader(Id ledger) {
      return dead.orElseGet(() -> closest.apply(ledger));
    }

    /** The leader of a ledger, and since when it is known. */
    private Term term(Id ledger, long now) {
      Peer leader = leader(ledger);
      return terms.merge(
          ledger,
          new Term(leader, now),
          (known, begun) -> known.leader.equals(leader) ? known : begun);
    }

    private record Term(Peer leader, long since) {}

    private List<Item> of(Id ledger) {
      return items.computeIfAbsent(ledger, id -> new ArrayList<>());
    }

    /** An item that another node has appended. */
    public void put(Id ledger, Bytes payload) {
      of(ledger).add(new Item(size(ledger) + 1, payload, 0));
    }

    /** All that was ever appended, in order. */
    public List<Bytes> payloads(Id ledger) {
      return of(ledger).stream().map(Item::payload).toList();
    }

    /** How many items there ever were. */
    public long size(Id ledger) {
      return of(ledger).size();
    }

    /**
     * How many items a ledger keeps from now on; none for long if they are not to last a second.
     */
    private void keep(Id ledger, Retention retention) {
      mosts.put(ledger, retention.age().toSeconds() == 0 ? 0 : retention.items());
      trim(ledger);
    }

    private void trim(Id ledger) {
      long max = mosts.getOrDefault(ledger, Integer.MAX_VALUE);
      long first = of(ledger).size() - max + 1;
      firsts.put(ledger, Math.max(first, firsts.getOrDefault(ledger, 1L)));
    }

    void dropChunks() {
      chunks.clear();
    }

    /** Items before this one are not kept. */
    public void trim(Id ledger, long first) {
      firsts.put(ledger, first);
    }
  }

  public FakeLedgers(World world, Peer self, Shared shared) {
    this.world = world;
    this.self = self;
    this.shared = shared;
    shared.byPeer.put(self, this);
  }

  @Override
  public void append(
      LedgerName ledger, NewItem item, Duration timeout, Consumer<Result<Appended>> done) {
    at(
        ledger.id(),
        item.payload(),
        leader -> Result.ok(leader.add(ledger.id(), item.key(), item.payload())),
        done);
  }

  private Appended add(Id ledger, Optional<String> once, Bytes payload) {
    Optional<Keyed> keyed = once.map(key -> new Keyed(ledger, key));
    Optional<Long> known = keyed.map(shared.keys::get);
    Appended appended =
        known.map(there -> new Appended(there, 0)).orElseGet(() -> add(ledger, payload));
    keyed.ifPresent(key -> shared.keys.put(key, appended.sequence()));
    return appended;
  }

  private record Keyed(Id ledger, String key) {}

  private void at(
      Id ledger,
      Bytes payload,
      Function<FakeLedgers, Result<Appended>> add,
      Consumer<Result<Appended>> done) {
    if (payload.size() > TopicsConfig.MAX_PAYLOAD_BYTES) {
      throw new IllegalArgumentException(payload + " is more than a ledger takes");
    }
    world.after(
        ONE_WAY,
        () -> {
          FakeLedgers leader = shared.byPeer.get(shared.leader(ledger));
          leader.world.after(
              Duration.ZERO,
              () -> {
                Result<Appended> appended = add.apply(leader);
                world.after(ONE_WAY, () -> done.accept(appended));
              });
        });
  }

  private Appended add(Id ledger, Bytes payload) {
    List<Item> items = shared.of(ledger);
    Item item = new Item(items.size() + 1, payload, 0);
    items.add(item);
    shared.trim(ledger);
    return new Appended(
        item.sequence(), desk.map(each -> each.onAppended(ledger, List.of(item))).orElse(0));
  }

  @Override
  public void read(LedgerName ledger, long after, Duration timeout, Consumer<Result<Page>> done) {
    boolean fails = shared.unreadable > world.random().nextDouble();
    Result<Page> nothing = Result.failed(Failure.Kind.UNAVAILABLE, "not now");
    world.after(ONE_WAY, () -> done.accept(fails ? nothing : Result.ok(page(ledger.id(), after))));
  }

  @Override
  public void retain(
      LedgerName ledger, Retention retention, Duration timeout, Consumer<Result<Retention>> done) {
    world.after(
        ONE_WAY,
        () -> {
          shared.keep(ledger.id(), retention);
          done.accept(Result.ok(retention));
        });
  }

  @Override
  public void trim(
      LedgerName ledger,
      long before,
      Retention retention,
      Duration timeout,
      Consumer<Result<Retention>> done) {
    throw new UnsupportedOperationException("topics are deleted on real ledgers only");
  }

  @Override
  public void describe(LedgerName ledger, Duration timeout, Consumer<Result<Summary>> done) {
    Page page = page(ledger.id(), 0);
    Summary summary =
        new Summary(
            page.first(),
            page.first(),
            page.last(),
            0,
            Retention.DEFAULT,
            0,
            page.epochs(),
            Optional.empty());
    world.after(ONE_WAY, () -> done.accept(Result.ok(summary)));
  }

  @Override
  public boolean leads(Id ledger) {
    return !shared.isUnsettled && shared.term(ledger, world.now()).leader.equals(self);
  }

  @Override
  public Duration ledFor(Id ledger) {
    long since = shared.term(ledger, world.now()).since;
    return leads(ledger) ? Duration.ofNanos(world.now() - since) : Duration.ZERO;
  }

  @Override
  public Optional<Peer> leader(Id ledger) {
    return shared.isUnsettled ? Optional.empty() : Optional.of(shared.leader(ledger));
  }

  @Override
  public Optional<Page> readLocal(Id ledger, long after) {
    Page page = page(ledger, after);
    if (shared.onDisk.removeAll(page.items())) {
      shared.blockingReads++;
    }
    return shared.isDamaged ? Optional.empty() : Optional.of(page);
  }

  @Override
  public boolean prefetchLocal(Id ledger, long after, Runnable then) {
    List<Item> items = page(ledger, after).items();
    if (items.stream().anyMatch(shared.onDisk::contains)) {
      world.after(
          ONE_WAY,
          () -> {
            items.forEach(shared.onDisk::remove);
            prefetchLocal(ledger, after, then);
          });
    } else {
      then.run();
    }
    return true;
  }

  private Page page(Id ledger, long after) {
    List<Item> items = shared.of(ledger);
    long first = shared.firsts.getOrDefault(ledger, 1L);
    int from = (int) Math.min(items.size(), Math.max(after, first - 1));
    return new Page(
        first,
        items.size(),
        items.subList(from, Math.min(items.size(), from + 50)),
        shared.epochs(ledger));
  }

  @Override
  public void listen(Listener listener) {
    desk = Optional.of(listener);
  }

  @Override
  public void addChunk(
      LedgerName ledger,
      long upload,
      int number,
      Bytes chunk,
      Duration timeout,
      Consumer<Result<Integer>> done) {
    shared.chunks.put(List.of(upload, (long) number), chunk);
    world.after(ONE_WAY.multipliedBy(2), () -> done.accept(Result.ok(number + 1)));
  }

  @Override
  public void readChunk(
      LedgerName ledger,
      long upload,
      int number,
      Duration timeout,
      Consumer<Result<Optional<Bytes>>> done) {
    Result<Optional<Bytes>> result =
        shared.unreadable > world.random().nextDouble()
            ? Result.failed(Failure.Kind.UNAVAILABLE, "not now")
            : Result.ok(Optional.ofNullable(shared.chunks.get(List.of(upload, (long) number))));
    world.after(ONE_WAY, () -> done.accept(result));
  }

  @Override
  public void hold(
      LedgerName ledger, Hold hold, Duration timeout, Consumer<Result<HoldResult>> done) {
    // Holds keep nothing here, as in a topic that is set to drop messages. BacklogTest has real
    // ones.
    HoldResult applied = new HoldResult(HoldResult.Outcome.APPLIED, hold.generation(), 1);
    world.after(ONE_WAY, () -> done.accept(Result.ok(applied)));
  }

  @Override
  public List<Backlog> notableBacklogs() {
    return List.of();
  }
}
