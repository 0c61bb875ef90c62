package io.kringle.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.config.NodeConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class NodeCommandTest {
  private static NodeConfig config(String arguments) {
    return CommandLine.populateCommand(new NodeCommand(), arguments.split(" ")).settings().config();
  }

  @Test
  void storesOnDiskInADirectoryOfItsPort() {
    NodeConfig config = config("--listen 127.0.0.1:7411");

    assertThat(config.persistsRecords()).isTrue();
    assertThat(config.data().orElseThrow()).isAbsolute().asString().endsWith("kringle/7411");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--memory", "--client --seeds 127.0.0.1:7400"})
  void needsNoDirectoryWithoutRecordsOnDisk(String arguments) {
    assertThat(config(arguments).data()).isEmpty();
  }
}
