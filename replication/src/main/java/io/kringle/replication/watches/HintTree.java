package io.kringle.replication.watches;

import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.RowChange;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.requests.OperationServer;
import io.kringle.replication.watches.HintMessage.Collect;
import io.kringle.replication.watches.HintMessage.CollectArc;
import io.kringle.replication.watches.HintMessage.Crowded;
import io.kringle.replication.watches.HintMessage.Noted;
import io.kringle.replication.watches.HintMessage.Notify;
import io.kringle.replication.watches.HintMessage.Raise;
import io.kringle.replication.watches.HintMessage.Recall;
import io.kringle.replication.watches.HintMessage.Report;
import io.kringle.replication.watches.HintMessage.Subscribe;
import io.kringle.replication.watches.HintMessage.Survey;
import io.kringle.replication.watches.WatchMessage.WatchRequest;
import io.kringle.ring.Arc;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * This node's part of a tree of nodes that tells watchers which keys have changed, so that idle
 * watches need not poll (ADR 48). Hints travel from the leaders up through the {@linkplain Cell
 * cells} to the root, and down through the cells' relays to the watchers. Those of active
 * directories take a shorter way, through {@linkplain Hubs hubs} (ADR 58). All its state is a
 * cache, so any node can take over a cell at any time.
 */
public final class HintTree {
  /** Long enough for the round in progress and for the next. */
  private static final AskOptions SUBSCRIBE =
      new AskOptions(HintCollector.TIMEOUT.multipliedBy(2).plusSeconds(1), HintRelay.PERIOD);

  /** Long enough for several rounds, in case many watches open at once. */
  private static final AskOptions SURVEY = new AskOptions(Duration.ofSeconds(10), HintRelay.PERIOD);

  private static final AskOptions PUSH = AskOptions.within(Duration.ofSeconds(1));
  private static final long MARK_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  /** The maximum number of prefixes that a relay asks for, and that the leaders are told. */
  private static final int RELAY_PREFIXES = 256;

  private static final int ROOT_PREFIXES = 64;

  /** A node has about one cell, and more only if its view of the ring is wrong. */
  private static final int MAX_CELLS = 32;

  /** The subscribers beyond these limits use the tree, which spreads their load. */
  private static final int MAX_HUBS = 256;

  private static final int MAX_HUB_SUBSCRIBERS = 64;
  private static final int MAX_HUB_PREFIXES = 16;

  private final ReplicationContext node;
  private final OperationServer server;
  private final ChangeHistory history;
  private final HintCollector collector;
  private final Map<Cell, HintRelay> relays = new LinkedHashMap<>();
  private final Map<Cell, HintRelay> hubs = new LinkedHashMap<>();
  private final Map<Cell, HintQueue> raised = BoundedMap.lru(MAX_CELLS);
  private boolean isTrusted = true;
  private long markedAt;

  public HintTree(OperationClient client) {
    this.server = client.server();
    this.history = new ChangeHistory(client.node.world);
    this.node = client.server().node;
    this.collector = new HintCollector(client);
  }

  /** Registers the leader and the requests of watches. */
  public void register() {
    node.onRowsApplied(this::applied);
    node.onDataReplaced(history::interrupt);
    server.groups.subjects.addDuty(leader -> new WatchLeader(leader, history));
    server.groups.subjects.addDuty(HubLeader::new);
    server.onLeader(WatchRequest.class, WatchRequest::at, WatchLeader.class, WatchLeader::watch);
    server.onLeader(CollectArc.class, CollectArc::at, WatchLeader.class, WatchLeader::report);
  }

  private void applied(Arc arc, long index, Entry.Rows entry) {

    for (int i = 0; i < entry.rows().size(); i++) {
      RowChange row = entry.rows().get(i);
      if (row.has(RowChange.NEW_VERSION | RowChange.LOCKED)) {
        history.add(arc, Hints.of(row.key(), arc, index));
      }
    }
  }

  /** Makes this node's watches poll all leaders, so that no node can hide another's changes. */
  public void distrust() {
    isTrusted = false;
  }

  boolean isTrusted() {
    return isTrusted;
  }

  /** Passes the hints for this node's own watches to a listener. Call it once. */
  void onHints(Consumer<List<Hint>> listener) {
    node.routing.onDeliver(
        Notify.class,
        (delivery, push, to) -> {
          push.subscriber()
              .ifPresentOrElse(
                  cell -> push(cell, push.hints()), () -> listener.accept(push.hints()));
        });
  }

