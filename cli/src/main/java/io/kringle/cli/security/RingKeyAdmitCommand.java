package io.kringle.cli.security;

import io.kringle.cli.support.ArgumentChecks;
import io.kringle.ring.Id;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admitted;
import io.kringle.transport.identity.SigningKey;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Issues a certificate for the public key of a node. */
@Command(
    name = "admit",
    description = {
      "Issue and print a node certificate.",
      "Save the certificate as node.crt in the node's data directory. A running node "
          + "reloads a renewed certificate automatically."
    })
final class RingKeyAdmitCommand implements Runnable {
  @Mixin private final RingKeyFile file = new RingKeyFile();
  @Mixin private final AdmissionOptions options = new AdmissionOptions();

  @Option(
      names = "--node",
      required = true,
      paramLabel = "KEY",
      description = "The public key of the node, from 'node-key'.")
  private String node = "";

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "Name of the node in certificates and logs. Default: its previous name, or a"
              + " prefix of its public key.")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--keep-id",
      paramLabel = "HEX",
      description =
          "Node id to put in the certificate, so that an existing node keeps its id."
              + " Default: its previous id, or the middle of the largest gap between members.")
  private Optional<String> keepId = Optional.empty();

  @Override
  public void run() {
    options.check();
    RingKey key = file.read();
    Admitted admitted =
        ArgumentChecks.parsed(
            () ->
                options.admit(file, key, SigningKey.publicKey(node), name, keepId.map(Id::ofHex)));
    System.out.print(admitted.pem());
  }
}
