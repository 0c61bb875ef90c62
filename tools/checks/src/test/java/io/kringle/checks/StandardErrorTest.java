package io.kringle.checks;

import static io.kringle.checks.MainClasses.KRINGLE;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Finds every class of the command line that writes to standard error by itself. A message may
 * quote a user's text, so it belongs into {@code Terminal.note}, which escapes it.
 */
final class StandardErrorTest {
  private static final Map<String, String> REASONS =
      Map.ofEntries(
          entry("Terminal", "escapes each message"),
          entry("Main", "prints help, and escapes the failure of a command"),
          entry("Progress", "draws a bar from numbers"),
          entry("CommandOutput", "passes on what the user's own command writes"),
          entry("RestoreCommand", "asks a fixed question"),
          entry("HttpRebalanceEndpoint", "prints a table, whose cells are escaped"));

  @Test
  void messagesOfCommandsAreEscapedInOnePlace() {
    var writers =
        KRINGLE.stream()
            .filter(type -> type.getName().matches("io[.]kringle[.]cli[.](?!sim[.]|demo[.]).*"))
            .flatMap(type -> type.getFieldAccessesFromSelf().stream())
            .filter(access -> access.getTarget().getFullName().equals("java.lang.System.err"))
            .map(access -> access.getOriginOwner().getSimpleName())
            .distinct();

    assertThat(writers).containsExactlyInAnyOrderElementsOf(REASONS.keySet());
  }

  /** {@code StandardOutput} escapes whatever any command prints to a terminal. */
  @Test
  void noCommandBypassesTheEscapingOfStandardOutput() {
    var openers =
        KRINGLE.stream()
            .filter(type -> type.getName().startsWith("io.kringle.cli."))
            .flatMap(type -> type.getAccessesFromSelf().stream())
            .filter(access ->
                access
                    .getTarget()
                    .getFullName()
                    .matches(
                        "java.io.FileDescriptor.(out|err)|java.lang.System.setOut.*|java.io.Console.*"))
            .map(access -> access.getOriginOwner().getSimpleName())
            .distinct();

    assertThat(openers).containsExactly("StandardOutput");
  }
}
