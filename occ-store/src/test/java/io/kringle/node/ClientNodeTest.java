package io.kringle.node;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starting a client in this JVM, with real sockets and a data directory. */
@Tag("integration")
final class ClientNodeTest {

  @Test
  void aClientRemembersItsMembersAndOpensNoStorage(@TempDir Path data) {
    try (Kringle member = Kringle.builder().startAndWait()) {
      try (Kringle client =
          Kringle.builder().client().seeds(member.endpoint()).data(data).startAndWait()) {
        client.store().put("bread", "rye").await();
      }
      assertThat(data.resolve("records")).doesNotExist();

      try (Kringle withoutSeeds = Kringle.builder().client().data(data).startAndWait()) {
        await().until(() -> withoutSeeds.health().await().isReady());
        assertThat(withoutSeeds.store().get("bread").await().text()).contains("rye");
      }
    }
  }

  @Test
  void aDirectoryWithReplicasCannotBecomeThatOfAClient(@TempDir Path data) {
    Kringle.builder().data(data).startAndWait().close();

    assertThatThrownBy(Kringle.builder().client().seeds("127.0.0.1:1").data(data)::startAndWait)
        .hasMessageContainingAll("holds replicas", "kringle leave");
  }

  @Test
  void aClientNeedsSeedsAndARingThatIsNotPublic() {
    assertThatThrownBy(Kringle.builder().client()::startAndWait)
        .hasMessageContaining("a client cannot start a ring");
    assertThatThrownBy(Kringle.builder().client().set("security.mode", "public")::startAndWait)
        .hasMessageContaining("kringle.client must be false in a public ring");
  }

  @Test
  void aClientListensOnAllInterfacesOnlyIfItsSeedsAreOnOtherHosts() {
    assertThat(listen(Kringle.builder().seeds("localhost:7400"))).contains("127.0.0.1:0");
    assertThat(listen(Kringle.builder().seeds("10.0.0.1:7400"))).contains("0.0.0.0:0");
    assertThat(listen(Kringle.builder().seeds("10.0.0.1:7400").listen("10.0.0.2:9")))
        .contains("10.0.0.2:9");
  }

  private static String listen(KringleBuilder builder) {
    return builder.client().settings().stream()
        .filter(line -> line.startsWith("kringle.listen "))
        .findAny()
        .orElseThrow();
  }
}
