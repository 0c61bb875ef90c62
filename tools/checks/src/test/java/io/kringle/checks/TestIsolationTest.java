package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The test classes of a module run concurrently in one JVM, so they must not share its state. */
final class TestIsolationTest {
  private static final Pattern GLOBAL_STATE =
      Pattern.compile(
          "System\\.(set(Out|Err|In|Property)|gc)\\(|Appender(Base)?<|\\.setLevel\\("
              + "|MemoryMXBean|getAllStackTraces|(Locale|TimeZone)\\.setDefault"
              // All in-memory storages of a JVM count towards one limit.
              + "|\\(StorageSpace\\.Memory\\)");

  @Test
  void testsThatUseGlobalStateRunAlone() throws IOException {
    List<Path> users = new ArrayList<>();
    for (Path file : Checkout.files().stream().filter(TestIsolationTest::isTest).toList()) {
      if (GLOBAL_STATE.matcher(Files.readString(file)).find()) {
        users.add(file);
      }
    }

    assertThat(users)
        .isNotEmpty()
        .allSatisfy(file -> assertThat(file).content().containsPattern("(?m)^@Isolated\\("));
  }

  private static boolean isTest(Path file) {
    return file.toString().endsWith("Test.java") && !file.endsWith("TestIsolationTest.java");
  }
}
