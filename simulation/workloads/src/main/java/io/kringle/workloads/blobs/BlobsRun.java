package io.kringle.workloads.blobs;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.protocol.swarm.Tracker;
import io.kringle.common.Invariant;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.sim.Figure;
import io.kringle.sim.RunContext;
import io.kringle.sim.workload.HistoryText;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.workloads.blobs.ModelNode.Copy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Runs one simulated distribution of blobs, injects its faults and checks its outcome. */
final class BlobsRun {
  private static final int TRACKER_ENTRIES = 1_000_000;
  private static final int PEER_BYTES = 60;

  /** The hops of an announcement through the ring, besides the last. */
  private static final int ROUTING_HOPS = 2;

  /** The time that the ring needs to replace a dead tracker. */
  private static final Duration TRACKER_OUTAGE = Duration.ofSeconds(3);

  /** The number of events for each piece between two checks of a node's invariants. */
  private static final int CHECK_INTERVAL = 8;

  final RunContext context;
  final LinkModel network;
  final SplittableRandom random;

  private final BlobsPlan plan;
  private final int receivers;

  /** The receivers, then the sources. A peer's incarnation is its index. */
  private final List<ModelNode> nodes = new ArrayList<>();

  private final LinkModel.Port trackerPort;
  private Tracker tracker = new Tracker(TRACKER_ENTRIES);
  private long trackerUpNanos;

  /** The downloads of honest nodes that have not ended, unless the node is dead for good. */
  private int pending;

  private long lastFinishNanos;
  private long events;

  BlobsRun(RunConfig config) {
    context = config.newContext();
    network = new LinkModel(context.simulation());
    random = new SplittableRandom(config.seed()).split();
    plan = BlobsPlan.of(config);
    receivers = config.get(BlobsWorkload.NODES);
    trackerPort = network.new Port(plan.rate());
  }

  RunResult run() {
    context.log(plan.toString());
    createNodes();
    scheduleFaults();
    context.check(this::distribute);
    measure();
    return new RunResult(
        context.simulation().seed(),
        context.violation(),
        context.measured(),
        network.traceHash(),
        context.logLines(),
        HistoryText.NONE);
  }

  private Optional<String> distribute() {
    int checkInterval =
        CHECK_INTERVAL * plan.lengths().stream().mapToInt(Manifest::piecesFor).sum();
    boolean haveEnded =
        context
            .simulation()
            .runUntil(
                () -> {
                  if (++events % checkInterval == 0) {
                    check(anyNode());
                  }
                  return pending == 0;
                },
                Duration.ofMinutes(10).plusNanos(100 * plan.copyNanos()));
    nodes.forEach(this::check);
    tracker.checkInvariants();
    return haveEnded ? Optional.empty() : Optional.of(pending + " downloads never end");
  }

  private void createNodes() {
    for (int i = 0; i < receivers + plan.lengths().size(); i++) {
      Peer peer = new Peer(Id.random(random), new Endpoint("node-" + i, 1), i);
      boolean slow = i < receivers && i % 8 == 0 && i / 8 < plan.slow();
      LinkModel.Port port = network.new Port(plan.rate() / (slow ? 10 : 1));
      ModelNode node = new ModelNode(this, peer, port, i < plan.poisoners(), plan.limits());
      nodes.add(node);
      for (int blob = 0; blob < plan.lengths().size(); blob++) {
        Copy copy = new Copy(plan.lengths().get(blob));
        if (i < receivers) {
          downloadBegan(node, copy);
        } else if (i - receivers == blob) {
          copy.verified.set(0, copy.pieces());
          copy.delivered = true;
        } else {
          continue;
        }
        node.copies.put(new BlobId("%064x".formatted(blob)), copy);
      }
      // The receivers learn of the blobs within a millisecond, in random order.
      node.after(Duration.ofNanos(i < receivers ? random.nextLong(1_000_000) : 0), node::start);
    }
  }

  private void scheduleFaults() {
    if (plan.dying() > 0) {
      network.after(plan.copyNanos() / 2, this::killTracker);
    }
    for (int i = 0; i < plan.dying(); i++) {
      int index = receivers - 1 - i;
      network.after(plan.copyNanos() / 2, () -> kill(nodes.get(index)));
    }
    for (int i = 0; i < plan.restarts(); i++) {
      atRandomTime(() -> restart(anyNode()));
    }
    for (int i = 0; i < plan.rotting(); i++) {
      atRandomTime(() -> rot(anyNode()));
    }
    for (int i = receivers; plan.sourcesDie() && i < nodes.size(); i++) {
      int index = i;
      atRandomTime(() -> kill(nodes.get(index)));
    }
  }

