package io.kringle.cli.security;

import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Terminal;
import io.kringle.common.io.ListenFailures;
import io.kringle.ring.Endpoint;
import io.kringle.transport.identity.Invitation;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admitted;
import java.io.IOException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints an invitation and issues certificates to the machines that redeem it. */
@Command(
    name = "invite",
    description = {
      "Print an invitation, and issue a certificate to each machine that passes it to 'ring-key"
          + " accept'.",
      "The ring's signing key never leaves this machine. The command ends when the"
          + " invitation is used up or expires."
    })
final class RingKeyInviteCommand implements Runnable {
  @Mixin private final RingKeyFile file = new RingKeyFile();
  @Mixin private final AdmissionOptions options = new AdmissionOptions();

  @Option(
      names = "--at",
      required = true,
      paramLabel = "HOST:PORT",
      description = "Address that the invited machines connect to; port 0 picks a free port.")
  private String at = "";

  @Option(
      names = "--uses",
      paramLabel = "N",
      description = "Number of machines to admit. Default: 1.")
  private int uses = 1;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Time after which the invitation expires. Default: 1h.")
  private Duration timeout = Duration.ofHours(1);

  @Override
  public void run() {
    options.check();
    RingKey key = file.read();
    Instant now = Instant.now();
    Endpoint address = ArgumentChecks.parsed(() -> Endpoint.parse(at));
    if (address.isWildcard()) {
      throw CommandFailure.usage(
          "--at " + at + " is a wildcard address: give an address that other machines can reach");
    } else if (uses < 1 || timeout.isZero()) {
      throw CommandFailure.usage("--uses and --timeout must be positive");
    }
    try (EnrollmentServer server =
        new EnrollmentServer(address, key.credentials(), InstantSource.system())) {
      Invitation invitation = Invitation.to(key, new Endpoint(address.host(), server.port()));
      System.out.println(invitation);
      Terminal.note(
          "on each machine, pipe the invitation to 'kringle ring-key accept --data DIR' before %s"
              .formatted(now.plus(timeout).truncatedTo(ChronoUnit.SECONDS)));
      int issued =
          server.serve(invitation, uses, now.plus(timeout), (node, name) -> admit(key, node, name));
      if (issued < uses) {
        throw CommandFailure.failed(
            "the invitation expired after admitting %d of %d machines".formatted(issued, uses));
      }
    } catch (IOException unusable) {
      throw CommandFailure.failed(
          "cannot listen on " + address + ": " + ListenFailures.explain(unusable));
    }
  }

  private String admit(RingKey key, PublicKey node, Optional<String> name) {
    Admitted admitted = options.admit(file, key, node, name, Optional.empty());

    Terminal.note("admitted " + admitted.name() + " as node " + admitted.id());
    return admitted.pem();
  }
}
