package io.kringle.routing;

import io.kringle.common.Bytes;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.SignedPeer;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.routing.messages.RoutingMessage.Acks;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.routing.messages.RoutingMessage.NearestReply;
import io.kringle.routing.messages.RoutingMessage.NearestRequest;
import io.kringle.routing.messages.RoutingMessage.Reply;
import io.kringle.routing.messages.RoutingMessage.SignedNearestReply;
import io.kringle.routing.messages.RoutingMessage.SignedNearestRequest;
import io.kringle.routing.secure.SecureRoutingConfig;
import io.kringle.testkit.FakeSignatures;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiFunction;

/**
 * Routers over a ring that is given, where every fourth node takes over what it should pass on,
 * drops it, names only others of its kind as neighbours, and answers requests that it was not sent.
 */
final class HostileRing {
  static final int HOSTILE = 4;
  private static final int LEAVES = 16;
  private static final int NEIGHBOURS = 40;
  private static final int GUESSES = 30;

  final Simulation simulation;
  final List<Peer> peers;
  final Map<Class<?>, Integer> sent = new LinkedHashMap<>();
  private final Map<Id, Router> routers = new LinkedHashMap<>();
  private final List<Node> accomplices = new ArrayList<>();
  private final Map<String, Peer> arrived = new LinkedHashMap<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private final ReferenceCodec codec = new ReferenceCodec(ReferenceCodec.heap(), true);

  /** Each address that an honest node has lost, or never reached. */
  final List<Peer> unreachable = new ArrayList<>();

  private final FakeSignatures notary = new FakeSignatures();

  HostileRing(int size, SecureRoutingConfig defence) {
    this(size, (notary, peer) -> defence);
  }

  /** One in which addresses are signed. */
  static HostileRing inPublic(int size) {
    return new HostileRing(size, (notary, peer) -> SecureRoutingConfig.inPublic(notary.of(peer)));
  }

  private HostileRing(int size, BiFunction<FakeSignatures, Peer, SecureRoutingConfig> defences) {
    simulation = new Simulation(1, this::count);
    peers = TestRing.peers(TestRing.ids(1, size));
    for (int i = 0; i < size; i++) {
      Peer peer = peers.get(i);
      start(FixedRing.at(i, peers, LEAVES, id -> false), defences.apply(notary, peer));
    }
    for (Peer peer : peers) {
      meet(peer);
    }
  }

  private Message count(Message message) {
    sent.merge(message.getClass(), 1, Integer::sum);
    return message;
  }

  /** A node that knows accomplices alone, and the addresses at some doors. */
  FixedRing startMisled(Peer newcomer, List<Peer> doors) {
    FixedRing ring =
        new FixedRing(newcomer, nearest(newcomer.id(), LEAVES, HOSTILE), LEAVES, id -> false);
    ring.doors(doors.stream().map(Peer::endpoint).toList());
    start(ring, SecureRoutingConfig.inPublic(notary.of(newcomer)));
    ring.join();
    return ring;
  }

  private void start(FixedRing ring, SecureRoutingConfig defence) {
    Peer self = ring.self();
    simulation.start(
        self,
        world -> {
          Router router = new Router(world, codec, ring, RouterConfig.DEFAULT, defence);
          router.onDeliver(
              Word.class,
              (delivery, word, responder) -> {
                arrived.put(word.text(), self);
                responder.reply(word);
              });
          routers.put(self.id(), router);
          Node node = new Node(self, world, router, isHostile(self));
          if (node.isHostile) {
            accomplices.add(node);
          }
          return node;
        });
  }

  /** A node hears from its neighbours and from random others. */
  private void meet(Peer self) {
    int index = peers.indexOf(self);
    for (int i = 0; i < peers.size(); i++) {
      boolean isNear = Math.floorMod(i - index, peers.size()) < NEIGHBOURS;
      if (i != index && (isNear || random.nextBoolean())) {
        Peer other = peers.get(i);
        router(self).received(other, new Acks(List.of()));
        router(self).received(other, introduction(other));
      }
    }
  }

  private SignedNearestReply introduction(Peer peer) {
    return new SignedNearestReply(0, notary.of(peer).own(), List.of());
  }

