package io.kringle.workloads.store;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.Names;
import io.kringle.StoreEntry;
import io.kringle.TaskOptions;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Checks that a backup is one moment, and that a restore revives nothing. It writes a chain of
 * records, messages and tasks, each after the previous one was acknowledged, so a restored ring
 * must have a prefix of the chain.
 */
public final class RestoreDriver implements Driver {
  private static final Figure LINKS = Figure.total("chained", "writes that followed each other");

  public static final Provider PROVIDER = new Provider(LINKS, RestoreDriver::new);

  private static final String NAME = "chain";
  private static final String SESSION = Names.SESSIONS + NAME;
  private static final Duration DAY = Duration.ofDays(1);

  /** Each crash of a leader may stop the clock of an arc for some seconds. */
  private static final Duration CLOCK_LOSS = Duration.ofSeconds(20);

  private final RingContext context;
  private final List<Link> chain = new ArrayList<>();
  private Optional<Application> writer = Optional.empty();
  private Optional<Long> restoredBackup = Optional.empty();
  private boolean isLeaseHeld;
  private int writes;

  private record Link(String name, long acknowledgedNanos, Lookup lookup) {}

  /** Asks a ring whether it has a write. */
  private interface Lookup extends Function<Kringle, CompletionStage<Boolean>> {}

  private RestoreDriver(RingContext context) {
    this.context = context;
  }

  @Override
  public Duration interval() {
    return Duration.ofMillis(200);
  }

  @Override
  public void prepare() {
    restoredBackup.ifPresent(backupNanos -> {
      checkChain(backupNanos);
      checkNothingRevived();
    });
    restoredBackup = Optional.empty();
    chain.clear();
    context.insist("a login", node -> node.kringle().store().put(SESSION, "logged in"));
    if (!isLeaseHeld) {
      context.insist(
          "a long lease",
          node -> node.kringle().leases().acquireDetached(NAME, NAME, DAY, Duration.ZERO));
      isLeaseHeld = true;
    }
  }

  @Override
  public void act(Application node) {
    if (writer.filter(Application::isRunning).isPresent()) {
      return;
    }
    writer = Optional.of(node);
    String name = NAME + "/" + writes++;
    context.follow(
        node,
        name,
        write(node.kringle(), name),
        lookup -> {
          chain.add(new Link(name, context.now(), lookup));
          context.count(LINKS);
          writer = Optional.empty();
        },
        _ -> writer = Optional.empty());
  }

  private CompletionStage<Lookup> write(Kringle node, String name) {
    return switch (context.random().between(1, 3)) {
      case 1 ->
          node.store()
              .put(NAME, String.valueOf(context.now()), DAY)
              .thenCompose(_ -> node.store().put(name, "link"))
              .thenApply(_ -> ring -> ring.store().get(name).thenApply(StoreEntry::isPresent));
      case 2 ->
          node.topics()
              .publish(NAME, name)
              .thenApply(sent ->
                  ring ->
                      ring.topics()
                          .describe(NAME)
                          .thenApply(topic ->
                              topic
                                  .filter(it -> it.lastSequence() >= sent.sequence())
                                  .isPresent()));
      default ->
          queue(node)
              .enqueue(name, TaskOptions.in(DAY.multipliedBy(1_000)))
              .thenApply(
                  task -> ring -> queue(ring).find(task.id()).thenApply(Optional::isPresent));
    };
  }

  private static KringleQueue<String> queue(Kringle node) {
    return node.tasks().queue(NAME, String.class);
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    restoredBackup = Optional.of(backupNanos);
    writer = Optional.empty();
  }

  private void checkChain(long backupNanos) {
    Optional<Link> missing = Optional.empty();
    for (Link link : chain) {
      if (!read(link.name, link.lookup)) {
        missing = missing.or(() -> Optional.of(link));
      } else if (missing.isPresent()) {
        context.fail(
            "the backup has %s, but not the earlier %s".formatted(link.name, missing.get().name));
      }
    }
    missing
        .filter(link -> link.acknowledgedNanos < backupNanos)
        .ifPresent(link ->
            context.fail(link.name + " was acknowledged before the backup, which lacks it"));
  }

  private void checkNothingRevived() {
    if (read("the session", ring -> ring.store().get(SESSION)).isPresent()) {
      context.fail("the restore has brought a session back");
    }
    long now = context.now();
    StoreEntry expiring = read("the expiring record", ring -> ring.store().get(NAME));
    if (expiring.isPresent() && context.areClocksRight()) {
      Duration age = Duration.ofNanos(now - Long.parseLong(expiring.text().orElseThrow()));
      if (expiring.timeToLive().orElseThrow().compareTo(DAY.minus(age).plus(CLOCK_LOSS)) > 0) {
        context.fail("the restore has prolonged the life of a record");
      }
    }
  }

  @Override
  public void audit() {
    if (read("the long lease", ring -> ring.leases().tryAcquire(NAME, DAY)).isPresent()) {
      context.fail("a lease with a day to live has a second holder");
    }
  }

  private <T> T read(String what, Function<Kringle, CompletionStage<T>> call) {
    List<T> results = new ArrayList<>();
    context.insist(what, node -> call.apply(node.kringle()).thenAccept(results::add));
    return results.getLast();
  }
}
