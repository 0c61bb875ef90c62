package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class HelloClientTest {
  @Test
  void theCountOutlivesTheClient() {
    try (Kringle member = Kringle.builder().startAndWait()) {
      HelloClient.main(new String[] {member.endpoint()});

      assertThat(member.store().increment("runs", 1).await()).isEqualTo(2);
    }
  }
}
