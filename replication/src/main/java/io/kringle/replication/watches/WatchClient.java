package io.kringle.replication.watches;

import io.kringle.Names;
import io.kringle.common.Alarm;
import io.kringle.common.Failure;
import io.kringle.common.HeapShares;
import io.kringle.common.Result;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.requests.OperationClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Opens this node's watches (subscriptions to key changes), limits their number and memory, and
 * keeps the subscriptions that they share: one to the {@link HintTree}, and one to the {@linkplain
 * Hubs hub} of each active directory.
 */
public final class WatchClient {
  /** The limits of the watches that poll for themselves. Further ones share their polls. */
  static final int MAX_POLLING = 1_024;

  static final int MAX_PREFIXES = 64;

  /** This fraction of both limits is kept for the watches that cannot share. */
  static final int RESERVE_DIVISOR = 8;

  /** The watches of further directories use the tree. */
  private static final int MAX_HUBS = 8;

  /** The watches of a directory that has not changed for this long cost less in the tree. */
  private static final Duration MAX_IDLE = Duration.ofMinutes(5);

  private final OperationClient client;
  private final SharedPolls polls;
  private final HintTree tree;
  private final WatchMemory memory;
  private final SharedWatches shared;

  /** The watches that need hints: those that poll for themselves, and those of the covers. */
  private final Set<OpenWatch> open = new LinkedHashSet<>();

  private final Set<OpenWatch> polling = new LinkedHashSet<>();

  /** The number of polling watches of each prefix. */
  private final Map<String, Integer> prefixes = new HashMap<>();

  private final Feed fromTree;
  private final Map<String, Feed> fromHubs = new LinkedHashMap<>();

  public WatchClient(OperationClient client, HintTree tree) {
    this.client = client;
    this.polls = new SharedPolls(client);
    this.tree = tree;
    long heap = client.node.world.maxHeapBytes();
    this.memory = new WatchMemory(HeapShares.WATCHES.of(heap), this::count);
    this.shared =
        new SharedWatches(
            client.node.world,
            memory,
            new WatchBacklogs(HeapShares.WATCH_BACKLOGS.of(heap)),
            this::follow,
            this::read);
    this.fromTree = new Feed(Optional.empty());
    tree.onHints(hints -> List.copyOf(open).forEach(watch -> watch.onHints(hints)));
  }

  private int count() {
    return polling.size() + shared.size();
  }

  public Result<Watch> open(WatchTarget what, WatchListener listener) {
    if (SharedWatches.admits(what)
        && !canPoll(
            what,
            MAX_POLLING - MAX_POLLING / RESERVE_DIVISOR,
            MAX_PREFIXES - MAX_PREFIXES / RESERVE_DIVISOR)) {
      return shared.open(what, listener);
    }
    if (!canPoll(what, MAX_POLLING, MAX_PREFIXES)) {
      return Result.failed(
          Failure.Kind.OVERLOADED,
          "too many watches on this node: %d poll for themselves, on %d different key prefixes"
              .formatted(polling.size(), prefixes.size()));
    }
    OpenWatch watch = follow(what, listener);
    polling.add(watch);
    if (what.isPrefix()) {
      prefixes.merge(what.text(), 1, Integer::sum);
    }
    return Result.ok(watch);
  }

  private boolean canPoll(WatchTarget what, int maxWatches, int maxPrefixes) {
    boolean isNewPrefix = what.isPrefix() && !prefixes.containsKey(what.text());
    return polling.size() < maxWatches && !(isNewPrefix && prefixes.size() >= maxPrefixes);
  }

  private OpenWatch follow(WatchTarget what, WatchListener listener) {
    OpenWatch watch =
        new OpenWatch(client, polls, memory, what, listener, this::admitted, this::closed);
    open.add(watch);
    watch.begin(tree);
    return watch;
  }

  private OpenWatch read(WatchTarget what, WatchListener listener) {
    OpenWatch watch = new OpenWatch(client, polls, memory, what, listener, _ -> {}, _ -> {});
    watch.beginOneShot(tree);
    return watch;
  }

  private void closed(OpenWatch watch) {
    open.remove(watch);
    if (polling.remove(watch) && watch.target().isPrefix()) {
      prefixes.computeIfPresent(watch.target().text(), (_, count) -> count == 1 ? null : count - 1);
    }
  }

