package io.kringle.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testkit.ChildApplication;
import java.io.IOException;
import java.net.URISyntaxException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the shop on its runtime class path, which has {@code kringle-client} and no engine. */
final class ShopAsClientTest {
  @Test
  @Tag("long")
  void theStarterServesAClientAndTellsAMemberWhatToAdd()
      throws IOException, InterruptedException, URISyntaxException {
    List<String> classPath =
        ChildApplication.runtimeClassPath("samples/spring-boot", ShopSession.class);
    assertThat(classPath).noneMatch(entry -> entry.matches(".*(rocksdb|netty-codec-http).*"));

    try (Kringle member = Kringle.builder().startAndWait()) {
      List<String> output = ChildApplication.run(classPath, ShopSession.class, member.endpoint());

      assertThat(output)
          .contains("member: refused", "cached: true", "order: shipped/1")
          .anyMatch(line -> line.startsWith("Either add the dependency io.kringle:kringle-node:"))
          .anyMatch(line -> line.matches("health: .*problems.*"))
          .anyMatch(line -> line.matches("metrics: .*\"cache_get\".*"));
      assertThat(member.caches().list("shop:prices").await().get(0).entries()).isEqualTo(1);
      assertThat(member.store().get("reports-sent").await().text()).contains("1");
    }
  }
}
