package io.kringle.tasks.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.CommandId;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.messages.CollectionMessage.CollectionRejected;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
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
 * Item collections as {@link ItemCollections} promises them, without the logs below: what the task
 * queues take for granted. Those of all nodes share what lies there. Questions may come twice; when
 * a leader goes, some of the changes under way are decided, and it is not told which.
 */
final class FakeCollections implements ItemCollections {
  private static final Duration ONE_WAY = Duration.ofMillis(1);
  private static final Duration TO_DECIDE = Duration.ofMillis(2);
  private static final Duration TO_ELECT = Duration.ofMillis(200);
  private static final Duration RETRY = Duration.ofMillis(50);
  private static final Duration LAST_RETRY = Duration.ofSeconds(1);

  /** As many bytes as routing carries in one answer. */
  private static final int MAX_BYTES = 1_000_000;

  final World world;
  private final Codec codec;
  private final Shared shared;
  private final LeaderMemory memory;
  private final Map<CollectionKind, Handler> handlers = new LinkedHashMap<>();

  /** What all nodes have in common. */
  static final class Shared {
    private final SplittableRandom random;
    private final Map<Id, Shelf> collections = new HashMap<>();
    private final List<FakeCollections> live = new ArrayList<>();

    /** How many of the questions come twice. */
    double duplicates;

    /** How many of the changes are refused. */
    double refusals;

    /** How many changes were. */
    int refused;

    /** How many questions were asked that no handler may hold. */
    int requests;

    /** How far the clocks of the arcs have gone back. */
    private Duration behind = Duration.ZERO;

    Shared(long seed) {
      random = new SplittableRandom(seed);
    }

    private Shelf collection(Id id) {
      Shelf collection = collections.computeIfAbsent(id, none -> new Shelf());
      if (collection.leader.isEmpty() && !live.isEmpty()) {
        elect(collection);
      }
      return collection;
    }

    private void elect(Shelf collection) {
      FakeCollections next = live.get(random.nextInt(live.size()));
      collection.leader = Optional.of(next);
      collection.epoch++;
      collection.isSettled = false;
      long epoch = collection.epoch;
      next.world.after(
          TO_ELECT,
          () -> {
            if (collection.epoch == epoch) {
              collection.isSettled = true;
              next.handlers.values().forEach(Handler::onLeadershipChanged);
            }
          });
    }

    /** Another node leads from now on. */
    void depose(Shelf collection) {
      int decided = random.nextInt(collection.inFlight.size() + 1);
      List<Proposed> told = new ArrayList<>(collection.inFlight);
      told.subList(0, decided).forEach(each -> collection.apply(each.change()));
      collection.inFlight.clear();
      FakeCollections before = collection.leader.orElseThrow();
      collection.leader = Optional.empty();
      before.world.after(
          Duration.ZERO,
          () -> {
            told.forEach(each -> each.done().accept(false));
            before.handlers.values().forEach(Handler::onLeadershipChanged);
          });
    }

    /** Elects the missing leaders without waiting for a request. */
    void electAll() {
      List.copyOf(collections.keySet()).forEach(this::collection);
    }

    /** The leaders come across their item collections, as they do now and again. */
    void findAll() {
      collections.forEach(
          (id, collection) ->
              collection.leader.ifPresent(
                  leader -> leader.handlers.get(CollectionKind.of(id)).onItemsFound(id)));
    }

    /** Each arc is merged with one whose clock is so much behind; the leaders stay. */
    void merge(Duration back) {
      behind = behind.plus(back);
      collections.values().forEach(collection -> collection.epoch++);
      live.forEach(node -> node.handlers.values().forEach(Handler::onLeadershipChanged));
    }

    /** Some item collections get other leaders. */
    void moveSome() {
      collections.values().stream()
          .filter(collection -> collection.leader.isPresent() && random.nextInt(3) == 0)
          .forEach(this::depose);
    }

    void started(FakeCollections node) {
      live.add(node);
    }

    void killed(FakeCollections node) {
      live.remove(node);
      collections.values().stream()
          .filter(collection -> collection.leader.filter(leader -> leader == node).isPresent())
          .forEach(this::depose);
    }

    /** All that lies on all item collections. */
    List<Bytes> everything() {
      return collections.values().stream()
          .flatMap(collection -> collection.items.values().stream())
          .toList();
    }
  }

  private record Proposed(Change change, Consumer<Boolean> done) {}

  private static final class Shelf {
    final TreeMap<String, Bytes> items = new TreeMap<>();
    final Deque<Proposed> inFlight = new ArrayDeque<>();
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
    this.memory = new LeaderMemory(world);
  }

  /** A question until it is answered. */
  private final class Asking {
    final Id id;
    final Bytes request;
    final Duration patience;
    final long deadline;
    final Consumer<Result<Message>> done;
    Optional<CommandId> command = Optional.empty();
    int tries;
    boolean isOver;

