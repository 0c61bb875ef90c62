package io.kringle.blobs.protocol.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Hello;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Offer;
import io.kringle.blobs.protocol.swarm.SwarmMessage.Request;
import io.kringle.common.Bytes;
import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Hosts one {@link Swarms} in virtual time, while a test plays all of its peers. */
final class ScriptedHost implements SwarmHost {
  static final int SELF = 500;

  final Swarms swarms;
  final List<String> events = new ArrayList<>();
  final List<Remote> dialled = new ArrayList<>();
  final PriorityQueue<Task> timers = new PriorityQueue<>(Comparator.comparingLong(Task::atNanos));
  int announcements;

  private final RandomGenerator random = new SplittableRandom(1);
  private long now;

  record Task(long atNanos, Runnable task) {}

  ScriptedHost(int maxPeers, int maxConnections) {
    SwarmConfig config = new SwarmConfig(maxPeers, maxConnections, Duration.ofSeconds(60));
    swarms = new Swarms(peer(SELF).id(), config, this);
  }

  static Peer peer(int number) {
    return new Peer(Id.fromWords(0, 0, number), new Endpoint("node-" + number, 1), 1);
  }

  static BlobId blob(int number) {
    return new BlobId("%064x".formatted(number));
  }

  static BitSet range(int from, int to) {
    BitSet pieces = new BitSet();
    pieces.set(from, to);
    return pieces;
  }

  Remote connect(int number, BlobId blob, BitSet pieces) {
    Remote remote = connectSilently(number);
    remote.say(new Hello(SwarmMessage.VERSION, blob, Bytes.of(pieces.toByteArray())));
    return remote;
  }

  Remote connectSilently(int number) {
    Remote remote = new Remote(peer(number));
    remote.session = swarms.accept(remote.peer, remote);
    return remote;
  }

  void advance(Duration time) {
    long end = now + time.toNanos();
    while (!timers.isEmpty() && timers.peek().atNanos() <= end) {
      Task next = timers.remove();
      now = next.atNanos();
      next.task().run();
      swarms.checkInvariants();
    }
    now = end;
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    Task timer = new Task(now + delay.toNanos(), task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }

  @Override
  public void dial(Peer peer, PeerSession session) {
    Remote remote = new Remote(peer);
    remote.session = session;
    dialled.add(remote);
  }

  @Override
  public void announce(BlobId blob, boolean complete) {
    announcements++;
  }

  @Override
  public void completed(BlobId blob) {
    events.add("completed");
  }

  @Override
  public void stalled(BlobId blob, String reason) {
    events.add(reason);
  }

  @Override
  public void verify(BlobId blob, int piece) {
    events.add("verify " + piece);
  }

  /** The far end of a connection. */
  final class Remote implements PeerConnection {
    final Peer peer;
    final List<SwarmMessage> messages = new ArrayList<>();
    final List<Integer> pieces = new ArrayList<>();
    PeerSession session;
    long pieceBytes;
    boolean closed;

    Remote(Peer peer) {
      this.peer = peer;
    }

    void say(SwarmMessage message) {
      session.received(message);
      swarms.checkInvariants();
    }

    /** Offers slots, and returns the pieces that the node requests. */
    List<Integer> offer(int slots) {
      say(new Offer(slots, Offer.NO_SUGGESTION));
      return last(Request.class).pieces();
    }

    void deliver(int piece, boolean valid) {
      assertThat(session.pieceStarted(piece)).isPresent();
      session.pieceReceived(piece, valid);
      swarms.checkInvariants();
    }

    <M> List<M> all(Class<M> type) {
      return messages.stream().filter(type::isInstance).map(type::cast).toList();
    }

    <M> M last(Class<M> type) {
      return all(type).get(all(type).size() - 1);
    }

    @Override
    public void send(SwarmMessage message) {
      messages.add(message);
    }

    @Override
    public void sendPiece(BlobId blob, int piece) {
      pieces.add(piece);
    }

    @Override
    public long pieceBytes() {
      return pieceBytes;
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
