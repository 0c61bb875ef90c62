package io.kringle.cli.security;

import io.kringle.KringleException;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.SecretFileReader;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.ring.identity.Credentials;
import io.kringle.ring.identity.Invitation;
import io.kringle.ring.identity.SigningKey;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ring-key accept}. */
@Command(
    name = "accept",
    description = "Get the certificate of a node by an invitation, as 'ring-key invite' prints it.",
    mixinStandardHelpOptions = true)
final class RingKeyAcceptCommand implements Callable<Integer> {
  private static final int MAX_INVITATION_BYTES = 1_024;

  @Parameters(
      paramLabel = "INVITATION",
      arity = "0..1",
      description =
          "The invitation; other users can see it in the process list. Omitted or '-': it is read"
              + " from standard input.")
  private Optional<String> argument = Optional.empty();

  @Option(
      names = "--invitation-file",
      paramLabel = "FILE",
      description = "A file with the invitation, readable by its owner only.")
  private Optional<Path> invitationFile = Optional.empty();

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The data directory of the node.")
  private Path data = Path.of("");

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "What the node is called in certificates and logs (default: as before, or how its key"
              + " begins).")
  private Optional<String> name = Optional.empty();

  @Override
  public Integer call() {
    Invitation invitation = RingKeyCommand.checked(() -> Invitation.parse(invitationText()));
    try {
      SigningKey key = NodeKeyFile.readOrCreate(data);
      String certificate = InvitationClient.fetch(invitation, Credentials.of(key), name);
      Path file = NodeKeyFile.admit(data, certificate);
      System.out.println("the certificate is in " + file);
      return Exit.DONE;
    } catch (ConnectException gone) {
      throw new CommandFailure(
          Exit.FAILED,
          "%s does not wait for machines (any more): the invitation was used up, or its time is over"
              .formatted(invitation.at()));
    } catch (KringleException | IOException failed) {
      throw new CommandFailure(
          Exit.FAILED, "no certificate from " + invitation.at() + ": " + failed.getMessage());
    }
  }

  private String invitationText() {
    if (argument.isPresent() && invitationFile.isPresent()) {
      throw CommandFailure.usage("give either INVITATION or --invitation-file, not both");
    }
    return invitationFile
        .map(file -> SecretFileReader.read("the invitation", file))
        .or(() -> argument.filter(text -> !text.equals("-")))
        .orElseGet(RingKeyAcceptCommand::readStandardInput);
  }

  private static String readStandardInput() {
    try {
      return EnrollmentServer.readLine(System.in, MAX_INVITATION_BYTES);
    } catch (IOException unreadable) {
      throw CommandFailure.usage("no invitation on standard input: " + unreadable.getMessage());
    }
  }
}
