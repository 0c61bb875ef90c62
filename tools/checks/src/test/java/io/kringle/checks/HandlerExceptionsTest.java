package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Whatever describes an exception of the application must first look for an expected error. */
final class HandlerExceptionsTest {
  private static final Map<String, String> EXEMPT =
      Map.of(
          "WatchedRun",
          "it describes a failure of the node",
          "HandlerFailureLog",
          "it writes the log",
          "LiveNode",
          "the setup of a node has no caller",
          "LiveSubscription",
          "a subscriber that throws passes an anycast on to the next",
          "Rejection",
          "a message has no caller",
          "LiveWorker",
          "a task has no caller");

  @Test
  void everyHandlerWithACallerPassesOnAServiceException() throws IOException {
    Path root = Checkout.root();
    Set<String> losing = new TreeSet<>();
    for (Path file :
        Checkout.files().stream().filter(each -> isMainSource(root.relativize(each))).toList()) {
      String source = Files.readString(file);
      if (source.contains("ApiFailures.reason(")
          && !source.contains("ServiceErrors.outcome(")
          && !source.contains("instanceof ServiceException")) {
        losing.add(file.getFileName().toString().replace(".java", ""));
      }
    }

    assertThat(losing).hasSameElementsAs(EXEMPT.keySet());
  }

  private static boolean isMainSource(Path file) {
    return file.toString().replace('\\', '/').matches(".*/src/main/java/.*\\.java");
  }
}
