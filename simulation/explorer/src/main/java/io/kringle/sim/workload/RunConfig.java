package io.kringle.sim.workload;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.sim.CountLimits;
import io.kringle.sim.FaultKind;
import io.kringle.sim.RunContext;
import io.kringle.sim.WorldFilter;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The random seed, faults and options for one run of a simulation test.
 *
 * @param seed the seed of every random choice
 * @param faults the kinds of faults that may be injected
 * @param options the values of the options that are set
 * @param filter intercepts what the nodes do; tests plant bugs with it
 * @param tracer creates an observer of all messages from the codec of the run
 */
public record RunConfig(
    long seed,
    Set<FaultKind> faults,
    Map<WorkloadOption, Integer> options,
    WorldFilter filter,
    Optional<Function<Codec, Simulation.Watcher>> tracer) {
  /** Checks that each option is within its range. */
  public RunConfig {
    faults = Set.copyOf(faults);
    options.forEach(
        (option, value) -> CountLimits.check(option.name(), value, option.min(), option.max()));
    options = Map.copyOf(options);
  }

  /** Returns a configuration with default options and no filter. */
  public static RunConfig of(long seed, Set<FaultKind> faults) {
    return new RunConfig(seed, faults, Map.of(), WorldFilter.NONE, Optional.empty());
  }

  public RunConfig with(WorkloadOption option, int value) {
    Map<WorkloadOption, Integer> changed = new HashMap<>(options);
    changed.put(option, value);
    return new RunConfig(seed, faults, changed, filter, tracer);
  }

  public RunConfig with(WorldFilter other) {
    return new RunConfig(seed, faults, options, other, tracer);
  }

  /** Returns the value of an option, or its default. */
  public int get(WorkloadOption option) {
    return options.getOrDefault(option, option.defaultValue());
  }

  /** Returns the value of {@link WorkloadOption#NODES}. */
  public int nodes() {
    return get(WorkloadOption.NODES);
  }

  /**
   * Returns the value of {@link WorkloadOption#CLIENT_NODES}; by default 4 for every third seed.
   */
  public int clientNodes() {
    int value = get(WorkloadOption.CLIENT_NODES);
    return value != WorkloadOption.RANDOM ? value : seed % 3 == 0 ? 4 : 0;
  }

  /** Returns the value of {@link WorkloadOption#SECONDS}. */
  public Duration duration() {
    return Duration.ofSeconds(get(WorkloadOption.SECONDS));
  }

  /**
   * Creates the context of a run of complete nodes, on a {@linkplain RunContext#newSimulation
   * default network}.
   */
  public RunContext newContext() {
    Codec codec = new KryoCodec(Schemas.all());
    return newContext(codec, RunContext.newSimulation(seed, codec));
  }

  /** Creates the context of the run on the given simulation. */
  public RunContext newContext(Codec codec, Simulation simulation) {
    tracer.ifPresent(factory -> simulation.watch(factory.apply(codec)));
    return new RunContext(simulation, codec, filter);
  }

  RunConfig withSeed(long other) {
    return new RunConfig(other, faults, options, filter, tracer);
  }
}
