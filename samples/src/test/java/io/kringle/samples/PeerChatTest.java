package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("integration")
class PeerChatTest {
  @Test
  void linesArriveInOrderWithTheirSender() {
    List<String> screen = new CopyOnWriteArrayList<>();
    try (Kringle ann = Kringle.builder().startAndWait();
        Kringle bob = Kringle.builder().seeds(ann.endpoint()).startAndWait()) {
      PeerChat.listen(bob, screen::add);

      PeerChat.talk(ann, bob.id(), List.of("hello", "bye").iterator(), screen::add);

      String name = ann.id().substring(0, 8);
      assertThat(screen).containsExactly(name + ": hello", name + ": bye");
    }
  }
}
