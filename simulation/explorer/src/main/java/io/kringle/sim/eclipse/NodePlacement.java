package io.kringle.sim.eclipse;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.Comparator;
import java.util.Iterator;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** Assigns ids and network addresses to the honest and hostile nodes of a simulated attack. */
final class NodePlacement {
  private static final int PORT = 7_400;
  private static final int HOSTS_OF_A_NETWORK = 250;

  private final EclipsePlan plan;
  private final SplittableRandom random;
  private final Id crowdedKey;

  /** The ids that hostile nodes found by proof of work, nearest to the key first. */
  private final TreeSet<Id> worked;

  private final Iterator<Id> workedIds;
  private int hostile;

  NodePlacement(EclipsePlan plan, SplittableRandom random, Id crowdedKey) {
    this.plan = plan;
    this.random = random;
    this.crowdedKey = crowdedKey;
    this.worked =
        new TreeSet<>(Comparator.comparing(crowdedKey::distanceTo).thenComparing(id -> id));
    if (plan.ids() == AttackerIdStrategy.CHOSEN) {
      plan.publicRing().ifPresent(this::work);
    }
    workedIds = worked.iterator();
  }

  private void work(PublicRingParameters ring) {
    int nodes = (int) (plan.nodes() * plan.hostile());
    long lookedAt = Math.max(nodes, (long) ring.power() * (plan.nodes() - nodes));
    for (long i = 0; i < lookedAt; i++) {
      worked.add(Id.random(random));
      if (worked.size() > nodes) {
        worked.pollLast();
      }
    }
  }

  Peer honest(int number) {
    String host =
        plan.publicRing().isPresent()
            ? "10.%d.%d.1".formatted(number >> Byte.SIZE, number & 0xff)
            : "node-" + number;
    return new Peer(Id.random(random), new Endpoint(host, PORT), 1);
  }

  Peer hostile(int number) {
    Id id = plan.ids() == AttackerIdStrategy.CHOSEN ? chosen() : Id.random(random);
    Endpoint endpoint =
        plan.publicRing()
            .map(ring -> inNetworks(ring.networks()))
            .orElseGet(() -> new Endpoint("node-" + number, PORT));
    hostile++;
    return new Peer(id, endpoint, 1);
  }

  private Id chosen() {
    return workedIds.hasNext() ? workedIds.next() : beside(crowdedKey);
  }

  /** Returns an id that is nearer to the key than any random id. */
  Id beside(Id id) {
    return Id.fromWords(id.high(), random.nextLong(), random.nextInt());
  }

  private Endpoint inNetworks(int networks) {
    int network = hostile % networks;
    int host = hostile / networks;
    return new Endpoint(
        "172.%d.%d.%d"
            .formatted(network >> Byte.SIZE, network & 0xff, 1 + host % HOSTS_OF_A_NETWORK),
        PORT + host / HOSTS_OF_A_NETWORK);
  }

  /** Returns the crowded key, or a key among the ids found by proof of work. */
  Id crowdedKey() {
    if (worked.isEmpty()) {
      return crowdedKey;
    }
    long reach = worked.last().distanceTo(crowdedKey).high();
    Id away = Id.fromWords(random.nextLong(reach + 1), random.nextLong(), random.nextInt());
    return random.nextBoolean() ? crowdedKey.plus(away) : crowdedKey.minus(away);
  }
}
