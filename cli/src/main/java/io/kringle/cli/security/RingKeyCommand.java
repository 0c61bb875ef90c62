package io.kringle.cli.security;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.ring.identity.RingKey;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ring-key}: which nodes belong to a ring. */
@Command(
    name = "ring-key",
    description = {
      "Admit nodes to a ring, with the key of the ring.",
      "A person keeps that key, and no node needs it. docs/security.md shows how it is used."
    },
    mixinStandardHelpOptions = true,
    subcommands = {
      RingKeyCommand.Create.class,
      RingKeyCommand.PrintCertificate.class,
      RingKeyAdmitCommand.class,
      RingKeyInviteCommand.class,
      RingKeyAcceptCommand.class,
      RingKeyCommand.Revoke.class,
      RingKeyCommand.ListAdmitted.class
    })
final class RingKeyCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "say what to do: create, certificate, admit, invite, accept, revoke, or list");
  }

  /** {@code ring-key create}. */
  @Command(
      name = "create",
      description = "Make the key of a new ring, or a replacement for the key of a ring.",
      mixinStandardHelpOptions = true)
  static final class Create implements Callable<Integer> {
    @Mixin private final RingKeyFile file = new RingKeyFile();

    @Option(
        names = "--name",
        paramLabel = "NAME",
        description = "What the ring is called in certificates (default: kringle).")
    private String name = "kringle";

    @Option(
        names = "--replaces",
        paramLabel = "FILE",
        description =
            "The previous ring key. Its lists are copied, so that nodes keep their ids and names"
                + " and revoked nodes stay revoked. The key itself may be lost.")
    private Optional<Path> replaces = Optional.empty();

    @Override
    public Integer call() {
      RingKey key = checked(() -> RingKey.create(name, Instant.now()));
      Optional<RingKeyFile> previous = replaces.map(RingKeyFile::new);
      List<RingKeyFile.Issued> known = previous.map(RingKeyFile::allIssued).orElse(List.of());
      if (replaces.isPresent() && known.isEmpty()) {
        throw CommandFailure.usage(
            "%s.admitted lists no nodes: omit --replaces, and admit each node with --keep-id"
                .formatted(replaces.get()));
      }
      file.create(key);
      known.forEach(file::issued);
      previous.ifPresent(old -> file.revoke(key, known.stream().filter(old::isRevoked)));
      System.out.println(
          "the key of '" + key.name() + "' is in " + file.path() + ": keep it secret");
      return Exit.DONE;
    }
  }

  /** {@code ring-key certificate}. */
  @Command(
      name = "certificate",
      description = {
        "Print the certificate of the ring key, which is not secret.",
        "A node trusts the ring keys in trusted.crt of its data directory, besides its own issuer."
      },
      mixinStandardHelpOptions = true)
  static final class PrintCertificate implements Callable<Integer> {
    @Mixin private final RingKeyFile file = new RingKeyFile();

    @Override
    public Integer call() {
      System.out.print(file.read().certificatePem());
      return Exit.DONE;
    }
  }

  /** {@code ring-key revoke}. */
  @Command(
      name = "revoke",
      description = {
        "Print the statement that revokes a node's key, and with it all its certificates.",
        "Added to the file revoked.txt in the data directory of any one node, it reaches all nodes"
            + " within seconds."
      },
      mixinStandardHelpOptions = true)
  static final class Revoke implements Callable<Integer> {
    @Mixin private final RingKeyFile file = new RingKeyFile();

    @Parameters(
        paramLabel = "NODE",
        description =
            "The node's name, id or public key, or the number of any of its certificates.")
    private String node = "";

    @Override
    public Integer call() {
      RingKey key = file.read();
      List<RingKeyFile.Issued> meant =
          file.allIssued().stream().filter(issued -> issued.isMeantBy(node)).toList();
      if (meant.isEmpty()) {
        throw new CommandFailure(
            Exit.NOT_FOUND, "this key has admitted no node '" + node + "': see 'ring-key list'");
      }
      file.revoke(key, meant.stream()).forEach(System.out::println);
      return Exit.DONE;
    }
  }

  /** {@code ring-key list}. */
  @Command(
      name = "list",
      description = "Show the certificates that the key has issued: number, id, key, name, expiry.",
      mixinStandardHelpOptions = true)
  static final class ListAdmitted implements Callable<Integer> {
    @Mixin private final RingKeyFile file = new RingKeyFile();

    @Override
    public Integer call() {
      for (RingKeyFile.Issued issued : file.allIssued()) {
        System.out.println(issued + (file.isRevoked(issued) ? "\trevoked" : ""));
      }
      return Exit.DONE;
    }
  }

  /** What is wrong with an argument ends the command, in one line. */
  static <T> T checked(Supplier<T> step) {
    try {
      return step.get();
    } catch (IllegalArgumentException wrong) {
      throw CommandFailure.usage(String.valueOf(wrong.getMessage()));
    }
  }
}
