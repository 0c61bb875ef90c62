package io.kringle.routing.secure;

import io.kringle.common.BackOff;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.routing.table.RoutingContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Searches for this node's own neighbours, soon after it joins and then at growing intervals. A
 * hostile seed may have led the node to colluders that report only each other. One honest seed is
 * enough to find the true neighbours, since each contact point contributes only one starting node.
 */
final class SelfLookup implements RingListener {
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(2);
  private static final Duration MAX_INTERVAL = Duration.ofMinutes(10);
  private static final int BACK_OFF_FACTOR = 4;

  /** The time that contact points have to respond before the search starts. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);

  private static final int MAX_CONTACT_POINTS = 16;

  private final RoutingContext node;
  private final AddressBook book;
  private final LongSupplier numbers;
  private final Consumer<List<Peer>> search;

  /** The sequence numbers of the unanswered queries to contact points. */
  private final Set<Long> unanswered = new LinkedHashSet<>();

  /** The nodes that have responded, one per contact point. */
  private final List<Peer> responders = new ArrayList<>();

  private Duration interval = MIN_INTERVAL;

  /**
   * Creates an idle lookup.
   *
   * @param numbers unguessable sequence numbers, so that no node can respond in place of another
   * @param search receives additional starting nodes
   */
  SelfLookup(
      RoutingContext node, AddressBook book, LongSupplier numbers, Consumer<List<Peer>> search) {
    this.node = node;
    this.book = book;
    this.numbers = numbers;
    this.search = search;
  }

  @Override
  public void joined() {
    later();
  }

  private void later() {
    node.world.after(BackOff.jitter(interval, node.world.random()), this::greet);
    interval = BackOff.grow(interval, BACK_OFF_FACTOR, MAX_INTERVAL);
  }

  /** Finds out which node listens at each contact point. */
  private void greet() {
    unanswered.clear();
    responders.clear();
    List<Endpoint> contactPoints = node.ring.contactPoints();
    for (Endpoint contactPoint :
        contactPoints.subList(0, Math.min(MAX_CONTACT_POINTS, contactPoints.size()))) {
      long number = numbers.getAsLong();
      unanswered.add(number);
      node.world.contact(contactPoint, book.request(number, node.ring.self().id()));
    }
    node.world.after(RESPONSE_TIMEOUT, this::startSearch);
  }

  void answered(Peer from, long sequence) {
    if (unanswered.remove(sequence)) {
      responders.add(from);
    }
  }

  private void startSearch() {
    search.accept(List.copyOf(responders));
    later();
  }
}
