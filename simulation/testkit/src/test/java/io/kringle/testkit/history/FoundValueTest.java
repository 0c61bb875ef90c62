package io.kringle.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Reads that report a value without its version. */
final class FoundValueTest {
  private static Operation put(String value, long version) {
    return new Operation(
        0,
        "k",
        new Operation.Write(Optional.of(value), new Operation.Always()),
        new Operation.Written(version),
        10 * version,
        10 * version + 1);
  }

  private static Linearizability.Verdict verdict(String found) {
    Operation read = new Operation(1, "k", new Operation.Get(), new Operation.Found(found), 30, 31);
    return new Linearizability(100).check(List.of(put("old", 1), put("new", 2), read));
  }

  @Test
  void onlyTheCurrentValueCanBeFound() {
    assertThat(verdict("new")).isInstanceOf(Linearizability.Holds.class);
    assertThat(verdict("old")).isInstanceOf(Linearizability.Broken.class);
  }
}
