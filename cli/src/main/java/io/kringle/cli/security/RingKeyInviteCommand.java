package io.kringle.cli.security;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.DurationConverter;
import io.kringle.cli.support.Exit;
import io.kringle.ring.Endpoint;
import io.kringle.ring.identity.Invitation;
import io.kringle.ring.identity.RingKey;
import io.kringle.ring.identity.RingKey.Admitted;
import java.io.IOException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ring-key invite}. */
@Command(
    name = "invite",
    description = {
      "Wait for new machines, and give each its certificate. Prints an invitation, with which they"
          + " run 'ring-key accept'.",
      "The ring's key stays here. Ends when all have come, or the time is over."
    },
    mixinStandardHelpOptions = true)
final class RingKeyInviteCommand implements Callable<Integer> {
  @Mixin private final RingKeyFile file = new RingKeyFile();
  @Mixin private final AdmissionOptions terms = new AdmissionOptions();

  @Option(
      names = "--at",
      required = true,
      paramLabel = "H:P",
      description = "Where the machines reach this one; port 0: any.")
  private String at = "";

  @Option(
      names = "--uses",
      paramLabel = "N",
      description = "How many machines may come (default: 1).")
  private int uses = 1;

  @Option(
      names = "--within",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "How long the invitation holds (default: 1h).")
  private Duration within = Duration.ofHours(1);

  @Override
  public Integer call() {
    RingKey key = file.read();
    Instant now = Instant.now();
    Endpoint wanted = RingKeyCommand.checked(() -> Endpoint.parse(at));
    if (wanted.isWildcard()) {
      throw CommandFailure.usage("--at " + at + " leads other machines nowhere: name an address");
    } else if (uses < 1 || within.isZero()) {
      throw CommandFailure.usage("--uses is at least 1, and --within more than nothing");
    }
    try (EnrollmentServer desk =
        new EnrollmentServer(wanted, key.credentials(), InstantSource.system())) {
      Invitation invitation = Invitation.to(key, new Endpoint(wanted.host(), desk.port()));
      System.out.println(invitation);
      System.err.println(
          "on each of the machines, until %s: kringle ring-key accept --data DIR, with the invitation on standard input"
              .formatted(now.plus(within).truncatedTo(ChronoUnit.SECONDS)));
      int came =
          desk.serve(invitation, uses, now.plus(within), (node, name) -> admit(key, node, name));
      if (came < uses) {
        throw new CommandFailure(
            Exit.FAILED, "the time is over, and %d of %d machines have come".formatted(came, uses));
      }
      return Exit.DONE;
    } catch (IOException unusable) {
      throw new CommandFailure(
          Exit.FAILED, "cannot listen on " + wanted + ": " + unusable.getMessage());
    }
  }

  private String admit(RingKey key, PublicKey node, Optional<String> name) {
    Admitted admitted = terms.admit(file, key, node, name, Optional.empty());
    System.err.println("admitted " + admitted.name() + " as node " + admitted.id());
    return admitted.pem();
  }
}
