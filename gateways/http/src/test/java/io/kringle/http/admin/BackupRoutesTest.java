package io.kringle.http.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleException;
import io.kringle.http.FakeGateway;
import io.kringle.http.Stub;
import io.kringle.http.model.HttpJson;
import io.kringle.http.server.Reply;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackupRoutesTest {
  private static final String QUERY = "?backup=1&base=2&recoveries=3";
  private static final RestorePlan PLAN = new RestorePlan(1, 2, 3);

  private final FakeGateway gateway = new FakeGateway();
  private final Stub<BackupService> service = new Stub<>(BackupService.class);

  @BeforeEach
  void install() {
    gateway.node.returns("feature", service.instance());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''|''|read|[Optional.empty, false]",
        "?caches|c|read|[Optional[c], true]",
        "?partial|c|readAvailable|[Optional[c], false]",
        "?partial&caches|c|readAvailable|[Optional[c], true]",
        "?setAside=7&partial|c|readSetAside|[7, Optional[c]]"
      })
  void theQuerySelectsTheSourceOfAPage(String query, String cursor, String method, String arguments)
      throws IOException {
    var page =
        new BackupService.Page("a", "b", true, false, true, new byte[] {-1, 0}, Optional.of("n"));
    service.returns(method, page);

    Reply reply = gateway.send("POST /v1/backup" + query, cursor);

    assertThat(service.calls()).containsExactly(method + arguments);
    assertThat(reply.json().path("base64").asString()).isEqualTo("/wA=");
    assertThat(HttpJson.read(reply.text().getBytes(UTF_8), BackupService.Page.class))
        .usingRecursiveComparison()
        .isEqualTo(page);
  }

  @Test
  void aRestorePassesItsPlanToEachStep() {
    service.returns("begin", true);

    assertThat(gateway.send("POST /v1/restore/begin" + QUERY).text())
        .contains("\"needsPages\":true");
    assertThat(gateway.send("POST /v1/restore/pages" + QUERY, "A").text()).contains("\"merged\":0");
    assertThat(gateway.send("POST /v1/restore/finish" + QUERY).status()).isEqualTo(204);
    assertThat(service.calls())
        .containsExactly(
            "begin[" + PLAN + "]", "write[" + PLAN + ", [65]]", "finish[" + PLAN + "]");
  }

  @Test
  void aPageWithAPrefixIsMerged() {
    service.returns("merge", 5);

    assertThat(
            gateway
                .send("POST /v1/restore/pages" + QUERY + "&prefix=p&acceptDataLoss=true", "A")
                .text())
        .contains("\"merged\":5");
    assertThat(service.calls()).containsExactly("merge[" + PLAN + ", p, [65]]");
  }

  @ParameterizedTest
  @CsvSource({"&prefix=p", "&prefix=", "&prefix=.kringle/", "&prefix=p&acceptDataLoss=false"})
  void aMergeWithoutConfirmationWritesNothing(String query) {
    service.returns("merge", 5);

    gateway
        .send("POST /v1/restore/pages" + QUERY + query, "A")
        .assertProblem(400, "split transactions");
    assertThat(service.calls()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"begin, begin", "pages, write", "finish, finish"})
  void onlyARefusedStepIsAConflict(String step, String method) {
    service.returns(method, new KringleException(KringleException.Kind.REFUSED, "not empty"));
    gateway.send("POST /v1/restore/" + step + QUERY).assertProblem(409, "not empty");

    service.returns(method, new KringleException(KringleException.Kind.UNAVAILABLE, "no leader"));
    gateway.send("POST /v1/restore/" + step + QUERY).assertProblem(503, "no leader");
  }

  @Test
  void anInvalidPlanBeginsNothing() {
    gateway
        .send("POST /v1/restore/begin?backup=1&recoveries=3")
        .assertProblem(400, "base is required");
    gateway
        .send("POST /v1/restore/begin?backup=1&base=2&recoveries=4294967297")
        .assertProblem(400, "out of range");

    assertThat(service.calls()).isEmpty();
  }
}
