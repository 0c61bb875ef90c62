package io.kringle.workloads.leases;

import io.kringle.Lease;
import io.kringle.leases.messages.LeaseFields;
import io.kringle.leases.protocol.LeaseShards;
import io.kringle.sim.UsedShards;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Competes for leases in a lifecycle simulation. No lease may have two holders, its tokens must
 * rise even across a restore, and it must be available at the end.
 */
public final class LeasesActivity implements Driver {
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(15);
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final Duration MIN_HOLD = Duration.ofSeconds(1);
  private static final Duration MAX_HOLD = Duration.ofSeconds(40);

  private static final Duration INTERVAL = Duration.ofMillis(300);

  public static final Provider PROVIDER = new Provider(LeaseChecker.GRANTS, LeasesActivity::new);

  private final RingContext context;
  private final LeaseChecker checker;
  private final List<String> names;
  private final Set<String> ungranted;

  private record Held(Application node, Lease lease) implements LeaseChecker.Holder {
    @Override
    public boolean isValid() {
      return node.isRunning() && lease.isValid();
    }

    @Override
    public long token() {
      return lease.token();
    }

    @Override
    public String toString() {
      return node + " with token " + token();
    }
  }

  private LeasesActivity(RingContext context) {
    this.context = context;
    checker = new LeaseChecker(context, false);
    UsedShards shards = UsedShards.draw(context, "leases", LeaseFields.SHARDS);
    names =
        Stream.of("north", "south", "west").map(it -> shards.name(it, LeaseShards::of)).toList();
    ungranted = new LinkedHashSet<>(names);
  }

  @Override
  public void act(Application node) {
    if (context.random().chance(0.3)) {
      acquire(
          node,
          context.random().pick(names),
          context.random().between(MIN_HOLD, MAX_HOLD),
          () -> {});
    }
  }

  private void acquire(Application node, String name, Duration hold, Runnable granted) {
    context.onSuccess(
        node.kringle().leases().acquire(name, TIME_TO_LIVE, WAIT),
        lease -> {
          // A paused node may learn of its lease when that has long passed on.
          if (lease.isValid()) {
            checker.follows("the lease " + name, new Held(node, lease));
            context.count(LeaseChecker.GRANTS);
            granted.run();
          }
          var unused = node.kringle().clock().after(hold, lease::close);
        });
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    // The tokens of the restored ring must exceed all earlier ones.
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  @Override
  public void audit() {
    context.complete(this::unaudited);
  }

  private Optional<String> unaudited(Application node) {
    List.copyOf(ungranted)
        .forEach(name -> acquire(node, name, MIN_HOLD, () -> ungranted.remove(name)));
    return ungranted.stream().findFirst().map(name -> "the lease " + name + " cannot be acquired");
  }
}
