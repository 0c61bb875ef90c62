package io.kringle.services.protocol;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Shelves as {@link ItemCollections} promises them, without the logs below: what the task queues
 * take for granted. Those of all nodes share what lies there. Questions may come twice; when a
 * leader goes, some of the changes under way are decided, and it is not told which.
 */
final class FakeCollections implements ItemCollections {
  private static final Duration ONE_WAY = Duration.ofMillis(1);
  private static final Duration TO_DECIDE = Duration.ofMillis(2);
  private static final Duration TO_ELECT = Duration.ofMillis(200);
  private static final Duration RETRY = Duration.ofMillis(50);

  /** As many bytes as routing carries in one answer. */
  private static final int MOST_BYTES = 1_000_000;

  final World world;
  private final Codec codec;
  private final Shared shared;
  private final Map<Kind, Handler> handlers = new LinkedHashMap<>();

  /** What all nodes have in common. */
  static final class Shared {
    private final SplittableRandom random;
    private final Map<Id, Shelf> shelves = new HashMap<>();
    private final List<FakeCollections> live = new ArrayList<>();

    /** How many of the questions come twice. */
    double duplicates;

    /** How many of the changes are refused. */
    double refusals;

    /** How many changes were. */
    int refused;

    /** How many questions were asked that no handler may hold. */
    int questions;

    /** How far the clocks of the arcs have gone back. */
    private Duration behind = Duration.ZERO;

    Shared(long seed) {
      random = new SplittableRandom(seed);
    }

    private Shelf shelf(Id id) {
      Shelf shelf = shelves.computeIfAbsent(id, none -> new Shelf());
      if (shelf.leader.isEmpty() && !live.isEmpty()) {
        elect(shelf);
      }
      return shelf;
    }

    private void elect(Shelf shelf) {
      FakeCollections next = live.get(random.nextInt(live.size()));
      shelf.leader = Optional.of(next);
      shelf.epoch++;
      shelf.isSettled = false;
      long epoch = shelf.epoch;
      next.world.after(
          TO_ELECT,
          () -> {
            if (shelf.epoch == epoch) {
              shelf.isSettled = true;
              next.handlers.values().forEach(Handler::changed);
            }
          });
    }

    /** Another node leads from now on. */
    void depose(Shelf shelf) {
      int decided = random.nextInt(shelf.underWay.size() + 1);
      List<Proposed> told = new ArrayList<>(shelf.underWay);
      told.subList(0, decided).forEach(each -> shelf.apply(each.change()));
      shelf.underWay.clear();
      FakeCollections before = shelf.leader.orElseThrow();
      shelf.leader = Optional.empty();
      before.world.after(
          Duration.ZERO,
          () -> {
            told.forEach(each -> each.done().accept(false));
            before.handlers.values().forEach(Handler::changed);
          });
    }

    /** The leaders come across their shelves, as they do now and again. */
    void findAll() {
      shelves.forEach(
          (id, shelf) ->
              shelf.leader.ifPresent(leader -> leader.handlers.get(Kind.of(id)).found(id)));
    }

    /** Each arc is merged with one whose clock is so much behind; the leaders stay. */
    void merge(Duration back) {
      behind = behind.plus(back);
      shelves.values().forEach(shelf -> shelf.epoch++);
      live.forEach(node -> node.handlers.values().forEach(Handler::changed));
    }

    /** Some shelves get other leaders. */
    void moveSome() {
      shelves.values().stream()
          .filter(shelf -> shelf.leader.isPresent() && random.nextInt(3) == 0)
          .forEach(this::depose);
    }

    void started(FakeCollections node) {
      live.add(node);
    }

    void killed(FakeCollections node) {
      live.remove(node);
      shelves.values().stream()
          .filter(shelf -> shelf.leader.filter(leader -> leader == node).isPresent())
          .forEach(this::depose);
    }

    /** All that lies on all shelves. */
    List<Bytes> everything() {
      return shelves.values().stream().flatMap(shelf -> shelf.items.values().stream()).toList();
    }
  }

  private record Proposed(Change change, Consumer<Boolean> done) {}

  private static final class Shelf {
    final TreeMap<String, Bytes> items = new TreeMap<>();
    final Deque<Proposed> underWay = new ArrayDeque<>();
    Optional<FakeCollections> leader = Optional.empty();
    long epoch;
    boolean isSettled;

    void apply(Change change) {
      change.puts().forEach(item -> items.put(item.key(), item.value()));
      change.removed().forEach(items::remove);
    }

    boolean isLedBy(FakeCollections node) {
      return isSettled && leader.filter(each -> each == node).isPresent();
    }
  }

  FakeCollections(World world, Codec codec, Shared shared) {
    this.world = world;
    this.codec = codec;
    this.shared = shared;
  }

  /** A question until it is answered. */
  private final class Asking {
    final Id id;
    final Bytes question;
    final Duration patience;
    final long deadline;
    final Consumer<Result<Message>> done;
    int tries;
    boolean isOver;