  /** A watch of one key polls cheaply, so it waits for the next round instead of causing one. */
  private void admitted(OpenWatch watch) {
    if (tree.isTrusted()) {
      if (watch.target().isPrefix()) {
        activate(watch);
      }
      Feed feed = feedOf(watch);
      feed.renewal.within(feed.isUrgent(watch) ? Duration.ZERO : HintRelay.PERIOD);
    }
  }

  /** Moves the watches of a directory to its hub, or keeps them there. */
  private void activate(OpenWatch watch) {
    Optional<String> directory = Hubs.directory(watch.target().text());
    if (directory.isPresent()
        && !fromHubs.containsKey(directory.get())
        && fromHubs.size() < MAX_HUBS) {
      Feed feed = new Feed(directory);
      fromHubs.put(directory.get(), feed);
      feed.renewal.within(Duration.ZERO);
    }
    directory.map(fromHubs::get).ifPresent(feed -> feed.activeAt = client.node.world.now());
  }

  private Feed feedOf(OpenWatch watch) {
    return Hubs.directory(watch.target().text())
        .map(fromHubs::get)
        .filter(feed -> !feed.isCrowded)
        .orElse(fromTree);
  }

  /** One subscription, to the hub of a directory or else to the tree. */
  private final class Feed {
    private final Optional<String> directory;
    private final Alarm renewal = new Alarm(client.node.world, this::renew);

    /** The prefixes of the latest request. */
    private Interest requested = new Interest(List.of());

    private long activeAt;
    private boolean isAsking;
    private boolean isCrowded;

    Feed(Optional<String> directory) {
      this.directory = directory;
    }

    private List<OpenWatch> watches() {
      return open.stream().filter(watch -> feedOf(watch).equals(this)).toList();
    }

    private boolean isUrgent(OpenWatch watch) {
      WatchTarget what = watch.target();
      return watch.isAdmitted() && what.isPrefix() && !requested.covers(what.text());
    }

    private void renew() {
      if (isAsking) {
        return;
      }
      Set<OpenWatch> admitted = new LinkedHashSet<>(watches());
      admitted.removeIf(watch -> !watch.isAdmitted());
      List<String> texts = admitted.stream().map(watch -> watch.target().text()).toList();
      requested = new Interest(texts);
      Consumer<Result<TimedReport>> done = result -> onReport(admitted, result);
      if (directory.isEmpty()) {
        isAsking = !texts.isEmpty();
        if (isAsking) {
          tree.subscribe(prefixes(texts), done);
        }
      } else if (texts.isEmpty() || client.node.world.now() - activeAt > MAX_IDLE.toNanos()) {
        fromHubs.remove(directory.get(), this);
        fromTree.renewal.within(Duration.ZERO);
      } else {
        isAsking = true;
        tree.subscribe(Hubs.of(directory.get()), prefixes(texts), () -> isCrowded = true, done);
      }
    }

    /** A client hears of internal keys only if it names one, even if another prefix covers it. */
    private List<String> prefixes(List<String> texts) {
      List<String> internal =
          texts.stream().filter(text -> text.startsWith(Names.INTERNAL)).toList();
      return Stream.concat(
              requested.prefixes().stream(), new Interest(internal).prefixes().stream())
          .distinct()
          .toList();
    }

    private void onReport(Set<OpenWatch> reported, Result<TimedReport> result) {
      isAsking = false;
      if (isCrowded) {
        fromTree.renewal.within(Duration.ZERO);
        renewal.within(MAX_IDLE);
        return;
      }
      long delay = 2 * HintRelay.MIN_REUSE.toNanos();
      if (result instanceof Result.Ok<TimedReport> ok) {
        long due = ok.value().asOf() + HintRelay.PERIOD.toNanos() - client.node.world.clock();
        delay = Math.max(HintRelay.MIN_REUSE.toNanos(), due);
      }
      for (OpenWatch watch : watches()) {
        if (result instanceof Result.Ok<TimedReport> ok && reported.contains(watch)) {
          if (watch.onReport(ok.value())) {
            activate(watch);
          }
        } else if (result.denial().isPresent()) {
          // The polls find out which watches are denied.
          watch.pollAll();
        }
        watch.pollUnreported();
      }
      renewal.within(Duration.ofNanos(watches().stream().anyMatch(this::isUrgent) ? 0 : delay));
    }
  }
}
