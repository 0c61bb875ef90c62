package io.kringle.cli.security;

import io.kringle.KringleException;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.SecretFileReader;
import io.kringle.common.io.ConnectionFailures;
import io.kringle.common.io.TextInput;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.Invitation;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Exchanges an invitation code for the TLS certificate with which a new node joins the ring. */
@Command(
    name = "accept",
    description = "Get a node certificate with an invitation from 'ring-key invite'.")
final class RingKeyAcceptCommand implements Runnable {
  private static final int MAX_INVITATION_BYTES = 1_024;

  @Parameters(
      paramLabel = "INVITATION",
      arity = "0..1",
      description =
          "The invitation printed by 'ring-key invite'. Other users can see it in the"
              + " process list. Default or '-': standard input.")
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
          "Name of the node in certificates and logs. Default: its previous name, or a"
              + " prefix of its public key.")
  private Optional<String> name = Optional.empty();

  @Override
  public void run() {
    Invitation invitation = ArgumentChecks.parsed(() -> Invitation.parse(invitationText()));
    try {
      SigningKey key = NodeKeyFile.readOrCreate(data);
      String certificate = InvitationClient.fetch(invitation, Credentials.of(key), name);
      Path file = NodeKeyFile.admit(data, certificate);
      System.out.println("the certificate is in " + file);
    } catch (ConnectException gone) {
      throw CommandFailure.failed(
          "cannot connect to %s: the invitation is used up or has expired"
              .formatted(invitation.at()));
    } catch (SocketException
        | SocketTimeoutException
        | UnknownHostException
        | SSLException broken) {
      throw CommandFailure.failed(
          "no certificate from " + invitation.at() + ": " + ConnectionFailures.explain(broken));
    } catch (KringleException | IOException failed) {
      throw CommandFailure.failed(
          "no certificate from " + invitation.at() + ": " + failed.getMessage());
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
      return EnrollmentServer.readLine(TextInput.of(System.in), MAX_INVITATION_BYTES);
    } catch (IOException unreadable) {
      throw CommandFailure.usage("no invitation on standard input: " + unreadable.getMessage());
    }
  }
}
