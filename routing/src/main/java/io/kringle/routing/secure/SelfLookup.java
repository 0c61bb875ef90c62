package io.kringle.routing.secure;

import io.kringle.ring.BackOff;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Has this node's own neighbours searched for, as for those of any key. A node joins through one
 * other, which may have led it to accomplices that name only each other. One honest node among its
 * seeds is enough to find the true ones: each door has one answer, however many accomplices a
 * hostile seed has.
 *
 * <p>Soon after the node has joined, and then ever more rarely.
 */
final class SelfLookup implements RingListener {
  private static final Duration FIRST = Duration.ofSeconds(2);
  private static final Duration LONGEST = Duration.ofMinutes(10);
  private static final int TIMES_LONGER = 4;

  /** How long the nodes at the doors have to answer before the search begins. */
  private static final Duration GREETING = Duration.ofSeconds(1);

  private static final int MAX_DOORS = 16;

  private final World world;
  private final RingView ring;
  private final AddressBook book;
  private final LongSupplier numbers;
  private final Consumer<List<Peer>> search;

  /** The numbers of the questions to doors that have not answered yet. */
  private final Set<Long> unanswered = new LinkedHashSet<>();

  /** The nodes that have answered, one for each door. */
  private final List<Peer> doorkeepers = new ArrayList<>();

  private Duration interval = FIRST;

  /**
   * Nothing is searched for yet.
   *
   * @param numbers of questions; a node that could guess that of another would answer in its place
   * @param search is given the nodes to begin with, besides those that the router knows
   */
  SelfLookup(
      World world,
      RingView ring,
      AddressBook book,
      LongSupplier numbers,
      Consumer<List<Peer>> search) {
    this.world = world;
    this.ring = ring;
    this.book = book;
    this.numbers = numbers;
    this.search = search;
  }

  @Override
  public void joined() {
    later();
  }

  /** Somewhere between half and one and a half intervals from now. */
  private void later() {
    world.after(BackOff.jitter(interval, world.random()), this::greet);
    interval = BackOff.grow(interval, TIMES_LONGER, LONGEST);
  }

  /** Of a door the address is known, but not which node is there. */
  private void greet() {
    unanswered.clear();
    doorkeepers.clear();
    List<Endpoint> doors = ring.doors();
    for (Endpoint door : doors.subList(0, Math.min(MAX_DOORS, doors.size()))) {
      long number = numbers.getAsLong();
      unanswered.add(number);
      world.contact(door, book.request(number, ring.self().id()));
    }
    world.after(GREETING, this::look);
  }

  /** An answer to some question. */
  void answered(Peer from, long sequence) {
    if (unanswered.remove(sequence)) {
      doorkeepers.add(from);
    }
  }

  private void look() {
    search.accept(List.copyOf(doorkeepers));
    later();
  }
}
