package io.kringle.beside.compare;

import com.hazelcast.config.EvictionPolicy;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MaxSizePolicy;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.kringle.bench.measure.CacheRounds;
import io.kringle.bench.measure.Machine;
import io.kringle.bench.report.Contender;
import io.kringle.testkit.FreeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.CompletionStage;

/** Measures an evicting map of Hazelcast as {@code tools/bench/run cache} measures a cache. */
final class HazelcastCacheBenchmark {

  /** The budget of Kringle's caches on a node without a data directory. */
  private static final long BUDGET_BYTES = Runtime.getRuntime().maxMemory() / 10;

  private HazelcastCacheBenchmark() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    System.out.println(Machine.describe());
    Deployment deployment =
        new Deployment(
            Contender.HAZELCAST,
            Files.createTempDirectory("hazelcast"),
            FreeAddresses.of(2 * Cluster.MEMBERS));
    HazelcastInstance instance = new HazelcastCluster(deployment, 0).instance;
    for (String trace : CacheRounds.TRACES) {
      for (int size : CacheRounds.SIZES) {
        Subject cache = lruMap(instance, trace + size, size);
        CacheRounds.HitRates rates = CacheRounds.replay(trace, size, cache);
        rates.describe(trace, size, cache.map().size()).printWithLoad();
        cache.clear();
      }
    }
    for (int valueBytes : CacheRounds.VALUE_BYTES) {
      Subject cache = lruMap(instance, "fill-" + valueBytes, (int) (BUDGET_BYTES / valueBytes));
      CacheRounds.fill(BUDGET_BYTES, valueBytes, cache).describe(valueBytes).printWithLoad();
    }
    Runtime.getRuntime().halt(0);
  }

  private static Subject lruMap(HazelcastInstance instance, String name, int entries) {
    MapConfig config = new MapConfig(name).setBackupCount(1).setAsyncBackupCount(1);
    config
        .getEvictionConfig()
        .setEvictionPolicy(EvictionPolicy.LRU)
        .setMaxSizePolicy(MaxSizePolicy.PER_NODE)
        .setSize(entries / Cluster.MEMBERS);
    instance.getConfig().addMapConfig(config);
    return new Subject(instance.getMap(name));
  }

  private record Subject(IMap<String, byte[]> map) implements CacheRounds.Subject {
    @Override
    public boolean contains(String key) {
      return map.get(key) != null;
    }

    @Override
    public CompletionStage<?> put(String key, byte[] value) {
      return map.setAsync(key, value);
    }

    @Override
    public void clear() {
      map.clear();
    }
  }
}
