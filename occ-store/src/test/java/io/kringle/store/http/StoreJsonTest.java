package io.kringle.store.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.http.model.HttpJson;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A client reads what the routes write, under the documented field names. */
final class StoreJsonTest {
  private static void assertRoundTrip(String json, Class<?> type) throws IOException {
    byte[] bytes = json.replace('\'', '"').getBytes(UTF_8);
    assertThat(HttpJson.MAPPER.readTree(HttpJson.write(HttpJson.read(bytes, type))))
        .isEqualTo(HttpJson.MAPPER.readTree(bytes));
  }

  @Test
  void valuesAreInlinedAsTextOrBase64() throws IOException {
    assertRoundTrip("{'key':'k','version':1,'value':'text'}", StoreJson.Entry.class);
    assertRoundTrip("{'key':'k','version':1,'base64':'/w=='}", StoreJson.Entry.class);
    assertRoundTrip("{'key':'k','version':1}", StoreJson.Entry.class);
  }

  @Test
  void absentFieldsAreOmitted() throws IOException {
    assertRoundTrip(
        "{'operations':[{'get':'k'},{'delete':'l','ifPresent':true}]}", StoreJson.Batch.class);
  }
}