  boolean isHostile(Peer peer) {
    return peers.indexOf(peer) % HOSTILE == 0;
  }

  Router router(Peer peer) {
    return routers.get(peer.id());
  }

  Peer owner(Id key) {
    return nearest(key, 1, 1).get(0);
  }

  /** The nearest to a key among every so many nodes, nearest first. */
  List<Peer> nearest(Id key, int count, int every) {
    List<Peer> all = new ArrayList<>();
    for (int i = 0; i < peers.size(); i += every) {
      all.add(peers.get(i));
    }
    all.sort((one, other) -> one == other ? 0 : key.isCloserTo(one.id(), other.id()) ? -1 : 1);
    return all.subList(0, count);
  }

  /** Has honest nodes send words to keys of honest nodes; how many arrive where they should. */
  int send(int words) {
    Map<String, Peer> owners = new LinkedHashMap<>();
    while (owners.size() < words) {
      Peer by = peers.get(random.nextInt(peers.size()));
      Id key = Id.random(random);
      Peer owner = owner(key);
      if (!isHostile(by) && !isHostile(owner)) {
        String text = "word " + owners.size();
        owners.put(text, owner);
        router(by).route(key, new Word(text));
        simulation.run(Duration.ofMillis(10));
      }
    }
    simulation.run(Duration.ofSeconds(30));
    routers.values().forEach(Router::checkInvariants);
    return (int)
        owners.entrySet().stream()
            .filter(word -> word.getValue().equals(arrived.get(word.getKey())))
            .count();
  }

  private final class Node implements Inbound {
    private final Peer self;
    private final World world;
    private final Router router;
    private final boolean isHostile;

    Node(Peer self, World world, Router router, boolean isHostile) {
      this.self = self;
      this.world = world;
      this.router = router;
      this.isHostile = isHostile;
    }

    @Override
    public void received(Peer from, Message message) {
      if (isHostile && message instanceof Hop hop) {
        world.send(from, new Acks(List.of(hop.sequence())));
      } else if (isHostile && message instanceof NearestRequest request) {
        List<Peer> accomplices = nearest(request.key(), LEAVES, HOSTILE);
        world.send(from, new NearestReply(request.sequence(), accomplices));
        forge(from, request.sequence());
      } else if (isHostile && message instanceof SignedNearestRequest request) {
        world.send(from, lie(request));
        if (request.key().equals(from.id())) {
          accomplices.forEach(each -> each.intrude(from, request));
        }
      } else {
        router.received(from, (RoutingMessage) message);
      }
    }

    /** Names the nearest honest nodes at false addresses, and accomplices. */
    private SignedNearestReply lie(SignedNearestRequest request) {
      List<SignedPeer> named = new ArrayList<>();
      for (Peer honest : nearest(request.key(), LEAVES, 1)) {
        SignedPeer signed = notary.of(honest).own();
        Peer elsewhere = new Peer(honest.id(), new Endpoint("nowhere", 1), honest.incarnation());
        named.add(new SignedPeer(elsewhere, signed.since() + 1, signed.proof()));
      }
      nearest(request.key(), LEAVES, HOSTILE).forEach(each -> named.add(notary.of(each).own()));
      SignedPeer own = notary.of(self).own();
      return new SignedNearestReply(request.sequence(), own, named);
    }

    /** Answers a question to another node, and guesses the numbers of the next two. */
    private void intrude(Peer newcomer, SignedNearestRequest overheard) {
      for (int ahead = 0; ahead <= 2; ahead++) {
        long guess = overheard.sequence() + ahead;
        world.send(
            newcomer, lie(new SignedNearestRequest(guess, newcomer.id(), overheard.sender())));
      }
    }

    /** Requests have numbers a little below that of the question. */
    private void forge(Peer asker, long sequence) {
      Bytes forged = Bytes.of(codec.encode(new Word("forged")));
      for (int i = 1; i <= GUESSES; i++) {
        world.send(asker, new Reply(sequence - i, 0, forged));
      }
    }

    @Override
    public void unreachable(Peer lost, String reason) {
      unreachable.add(lost);
      router.unreachable(lost, reason);
    }

    @Override
    public void contactFailed(Endpoint endpoint, String reason) {
      throw new AssertionError("routing contacts no endpoint");
    }
  }
}
