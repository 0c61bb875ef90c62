package io.kringle.sim.faults;

import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RandomSettings;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.WorkloadOption;
import java.time.Duration;

/** Injects random faults of all configured kinds into a ring of complete nodes. */
public final class AllFaults {
  /** Covers the pauses and suspensions that outlast the period of faults. */
  private static final Duration AFTERMATH = Duration.ofSeconds(15);

  private AllFaults() {}

  /** Blocks while the faults last, and then reverts them and starts all machines that are down. */
  public static void inject(RingContext context, RandomSettings settings) {
    RunConfig config = context.config();
    Fleet fleet = context.fleet();
    RandomFaults<SimulatedMachine> all = new RandomFaults<>(context, fleet, config.faults());
    int interval = config.get(WorkloadOption.FAULT_INTERVAL);
    if (interval != WorkloadOption.RANDOM) {
      all.setMeanInterval(Duration.ofSeconds(interval));
    }
    DiskFaults disks = new DiskFaults(context, fleet);
    all.add(disks.kinds());
    all.add(new DiskRollbackFaults(context, fleet).kinds());
    all.add(new PowerFaults(context, fleet).kinds());
    all.add(new MachineFaults(context, fleet, settings).kinds());
    new ClientFaults(context, fleet.clients(), config.faults(), config.duration()).begin();
    if (!config.faults().isEmpty()) {
      context.networkBecomesUnreliable();
      context.faultBegins(config.duration().plus(AFTERMATH));
    }
    all.run(config.duration(), node -> {});
    disks.restore();
    context.faultsEnd();
    fleet.all().forEach(SimulatedMachine::startIfDown);
  }
}
