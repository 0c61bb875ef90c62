import static org.junit.jupiter.api.Assertions.assertEquals;

import io.kringle.Kringle;
import io.kringle.testing.SimulatedRing;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VisitsTest {
  @Test
  void aRealNodeKeepsTheCountAcrossARestart(@TempDir Path data) {
    for (long expected = 1; expected <= 2; expected++) {
      try (Kringle node = Kringle.builder().data(data).startAndWait()) {
        assertEquals(expected, new Visits(node).visit("home"));
      }
    }
  }

  @Test
  void aClientSharesTheCountWithItsMember() {
    try (Kringle member = Kringle.builder().startAndWait();
        Kringle client = Kringle.builder().client().seeds(member.endpoint()).startAndWait()) {
      assertEquals(1, new Visits(member).visit("home"));
      assertEquals(2, new Visits(client).visit("home"));
    }
  }

  @Test
  void simulatedNodesShareTheCount() {
    try (SimulatedRing<Visits> ring =
        SimulatedRing.builder().nodes(3).service(Visits::new).start()) {
      assertEquals(1, ring.service(0).visit("home"));
      assertEquals(2, ring.service(2).visit("home"));
    }
  }
}
