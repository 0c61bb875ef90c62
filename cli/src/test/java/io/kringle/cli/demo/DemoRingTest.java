package io.kringle.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.cli.Main;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A demo that fails says which node, and what that had to say. */
@Tag("long")
class DemoRingTest {

  @Test
  void startFailureNamesNodeAndIncludesLogTail() throws IOException {
    try (DemoRing ring = new DemoRing(Main.class)) {
      ring.startOne("node-1", "");
      ring.process("node-1").kill();

      assertThatThrownBy(() -> ring.startOne("node-2", "no seed"))
          .isInstanceOf(DemoFailure.class)
          .hasMessageStartingWith("node-2: the process exited before it was ready: ")
          .hasMessageContaining("'no seed'");
      assertThat(ring.diagnostics())
          .anyMatch(line -> line.startsWith("node-1 has ended"))
          .anyMatch(line -> line.startsWith("node-2 never became ready; the end of its log:"))
          .anyMatch(line -> line.startsWith("  kringle: ") && line.contains("'no seed'"));
    }
  }
}
