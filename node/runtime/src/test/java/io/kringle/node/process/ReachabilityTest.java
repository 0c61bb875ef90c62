package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.config.NodeConfig;
import io.kringle.node.files.DataDirectory;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Decides the role of a node that cannot be dialled. */
final class ReachabilityTest {
  private static final Reachability.CutOff SILENT =
      new Reachability.CutOff(false, "get no response");
  private static final String ADDRESS = "10.0.0.1:7400";

  @TempDir Path data;

  private Reachability open(String policy, String address) {
    Reachability node =
        new Reachability(
            NodeConfig.load(
                Optional.empty(),
                Map.of(
                    "nat.when-unreachable",
                    policy,
                    "advertise",
                    address,
                    "data",
                    data.toString())));
    try (DataDirectory directory = directory()) {
      node.opened(directory);
    }
    return node;
  }

  private DataDirectory directory() {
    return DataDirectory.open(data, Optional.of(Id.MAX), new SplittableRandom(1));
  }

  @ParameterizedTest
  @CsvSource({
    "auto, 10.0.0.1:7400, false, true",
    "auto, 10.0.0.1:7400, true, false",
    "auto, host.example:7400, false, false",
    "client, host.example:7400, true, true",
    "fail, 10.0.0.1:7400, false, false"
  })
  void becomesAClientOnlyIfItsPolicyAllowsThat(
      String policy, String address, boolean certain, boolean expected) {
    Reachability node = open(policy, address);

    assertThat(node.fallBack(new Reachability.CutOff(certain, "get no response")))
        .isEqualTo(expected);

    assertThat(node.config().client()).isEqualTo(expected);
    assertThat(node.warning().isPresent()).isEqualTo(expected);
    assertThat(node.advertised(Id.MAX))
        .contains(expected ? Endpoint.ofClient(Id.MAX) : Endpoint.parse(address));
    assertThat(node.fallBack(new Reachability.CutOff(certain, "again"))).isFalse();
  }

  @Test
  void keepsItsRoleAfterARestartAtTheSameAddress() {
    assertThat(open("auto", ADDRESS).fallBack(SILENT)).isTrue();

    assertThat(open("auto", ADDRESS).warning().orElseThrow())
        .contains("the members get no response;", "unreachable.txt");
    assertThat(open("auto", "10.0.0.2:7400").config().client()).isFalse();
    assertThat(open("fail", ADDRESS).config().client()).isFalse();
  }

  @Test
  void aNodeWithReplicasUsesRelaysButNeverBecomesAClient() throws IOException {
    try (DataDirectory directory = directory()) {
      directory.joinedRing(Id.ZERO);
      Files.createDirectory(directory.records());
    }
    assertThat(open("client", ADDRESS).fallBack(SILENT)).isFalse();
    assertThat(open("member", ADDRESS).fallBack(SILENT)).isTrue();

    assertThat(open("member", ADDRESS).advertised(Id.MAX))
        .contains(Endpoint.ofUnreachableMember(Id.MAX));
    assertThat(open("client", ADDRESS).config().client()).isFalse();
  }
}
