package io.kringle.cli.security;

import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admitted;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Manages the ring key, the certificate authority that signs the certificates of nodes. */
@Command(
    name = "ring-key",
    description = {
      "Manage the ring key, and admit nodes with it.",
      "The ring key is the private key that signs the certificates with which nodes join a ring.",
      "An operator keeps the ring key; no node needs it. See docs/guides/security.md."
    },
    subcommands = {
      RingKeyCommand.Create.class,
      RingKeyCommand.Admit.class,
      RingKeyRenewCommand.class,
      RingKeyRotateCommand.class,
      RingKeyInviteCommand.class,
      RingKeyAcceptCommand.class
    })
public final class RingKeyCommand {
  private static final String GROUP_HOLDS_DATA =
      "nothing was revoked: all members that use this credential of the group '%1$s' would end"
          + " within seconds, without handing over their data. Keys with most of their replicas on"
          + " these members become unavailable, and are lost unless the members have data"
          + " directories. First remove the members one at a time, or give them a new credential"
          + " ('ring-key admit --group %1$s') and revoke only the old one, by its serial number."
          + " Then repeat the command with --accept-data-loss";

  @Command(
      name = "create",
      description = "Create the key that signs a ring's node certificates, or replace it.")
  static final class Create implements Runnable {
    @Mixin private final RingKeyFile file = new RingKeyFile();

    @Option(
        names = "--name",
        paramLabel = "NAME",
        description = "Name of the ring in certificates. Default: kringle.")
    private String name = "kringle";

    @Option(
        names = "--replaces",
        paramLabel = "FILE",
        description =
            "The file of the ring key to replace. Its lists of admitted and revoked nodes are"
                + " copied, so that nodes keep their ids and names and revoked nodes stay revoked."
                + " Only those lists are needed, not the old key itself.")
    private Optional<Path> replaces = Optional.empty();

    @Override
    public void run() {
      RingKey key = ArgumentChecks.parsed(() -> RingKey.create(name, Instant.now()));
      Optional<RingKeyFile> previous = replaces.map(RingKeyFile::new);
      List<RingKeyFile.Issued> known = previous.map(RingKeyFile::allIssued).orElse(List.of());
      if (replaces.isPresent() && known.isEmpty()) {
        throw CommandFailure.usage(
            "%s.admitted lists no nodes: omit --replaces, and admit each node with --keep-id"
                .formatted(replaces.get()));
      }
      file.create(key);
      known.forEach(file::record);
      previous.ifPresent(old -> file.revoke(key, known.stream().filter(old::isRevoked)));
      System.out.println(
          "the key of '" + key.name() + "' is in " + file.path() + ": keep it secret");
    }
  }

  @Command(
      description = {
        "Print the public certificate of the ring key (the key that signs node certificates).",
        "Browsers let it vouch only for the hosts of the nodes that are admitted so far. A node"
            + " trusts the ring key that signed its own certificate, and every ring key listed in"
            + " trusted.crt in its data directory."
      })
  void certificate(@Mixin RingKeyFile file) {
    System.out.print(file.authority(file.read()));
  }

  @Command(
      description = {
        "Print a statement that revokes a node's key and all its certificates, or the credentials"
            + " of a group.",
        "Append the revocation to revoked.txt in the data directory of any node. From "
            + "there it reaches all nodes within seconds, and the revoked nodes end."
      })
  void revoke(
      @Mixin RingKeyFile file,
      @Parameters(
              paramLabel = "NODE",
              description =
                  "The name, id, public key or certificate serial number. The name of a group"
                      + " stands for all its credentials.")
          String node,
      @Option(
              names = "--accept-data-loss",
              description =
                  "Revoke a group, although its members end without handing over their data.")
          boolean acceptsLoss) {
    RingKey key = file.read();
    List<RingKeyFile.Issued> matching =
        file.allIssued().stream().filter(issued -> issued.matches(node)).toList();
    if (matching.isEmpty()) {
      throw new CommandFailure(
          Exit.NOT_FOUND,
          "this ring key has issued no certificate to a node '" + node + "': see 'ring-key list'");
    }
    if (!acceptsLoss && matching.stream().anyMatch(RingKeyFile.Issued::isGroup)) {
      throw CommandFailure.usage(GROUP_HOLDS_DATA.formatted(matching.get(0).name()));
    }
    file.revoke(key, matching.stream()).forEach(System.out::println);
  }

  @Command(
      description =
          "List the issued certificates: serial number, id or 'group', key, name and expiry.")
  void list(@Mixin RingKeyFile file) {
    for (RingKeyFile.Issued issued : file.allIssued()) {
      System.out.println(issued + (file.isRevoked(issued) ? "\trevoked" : ""));
    }
  }

  @Command(
      name = "admit",
      description = {
        "Issue and print a node certificate, or a secret credential for a group of members.",
        "Save the certificate as node.crt in the node's data directory. A running node "
            + "reloads a renewed certificate automatically."
      })
  static final class Admit implements Runnable {
    @Mixin private final RingKeyFile file = new RingKeyFile();
    @Mixin private final AdmissionOptions options = new AdmissionOptions();

    @Option(
        names = "--node",
        paramLabel = "KEY",
        description = "The public key of the node, from 'node-key'.")
    private Optional<String> node = Optional.empty();

    @Option(
        names = "--group",
        paramLabel = "NAME",
        description =
            "Instead of --node: admit any number of members, which name the printed file in"
                + " kringle.security.credential. Keep it secret. Repeat the command to renew it.")
    private Optional<String> group = Optional.empty();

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
      if (node.isPresent() == group.isPresent()) {
        throw CommandFailure.usage("pass either --node KEY or --group NAME");
      } else if (group.isPresent() && (name.isPresent() || keepId.isPresent())) {
        throw CommandFailure.usage("--name and --keep-id do not apply to a group");
      }
      RingKey key = file.read();
      Admitted admitted =
          group.isPresent()
              ? ArgumentChecks.parsed(() -> options.admitGroup(file, key, group.get()))
              : options.admit(file, key, node.orElseThrow(), name, keepId);
      System.out.print(admitted.pem());
    }
  }
}