  /** Serves other nodes from now on. */
  public void listen() {
    markedAt = node.world.now();
    node.routing.onDeliver(
        Subscribe.class, (delivery, request, to) -> serve(delivery.origin(), request, to::reply));
    node.routing.onDeliver(
        Collect.class, (delivery, request, to) -> collector.collect(request, to::reply));
    Surveyor surveyor = new Surveyor(node, collector);
    node.routing.onDeliver(
        Survey.class, (delivery, request, to) -> surveyor.serve(request, to::reply));
    node.routing.onDeliver(Recall.class, (delivery, request, to) -> to.reply(recall(request)));
    node.routing.onDeliver(Raise.class, (delivery, push, to) -> onRaise(push, to::reply));
  }

  private void onRaise(Raise push, Consumer<ClientMessage.Reply> done) {
    Cell cell = push.cell();
    if (cell.isHub()) {
      push(cell, push.hints());
      hubLeader(cell)
          .ifPresentOrElse(
              leader -> leader.keep(cell, push.hints(), done),
              () -> done.accept(ClientMessage.NotLeader.UNKNOWN));
    } else {
      done.accept(new Noted());
      cell.parent().ifPresentOrElse(up -> raise(up, push.hints()), () -> push(cell, push.hints()));
    }
  }

  private Optional<HubLeader> hubLeader(Cell hub) {
    return server.groups.settled(hub.centre()).map(leader -> leader.duty(HubLeader.class));
  }

  private void serve(Peer from, Subscribe request, Consumer<ClientMessage.Reply> done) {
    Cell cell = request.relay().orElseGet(() -> Cell.of(node.self().id(), Cell.MAX_DEPTH));
    if (cell.isHub()) {
      if (admits(cell, from, request.prefixes())) {
        hubs.computeIfAbsent(cell, this::newHub).subscribe(from, request, done);
      } else {
        done.accept(new Crowded());
      }
    } else if (relays.size() >= MAX_CELLS && !relays.containsKey(cell)) {
      done.accept(new ClientMessage.Busy());
    } else {
      relays.computeIfAbsent(cell, this::newRelay).subscribe(from, request, done);
    }
  }

  private boolean admits(Cell hub, Peer from, List<String> prefixes) {
    HintRelay relay = hubs.get(hub);
    return (relay == null ? hubs.size() < MAX_HUBS : relay.hasRoomFor(from, MAX_HUB_SUBSCRIBERS))
        && prefixes.size() <= MAX_HUB_PREFIXES
        && prefixes.stream().allMatch(prefix -> Hubs.directoryAt(hub, prefix).isPresent());
  }

  private HintRelay newRelay(Cell cell) {
    if (cell.depth() == 0) {
      return new HintRelay(node, ROOT_PREFIXES, this::collect);
    }
    return new HintRelay(node, RELAY_PREFIXES, (demand, done) -> fetch(cell, demand, done));
  }

  private HintRelay newHub(Cell hub) {
    return new HintRelay(
        node, RELAY_PREFIXES, (demand, done) -> fetchForHub(hub, demand.keys().prefixes(), done));
  }

  /** A hub that lacks acknowledged hints is an ordinary relay, and asks for all changes. */
  private void fetchForHub(Cell hub, List<String> prefixes, Consumer<Optional<TimedReport>> done) {
    Optional<HubLeader> leader = hubLeader(hub);
    Optional<HubLeader> complete = leader.filter(HubLeader::isComplete);
    List<String> whole = new ArrayList<>();
    List<String> directories = new ArrayList<>();
    for (String prefix : prefixes) {
      Optional<String> own = Hubs.directoryAt(hub, prefix);
      own.filter(any -> leader.isPresent()).ifPresent(directories::add);
      if (own.isEmpty() || complete.isEmpty()) {
        whole.add(prefix);
      }
    }
    fetch(
        hub,
        HintDemand.of(whole, directories),
        report -> {
          if (report.isPresent() && complete.isPresent()) {
            complete.get().complete(hub, report.get(), done);
          } else {
            done.accept(report);
          }
        });
  }

  private void fetch(Cell cell, HintDemand demand, Consumer<Optional<TimedReport>> done) {
    Cell parent = cell.depth() >= Cell.MAX_DEPTH ? ownCell() : cell.parent().orElseThrow();
    node.routing.ask(
        parent.centre(),
        new Subscribe(
            Optional.of(parent),
            Optional.of(cell),
            demand.keys().prefixes(),
            demand.directories().prefixes()),
        SUBSCRIBE,
        timed(result -> done.accept(result.fold(Optional::of, failure -> Optional.empty()))));
  }

  private void collect(HintDemand demand, Consumer<Optional<TimedReport>> done) {
    long askedAt = node.world.clock();
    collector.collect(
        new Collect(
            Cell.ROOT,
            demand.keys().prefixes(),
            demand.directories().prefixes(),
            false,
            HintCollector.TIMEOUT.toMillis()),
        report -> done.accept(Optional.of(new TimedReport(report, askedAt, node.world.clock()))));
  }

