package io.kringle.cli.security;

import io.kringle.KringleException;
import io.kringle.cli.support.CommandFailure;
import io.kringle.node.files.NodeKeyFile;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the public key of a node. */
@Command(
    name = "node-key",
    description = {
      "Print the public key of a node, for 'ring-key admit'.",
      "Creates a key pair if the data directory has none. The private key stays in node.key."
    })
public final class NodeKeyCommand implements Runnable {
  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The data directory of the node.")
  private Path data = Path.of("");

  @Override
  public void run() {
    try {
      System.out.println(NodeKeyFile.readOrCreate(data).publicText());
    } catch (KringleException unusable) {
      throw CommandFailure.failed(String.valueOf(unusable.getMessage()));
    }
  }
}