  private void atRandomTime(Runnable fault) {
    network.after(1_000_000 + random.nextLong(2 * plan.copyNanos()), fault);
  }

  private ModelNode anyNode() {
    return nodes.get(random.nextInt(nodes.size()));
  }

  private void killTracker() {
    context.log("the tracker dies");
    tracker = new Tracker(TRACKER_ENTRIES);
    trackerUpNanos = network.now() + TRACKER_OUTAGE.toNanos();
  }

  private void kill(ModelNode node) {
    boolean silently = random.nextBoolean();
    log(node, silently ? "loses power" : "is killed");
    node.kill(silently);
    if (!node.poisoner) {
      pending -= (int) node.copies.values().stream().filter(copy -> copy.downloading).count();
    }
  }

  private void restart(ModelNode old) {
    if (old.isUp()) {
      log(old, "restarts");
      old.kill(random.nextBoolean());
      ModelNode node = new ModelNode(this, old.peer, old.port, old.poisoner, plan.limits());
      node.copies.putAll(old.copies);
      nodes.set((int) old.peer.incarnation(), node);
      node.start();
    }
  }

  private void rot(ModelNode node) {
    for (Copy copy : node.copies.values()) {
      int piece = copy.verified.nextSetBit(random.nextInt(copy.pieces()));
      if (piece >= 0) {
        copy.rotten.set(piece);
      }
    }
  }

  ModelNode node(Peer peer) {
    return nodes.get((int) peer.incarnation());
  }

  void announce(ModelNode node, BlobId blob, boolean complete) {
    Runnable respond =
        () -> {
          if (network.now() >= trackerUpNanos) {
            List<Peer> peers =
                tracker.announce(blob, node.peer, complete, true, network.now(), random);
            Runnable response = node.whileUp(() -> node.swarms.addPeers(blob, peers));
            network.send(trackerPort, node.port, PEER_BYTES * peers.size(), response);
          }
        };
    network.after(
        ROUTING_HOPS * LinkModel.LATENCY_NANOS,
        () -> network.send(node.port, trackerPort, BlobId.BYTES + PEER_BYTES, respond));
  }

  void downloadBegan(ModelNode node, Copy copy) {
    pending += copy.downloading || node.poisoner ? 0 : 1;
    copy.downloading = true;
  }

  void downloadEnded(ModelNode node, Copy copy, boolean complete) {
    Invariant.holds(copy.downloading, "a download ends twice");
    copy.downloading = false;
    copy.failed = !complete;
    if (!node.poisoner) {
      pending--;
      lastFinishNanos = complete && !copy.delivered ? network.now() : lastFinishNanos;
    }
    copy.delivered |= complete;
  }

  /** Checks that a download stalls only if no honest node can supply any of its missing pieces. */
  void checkStall(ModelNode stalled, BlobId blob, String reason) {
    log(stalled, "gives up: " + reason);
    for (ModelNode node : nodes) {
      Copy copy = node.copies.get(blob);
      if (copy != null && node.isUp() && !node.poisoner && !copy.failed && !stalled.poisoner) {
        BitSet useful = (BitSet) copy.verified.clone();
        useful.andNot(copy.rotten);
        useful.andNot(stalled.copy(blob).verified);
        Invariant.holds(
            useful.isEmpty(),
            stalled.peer + " stalls although " + node.peer + " has a missing piece: " + reason);
      }
    }
  }

  private void check(ModelNode node) {
    if (node.isUp()) {
      node.swarms.checkInvariants();
    }
  }

  private void measure() {
    for (ModelNode node : nodes) {
      for (Copy copy : node.copies.values()) {
        if (node.peer.incarnation() >= receivers) {
          record(BlobsWorkload.SOURCE_COPIES, (double) copy.sentBytes / copy.length);
        } else if (node.isUp() && !node.poisoner) {
          context.count(copy.delivered ? BlobsWorkload.COMPLETED : BlobsWorkload.STALLED, 1);
        }
      }
    }
    record(BlobsWorkload.TIME_RATIO, (double) lastFinishNanos / plan.copyNanos());
    record(BlobsWorkload.SECONDS, lastFinishNanos / 1e9);
    context.count(Figure.MESSAGES, network.messages());
  }

  private void record(Figure figure, double value) {
    context.measured().max(figure, Math.round(value * BlobsWorkload.PARTS));
  }

  void log(ModelNode node, String event) {
    context.log(node.peer.endpoint().host() + " " + event);
  }
}
