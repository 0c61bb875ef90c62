package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessLimitsCheckTest {
  @TempDir Path root;

  private void write(String name, String line) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), line + "\n");
  }

  private void check() {
    ProcessLimitsCheck.run(NodeConfig.defaults(), root);
  }

  @Test
  void aLowLimitOfProcessesRefusesTheStartOfAllUsersButRoot() throws IOException {
    write("proc/self/limits", "Max processes   255   4096   processes");
    write("proc/self/status", "Uid:\t1000\t1000\t1000\t1000");
    assertThatThrownBy(this::check).hasMessageContainingAll("only 255 threads", "ulimit -u");

    write("proc/self/status", "Uid:\t0\t0\t0\t0");
    assertThatCode(this::check).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({"0::/slice/unit, sys/fs/cgroup", "8:pids:/slice/unit, sys/fs/cgroup/pids"})
  void aLowLimitOfAnEnclosingControlGroupRefusesTheStart(String line, String top)
      throws IOException {
    write("proc/self/cgroup", line);
    write(top + "/slice/unit/pids.max", "max");
    write(top + "/slice/pids.max", "100");
    assertThatThrownBy(this::check).hasMessageContainingAll("only 100", "TasksMax", "pids limit");

    write(top + "/slice/pids.max", "256");
    assertThatCode(this::check).doesNotThrowAnyException();
  }

  @Test
  void aLowLimitOfTheFileSizeRefusesOnlyANodeWithADataDirectory() throws IOException {
    write("proc/self/limits", "Max file size   33554432   unlimited   bytes");
    NodeConfig withData = NodeConfig.load(Optional.empty(), Map.of("data", root.toString()));

    assertThatThrownBy(() -> ProcessLimitsCheck.run(withData, root))
        .hasMessageContainingAll("only 32768 KiB", "ulimit -f");
    assertThatCode(this::check).doesNotThrowAnyException();
  }
}
