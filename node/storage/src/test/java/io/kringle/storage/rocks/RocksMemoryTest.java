package io.kringle.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The limits that a node chooses by itself. */
final class RocksMemoryTest {
  private static final long MIB = 1 << 20;

  @Test
  void growsWithMemoryOutsideHeap() {
    assertThat(RocksMemory.DEFAULT.fittedTo(512 * MIB, 128 * MIB)).isEqualTo(RocksMemory.SMALL);
    assertThat(RocksMemory.DEFAULT.fittedTo(4_096 * MIB, 1_024 * MIB))
        .isEqualTo(new RocksMemory(128 * MIB, 64 * MIB));
  }

  @Test
  void memtablesFitIntoReserveOfDisk() {
    assertThat(RocksMemory.DEFAULT.fittedTo(4_096 * MIB, 128 * MIB).memtableBytes())
        .isEqualTo(32 * MIB);
  }

  @Test
  void keepsConfiguredLimits() {
    RocksMemory configured = new RocksMemory(MIB, 2 * MIB);
    assertThat(configured.fittedTo(4_096 * MIB, 128 * MIB)).isEqualTo(configured);
  }

  @Test
  void aHeapThatLeavesTooLittleOfTheMemoryIsReported() {
    assertThat(RocksMemory.shortage(512L << 20, 1_024L << 20)).isEmpty();
    assertThat(RocksMemory.shortage(512L << 20, 512L << 20).orElseThrow())
        .contains("only 512 MiB", "needs 832 MiB", "-Xmx");
  }
}
