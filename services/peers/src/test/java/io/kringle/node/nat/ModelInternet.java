package io.kringle.node.nat;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Result;
import io.kringle.node.Schemas;
import io.kringle.node.config.StackConfig;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.testkit.Simulation;
import io.kringle.transport.nat.Circuit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Runs whole node stacks on modelled sockets and NATs, in virtual time. A SYN passes or is dropped
 * by the NATs' rules and is repeated every second; a handshake takes three round trips; a silent
 * loss is noticed after {@code kringle.nat.path-timeout}, as on a connection that is in use.
 */
final class ModelInternet {
  final Codec codec = new KryoCodec(Schemas.all());
  private static final Duration SYN_INTERVAL = Duration.ofSeconds(1);
  private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(3);

  final Simulation simulation;
  final SplittableRandom random;
  final List<ModelHost> hosts = new ArrayList<>();
  final List<ModelHost> members = new ArrayList<>();
  private final StackConfig config;
  private final List<ModelNat> nats = new ArrayList<>();
  private final List<ModelConnection> connections = new ArrayList<>();
  private final Map<Circuit, ModelHost> halfOpen = new LinkedHashMap<>();

  /** Starts a ring of members with public addresses. */
  ModelInternet(long seed, int size, StackConfig config) {
    this.simulation = new Simulation(seed, UnaryOperator.identity());
    this.random = new SplittableRandom(seed);
    this.config = config;
    for (int i = 0; i < size; i++) {
      Endpoint address = new Endpoint("203.0.113." + (i + 1), ModelHost.PORT);
      ModelHost member = start(id -> address, address, null);
      members.add(member);
      if (i == 0) {
        member.stack.lifecycle().create(Id.ofKey("ring"), List.of(), result -> {});
      } else {
        join(member);
      }
    }
  }

  ModelNat nat(ModelNat.Type type) {
    nats.add(new ModelNat(type, "198.51.100." + (nats.size() + 1)));
    return nats.getLast();
  }

  ModelHost client(ModelNat nat) {
    return join(start(Endpoint::ofClient, nat));
  }

  /** Starts a node that has not joined. */
  ModelHost start(Function<Id, Endpoint> advertised, ModelNat nat) {
    ModelHost host = start(advertised, new Endpoint("10.0.0." + hosts.size(), ModelHost.PORT), nat);
    nat.hosts.add(host);
    return host;
  }

  private ModelHost start(Function<Id, Endpoint> advertised, Endpoint address, ModelNat nat) {
    Id id = Id.random(random);
    hosts.add(new ModelHost(this, new Peer(id, advertised.apply(id), 1), address, nat, config));
    return hosts.getLast();
  }

  ModelHost join(ModelHost host) {
    List<Result<Id>> outcome = new ArrayList<>();
    host.stack.lifecycle().join(List.of(members.get(0).address), outcome::add);
    await("joining", () -> !outcome.isEmpty(), Duration.ofSeconds(40));
    if (!outcome.get(0).isOk()) {
      throw new AssertionError(outcome.get(0));
    }
    return host;
  }

  /** Advances time until a condition holds, and returns how long that took. */
  Duration await(String what, BooleanSupplier condition, Duration limit) {
    long start = simulation.now();
    if (!simulation.runUntil(condition, limit)) {
      throw new AssertionError(what + " took more than " + limit + ", seed " + simulation.seed());
    }
    return Duration.ofNanos(simulation.now() - start);
  }

  ModelHost host(Id id) {
    return hosts.stream().filter(host -> host.peer.id().equals(id)).findFirst().orElseThrow();
  }

  private void after(long nanos, Runnable task) {
    simulation.at(Duration.ofNanos(nanos), task);
  }

  /** Sends SYNs until one reaches a listening port; {@code done} gets that host and the source. */
  void syn(
      ModelHost from,
      int port,
      Endpoint to,
      Duration timeout,
      BiConsumer<ModelHost, Endpoint> done,
      Consumer<String> failed) {
    if (timeout.isNegative() || timeout.isZero()) {
      failed.accept(to + " did not respond");
      return;
    }
    Endpoint own = new Endpoint(from.address.host(), port);
    boolean isPrivate = to.host().startsWith("10.");
    Endpoint source = from.nat == null || isPrivate ? own : from.nat.out(own, to);
    after(
        from.latencyNanos,
        () -> {
          Optional<ModelHost> target = route(from, source, to).filter(host -> !host.silent);
          if (target.isEmpty()) {
            from.after(
                SYN_INTERVAL, () -> syn(from, port, to, timeout.minus(SYN_INTERVAL), done, failed));
          } else if (!target.get().up) {
            from.after(Duration.ofNanos(from.latencyNanos), () -> failed.accept("refused"));
          } else {
            done.accept(target.get(), source);
          }
        });
  }

