package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node advertises an address at which the members cannot dial it. */
@Tag("integration")
class UnreachableNodeTest {
  private static Kringle member;

  private final String nowhere = FreeAddresses.one();
  @TempDir Path data;

  @BeforeAll
  static void startRing() {
    member = Kringle.builder().listen("127.0.0.1:0").startAndWait();
  }

  @AfterAll
  static void stopRing() {
    member.close();
  }

  private KringleBuilder unreachable(Kringle seed, String policy) {
    return Kringle.builder()
        .listen("127.0.0.1:0")
        .advertise(nowhere)
        .data(data)
        .seeds(seed.endpoint())
        .set("nat.when-unreachable", policy);
  }

  @Test
  void aNewNodeJoinsAsAClientAndSaysSoAlsoAfterARestart() {
    for (int run = 0; run < 2; run++) {
      try (Kringle node = unreachable(member, "client").startAndWait()) {
        node.store().put("key", "value").await(Await.LIMIT);

        assertThat(node.health().await(Await.LIMIT).warnings())
            .anySatisfy(warning -> assertThat(warning).contains("runs as a client", nowhere));
        assertThat(data.resolve("records")).doesNotExist();
      }
    }
  }

  @Test
  void aNodeWithReplicasNeverBecomesAClientButMayStayAMember() {
    try (Kringle seed = Kringle.builder().listen("127.0.0.1:0").startAndWait()) {
      Kringle.builder()
          .listen("127.0.0.1:0")
          .data(data)
          .seeds(seed.endpoint())
          .startAndWait()
          .close();

      assertThatThrownBy(() -> unreachable(seed, "client").startAndWait())
          .hasMessageContaining("cannot connect back");
      assertThat(data.resolve("records")).exists();

      try (Kringle node = unreachable(seed, "member").startAndWait()) {
        node.store().put("key", "value").await(Await.LIMIT);
        assertThat(seed.store().get("key").await(Await.LIMIT).text()).contains("value");
        assertThat(node.endpoint()).contains("member.invalid");
      }
    }
  }
}
