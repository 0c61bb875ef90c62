package io.kringle.sim.fleet;

import io.kringle.node.NodeStack;
import io.kringle.node.config.StackConfig;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.Records;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Inbound;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.sim.StepChecker;
import io.kringle.storage.memory.SimulatedDisk;
import io.kringle.testing.StackFilter;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Prepares each start of a simulated node: applies test settings, observers and a planted bug. With
 * {@link RandomSettings} it also checks the node's steps, and lets reads miss the cache.
 */
public final class FleetFilter implements StackFilter {
  private final RingContext context;
  private final List<Driver> drivers;
  private final Optional<RandomSettings> settings;

  /** The parts of the instance that is being assembled. */
  private Optional<StepChecker> steps = Optional.empty();

  private Optional<SimulatedDisk> disk = Optional.empty();
  private int disks;

  /** Creates a filter. Without settings, the nodes have the defaults. */
  public FleetFilter(RingContext context, List<Driver> drivers, Optional<RandomSettings> settings) {
    this.context = context;
    this.drivers = drivers;
    this.settings = settings;
  }

  @Override
  public List<Endpoint> seeds(List<Endpoint> chosen) {
    return context.fleet().seeds(chosen);
  }

  @Override
  public boolean mayBlock(String handler) {
    for (Driver driver : drivers) {
      if (driver.blocksIn(handler)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public World around(Peer self, World world, Supplier<Inbound> node) {
    steps = settings.map(any -> new StepChecker(context.simulation(), self));
    disk = Optional.empty();
    return context
        .filter()
        .around(
            self,
            steps
                .map(checker -> checker.around(context.repairs().around(self, world)))
                .orElse(world),
            node);
  }

  @Override
  public StackConfig around(Peer self, StackConfig defaults) {
    StackConfig config =
        settings
            .map(
                drawn -> defaults.withReplication(drawn.replication()).withZone(drawn.zoneOf(self)))
            .orElse(defaults);
    for (Driver driver : drivers) {
      config = driver.configure(config);
    }
    return config;
  }

  @Override
  public void opening(SimulatedDisk opened) {
    disk = Optional.of(opened);
    if (settings.isPresent()) {
      opened.drawCacheMisses(context.simulation().seed(), disks++);
    }
  }

  @Override
  public ArcStorage around(ArcStorage storage) {
    return context.filter().around(storage);
  }

  @Override
  public ItemCollections around(World world, ItemCollections collections) {
    ItemCollections observed = collections;
    for (Driver driver : drivers) {
      observed = driver.observe(world, observed);
    }
    return context.filter().around(world, observed);
  }

  @Override
  public Records around(World world, Records records) {
    Records observed = records;
    for (Driver driver : drivers) {
      observed = driver.observe(observed);
    }
    return context.filter().around(world, observed);
  }

  @Override
  public Inbound around(NodeStack stack) {
    disk.ifPresent(opened -> context.fleet().limits().started(stack, opened));
    drivers.forEach(driver -> driver.assembled(stack));
    return steps.map(checker -> checker.around(stack, stack::checkInvariants)).orElse(stack);
  }
}
