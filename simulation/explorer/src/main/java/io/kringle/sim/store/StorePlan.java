package io.kringle.sim.store;

import io.kringle.sim.CountLimits;
import io.kringle.sim.seeds.SeedPlan;

/**
 * What an exploration of the store is to do.
 *
 * @param seeds which, and what happens to their rings
 * @param clients how many ask at the same time, 1 to {@value #MAX_CLIENTS}
 * @param keys how many they share, 1 to {@value #MAX_KEYS}
 */
public record StorePlan(SeedPlan seeds, int clients, int keys) {
  /** The most clients. */
  public static final int MAX_CLIENTS = 100;

  /** The most keys. */
  public static final int MAX_KEYS = 1_000;

  /** Checks the ranges. */
  public StorePlan {
    CountLimits.check("--clients", clients, MAX_CLIENTS);
    CountLimits.check("--keys", keys, MAX_KEYS);
  }
}
