package io.kringle.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ArcRecovery;
import io.kringle.GapRecovery;
import io.kringle.IdRange;
import io.kringle.NodeInfo;
import io.kringle.http.FakeGateway;
import io.kringle.http.Stub;
import io.kringle.http.server.Reply;
import io.kringle.spi.MoveService;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The routes that can lose data or move it pass on exactly what the operator has agreed to. */
final class RecoveryRoutesTest {
  private static final IdRange GAP = new IdRange("1".repeat(40), "2".repeat(40));
  private static final NodeInfo.Replica ARC =
      new NodeInfo.Replica(
          "a",
          GAP.from(),
          GAP.to(),
          1,
          2,
          Optional.empty(),
          List.of(),
          List.of(),
          3,
          4,
          List.of(),
          "unavailable",
          List.of());

  private final FakeGateway gateway = new FakeGateway();

  private Reply recoverArc(String body, boolean isRecovered, String... obstacles) {
    gateway.node.returns(
        "recover",
        new ArcRecovery(ARC, 4, 2, false, List.of(), List.of(), List.of(obstacles), isRecovered));
    return gateway.send("POST /v1/arcs/a/recover", body);
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, DRY_RUN",
    "false, true, DRY_RUN",
    "true, false, LOSE_WRITES",
    "true, true, LOSE_RECORDS"
  })
  void anArcIsRecoveredWithTheGivenConsent(boolean loss, boolean incomplete, String consent) {
    Reply reply =
        recoverArc("{'acceptDataLoss':%s,'acceptIncomplete':%s}".formatted(loss, incomplete), loss);

    assertThat(gateway.node.calls()).containsExactly("recover[a, " + consent + "]");
    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.json().path("recovered").asBoolean()).isEqualTo(loss);
  }

  @Test
  void aRejectedRecoveryOfAnArcIsAConflict() {
    recoverArc("{'acceptDataLoss':true}", false, "one", "two").assertProblem(409, "one; two");
    recoverArc("{'acceptDataLoss':true}", false).assertProblem(409, "set acceptIncomplete");
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, DRY_RUN, 200",
    "true, true, LOSE_RECORDS, 200",
    "true, false, LOSE_RECORDS, 409"
  })
  void aGapIsDeclaredEmptyOnlyWithConsent(
      boolean loss, boolean isRecovered, String consent, int status) {
    gateway.node.returns(
        "recoverGap",
        new GapRecovery(GAP, List.of(), isRecovered ? List.of() : List.of("alive"), isRecovered));

    Reply reply =
        gateway.send(
            "POST /v1/gaps/recover",
            "{'from':'%s','to':'%s','acceptDataLoss':%s}".formatted(GAP.from(), GAP.to(), loss));

    assertThat(gateway.node.calls()).containsExactly("recoverGap[" + GAP + ", " + consent + "]");
    assertThat(reply.status()).isEqualTo(status);
  }

  @Test
  void allArcsAreRecoveredWithTheGivenConsent() {
    gateway.node.returns(
        "recoverAll",
        List.of(new ArcRecovery(ARC, 4, 2, true, List.of(), List.of(), List.of(), true)));

    Reply reply = gateway.send("POST /v1/ring/recover", "{'acceptDataLoss':true}");

    assertThat(gateway.node.calls()).containsExactly("recoverAll[LOSE_WRITES]");
    assertThat(reply.json().at("/arcs/0/recovered").asBoolean()).isTrue();
  }

  @Test
  void aPossibleLossIsDismissed() {
    gateway.node.returns("dismissLoss", null);

    assertThat(gateway.send("POST /v1/ring/dismiss-loss", "").status()).isEqualTo(204);
    assertThat(gateway.node.calls()).singleElement().asString().startsWith("dismissLoss");
  }

  @Test
  void aMoveNeedsATargetAndAPositiveTimeout() {
    Stub<MoveService> moves = new Stub<>(MoveService.class);
    moves.returns(
        "start", new MoveService.Status(MoveService.State.LEAVING, "", 1, Optional.empty(), 3, 8));
    gateway.node.returns("feature", moves.instance());

    gateway.send("POST /v1/moves/n").assertProblem(400, "target is required");
    gateway
        .send("POST /v1/moves/n", "{'target':'t','timeout':'0s'}")
        .assertProblem(400, "positive");
    assertThat(gateway.send("POST /v1/moves/n", "{'target':'t'}").status()).isEqualTo(202);
    assertThat(gateway.send("POST /v1/moves/n", "{'target':'t','timeout':'1s'}").status())
        .isEqualTo(202);
    assertThat(moves.calls()).containsExactly("start[n, t, PT10M]", "start[n, t, PT1S]");
  }
}
