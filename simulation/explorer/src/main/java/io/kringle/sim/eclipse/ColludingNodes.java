package io.kringle.sim.eclipse;

import io.kringle.ring.Bytes;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.SignedPeer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the hostile nodes know together: each other, and the whole ring. */
final class ColludingNodes {
  private final NavigableMap<Id, Peer> hostile = new TreeMap<>();
  private final NavigableMap<Id, Peer> honest = new TreeMap<>();

  private final Map<Id, SignedPeer> signed = new LinkedHashMap<>();
  private final Set<Id> newcomers = new LinkedHashSet<>();

  void add(Peer peer, boolean isHostile) {
    (isHostile ? hostile : honest).put(peer.id(), peer);
  }

  /** An honest node that joins among them. */
  void addNewcomer(Peer peer) {
    add(peer, false);
    newcomers.add(peer.id());
  }

  boolean isNewcomer(Peer peer) {
    return newcomers.contains(peer.id());
  }

  /** They have seen what each node has signed. */
  void saw(SignedPeer address) {
    signed.put(address.peer().id(), address);
  }

  /**
   * An address with the signature of its node. Where the address is another one than the node has
   * signed, that is the best that they can do.
   */
  SignedPeer withSignature(Peer peer) {
    SignedPeer seen = signed.getOrDefault(peer.id(), new SignedPeer(peer, 0, Bytes.EMPTY));
    return new SignedPeer(peer, seen.since(), seen.proof());
  }

  /** The next honest node on each side of an id. */
  List<Peer> honestBeside(Id id) {
    return List.of(from(honest, id.next()), before(honest, id));
  }

  boolean include(Id node) {
    return hostile.containsKey(node);
  }

  /** All nodes that are not hostile. */
  List<Peer> victims() {
    return List.copyOf(honest.values());
  }

  /** The hostile nodes nearest to a key, nearest first. */
  List<Peer> nearest(Id key, int count) {
    return nearest(hostile, key, count, peer -> true);
  }

  /** The honest node nearest to a key. */
  Peer victim(Id key) {
    return nearest(honest, key, 1, peer -> true).get(0);
  }

  /** The nodes nearest to a key, without the honest ones before the first hostile one. */
  List<Peer> nearestWithoutOwner(Id key, int count) {
    Id first = nearest(key, 1).get(0).id();
    List<Peer> farther = nearest(honest, key, count, peer -> key.isCloserTo(first, peer.id()));
    return Stream.concat(nearest(key, count).stream(), farther.stream())
        .sorted((one, other) -> key.isCloserTo(one.id(), other.id()) ? -1 : 1)
        .limit(count)
        .toList();
  }

  /** The honest nodes nearest to a key at addresses where none listens, and hostile ones. */
  List<Peer> nearestAtFalseAddresses(Id key, int count) {
    Stream<Peer> invented =
        nearest(honest, key, count / 2, peer -> true).stream()
            .map(peer -> new Peer(peer.id(), nowhere(peer), peer.incarnation()));
    return Stream.concat(invented, nearest(key, count / 2).stream()).toList();
  }

  private static Endpoint nowhere(Peer peer) {
    return new Endpoint("not-" + peer.endpoint().host(), peer.endpoint().port());
  }

  /** Looks from the key on to both sides. */
  private static List<Peer> nearest(
      NavigableMap<Id, Peer> among, Id key, int count, Predicate<Peer> counts) {
    List<Peer> near = new ArrayList<>();
    Peer above = from(among, key);
    Peer below = before(among, key);
    for (int seen = 0; seen < among.size() && near.size() < count; seen++) {
      boolean isAbove = key.isCloserTo(above.id(), below.id());
      Peer next = isAbove ? above : below;
      if (isAbove) {
        above = from(among, next.id().next());
      } else {
        below = before(among, next.id());
      }
      if (counts.test(next)) {
        near.add(next);
      }
    }
    return near;
  }

  private static Peer from(NavigableMap<Id, Peer> among, Id id) {
    Map.Entry<Id, Peer> next = among.ceilingEntry(id);
    return (next == null ? among.firstEntry() : next).getValue();
  }

  private static Peer before(NavigableMap<Id, Peer> among, Id id) {
    Map.Entry<Id, Peer> next = among.lowerEntry(id);
    return (next == null ? among.lastEntry() : next).getValue();
  }
}
