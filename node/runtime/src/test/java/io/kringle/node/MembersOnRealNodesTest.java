package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ArcChange;
import io.kringle.Kringle;
import io.kringle.MemberChange;
import io.kringle.testkit.Await;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Listeners on real threads, and across a restart, which a simulated node never does. */
@Tag("integration")
class MembersOnRealNodesTest {

  private final BlockingQueue<ArcChange> arcs = new LinkedBlockingQueue<>();
  private final BlockingQueue<MemberChange> members = new LinkedBlockingQueue<>();

  private void listen(Kringle node) {
    node.ring().listen(arcs::add);
    node.members().listen(members::add);
  }

  private String nextMember() throws InterruptedException {
    MemberChange change = Await.next(members);
    return change.kind() + " " + change.member().name() + " " + change.member().tags();
  }

  @Test
  void listenersSurviveARestartOfTheirNode() throws InterruptedException {
    try (Kringle node = Kringle.builder().name("first").beforeJoin(this::listen).startAndWait()) {
      assertThat(Await.next(arcs).gained()).containsExactly(node.ring().arc().orElseThrow());
      assertThat(nextMember()).isEqualTo("JOINED first []");

      ((LiveNode) node)
          .supervisor
          .mailbox()
          .tell(stack -> {
            throw new IllegalStateException("broken for a test");
          });
      assertThat(Await.next(arcs).arc()).isEmpty();
      assertThat(Await.next(arcs).arc().orElseThrow().isWholeRing()).isTrue();

      try (Kringle second =
          Kringle.builder().name("second").tags("gpu").seeds(node.endpoint()).startAndWait()) {
        assertThat(Await.next(arcs).lost()).containsExactly(second.ring().arc().orElseThrow());
        assertThat(nextMember()).isEqualTo("JOINED second [gpu]");
      }
      assertThat(nextMember()).isEqualTo("DEPARTED second [gpu]");
      assertThat(Await.next(arcs).arc().orElseThrow().isWholeRing()).isTrue();
    }
  }
}
