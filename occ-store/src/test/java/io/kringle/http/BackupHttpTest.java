package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.fixtures.GatewayFixture;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The routes for backup and restore, on a ring that has data. */
@Tag("integration")
final class BackupHttpTest extends GatewayFixture {
  private static final String PLAN = "?backup=1&base=1000&recoveries=1";

  private static HttpResponse<String> post(String path, String type, byte[] body) {
    return send(at(path).header("Content-Type", type).POST(BodyPublishers.ofByteArray(body)));
  }

  private static HttpResponse<String> read(String cursor) {
    return post("/v1/backup", "text/plain", cursor.getBytes(StandardCharsets.UTF_8));
  }

  private static HttpResponse<String> write(String query, byte[] page) {
    return post("/v1/restore/pages" + query, "application/octet-stream", page);
  }

  @Test
  void ringWithDataAcceptsBackupPageOnlyAsMerge() {
    put("/v1/kv/key", "old");
    JsonNode page = json(read(""));
    byte[] content = Base64.getDecoder().decode(page.path("base64").asString());
    put("/v1/kv/key", "new");

    assertThat(page.has("next")).isFalse();
    assertProblem(send(at("/v1/restore/begin" + PLAN).POST(BodyPublishers.noBody())), 409);
    assertProblem(write(PLAN, content), 409);
    assertProblem(send(at("/v1/restore/finish" + PLAN).POST(BodyPublishers.noBody())), 409);
    assertThat(get("/v1/kv/key").body()).isEqualTo("new");
    assertThat(write(PLAN + "&prefix=k&acceptDataLoss=true", content).body())
        .contains("\"merged\":1");
    assertThat(get("/v1/kv/key").body()).isEqualTo("old");
  }

  @Test
  void malformedInputIsRejected() {
    assertProblem(read("no cursor"), 400);
    assertProblem(write(PLAN, new byte[] {1, 2, 3}), 400);
    assertProblem(write(PLAN, new byte[0]), 400);
    assertProblem(write("?backup=1&base=0&recoveries=999999999999", new byte[1]), 400);
  }
}