    Asking(
        Id id,
        Message request,
        Duration patience,
        Duration timeout,
        Consumer<Result<Message>> done) {
      this.id = id;
      this.request = Bytes.of(codec.encode(request));
      if (this.request.size() > MAX_BYTES) {
        throw new IllegalStateException("a question has " + this.request.size() + " bytes");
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
      Shelf collection = shared.collection(id);
      int mine = ++tries;
      if (!collection.isSettled) {
        world.after(RETRY, this::ask);
        return;
      }
      FakeCollections leader = collection.leader.orElseThrow();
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
              if (shared.collection(id).isLedBy(leader)) {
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
      if (shared.collection(id).isLedBy(leader)) {
        Handler handler = leader.handlers.get(CollectionKind.of(id));
        Message copy = codec.decode(request.array());
        command.ifPresentOrElse(
            op -> handler.onCommand(id, op, copy, answer -> reply(mine, answer)),
            () -> handler.onRequest(id, copy, answer -> reply(mine, answer)));
      }
    }

    private void reply(int mine, Message answer) {
      byte[] told = codec.encode(answer);
      if (told.length > MAX_BYTES) {
        throw new IllegalStateException("an answer has " + told.length + " bytes");
      }
      world.after(ONE_WAY, () -> answered(mine, codec.decode(told)));
    }

    private void answered(int mine, Message answer) {
      if (isOver || tries != mine) {
        return;
      }
      if (!(answer instanceof CollectionRejected rejected)) {
        isOver = true;
        done.accept(Result.ok(answer));
      } else if (rejected.isTransient() && deadline - world.now() > LAST_RETRY.toNanos()) {
        world.after(RETRY, () -> again(mine));
      } else {
        isOver = true;
        done.accept(Result.failed(rejected.kind(), rejected.reason()));
      }
    }
  }

  @Override
  public void request(
      Id collection, Message request, Duration timeout, Consumer<Result<Message>> done) {
    shared.requests++;
    new Asking(collection, request, Duration.ofSeconds(1), timeout, done).ask();
  }

  @Override
  public void command(
      Id collection,
      CommandId id,
      Message request,
      Duration timeout,
      Consumer<Result<Message>> done) {
    shared.requests++;
    Asking asking = new Asking(collection, request, Duration.ofSeconds(1), timeout, done);
    asking.command = Optional.of(id);
    asking.ask();
  }

  @Override
  public void longPoll(
      Id collection, Message request, Duration timeout, Consumer<Result<Message>> done) {
    new Asking(collection, request, LONG_POLL_TIMEOUT.plusSeconds(1), timeout, done).ask();
  }

  @Override
  public long time(Id collection) {
    return Duration.ofNanos(world.now()).minus(shared.behind).toMillis();
  }

  @Override
  public Optional<LeaderTerm> term(Id collection) {
    Shelf here = shared.collection(collection);
    return here.isLedBy(this) ? Optional.of(new LeaderTerm(1, here.epoch, 0)) : Optional.empty();
  }

  @Override
  public Optional<Bytes> item(Id collection, String key) {
    return term(collection).map(term -> shared.collection(collection).items.get(key));
  }

  @Override
  public List<Item> items(Id collection, String after, int maxBytes) {
    List<Item> items = new ArrayList<>();
    int bytes = 0;
    for (Map.Entry<String, Bytes> item :
        shared.collection(collection).items.tailMap(after, false).entrySet()) {
      bytes += item.getKey().length() + item.getValue().size();
      if (!items.isEmpty() && bytes > maxBytes) {
        break;
      }
      items.add(new Item(item.getKey(), item.getValue()));
    }
    return items;
  }

  @Override
  public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
    Shelf here = shared.collection(collection);
    if (!here.isLedBy(this) || shared.random.nextDouble() < shared.refusals) {
      shared.refused++;
      return Optional.of(Failure.of(Failure.Kind.UNAVAILABLE, "not now"));
    }
    if (change.bytes() > MAX_CHANGE_BYTES) {
      shared.refused++;
      return Optional.of(Failure.of(Failure.Kind.TOO_LARGE, change.bytes() + " bytes"));
    }
    here.inFlight.add(new Proposed(change, done));
    long epoch = here.epoch;
    world.after(
        TO_DECIDE,
        () -> {
          if (here.epoch == epoch && here.isLedBy(this)) {
            Proposed first = here.inFlight.remove();
            here.apply(first.change());
            world.after(Duration.ZERO, () -> first.done().accept(true));
          }
        });
    return Optional.empty();
  }

  @Override
  public void guard(Id collection, Runnable action) {
    action.run();
  }

  @Override
  public List<Id> suspended(CollectionKind kind) {
    return List.of();
  }

  @Override
  public LeaderMemory memory() {
    return memory;
  }

  @Override
  public void register(CollectionKind kind, Handler handler) {
    handlers.put(kind, handler);
  }
}
