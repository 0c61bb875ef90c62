package io.kringle.cli.security;

import io.kringle.KringleException;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.node.files.NodeKeyFile;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code node-key}: the public key of a node. */
@Command(
    name = "node-key",
    description = {
      "Print the public key of the node of a data directory, for 'ring-key admit'.",
      "A directory without a key gets one. The private key stays there, in node.key."
    },
    mixinStandardHelpOptions = true)
final class NodeKeyCommand implements Callable<Integer> {
  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The data directory of the node.")
  private Path data = Path.of("");

  @Override
  public Integer call() {
    try {
      System.out.println(NodeKeyFile.readOrCreate(data).publicText());
      return Exit.DONE;
    } catch (KringleException unusable) {
      throw new CommandFailure(Exit.FAILED, String.valueOf(unusable.getMessage()));
    }
  }
}
