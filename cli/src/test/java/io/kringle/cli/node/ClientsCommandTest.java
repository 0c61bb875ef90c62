package io.kringle.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ClientList;
import io.kringle.RingClient;
import io.kringle.http.model.ClientJson.ClientPage;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClientsCommandTest {
  private static RingClient client(int number, String version) {
    return new RingClient(
        "%040x".formatted(number),
        "shop-" + number,
        version,
        Optional.of(new RingClient.Credential("8b576770366f4d4f", "shop")));
  }

  private static String summary(List<RingClient> clients) {
    return ClientsCommand.summary(
        ClientPage.of(new ClientList(clients, false), "", ClientsCommand.SUMMARY_ROWS));
  }

  @Test
  void aFewClientsAreNamed() {
    assertThat(summary(List.of())).isEmpty();
    assertThat(summary(List.of(client(2, "1.1"), client(1, "1.0"))).strip().lines())
        .containsExactly(
            "CLIENT  VERSION  CREDENTIAL",
            "shop-1  1.0      shop (8b576770366f4d4f)",
            "shop-2  1.1      shop (8b576770366f4d4f)");
  }

  @Test
  void thousandsOfClientsWithHundredsOfVersionsTakeAFewLines() {
    List<RingClient> all =
        IntStream.range(0, 5_000).mapToObj(i -> client(i, i < 500 ? "x" + i : "1.0")).toList();

    assertThat(summary(all).strip().lines())
        .hasSize(13)
        .containsSubsequence(
            "4500     1.0       shop (8b576770366f4d4f)",
            "491      (others)",
            "5000 clients: see 'kringle clients'");
  }
}