    Asking(
        Id id,
        Message question,
        Duration patience,
        Duration timeout,
        Consumer<Result<Message>> done) {
      this.id = id;
      this.question = Bytes.of(codec.encode(question));
      if (this.question.size() > MOST_BYTES) {
        throw new IllegalStateException("a question has " + this.question.size() + " bytes");
      }
      this.patience = patience;
      this.deadline = world.now() + timeout.toNanos();
      this.done = done;
    }

    void ask() {
      if (isOver) {
        return;
      }
      if (world.now() >= deadline) {
        isOver = true;
        done.accept(Result.failed(Failure.Kind.OUTCOME_UNKNOWN, "no answer"));
        return;
      }
      Shelf shelf = shared.shelf(id);
      int mine = ++tries;
      if (!shelf.isSettled) {
        world.after(RETRY, this::ask);
        return;
      }
      FakeCollections leader = shelf.leader.orElseThrow();
      int copies = shared.random.nextDouble() < shared.duplicates ? 2 : 1;
      for (int copy = 0; copy < copies; copy++) {
        Duration late = copy == 0 ? ONE_WAY : Duration.ofMillis(shared.random.nextInt(300));
        world.after(late, () -> leader.world.after(Duration.ZERO, () -> arrive(leader, mine)));
      }
      world.after(patience, () -> again(mine));
      watch(leader, mine);
    }

    /** A broken connection is noticed. */
    private void watch(FakeCollections leader, int mine) {
      world.after(
          RETRY,
          () -> {
            if (!isOver && tries == mine) {
              if (shared.shelf(id).isLedBy(leader)) {
                watch(leader, mine);
              } else {
                ask();
              }
            }
          });
    }

    private void again(int mine) {
      if (tries == mine) {
        ask();
      }
    }

    private void arrive(FakeCollections leader, int mine) {
      if (shared.shelf(id).isLedBy(leader)) {
        leader
            .handlers
            .get(Kind.of(id))
            .asked(
                id,
                codec.decode(question.array()),
                answer -> {
                  byte[] told = codec.encode(answer);
                  if (told.length > MOST_BYTES) {
                    throw new IllegalStateException("an answer has " + told.length + " bytes");
                  }
                  world.after(ONE_WAY, () -> answered(mine, codec.decode(told)));
                });
      }
    }

    private void answered(int mine, Message answer) {
      if (!isOver && tries == mine) {
        isOver = true;
        done.accept(Result.ok(answer));
      }
    }
  }

  @Override
  public void ask(Id shelf, Message question, Duration timeout, Consumer<Result<Message>> done) {
    shared.questions++;
    new Asking(shelf, question, Duration.ofSeconds(1), timeout, done).ask();
  }

  @Override
  public void askHeld(
      Id shelf, Message question, Duration timeout, Consumer<Result<Message>> done) {
    new Asking(shelf, question, HOLD.plusSeconds(1), timeout, done).ask();
  }

  @Override
  public long time(Id shelf) {
    return Duration.ofNanos(world.now()).minus(shared.behind).toMillis();
  }

  @Override
  public Optional<Term> term(Id shelf) {
    Shelf here = shared.shelf(shelf);
    return here.isLedBy(this) ? Optional.of(new Term(1, here.epoch)) : Optional.empty();
  }

  @Override
  public Optional<Bytes> item(Id shelf, String key) {
    return term(shelf).map(term -> shared.shelf(shelf).items.get(key));
  }

  @Override
  public List<Item> items(Id shelf, String after, int maxBytes) {
    List<Item> items = new ArrayList<>();
    int bytes = 0;
    for (Map.Entry<String, Bytes> item :
        shared.shelf(shelf).items.tailMap(after, false).entrySet()) {
      bytes += item.getKey().length() + item.getValue().size();
      if (!items.isEmpty() && bytes > maxBytes) {
        break;
      }
      items.add(new Item(item.getKey(), item.getValue()));
    }
    return items;
  }

  @Override
  public Optional<Failure> change(Id shelf, Change change, Consumer<Boolean> done) {
    Shelf here = shared.shelf(shelf);
    if (!here.isLedBy(this) || shared.random.nextDouble() < shared.refusals) {
      shared.refused++;
      return Optional.of(Failure.of(Failure.Kind.UNAVAILABLE, "not now"));
    }
    if (change.bytes() > MAX_CHANGE_BYTES) {
      shared.refused++;
      return Optional.of(Failure.of(Failure.Kind.TOO_LARGE, change.bytes() + " bytes"));
    }
    here.underWay.add(new Proposed(change, done));
    long epoch = here.epoch;
    world.after(
        TO_DECIDE,
        () -> {
          if (here.epoch == epoch && here.isLedBy(this)) {
            Proposed first = here.underWay.remove();
            here.apply(first.change());
            world.after(Duration.ZERO, () -> first.done().accept(true));
          }
        });
    return Optional.empty();
  }

  @Override
  public void register(Kind kind, Handler handler) {
    handlers.put(kind, handler);
  }
}
