package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import io.kringle.testkit.FreeAddresses;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the guide that lead from the archive to a secured ring. */
@Tag("long")
class ThreeMachinesDocTest {
  /** A machine is a directory, and its name stands for loopback. */
  private static final String MACHINES =
      """
      here=$PWD
      trap 'kill -9 $(cat "$here/pids"); tail "$here"/machines/*/*.log' EXIT
      printf '127.0.0.1 %s\\n' localhost a b c > hosts
      export JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=$here/hosts
      tar() { install -D -m 0700 launcher "${2%.tar.gz}/bin/kringle"; }
      scp() { mkdir -p "machines/${4%:}" && cp "${@:1:3}" "machines/${4%:}"; }
      ssh() { (cd "machines/$1" && eval "$2" && echo $! >> "$here/pids"); }
      """;

  @TempDir Path directory;

  private static List<String> documentedCommands() throws IOException {
    return Files.readAllLines(Checkout.root().resolve("docs/guides/getting-started.md")).stream()
        .dropWhile(line -> !line.equals("## A ring on three machines"))
        .dropWhile(line -> !line.equals("```bash"))
        .skip(1)
        .takeWhile(line -> !line.equals("```"))
        .toList();
  }

  private static String freePorts() {
    return FreeAddresses.of(3).stream()
        .map(address -> address.substring(address.indexOf(':') + 1))
        .collect(Collectors.joining(","));
  }

  @Test
  void fiveCommandsStartARingWithTlsAndTokens() throws IOException, InterruptedException {
    List<String> commands = documentedCommands();
    assertThat(commands).hasSize(5);
    Files.writeString(directory.resolve("launcher"), JvmNode.script(Main.class.getName()));
    String ports = " init --port %s --http-port %s ".formatted(freePorts(), freePorts());
    String script = MACHINES + String.join("\n", commands).replace(" init ", ports);
    Path output = directory.resolve("output");

    Process shell =
        new ProcessBuilder("bash", "-e", "-c", script)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();

    int exit = shell.waitFor();
    assertThat(exit).as(Files.readString(output)).isZero();
    for (String node : List.of("a", "b", "c")) {
      assertThat(output).content().containsPattern("(?m)^" + node + " +" + node + ":\\d+ ");
      Path machine = directory.resolve("machines").resolve(node);
      assertThat(machine.resolve(node + ".log")).content().contains("security=require");
      assertThat(machine.resolve(node + "/admin-token")).as("the sign of tokens").exists();
    }
  }
}
