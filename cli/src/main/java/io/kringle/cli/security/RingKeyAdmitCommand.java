package io.kringle.cli.security;

import io.kringle.cli.support.Exit;
import io.kringle.ring.Id;
import io.kringle.ring.identity.RingKey;
import io.kringle.ring.identity.RingKey.Admitted;
import io.kringle.ring.identity.SigningKey;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ring-key admit}. */
@Command(
    name = "admit",
    description = {
      "Print the certificate of a node, which it needs as the file node.crt in its data directory.",
      "A node that runs reads a renewed certificate by itself."
    },
    mixinStandardHelpOptions = true)
final class RingKeyAdmitCommand implements Callable<Integer> {
  @Mixin private final RingKeyFile file = new RingKeyFile();
  @Mixin private final AdmissionOptions terms = new AdmissionOptions();

  @Option(
      names = "--node",
      required = true,
      paramLabel = "KEY",
      description = "The public key of the node, as 'node-key' prints it.")
  private String node = "";

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "What the node is called in certificates and logs (default: as before, or how its key"
              + " begins).")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--keep-id",
      paramLabel = "HEX",
      description = {
        "The id of a node that has its place in the ring already; others get a random one.",
        "A node that chooses its id chooses which keys it keeps."
      })
  private Optional<String> keepId = Optional.empty();

  @Override
  public Integer call() {
    RingKey key = file.read();
    Admitted admitted =
        RingKeyCommand.checked(
            () -> terms.admit(file, key, SigningKey.publicKey(node), name, keepId.map(Id::ofHex)));
    System.out.print(admitted.pem());
    return Exit.DONE;
  }
}
