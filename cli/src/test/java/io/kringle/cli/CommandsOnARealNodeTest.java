package io.kringle.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.caches.http.CachePaths;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.Exit;
import io.kringle.testkit.JvmNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The commands that talk to a node, with one that is a process of its own. */
@Isolated("it looks at what commands print")
@Tag("long")
class CommandsOnARealNodeTest {
  @TempDir static Path directory;
  private static JvmNode node;

  @BeforeAll
  static void startOne() {
    node =
        JvmNode.start(
            directory.resolve("node.log"),
            Duration.ofSeconds(60),
            Main.class.getName(),
            List.of("node", "--memory", "--listen", "127.0.0.1:0", "--http", "127.0.0.1:0"));
  }

  @AfterAll
  static void kill() {
    node.close();
  }

  private final StringWriter err = new StringWriter();

  private int run(String... arguments) {
    return runAt("http://" + node.http(), arguments);
  }

  private int runAt(String url, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--node", url));
    PrintWriter out = new PrintWriter(new StringWriter(), true);
    return Main.execute(out, new PrintWriter(err, true), all.toArray(String[]::new));
  }

  @Test
  void exitCodesReflectOutcome() {
    assertThat(run("get", "codes")).isEqualTo(Exit.NOT_FOUND);
    assertThat(run("delete", "codes")).isEqualTo(Exit.NOT_FOUND);
    assertThat(run("put", "codes", "one")).isEqualTo(Exit.DONE);
    assertThat(run("put", "codes", "two", "--if-version", "7")).isEqualTo(Exit.CONFLICT);
    assertThat(run("put", "codes", "two", "--if-absent")).isEqualTo(Exit.CONFLICT);
    assertThat(run("delete", "codes", "--if-version", "7")).isEqualTo(Exit.CONFLICT);
    assertThat(run("get", "codes")).isEqualTo(Exit.DONE);
    assertThat(run("delete", "codes", "--if-version", "1")).isEqualTo(Exit.DONE);
    assertThat(run("put", "k".repeat(2_000), "v")).isEqualTo(Exit.USAGE);
    assertThat(run("put", "k", "v", "--ttl", "0s")).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).doesNotContain("\tat ");
  }

  private String output(String... arguments) {
    return output(Exit.DONE, arguments);
  }

  private String output(int exit, String... arguments) {
    PrintStream original = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      assertThat(run(arguments)).as("%s", err).isEqualTo(exit);
    } finally {
      System.setOut(original);
    }
    return printed.toString(StandardCharsets.UTF_8).strip();
  }

  @Test
  void writesWithAnOlderTokenHaveTheirOwnExitCode() {
    assertThat(run("fence", "guarded")).isEqualTo(Exit.NOT_FOUND);
    assertThat(run("put", "guarded", "1", "--fence", "5")).isEqualTo(Exit.DONE);
    assertThat(run("put", "guarded", "2", "--fence", "5", "--if-absent")).isEqualTo(Exit.CONFLICT);
    assertThat(run("put", "guarded", "2", "--fence", "4")).isEqualTo(Exit.FENCED);
    assertThat(run("delete", "guarded", "--fence", "4")).isEqualTo(Exit.FENCED);
    assertThat(run("increment", "guarded", "--fence", "4")).isEqualTo(Exit.FENCED);
    assertThat(run("expiry", "guarded", "--remove", "--fence", "4")).isEqualTo(Exit.FENCED);
    assertThat(run("fence", "guarded", "--raise", "4")).isEqualTo(Exit.FENCED);
    assertThat(run("expiry", "guarded", "--fence", "4")).isEqualTo(Exit.USAGE);
    assertThat(run("put", "guarded", "2", "--fence", "")).isEqualTo(Exit.USAGE);
    assertThat(run("put", "guarded", "2", "--fence", "0")).isEqualTo(Exit.USAGE);
    assertThat(output("fence", "guarded", "--raise", "6")).isEqualTo("6");
    assertThat(output("fence", "guarded", "--json")).isEqualTo("{\"key\":\"guarded\",\"fence\":6}");
    assertThat(output("fence", "guarded", "--remove")).isEqualTo("none");
    assertThat(run("delete", "guarded", "--fence", "4")).isEqualTo(Exit.DONE);
  }

  @Test
  void transactPrintsResultsOrFailedConditions() throws IOException {
    String json =
        """
        {"if": [{"key": "t/a", "version": 0}],
         "then": [{"get": "t/a"}, {"put": "t/a", "value": "1\\n"}, {"get": "t/a"},
                  {"put": "t/b", "base64": "AP8="}, {"get": "t/b"}]}
        """;
    String file = Files.writeString(directory.resolve("create.json"), json).toString();

    assertThat(output("transact", file).lines())
        .containsExactly(
            "t/a\tabsent\t0",
            "t/a\tcreated\t1",
            "t/a\tfound\t1\t1\\n",
            "t/b\tcreated\t1",
            "t/b\tfound\t1\t\\x00\\xff");
    assertThat(output(Exit.CONFLICT, "transact", file)).isEmpty();
    assertThat(err.toString()).contains("'t/a' has version 1, but must have no value");
    assertThat(output(Exit.CONFLICT, "transact", file, "--json"))
        .endsWith("\"failed\":[{\"key\":\"t/a\",\"version\":0,\"currentVersion\":1}]}");
    assertThat(run("transact", file + ".missing")).isEqualTo(Exit.USAGE);
  }

  @Test
  void indexCommandsDeclareQueryAndDrop() {
    output("put", "scores/ann", "{\"game\":\"7\",\"score\":9}");
    output("put", "scores/bob", "{\"game\":\"7\",\"score\":10}");
    output("put", "scores/eve", "{\"game\":7,\"score\":11}");
    output("index", "create", "scores", "best", "game:text", "score:number");

    assertThat(output("index", "query", "scores", "best", "7", "--descending", "--limit=1"))
        .startsWith("scores/bob")
        .hasLineCount(1);
    assertThat(output("index", "query", "scores", "best", "7", "--at-least=9", "--count"))
        .isEqualTo("2");
    assertThat(output("index", "list"))
        .containsPattern("scores +best +game:text score:number +complete +1");
    assertThat(output("index", "mismatches", "scores", "best"))
        .startsWith("scores/eve\tgame is not");
    assertThat(run("index", "query", "scores", "best", "7", "ten")).isEqualTo(Exit.USAGE);
    assertThat(run("index", "drop", "scores", "best")).isEqualTo(Exit.DONE);
    assertThat(run("index", "query", "scores", "best")).isEqualTo(Exit.NOT_FOUND);
  }

  @Test
  void transactReadsStandardInput() {
    String put = "{\"then\": [{\"put\": \"piped\", \"value\": \"1\"}]}";

    assertThat(transact(put, Exit.DONE, "--fence=5", "--json"))
        .isEqualTo("{\"results\":[{\"key\":\"piped\",\"status\":201,\"version\":1}]}");
    assertThat(transact(put, Exit.DONE, "-")).isEqualTo("piped\treplaced\t2");
    assertThat(transact(put, Exit.FENCED, "--fence=4")).isEmpty();
    assertThat(transact("{\"then\": [{\"delete\": \"piped\"}]}", Exit.DONE))
        .isEqualTo("piped\tdeleted\t0");
    assertThat(transact("", Exit.USAGE)).isEmpty();
    assertThat(transact("{", Exit.USAGE, "--json")).isEmpty();
  }

  private String transact(String json, int exit, String... options) {
    InputStream original = System.in;
    System.setIn(new ByteArrayInputStream(json.getBytes(UTF_8)));
    try {
      return output(
          exit, Stream.concat(Stream.of("transact"), Stream.of(options)).toArray(String[]::new));
    } finally {
      System.setIn(original);
    }
  }

  @Test
  void cachesAreListedAndCleared() {
    assertThat(output("cache", "list")).isEqualTo("no caches");
    NodeClient client = new NodeClient(URI.create("http://" + node.http()));
    client.put(CachePaths.ENTRY, "prices", "a").param("max-bytes", 1 << 20).body("7").send();
    client.put(CachePaths.ENTRY, "pages", "a").body("text").send();
    List.of("a", "b").forEach(key -> client.get(CachePaths.ENTRY, "prices", key).exchange());

    assertThat(output("cache", "list"))
        .containsPattern("\npages +1 +\\d+ B +- +0 +- +0\nprices +1 +\\d+ B +1.0 MiB +2 +50.0% +0");
    assertThat(output("cache", "list", "pr", "--json"))
        .startsWith("{\"caches\":[{\"name\":\"prices\",\"entries\":1,");
    assertThat(run("cache", "clear", "")).isEqualTo(Exit.USAGE);
    assertThat(output("cache", "clear", "prices")).isEqualTo("removed 1 entry");
    assertThat(output("cache", "clear", "pages", "--json")).isEqualTo("{\"removed\":1}");
  }

  @Test
  void incrementAndExpiryPrintTextOrJson() {
    assertThat(run("expiry", "hits")).isEqualTo(Exit.NOT_FOUND);
    assertThat(run("increment", "hits", "-5")).isEqualTo(Exit.DONE);
    assertThat(output("increment", "hits")).isEqualTo("-4");
    assertThat(output("increment", "hits", "6", "--json"))
        .isEqualTo("{\"key\":\"hits\",\"value\":2}");
    assertThat(run("increment", "hits", "" + Long.MAX_VALUE)).isEqualTo(Exit.FAILED);
    assertThat(run("expiry", "hits", "--ttl", "1h")).isEqualTo(Exit.DONE);
    assertThat(output("expiry", "hits", "--json")).contains("\"version\":4,\"ttlMillis\":");
    assertThat(run("expiry", "hits", "--ttl", "1h", "--remove")).isEqualTo(Exit.USAGE);
    assertThat(run("expiry", "hits", "--remove")).isEqualTo(Exit.DONE);
    assertThat(output("expiry", "hits")).isEqualTo("never");
    assertThat(output("increment", "window", "--ttl", "1h")).isEqualTo("1");
    assertThat(output("expiry", "window", "--json")).contains("\"ttlMillis\":");
  }

  @Test
  void httpsToPlainNodeSuggestsHttp() {
    assertThat(runAt("https://" + node.http(), "get", "k")).isEqualTo(Exit.UNAVAILABLE);
    assertThat(err.toString()).contains("does not use TLS: use http:// instead of https://");
  }

  /** In a process of its own, for what it prints. */
  private static String load(String name, String text, int exit)
      throws IOException, InterruptedException {
    Path file = Files.writeString(directory.resolve(name), text);
    Path report = directory.resolve(name + ".err");
    Process process =
        JvmNode.launch(
            report,
            Main.class.getName(),
            List.of("load", file.toString(), "--key", "k", "--node", "http://" + node.http()));
    try {
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).isEqualTo(exit);
      return Files.readString(report);
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void loadNamesTheLinesOfMalformedJsonAndStoresTheRest() throws IOException, InterruptedException {
    String report =
        load(
            "rows.json",
            "{\"k\":\"json-1\"}\n{\"k\":\n\n{\"no\":1}\n[]\n{\"k\":\"json-2\"}\n",
            Exit.FAILED);

    assertThat(report)
        .contains("line 2: not JSON", "line 4: the key field 'k' is missing", "line 5: not a JSON");
    assertThat(report).doesNotContain("line 1:", "line 3:", "line 6:", "\tat ");
    assertThat(run("get", "json-1")).isEqualTo(Exit.DONE);
    assertThat(run("get", "json-2")).isEqualTo(Exit.DONE);
  }

  @Test
  void loadNamesTheLinesOfMalformedCsvAndStoresTheRest() throws IOException, InterruptedException {
    String report =
        load(
            "rows.csv",
            "k,v\ncsv-1,a\ntoo,many,values\ncsv-2,b\ncsv-3,\"never closed\n",
            Exit.FAILED);

    assertThat(report).contains("line 3: 3 values").contains("line 5: ");
    assertThat(report).doesNotContain("line 2:", "line 4:", "\tat ");
    assertThat(run("get", "csv-1")).isEqualTo(Exit.DONE);
    assertThat(run("get", "csv-2")).isEqualTo(Exit.DONE);
    assertThat(run("get", "csv-3")).isEqualTo(Exit.NOT_FOUND);
  }

  @Test
  void aFloodIsStoredInItsTopic() throws IOException, InterruptedException {
    assertThat(output("flood", "hello", "--ttl", "1m")).isEqualTo("sequence 1 in the topic flood");
    assertThat(output("flood", "hello", "--json")).contains("\"sequence\":2");
  }

  @Test
  void subscriberFailsAtAGapInATopicWithOneLimit() {
    assertThat(output("topic", "retain", "brief", "--items", "1"))
        .startsWith("retention: 1 messages\n");
    assertThat(run("publish", "brief", "one")).isEqualTo(Exit.DONE);
    assertThat(run("publish", "brief", "two")).isEqualTo(Exit.DONE);

    assertThat(output(Exit.FAILED, "subscribe", "brief", "--from", "1")).isEmpty();
    assertThat(err.toString()).contains("1 unread messages from number 1");
  }

  /** The topic of dead letters is one like any other, so the test can put some there. */
  @Test
  void deadLettersAreListedALineEachAndPublishedAgain() throws IOException, InterruptedException {
    assertThat(run("publish", "dead-letters/crew/jobs", "bad\njob")).isEqualTo(Exit.DONE);
    assertThat(run("publish", "dead-letters/crew/jobs", "worse")).isEqualTo(Exit.DONE);

    Process listing =
        JvmNode.launch(
            directory.resolve("listing.err"),
            Main.class.getName(),
            List.of("topic", "dead-letters", "jobs", "crew", "--node", "http://" + node.http()));
    String listed = new String(listing.getInputStream().readAllBytes(), UTF_8);
    assertThat(listing.waitFor()).isEqualTo(Exit.DONE);
    assertThat(listed.lines()).containsExactly("1\tbad\\njob", "2\tworse");

    assertThat(run("topic", "dead-letters", "jobs", "crew", "--republish", "2"))
        .isEqualTo(Exit.DONE);
    assertThat(run("topic", "dead-letters", "jobs", "crew", "--republish", "9"))
        .isEqualTo(Exit.NOT_FOUND);
    assertThat(run("topic", "dead-letters", "jobs", "crew", "--republish", "0"))
        .isEqualTo(Exit.USAGE);
    assertThat(run("topic", "dead-letters", "none", "crew")).isEqualTo(Exit.DONE);
    assertThat(err.toString()).doesNotContain("\tat ");
  }

  @Test
  void seekNamesAMissingConsumerAndATimeWithoutAZone() {
    assertThat(run("topic", "seek", "replayed", "none", "--to", "now")).isEqualTo(Exit.NOT_FOUND);
    assertThat(run("topic", "seek", "replayed", "none", "--to", "2027-01-05T12:00"))
        .isEqualTo(Exit.USAGE);
    assertThat(err.toString()).contains("a time with its zone");
    assertThat(run("publish", "replayed", "placed", "--ordering-key", "")).isEqualTo(Exit.USAGE);
  }

  @Test
  void putWithTtlStaleGetAndScanWork() {
    assertThat(run("put", "of a kind 1", "one", "--ttl", "2h")).isEqualTo(Exit.DONE);
    assertThat(run("put", "of a kind 2", "two")).isEqualTo(Exit.DONE);
    assertThat(run("get", "of a kind 1", "--stale-ok")).isEqualTo(Exit.DONE);
    assertThat(run("scan", "--prefix", "of a kind", "--values")).isEqualTo(Exit.DONE);
    assertThat(run("put", "of a kind 3", "three", "--ttl", "a while")).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).contains("'a while' is not a duration");
  }

  @Test
  void keysAreListedInOrderCountedAndDeletedByPrefix() {
    List.of("dir/c", "dir/a", "dir/b", "dirt").forEach(key -> output("put", key, "v"));
    assertThat(output("scan", "--prefix", "dir/", "--from", "dir/b").lines())
        .containsExactly("dir/b", "dir/c");
    assertThat(output("scan", "--prefix", "dir/", "--limit", "1", "--keys-only", "--json"))
        .isEqualToIgnoringNewLines("{\"key\":\"dir/a\"}");
    assertThat(output("count", "--prefix", "dir/")).isEqualToIgnoringNewLines("3");
    assertThat(run("scan", "--keys-only", "--values")).isEqualTo(Exit.USAGE);
    assertThat(run("delete")).isEqualTo(Exit.USAGE);
    assertThat(run("delete", "--prefix", "")).isEqualTo(Exit.USAGE);
    assertThat(run("delete", "dirt", "--prefix", "dir/")).isEqualTo(Exit.USAGE);
    assertThat(run("delete", "--prefix", "dir/", "--if-version", "1")).isEqualTo(Exit.USAGE);
    assertThat(output("delete", "--prefix", "dir/a")).isEqualToIgnoringNewLines("deleted 1 key");
    assertThat(output("delete", "--prefix", "dir/", "--json"))
        .isEqualToIgnoringNewLines("{\"deleted\":2}");
    assertThat(output("count", "--prefix", "dir", "--json"))
        .isEqualToIgnoringNewLines("{\"count\":1}");
  }

  @Test
  void anEmptyPrefixCreatesNoToken() {
    for (String prefixes : List.of(",", "", "shop/,")) {
      assertThat(run("token", "create", "t", "--role", "write", "--keys", prefixes))
          .isEqualTo(Exit.USAGE);
      assertThat(run("token", "create", "t", "--role", "read", "--topics", prefixes))
          .isEqualTo(Exit.USAGE);
    }
    assertThat(run("token", "create", "t", "--role", "write", "--keys", "a,b"))
        .isEqualTo(Exit.DONE);
  }
}
