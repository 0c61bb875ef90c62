package io.kringle.transport.tcp.tunnel;

import io.kringle.common.BoundedMap;
import io.kringle.common.io.Logs;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Connects a client to members, at their advertised addresses or else through an <em>entry
 * address</em>: a seed, or any address at which the client has reached its ring. Confined to the
 * event loop.
 *
 * <p>Bounds: it remembers {@value #MAX_ENTRIES} entry addresses and the routes to {@value
 * #MAX_MEMBERS} members. Each race belongs to a connection, and those are limited.
 */
public final class TunnelClient {
  private static final Logger log = Logs.get(TunnelClient.class);
  private static final AttributeKey<TunnelRoute> ROUTE =
      AttributeKey.valueOf(TunnelClient.class, "route");
  private static final int MAX_ENTRIES = 8;
  private static final int MAX_MEMBERS = 1_024;

  /** A load balancer may pick a dead member, so its address is tried again. */
  private static final int ATTEMPTS = 8;

  /** Keeps the dials to a dead member from using up the handshake limits of the others. */
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final EventLoop loop;
  private final Dialer dialer;
  private final List<Endpoint> seeds;
  private final Duration timeout;

  /** The most recently successful first. */
  private final List<Endpoint> entries = new ArrayList<>();

  private final BoundedMap<Id, TunnelRoute> routes = BoundedMap.lru(MAX_MEMBERS);
  private final BoundedMap<Id, Failed> failures = new BoundedMap<>(MAX_MEMBERS);
  private final Set<RouteRace> races = new LinkedHashSet<>();

  /** The route that is assumed for a member that has not been reached yet. */
  private Optional<TunnelRoute> latest = Optional.empty();

  private boolean hasLogged;

  /** The last dial of a member, if it has failed; {@code inARow} counts it too. */
  private record Failed(long at, boolean isConfirmed, int inARow) {}

  /** Creates a client whose dials take at most {@code timeout}. */
  public TunnelClient(EventLoop loop, Dialer dialer, List<Endpoint> seeds, Duration timeout) {
    this.loop = loop;
    this.dialer = dialer;
    this.seeds = List.copyOf(seeds);
    this.timeout = timeout;
  }

  /** Returns the route of a channel that this class has opened. */
  public static Optional<TunnelRoute> routeOf(Channel channel) {
    return channel.hasAttr(ROUTE) ? Optional.of(channel.attr(ROUTE).get()) : Optional.empty();
  }

  /** Notes an address at which a member of the ring has responded. */
  public void reached(Endpoint address) {
    entries.remove(address);
    entries.add(0, address);
    if (entries.size() > MAX_ENTRIES) {
      entries.remove(MAX_ENTRIES);
    }
  }

  /**
   * Opens a channel that leads to a member.
   *
   * @param direct dials the advertised address
   * @param init adds the handlers, which then see the channel become active
   */
  public void open(
      Peer member, Id ring, Dialer direct, Consumer<Channel> init, Consumer<String> failed) {
    race(
        member,
        ring,
        plan(member),
        direct,
        new RouteRace.Listener() {
          @Override
          public void won(Channel channel, TunnelRoute route, String directFailure) {
            remember(route);
            logOnce(route, directFailure);
            channel.attr(ROUTE).set(route);
            init.accept(channel);
          }

          @Override
          public void lost(DialFailure failure) {
            int before = failures.find(member.id()).map(Failed::inARow).orElse(0);
            failures.putNewest(
                member.id(), new Failed(System.nanoTime(), failure.isConfirmed(), before + 1));
            failed.accept(failure.reason());
          }
        });
  }

  /** Tries a member's advertised address alone, and calls {@code works} if the member is there. */
  public void checkDirect(Peer member, Id ring, Runnable works) {
    race(
        member,
        ring,
        new RouteRace.Plan(List.of(), false, Duration.ZERO, timeout),
        dialer,
        new RouteRace.Listener() {
          @Override
          public void won(Channel channel, TunnelRoute route, String directFailure) {
            var _ = channel.close();
            if (route.isDirect()) {
              remember(route);
              works.run();
            }
          }

          @Override
          public void lost(DialFailure failure) {
            log.debug("still cannot dial member {}: {}", member, failure.reason());
          }
        });
  }

  private void race(
      Peer member, Id ring, RouteRace.Plan plan, Dialer direct, RouteRace.Listener listener) {
    races.removeIf(RouteRace::isOver);
    RouteRace race = new RouteRace(loop, dialer, member, ring, plan, listener);
    races.add(race);
    race.start(direct);
  }

  private RouteRace.Plan plan(Peer member) {
    List<Endpoint> known =
        Stream.concat(entries.stream(), seeds.stream())
            .filter(address -> !address.equals(member.endpoint()))
            .distinct()
            .toList();
    Optional<Failed> failed = failures.find(member.id());
    // After a failure another entry goes first, since one may be cut off from the member.
    int first = failed.map(Failed::inARow).orElse(0);
    boolean needsEntry = entryFor(member.id()).isPresent();
    int attempts = needsEntry || latest.isEmpty() ? ATTEMPTS : Math.min(known.size(), ATTEMPTS);
    return new RouteRace.Plan(
        IntStream.range(0, known.isEmpty() ? 0 : attempts)
            .mapToObj(i -> known.get(Math.floorMod(first + i, known.size())))
            .toList(),
        needsEntry,
        failed
            .map(last -> RETRY_PAUSE.minusNanos(System.nanoTime() - last.at()))
            .filter(left -> !left.isNegative())
            .orElse(Duration.ZERO),
        timeout);
  }

  private void remember(TunnelRoute route) {
    routes.put(route.member().id(), route);
    failures.remove(route.member().id());
    latest = Optional.of(route);
    reached(route.address());
  }

  private void logOnce(TunnelRoute route, String directFailure) {
    if (route.isTunnelled() && !hasLogged) {
      hasLogged = true;
      log.info(
          "this client sends through a member at {}, because it does not reach member {} directly:"
              + " {}",
          route.address(),
          route.member(),
          route.address().equals(route.member().endpoint())
              ? "another member responds at that address"
              : directFailure);
    }
  }

  /** Returns the entry address that a member has needed, or probably will. */
  public Optional<Endpoint> entryFor(Id member) {
    return routes
        .find(member)
        .or(() -> latest)
        .filter(it -> !it.isDirect())
        .map(TunnelRoute::address);
  }

  /** Whether a lost connection or a failed dial says nothing about the member itself. */
  public boolean isFailureInDoubt(Id member) {
    return entryFor(member).isPresent()
        && failures.find(member).filter(Failed::isConfirmed).isEmpty();
  }

  /** Fails the dials that are in progress. */
  public void close() {
    List.copyOf(races).forEach(RouteRace::giveUp);
  }
}
