package io.kringle.sim.eclipse;

import io.kringle.common.Bytes;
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

/** The shared knowledge of a simulation's attackers: all hostile nodes and the whole ring. */
final class ColludingNodes {
  private final NavigableMap<Id, Peer> hostile = new TreeMap<>();
  private final NavigableMap<Id, Peer> honest = new TreeMap<>();

  private final Map<Id, SignedPeer> signed = new LinkedHashMap<>();
  private final Set<Id> newcomers = new LinkedHashSet<>();

  void add(Peer peer, boolean isHostile) {
    (isHostile ? hostile : honest).put(peer.id(), peer);
  }

  void addNewcomer(Peer peer) {
    add(peer, false);
    newcomers.add(peer.id());
  }

  boolean isNewcomer(Peer peer) {
    return newcomers.contains(peer.id());
  }

  /** Records a signature that the hostile nodes have seen. */
  void saw(SignedPeer address) {
    signed.put(address.peer().id(), address);
  }

  /** Attaches the node's signature to an address, even if the node signed another address. */
  SignedPeer withSignature(Peer peer) {
    SignedPeer seen = signed.getOrDefault(peer.id(), new SignedPeer(peer, 0, Bytes.EMPTY));
    return new SignedPeer(peer, seen.since(), seen.proof());
  }

  List<Peer> honestBeside(Id id) {
    return List.of(from(honest, id.next()), before(honest, id));
  }

  boolean include(Id node) {
    return hostile.containsKey(node);
  }

  List<Peer> victims() {
    return List.copyOf(honest.values());
  }

  List<Peer> nearest(Id key, int count) {
    return nearest(hostile, key, count, peer -> true);
  }

  Peer victim(Id key) {
    return nearest(honest, key, 1, peer -> true).get(0);
  }

  /** Returns the nodes nearest to a key, without the honest nodes before the first hostile one. */
  List<Peer> nearestWithoutOwner(Id key, int count) {
    Id first = nearest(key, 1).get(0).id();
    List<Peer> farther = nearest(honest, key, count, peer -> key.isCloserTo(first, peer.id()));
    return Stream.concat(nearest(key, count).stream(), farther.stream())
        .sorted((one, other) -> key.isCloserTo(one.id(), other.id()) ? -1 : 1)
        .limit(count)
        .toList();
  }

  /** Returns the honest nodes nearest to a key at false addresses, and hostile nodes. */
  List<Peer> nearestAtFalseAddresses(Id key, int count) {
    Stream<Peer> invented =
        nearest(honest, key, count / 2, peer -> true).stream()
            .map(peer -> new Peer(peer.id(), nowhere(peer), peer.incarnation()));
    return Stream.concat(invented, nearest(key, count / 2).stream()).toList();
  }

  private static Endpoint nowhere(Peer peer) {
    return new Endpoint("not-" + peer.endpoint().host(), peer.endpoint().port());
  }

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
