package io.kringle.tasks.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.http.model.HttpJson;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A client reads what the routes write, under the documented field names. */
final class TaskJsonTest {
  private static void assertRoundTrip(String json, Class<?> type) throws IOException {
    byte[] bytes = json.replace('\'', '"').getBytes(UTF_8);
    assertThat(HttpJson.MAPPER.readTree(HttpJson.write(HttpJson.read(bytes, type))))
        .isEqualTo(HttpJson.MAPPER.readTree(bytes));
  }

  @Test
  void unwrappedFieldsAreInlined() throws IOException {
    assertRoundTrip(
        "{'schedule':'s','times':'t','paused':true,'added':1,'skipped':2,'reason':'',"
            + "'next':'2026-12-24T18:00:00Z','queue':'q'}",
        TaskJson.QueueSchedule.class);
  }
}
