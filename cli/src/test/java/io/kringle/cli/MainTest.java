package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.cli.support.Exit;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("long")
class MainTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private CommandLine line() {
    return Main.line(new PrintWriter(out, true), new PrintWriter(err, true));
  }

  private int run(String... arguments) {
    return Main.execute(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
  }

  @Test
  void loadsOnlyTheNamedSubcommand() {
    line()
        .getSubcommands()
        .forEach((name, command) -> {
          boolean tellsOfOthers = List.of("help", "completion").contains(name);
          Object declaration = command.getCommandSpec().userObject();
          assertThat(Commands.neededBy(name, "ring"))
              .hasSize(tellsOfOthers ? Commands.ALL.size() : 1)
              .contains(declaration instanceof Method ? declaration : declaration.getClass());
        });
    assertThat(Commands.neededBy()).isEqualTo(Commands.ALL);
    assertThat(Commands.neededBy("--help")).isEqualTo(Commands.ALL);
  }

  @Test
  void everyCommandHasHelp() {
    List<String> commands = new ArrayList<>(line().getSubcommands().keySet());
    assertThat(commands)
        .containsExactlyInAnyOrder(
            "demo",
            "init",
            "node",
            "leave",
            "rebalance",
            "collection",
            "backup",
            "blob",
            "peers",
            "slow",
            "restore",
            "node-key",
            "ring-key",
            "get",
            "put",
            "delete",
            "increment",
            "expiry",
            "fence",
            "transact",
            "locate",
            "status",
            "clients",
            "ring",
            "arc",
            "scan",
            "count",
            "index",
            "load",
            "publish",
            "subscribe",
            "topic",
            "watch",
            "cache",
            "anycast",
            "call",
            "serve",
            "entity",
            "task",
            "queue",
            "schedule",
            "saga",
            "lease",
            "pool",
            "singleton",
            "broadcast",
            "flood",
            "token",
            "sim",
            "help",
            "completion");
    for (String command : commands) {
      assertThat(run(command, "--help")).as(command).isEqualTo(Exit.DONE);
    }
    assertThat(run("--help")).isEqualTo(Exit.DONE);
    assertThat(out.toString()).contains("Exit codes: 0 done, 1 failed, 2 bad usage");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--nonsense | --nonsense",
        "fly | fly",
        "get | K",
        "get a b | b",
        "put k v --if-version x | x",
        "put k v --if-version 1 --if-absent | --if-absent",
        "put k v --if-version -1 | -1",
        "get k --node ftp://x | ftp://x",
        "get k --node ::: | :::",
        "load nowhere.json --key id | nowhere.json",
        "topic retain t --age soon | soon",
        "topic retain t --items many | many",
        "node --listen nonsense | nonsense",
        "node --listen 127.0.0.1:99999 | 99999",
        "node --id xyz | hexadecimal",
        "node --replicas 0 | replicas",
        "node --config nowhere.conf | nowhere.conf",
        "node --seeds a | 'a'",
        "get k --node ftp://x:1 | ftp://x:1",
        "get k --node 127.0.0.1:99999 | 99999",
        "load / --key k | it is a directory",
        "scan --limit 1e9 | not an integer",
        "subscribe t --from banana | banana",
        "subscribe t --from -1 | -1",
        "subscribe t --from 1.5 | 1.5",
        "anycast t m --order banana | banana",
        "anycast t m --acceptors 0 | --acceptors",
        "broadcast m --flood -1 | --flood",
        "scan --limit 0 | --limit",
        "topic retain t --items 0 | --items",
        "topic retain t --bytes -5 | --bytes",
        "arc recover banana | banana",
        "arc recover | --all",
        "arc recover 1 --all | --all",
        "publish t m --idempotency-key ü | 'ü'",
        "help fly | fly",
        "completion fish | fish",
      })
  void badUsageExitsWithTwoAndNamesTheCulprit(String arguments, String culprit) {
    assertThat(run(arguments.split(" "))).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).startsWith("kringle: ").contains(culprit).doesNotContain("\tat ");
    assertThat(err.toString().lines().findFirst().orElseThrow()).contains(culprit);
  }

  @ParameterizedTest
  @CsvSource({
    "subscrib, subscribe",
    "gte k, get?",
    "laod f, load?",
    "sim stroe, store?",
    "arc recvoer 1, recover?",
    "publsh t m, publish",
    "get k --jsn, --json",
    "help brodcast, broadcast",
  })
  void misspeltNameSuggestsClosestMatch(String arguments, String meant) {
    assertThat(run(arguments.split(" "))).isEqualTo(Exit.USAGE);
    assertThat(err.toString().lines().skip(1).findFirst().orElseThrow()).contains(meant);
  }

  @ParameterizedTest
  @ValueSource(strings = {"get", "put", "delete", "locate", "publish", "subscribe", "anycast"})
  void anEmptyNameIsBadUsage(String command) {
    String[] words =
        command.equals("publish") || command.equals("anycast")
            ? new String[] {command, "", "m"}
            : new String[] {command, ""};
    assertThat(run(words)).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).contains("is empty");
  }

  @Test
  void helpCommandMatchesHelpOption() {
    for (String command : List.of("put", "arc recover", "sim store")) {
      out.getBuffer().setLength(0);
      assertThat(run((command + " --help").split(" "))).isEqualTo(Exit.DONE);
      String shown = out.toString();
      out.getBuffer().setLength(0);
      assertThat(run(("help " + command).split(" "))).isEqualTo(Exit.DONE);
      assertThat(out.toString()).isEqualTo(shown).contains("Usage: kringle " + command);
    }
  }

  /** A list of commands shows the first piece of a description alone. */
  @Test
  void descriptionsAreCompleteSentences() {
    List<String> cut = new ArrayList<>();
    forEach(
        line(),
        command -> {
          String[] description = command.getCommandSpec().usageMessage().description();
          if (!description[0].matches("[A-Z].*\\.")) {
            cut.add(command.getCommandSpec().qualifiedName() + ": " + description[0]);
          }
          for (var option : command.getCommandSpec().options()) {
            String text = String.join(" ", option.description());
            if (!text.endsWith(".")) {
              cut.add(command.getCommandSpec().qualifiedName() + " " + option.longestName());
            }
          }
        });
    assertThat(cut).isEmpty();
  }

  @Test
  void noLineOfHelpIsWiderThanATerminal() {
    forEach(line(), command -> command.usage(command.getOut()));
    assertThat(out.toString().lines()).allMatch(line -> line.length() <= 80);
  }

  private static void forEach(CommandLine command, Consumer<CommandLine> each) {
    each.accept(command);
    command.getSubcommands().values().forEach(below -> forEach(below, each));
  }

  @Test
  void argumentFilesAreNotExpanded(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("arguments"), "--help");

    assertThat(run("put", "k", "@" + file, "--node", "127.0.0.1:1")).isEqualTo(Exit.UNAVAILABLE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1:1", "http://127.0.0.1:1", "localhost:1", "[::1]:1"})
  void nodeOptionAcceptsAddressWithOrWithoutScheme(String address) {
    assertThat(run("get", "k", "--node", address)).isEqualTo(Exit.UNAVAILABLE);
    assertThat(err.toString())
        .contains((address.startsWith("http") ? "" : "http://") + address)
        .contains("cannot be reached");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get k",
        "put k v",
        "delete k",
        "locate k",
        "ring",
        "arc",
        "arc list",
        "arc recover 1",
        "arc recover --all",
        "arc dismiss-loss",
        "publish t m",
        "anycast t m",
        "broadcast m",
        "anycast t m --acceptors 3 --order random --timeout 2s --idempotent"
      })
  void unreachableNodeExitsWithFiveAndPrintsAddress(String arguments) {
    List<String> all = new ArrayList<>(List.of(arguments.split(" ")));
    all.addAll(List.of("--node", "http://127.0.0.1:1"));
    assertThat(run(all.toArray(String[]::new))).isEqualTo(Exit.UNAVAILABLE);
    assertThat(err.toString()).contains("http://127.0.0.1:1").contains("--node");
  }
}
