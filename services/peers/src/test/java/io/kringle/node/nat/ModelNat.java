package io.kringle.node.nat;

import io.kringle.ring.Endpoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Models a masquerading router, which silently drops the packets of flows that it does not know.
 */
final class ModelNat {
  /** The behaviours of RFC 4787 that matter for TCP. */
  enum Type {
    /** One public port for each private socket; only the addresses that it dialled may respond. */
    CONE,
    /** A new public port for each destination. */
    SYMMETRIC,
    /** A cone that also forwards the listening port to its first host. */
    FORWARDING
  }

  final String ip;
  private final Type type;
  private final Map<List<Endpoint>, Integer> ports = new LinkedHashMap<>();
  private final Map<List<Endpoint>, Endpoint> flows = new LinkedHashMap<>();
  final List<ModelHost> hosts = new ArrayList<>();
  private int lastPort = 20_000;

  ModelNat(Type type, String ip) {
    this.type = type;
    this.ip = ip;
  }

  /** Returns the public source address of an outgoing packet. */
  Endpoint out(Endpoint from, Endpoint to) {
    List<Endpoint> key = type == Type.SYMMETRIC ? List.of(from, to) : List.of(from);
    Endpoint mapped = new Endpoint(ip, ports.computeIfAbsent(key, _ -> ++lastPort));
    flows.put(List.of(mapped, to), from);
    return mapped;
  }

  /** Returns the private destination of an incoming packet, unless it is dropped. */
  Optional<Endpoint> in(Endpoint from, Endpoint to) {
    return type == Type.FORWARDING && to.port() == ModelHost.PORT
        ? Optional.of(hosts.get(0).address)
        : Optional.ofNullable(flows.get(List.of(to, from)));
  }

  /** Forgets all flows. Later ones get other ports. */
  void flush() {
    ports.clear();
    flows.clear();
  }
}
