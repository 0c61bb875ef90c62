package io.kringle.cli.worker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** One command, with real pipes. */
class CommandRunTest {
  private static final CommandGuard GUARD = new CommandGuard();

  @AfterAll
  static void endWatchdog() {
    GUARD.close();
  }

  private static CommandRun shell(String script, byte[] input) {
    return new CommandRun(List.of("sh", "-c", script), Map.of(), input, Duration.ofHours(1));
  }

  /** The background process holds all three pipes, and the input is too large for its pipe. */
  @Test
  void aCommandIsDoneWhenItExitsThoughABackgroundProcessRemains() throws Exception {
    byte[] output =
        shell("exec 3<&0; sleep 60 <&3 & echo $!; sleep 0.2", new byte[200_000])
            .run(GUARD, 100, Optional.empty())
            .orElseThrow();

    ProcessHandle background =
        ProcessHandle.of(Long.parseLong(new String(output, UTF_8).strip())).orElseThrow();
    assertThat(background.info().command()).as("still running").isPresent();
    background.destroy();
  }

  @Test
  void outputIsCompleteUpToTheMaximum() throws Exception {
    assertThat(shell("cat", new byte[500_000]).run(GUARD, 500_000, Optional.empty()).orElseThrow())
        .hasSize(500_000);
    assertThat(shell("cat", new byte[500_001]).run(GUARD, 500_000, Optional.empty())).isEmpty();
  }

  @Test
  void aFailureHasTheEndOfStandardErrorAsText() {
    CommandRun run =
        shell("cat >&2; printf 'end\\377' >&2; echo >&2; exit 2", "ü".repeat(600).getBytes(UTF_8));

    assertThatExceptionOfType(CommandRun.FailedException.class)
        .isThrownBy(() -> run.run(GUARD, 100, Optional.empty()))
        .extracting(CommandRun.FailedException::reason)
        .isEqualTo("the command exited with 2: ..." + "ü".repeat(447) + "end\uFFFD");
  }
}
