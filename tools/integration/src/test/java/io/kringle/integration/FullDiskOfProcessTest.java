package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a real node does without room on its disk. */
@Tag("long")
class FullDiskOfProcessTest {

  @TempDir Path directory;

  private String config(String text) throws IOException {
    return Files.writeString(directory.resolve("node.conf"), text).toString();
  }

  @Test
  void fullDiskRejectsPutsButServesReadsAndDeletes() throws IOException {
    try (Processes processes = new Processes(directory)) {
      JvmNode roomy = processes.start("a");
      new Web(roomy).put("/v1/kv/kept", "value");
      new Web(roomy).put("/v1/kv/dropped", "value");
      new Web(roomy).put("/v1/kv/old/1", "value");
      new Web(roomy).put("/v1/kv/old/2", "value");
      roomy.kill();

      long more = 2 * directory.toFile().getUsableSpace();
      JvmNode full = processes.start("a", "--config", config("kringle.store.reserve = " + more));
      Web web = new Web(full);
      Await.await().until(() -> web.get("/v1/kv/kept").statusCode() == 200);
      HttpResponse<String> refused = web.put("/v1/kv/kept", "more");
      assertThat(refused.statusCode()).isEqualTo(503);
      assertThat(refused.body()).contains("urn:kringle:unavailable", "store.reserve");
      assertThat(web.get("/v1/kv/kept").body()).isEqualTo("value");
      HttpResponse<String> deleted =
          Web.send(web.at("/v1/kv/dropped").method("DELETE", BodyPublishers.noBody()));
      assertThat(deleted.statusCode()).isEqualTo(204);
      assertThat(Web.send(web.at("/v1/kv?prefix=old/").DELETE()).body()).contains("\"deleted\":2");
      HttpResponse<String> health = web.get("/healthz");
      assertThat(health.statusCode()).isEqualTo(503);
      assertThat(health.body()).contains("the disk is nearly full");
      assertThat(processes.log("a")).contains(" - disk-full free=");
      full.kill();

      Web again = new Web(processes.start("a"));
      Await.await().until(() -> again.get("/healthz").statusCode() == 200);
      assertThat(Web.tag(again.put("/v1/kv/kept", "more"))).isEqualTo("\"2\"");
      assertThat(again.get("/v1/kv/dropped").statusCode()).isEqualTo(404);
    }
  }
}
