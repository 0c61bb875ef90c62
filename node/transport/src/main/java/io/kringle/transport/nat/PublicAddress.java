package io.kringle.transport.nat;

import io.kringle.common.BoundedMap;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.nat.NatMessage.DialBack;
import io.kringle.transport.nat.NatMessage.DialledBack;
import io.kringle.transport.nat.NatMessage.Observe;
import io.kringle.transport.nat.NatMessage.Observed;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Learns this node's public address from what members observe, and whether they can dial it. One
 * member can cause neither belief, and cannot prevent one while two honest members respond.
 */
final class PublicAddress {
  private static final int WITNESSES = 2;
  private static final Duration SURVEY_INTERVAL = Duration.ofMinutes(1);

  /** Allows for the member's own dial to time out. */
  private static final Duration DIAL_TIME = Duration.ofSeconds(8);

  private final NatContext context;
  private final BoundedMap<Id, Endpoint> reports = new BoundedMap<>(NatMessage.CLOSEST);
  private Optional<Endpoint> agreed = Optional.empty();
  private Optional<Endpoint> reachableAt = Optional.empty();
  private Optional<Endpoint> checked = Optional.empty();
  private long surveyedAt;
  private boolean surveyed;
  private int surveying;

  PublicAddress(NatContext context) {
    this.context = context;
  }

  Optional<Endpoint> agreed() {
    return agreed;
  }

  boolean isReachable() {
    return reachableAt.isPresent();
  }

  /** Whether the members see different ports, so that a peer cannot know which to dial. */
  boolean isSymmetric() {
    return agreed.isEmpty() && reports.size() >= WITNESSES && surveying == 0;
  }

  /** Returns the addresses that may work without punching. */
  List<Endpoint> dialable() {
    return withLocal(reachableAt);
  }

  /** Falls back to the last agreed address, since a NAT that was reset often maps as before. */
  List<Endpoint> punchable() {
    return withLocal(agreed.or(() -> checked));
  }

  /** Whether there are enough members to agree, but they have not yet agreed or disagreed. */
  boolean isUnknown() {
    return checked.isEmpty() && !isSymmetric() && closestMembers().size() >= WITNESSES;
  }

  private List<Endpoint> withLocal(Optional<Endpoint> first) {
    List<Endpoint> local = context.hasSockets() ? context.sockets().localAddresses() : List.of();
    return Stream.concat(first.stream(), local.stream())
        .distinct()
        .limit(NatMessage.MAX_ADDRESSES)
        .toList();
  }

  void observed(Peer member, Endpoint address) {
    reports.putNewest(member.id(), address);
    List<Endpoint> seen = List.copyOf(reports.values());
    // The newest agreement wins, because a NAT may have changed its mapping.
    agreed =
        seen.stream()
            .filter(each -> seen.indexOf(each) != seen.lastIndexOf(each))
            .reduce((older, newer) -> newer);
    // An agreement that a new report contradicts may rest on reports of an earlier mapping.
    if (reports.size() >= WITNESSES && !agreed.equals(Optional.of(address))) {
      survey();
    }
    if (agreed.isPresent() && !agreed.equals(checked)) {
      checked = agreed;
      reachableAt = Optional.empty();
      dialBack(agreed.get(), closestMembers(), 0, 0);
    }
  }

  /** Forgets a member's report, since the mapping may have ended with the connection. */
  void unreachable(Peer member) {
    if (reports.remove(member.id()) != null) {
      surveyed = false;
    }
  }

  /** Asks further members, to tell a lie from a symmetric NAT. */
  private void survey() {
    long now = context.world.now();
    if (surveyed && now - surveyedAt < SURVEY_INTERVAL.toNanos()) {
      return;
    }
    surveyed = true;
    surveyedAt = now;
    for (Peer member : closestMembers()) {
      surveying++;
      context.ask(
          member,
          Observe::new,
          Observed.class,
          result -> {
            surveying--;
            if (result instanceof Result.Ok<Observed> ok) {
              ok.value().address().ifPresent(address -> observed(member, address));
            }
          });
    }
  }

  private List<Peer> closestMembers() {
    return context.closest(context.self().id(), List.of()).limit(NatMessage.CLOSEST).toList();
  }

  /** Asks one member after another, until two agree. */
  private void dialBack(Endpoint mapping, List<Peer> members, int yes, int no) {
    List<Endpoint> local = withLocal(Optional.empty());
    if (local.isEmpty() || !checked.equals(Optional.of(mapping))) {
      return;
    }
    int port = local.get(0).port();
    if (yes == WITNESSES || no == WITNESSES || members.isEmpty()) {
      reachableAt = Optional.of(new Endpoint(mapping.host(), port)).filter(at -> yes == WITNESSES);
      context.world.report(
          Event.of("public-address").with("address", mapping).with("reachable", isReachable()));
      return;
    }
    context.ask(
        members.get(0),
        number -> new DialBack(number, port),
        DialledBack.class,
        context.config.requestTimeout().plus(DIAL_TIME),
        result ->
            dialBack(
                mapping,
                members.subList(1, members.size()),
                yes + result.fold(back -> back.reached() ? 1 : 0, failure -> 0),
                no + result.fold(back -> back.reached() ? 0 : 1, failure -> 0)));
  }
}
