package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that every class, method and test that a document names exists. */
@Tag("integration")
final class InvariantDocsTest {
  /** Packages of the JDK whose classes a document may name. */
  private static final List<String> JDK_PACKAGES =
      List.of(
          "java.io", "java.lang", "java.math", "java.time", "java.util", "java.util.concurrent");

  /** Library classes, HTTP headers and terms of other systems that a document may name. */
  private static final Set<String> FOREIGN =
      Set.of(
          "Temporal",
          "IntEnum",
          "Flag",
          "MapLoader",
          "EntryProcessor",
          "EntryListener",
          "TransactionContext",
          "FencedLock",
          "MembershipListener",
          "MultiMap",
          "ReplicatedMap",
          "DeleteRange",
          "Txn",
          "DeliverPolicy",
          "MaxAge",
          "MaxBytes",
          "MaxAckPending",
          "MaxDeliver",
          "AbortSignal",
          "None",
          "ActorRef",
          "ActorSystem",
          "AskPattern",
          "Behavior",
          "LengthFieldBasedFrameDecoder",
          "Origin",
          "Range",
          "CacheManager",
          "CacheErrorHandler",
          "Flux",
          "HttpSession",
          "HttpSessionListener",
          "JdbcTemplate",
          "JsonNode",
          "KeepAliveLockProvider",
          "LockException",
          "LockExtender",
          "LockProvider",
          "LoggingCacheErrorHandler",
          "MeterRegistry",
          "Mono",
          "ObjectMapper",
          "ObservationFilter",
          "ObservationRegistry",
          "EventSource",
          "Optimizations",
          "SessionIdGenerator",
          "SessionRegistry",
          "SessionRegistryImpl",
          "SessionRepository");

  private static final Pattern INVARIANT =
      Pattern.compile("^\\| (\\d+) \\| [^|]+ \\| ([^|]+) \\|$");
  private static final Pattern TYPE =
      Pattern.compile("\\b(?:class|record|interface|enum) ([A-Z][A-Za-z]+)");
  private static final Pattern CODE = Pattern.compile("`([A-Z][a-z][A-Za-z]*)(?:\\.([a-zA-Z]+))?`");

  /** The source text of every type, by simple name. */
  private static final Map<String, String> SOURCES = new TreeMap<>();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "docs/internals/store.md",
        "docs/internals/backup.md",
        "docs/internals/topics.md",
        "docs/internals/tasks.md",
        "docs/internals/leases.md",
        "docs/internals/caches.md",
        "docs/internals/entities.md"
      })
  void everyInvariantNamesExistingTests(String document) throws IOException {
    List<String> numbers = new ArrayList<>();
    for (String line : lines(document)) {
      Matcher row = INVARIANT.matcher(line);
      if (row.matches()) {
        numbers.add(row.group(1));
        assertThat(missing(row.group(2))).as(line).isEmpty();
        assertThat(CODE.matcher(row.group(2)).results()).as(line).isNotEmpty();
      }
    }
    assertThat(numbers).hasSizeGreaterThan(10).doesNotHaveDuplicates();
  }

  @Test
  void everyNameInADocumentExists() throws IOException {
    List<String> missing = new ArrayList<>();
    // The changelog also names types that were renamed or removed.
    List<Path> documents =
        DocLinksTest.documents().stream().filter(file -> !file.endsWith("CHANGELOG.md")).toList();
    for (Path document : documents) {
      for (String name : missing(Files.readString(document))) {
        missing.add(document.getFileName() + ": " + name);
      }
    }
    assertThat(missing).isEmpty();
    assertThat(documents).hasSizeGreaterThan(10);
  }

  @Test
  void anUnknownNameIsReported() throws IOException {
    assertThat(missing("`Ring`, `Rang`, `Ring.create`, `Ring.crate`"))
        .containsExactly("`Rang`", "`Ring.crate`");
  }

  /** Returns the code spans that look like a class or a member but name nothing. */
  private static List<String> missing(String text) {
    return CODE.matcher(text)
        .results()
        .filter(code -> !FOREIGN.contains(code.group(1)))
        .filter(code -> SOURCES.containsKey(code.group(1)) || !isOfTheJdk(code.group(1)))
        .filter(code -> {
          Optional<String> source = Optional.ofNullable(SOURCES.get(code.group(1)));
          Optional<String> method = Optional.ofNullable(code.group(2));
          return source.filter(all -> method.isEmpty() || hasMember(all, method.get())).isEmpty();
        })
        .map(code -> code.group())
        .toList();
  }

  private static boolean isOfTheJdk(String type) {
    return JDK_PACKAGES.stream()
        .anyMatch(name -> Class.forName(Object.class.getModule(), name + "." + type) != null);
  }

  /** Returns whether the source has a method, record component or constant with this name. */
  private static boolean hasMember(String source, String name) {
    return Pattern.compile(" " + name + "([(),]| =)").matcher(source).find();
  }

  private static List<String> lines(String document) throws IOException {
    return Files.readAllLines(Checkout.root().resolve(document));
  }

  @BeforeAll
  static void readSources() throws IOException {
    for (Path file :
        Checkout.files().stream()
            .filter(each -> each.toString().matches(".*\\.(java|py|ts)"))
            .toList()) {
      String source = Files.readString(file);
      TYPE.matcher(source)
          .results()
          .forEach(type -> SOURCES.merge(type.group(1), source, String::concat));
    }
  }
}