  private Optional<ModelHost> route(ModelHost from, Endpoint source, Endpoint to) {
    for (ModelNat nat : nats) {
      if (nat.ip.equals(to.host())) {
        // There is no hairpinning, so two hosts behind one NAT need their private addresses.
        return nat == from.nat ? Optional.empty() : nat.in(source, to).flatMap(at -> at(nat, at));
      }
    }
    return at(to.host().startsWith("10.") ? from.nat : null, to);
  }

  private Optional<ModelHost> at(ModelNat nat, Endpoint address) {
    return hosts.stream().filter(host -> host.nat == nat && host.address.equals(address)).findAny();
  }

  void dial(ModelHost from, Endpoint to, Consumer<ModelHost> opened, Consumer<String> failed) {
    dial(from, to, PathKind.DIRECT, DIAL_TIMEOUT, opened, failed);
  }

  void dial(
      ModelHost from,
      Endpoint to,
      PathKind kind,
      Duration timeout,
      Consumer<ModelHost> opened,
      Consumer<String> failed) {
    from.dialled.add(to);
    BiConsumer<ModelHost, Endpoint> reached =
        (target, source) -> {
          long latency = from.latencyNanos + target.latencyNanos;
          ModelConnection connection = new ModelConnection(kind, latency, List.of(from, target));
          open(connection, to, source, () -> opened.accept(target), failed);
        };
    syn(from, ModelHost.PORT, to, timeout, reached, failed);
  }

  private void open(
      ModelConnection connection,
      Endpoint to,
      Endpoint source,
      Runnable opened,
      Consumer<String> failed) {
    ModelHost from = connection.hosts.get(0);
    ModelHost target = connection.hosts.get(1);
    connections.add(connection);
    after(
        6 * connection.latencyNanos,
        () -> {
          if (connection.broken || !connection.hosts.stream().allMatch(host -> host.up)) {
            from.after(DIAL_TIMEOUT, () -> failed.accept("the handshake timed out"));
          } else {
            from.opened(target, connection, to);
            target.opened(from, connection, source);
            opened.run();
          }
        });
  }

  void joinCircuit(ModelHost from, Endpoint relay, Id ticket, Consumer<String> failed) {
    BiConsumer<ModelHost, Endpoint> reached =
        (member, source) ->
            member.after(
                Duration.ofNanos(3 * (from.latencyNanos + member.latencyNanos)),
                () ->
                    member
                        .nat()
                        .redeem(ticket)
                        .ifPresentOrElse(
                            circuit -> splice(from, member, circuit, failed),
                            () -> from.after(Duration.ZERO, () -> failed.accept("bad ticket"))));
    syn(from, from.newPort(), relay, DIAL_TIMEOUT, reached, failed);
  }

  private void splice(ModelHost from, ModelHost relay, Circuit circuit, Consumer<String> failed) {
    ModelHost other = halfOpen.remove(circuit);
    if (other == null) {
      halfOpen.put(circuit, from);
      from.after(
          Circuit.TICKET_LIFETIME,
          () -> {
            if (halfOpen.remove(circuit) != null) {
              failed.accept("the relay closed the circuit");
            }
          });
      return;
    }
    long latency = from.latencyNanos + 2 * relay.latencyNanos + other.latencyNanos;
    ModelConnection connection =
        new ModelConnection(PathKind.RELAYED, latency, List.of(from, other, relay));
    connection.whenBroken = () -> relay.nat().circuitClosed(circuit);
    open(connection, relay.address, relay.address, () -> {}, failed);
  }

  void flush(ModelNat nat) {
    nat.flush();
    cut(
        connection ->
            connection.hosts.stream().anyMatch(host -> host.nat == nat)
                && connection.hosts.stream().anyMatch(host -> host.nat != nat),
        config.nat().pathTimeout());
  }

  /** Stops a host: with resets, or silently as in a power cut. */
  void kill(ModelHost host, boolean silently) {
    host.up = false;
    host.silent = silently;
    simulation.vanish(host.peer.id());
    cut(
        connection -> connection.hosts.contains(host),
        silently ? config.nat().pathTimeout() : Duration.ofMillis(20));
  }

  private void cut(Predicate<ModelConnection> affected, Duration noticedAfter) {
    for (ModelConnection connection : connections) {
      if (!connection.broken && affected.test(connection)) {
        connection.broken = true;
        simulation.at(noticedAfter, connection.whenBroken);
        for (int end = 0; end < 2; end++) {
          ModelHost host = connection.hosts.get(end);
          Peer other = connection.hosts.get(1 - end).peer;
          host.after(noticedAfter, () -> host.lost(other, connection));
        }
      }
    }
  }
}
