package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JUnit and jqwik pass over some misdeclared tests without failing. The sources are formatted. */
final class DiscoverableTestsTest {
  /** The indentation, the kind of test, and everything up to the method's parameters. */
  private static final Pattern TEST =
      Pattern.compile(
          "(?ms)^( +)@(Test|ParameterizedTest|RepeatedTest|TestFactory|Property|Example)\\b"
              + ".*?^\\1(\\w[^(]*)\\(");

  /** The tests of such a type run only if a class inherits them. */
  private static final Pattern ABSTRACT =
      Pattern.compile("(?m)^(public )?(abstract class|interface) ");

  private static final Pattern NESTED = Pattern.compile("@(Nested|Group)\\b");

  @Test
  void everyTestIsDeclaredSoThatItRuns() throws IOException {
    List<String> ignored = new ArrayList<>();
    for (Path file : Checkout.files()) {
      if (file.toString().endsWith(".java") && file.toString().contains("/src/test/")) {
        ignored(Files.readString(file)).forEach(test -> ignored.add(file + ": " + test));
      }
    }

    assertThat(ignored)
        .as(
            "make it a void instance method of a concrete top-level or @Nested class; use jqwik's"
                + " own @Tag")
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "class A {\n  @Test\n  private void a() {}",
        "class A {\n  @Test\n  static void a() {}",
        "class A {\n  @Test\n  int a() {}",
        "class A {\n  @TestFactory\n  static Stream<DynamicTest> a() {}",
        "class A {\n  @TestFactory\n  void a() {}",
        "abstract class A {\n  @Test\n  void a() {}",
        "class A {\n\n  @Nested\n  private final class B {\n    @Test\n    void a() {}",
        "class A {\n\n  class B {\n    @Test\n    void a() {}",
        "class A {\n\n  @Nested\n  static class B {\n    @Test\n    void a() {}",
        "import org.junit.jupiter.api.Tag;\n\n  @Tag(\"long\")\n  @Property\n  void a() {}"
      })
  void findsAMisdeclaredTest(String source) {
    assertThat(ignored(source)).hasSize(1);
  }

  private static List<String> ignored(String source) {
    List<String> ignored = new ArrayList<>();
    for (Matcher test = TEST.matcher(source); test.find(); ) {
      String method = test.group(3);
      boolean isProperty = List.of("Property", "Example").contains(test.group(2));
      if (method.matches("(?s).*\\b(private|static) .*")
          || (isProperty
              ? hasJUnitTag(source, declaration(source, test.start(), test.end()))
              : method.contains("void ") == test.group(2).equals("TestFactory"))
          || ABSTRACT.matcher(source).find()
          || !isInRunningClass(source, test.start(), test.group(1).length())) {
        ignored.add(method);
      }
    }
    return ignored;
  }

  /** A declaration and its annotations follow an empty line. */
  private static String declaration(String source, int within, int end) {
    return source.substring(Math.max(0, source.lastIndexOf("\n\n", within)), end);
  }

  private static boolean hasJUnitTag(String source, String declaration) {
    return declaration.contains("@org.junit")
        || (declaration.contains("@Tag(") && source.contains("import org.junit.jupiter.api.Tag;"));
  }

  private static boolean isInRunningClass(String source, int test, int indentation) {
    return indentation == 2
        || Pattern.compile("(?m)^ {%d}(\\w+ )*class ".formatted(indentation - 2))
            .matcher(source.substring(0, test))
            .results()
            .reduce((earlier, later) -> later)
            .filter(type -> !type.group().matches(".*\\b(static|private|abstract) .*"))
            .filter(type -> NESTED.matcher(declaration(source, type.start(), type.end())).find())
            .isPresent();
  }
}