  /** Fetches a report for this node's own watches, and renews their subscription. */
  void subscribe(List<String> prefixes, Consumer<Result<TimedReport>> done) {
    if (!node.self().isClient()) {
      Cell cell = ownCell();
      List<String> few = new Interest(prefixes).coarsened(RELAY_PREFIXES).prefixes();
      Subscribe request = new Subscribe(Optional.of(cell), Optional.empty(), few, List.of());
      node.routing.ask(cell.centre(), request, SUBSCRIBE, timed(done));
    } else {
      // A client has a connection to the closest member anyway.
      Subscribe request = new Subscribe(Optional.empty(), Optional.empty(), prefixes, List.of());
      node.ring
          .closestMember(node.self().id(), any -> true)
          .ifPresentOrElse(
              member -> node.routing.ask(member, request, SUBSCRIBE, timed(done)),
              () -> node.routing.ask(node.self().id(), request, SUBSCRIBE, timed(done)));
    }
  }

  /** Like {@link #subscribe}, at a hub. Runs {@code crowded} first if the hub has no room. */
  void subscribe(
      Cell hub, List<String> prefixes, Runnable crowded, Consumer<Result<TimedReport>> done) {
    // A client may lack the permission for a shorter prefix.
    List<String> few =
        node.self().isClient()
            ? prefixes
            : new Interest(prefixes).coarsened(MAX_HUB_PREFIXES).prefixes();
    Consumer<Result<Message>> timed = timed(done);
    node.routing.ask(
        hub.centre(),
        new Subscribe(Optional.of(hub), Optional.empty(), few, List.of()),
        SUBSCRIBE,
        result -> {
          if (result instanceof Result.Ok<Message> ok && ok.value() instanceof Crowded) {
            crowded.run();
          }
          timed.accept(result);
        });
  }

  /** Finds the arcs that a new watch must poll for the first state of a prefix. */
  void survey(String prefix, Consumer<Result<TimedReport>> done) {
    Survey request = new Survey(new Interest(List.of(prefix)).prefixes().get(0));
    node.routing.ask(Cell.ROOT.centre(), request, SURVEY, timed(done));
  }

  private Consumer<Result<Message>> timed(Consumer<Result<TimedReport>> done) {
    long askedAt = node.world.clock();
    return result ->
        done.accept(
            result.then(reply ->
                reply instanceof Report report
                    ? Result.ok(new TimedReport(report, askedAt, node.world.clock()))
                    : Result.failed(Failure.Kind.UNAVAILABLE, "the relay has no report")));
  }

  /** Returns the largest cell around this node that has few nodes, judging by the leaves. */
  private Cell ownCell() {
    LeafSet leaves = node.ring.leafSet();
    double nodes = leaves.peers().size() / (leaves.isWholeRing() ? 1 : leaves.span());
    int depth = 0;
    while (nodes >= HintCollector.MAX_NODES && depth < Cell.MAX_DEPTH - 1) {
      nodes /= 4;
      depth++;
    }
    return Cell.of(node.self().id(), depth);
  }

  private void raise(Cell cell, List<Hint> hints) {
    hints.forEach(raised.computeIfAbsent(cell, this::newQueue)::add);
  }

  private HintQueue newQueue(Cell cell) {
    return new HintQueue(
        node.world,
        UnaryOperator.identity(),
        hints -> node.routing.ask(cell.centre(), new Raise(cell, hints), PUSH, result -> {}));
  }

  private void push(Cell cell, List<Hint> hints) {
    Optional.ofNullable((cell.isHub() ? hubs : relays).get(cell))
        .ifPresent(relay -> relay.push(hints));
  }

  private ClientMessage.Reply recall(Recall request) {
    Arc arc = request.arc();
    return server
        .groups
        .at(arc.from())
        .map(group -> group.replica)
        .filter(here -> isIntact(here) && here.range().covers(arc))
        .filter(here -> here.applied() >= request.index())
        .<ClientMessage.Reply>map(here -> history.report(arc, any -> true, ChangeHistory.MAX_HINTS))
        .orElse(ClientMessage.NotLeader.UNKNOWN);
  }

  private static boolean isIntact(Replica replica) {
    return replica.isAlive() && replica.hasAllRecords();
  }

  /** Drops what has expired. Call it about twice a second. */
  public void tick() {
    relays.values().removeIf(HintRelay::expire);
    hubs.values().removeIf(HintRelay::expire);
    history.expire();
    if (node.world.now() - markedAt >= MARK_INTERVAL_NANOS) {
      markedAt = node.world.now();
      server.groups.all().stream()
          .map(group -> group.replica)
          .filter(HintTree::isIntact)
          .forEach(here -> history.mark(here.range(), here.known()));
    }
  }
}
