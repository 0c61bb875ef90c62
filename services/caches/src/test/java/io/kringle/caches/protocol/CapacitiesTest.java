package io.kringle.caches.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.caches.CachesConfig;
import io.kringle.caches.messages.CacheMessage.Capacity;
import io.kringle.replication.StorageSpace;
import org.junit.jupiter.api.Test;

final class CapacitiesTest {

  private static final long MIB = 1 << 20;

  @Test
  void cachesShrinkAndThenStopBeforeMemoryIsLow() {
    assertThat(capacity(memory(35))).isEqualTo(new Capacity(25 * MIB / 2, 10 * MIB / 2, false));
    assertThat(capacity(memory(79))).isEqualTo(new Capacity(25 * MIB / 2, -4 * MIB / 2, false));
    assertThat(capacity(memory(90)).isFull()).isTrue();
  }

  @Test
  void cachesShrinkAndThenStopBeforeADiskIsLow() {
    assertThat(capacity(disk(240))).isEqualTo(new Capacity(512 * MIB, 10 * MIB / 2, false));
    assertThat(capacity(disk(196))).isEqualTo(new Capacity(512 * MIB, -4 * MIB / 2, false));
    assertThat(capacity(disk(150)).isFull()).isTrue();
  }

  @Test
  void cachesLeaveSpaceForACompaction() {
    CachesConfig config = new CachesConfig(0);

    assertThat(Capacities.of(config, disk(400), 249 * MIB, 1).isFull()).isFalse();
    assertThat(Capacities.of(config, disk(400), 250 * MIB, 1).isFull()).isTrue();
    assertThat(Capacities.of(config, disk(1_200), 100_000 * MIB, 1).isFull()).isFalse();
  }

  private static Capacity capacity(StorageSpace space) {
    return Capacities.of(new CachesConfig(0), space, 0, 2);
  }

  private static StorageSpace memory(long usedMib) {
    return new StorageSpace.Memory(usedMib * MIB, 100 * MIB, 125 * MIB);
  }

  private static StorageSpace disk(long freeMib) {
    return new StorageSpace.Disk(freeMib * MIB, 100 * MIB);
  }
}
