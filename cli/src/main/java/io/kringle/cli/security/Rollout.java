package io.kringle.cli.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.NodeInfo;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Pager;
import io.kringle.cli.process.NanoDeadlines;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Terminal;
import io.kringle.common.io.AtomicFile;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson;
import io.kringle.node.files.SecretFile;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.RingKey.Admitted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Distributes new certificates to the nodes of a ring that {@code init} has set up, and waits until
 * they use them. The files travel outside the ring, so this also works after the certificates have
 * expired.
 */
final class Rollout {
  /** A whole second, so that the certificates of two rounds differ in their expiry. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  @Mixin final RingKeyFile file = new RingKeyFile();

  @Option(
      names = "--copy",
      paramLabel = "COMMAND",
      description =
          "Shell command that copies the files \"$$@\", in that order, into the data directory of"
              + " the node $$NODE. Not needed if the nodes run in the directories that init wrote.")
  private Optional<String> copy = Optional.empty();

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      description = "Lifetime of the certificates. Default: 3650d.")
  private Duration expires = AdmissionOptions.DEFAULT_LIFETIME;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "How long to wait until all nodes use their new files. Default: 2m.")
  private Duration timeout = Duration.ofMinutes(2);

  /** A file for a node's data directory. */
  record Content(String name, String text) {}

  /** Returns a file next to the ring key. */
  Path resolve(String name) {
    return file.path().resolveSibling(name);
  }

  /** Returns the file that holds the previous authority while a rotation is unfinished. */
  Path previousAuthority() {
    return resolve("previous.crt");
  }

  /** Reads the ring key, and fails unless it lies in a directory from {@code init}. */
  RingKey readKey() {
    RingKey key = file.read();
    if (!Files.exists(resolve(RingDirectory.PROFILE))) {
      throw CommandFailure.usage(
          "there is no %s: this command is for a ring from 'kringle init'; use 'ring-key admit'"
              .formatted(resolve(RingDirectory.PROFILE)));
    }
    // An invited machine chooses its own name, which becomes a path and an argument here.
    for (RingKeyFile.Issued member : file.members()) {
      ArgumentChecks.matches(
          "\\w.*", "the name of a node", "led by a letter or digit", member.name());
    }
    return key;
  }

  /** Issues a certificate to each member, delivers it after the other files, and waits. */
  void issue(RingKey key, List<Content> before) {
    List<Admitted> issued = new ArrayList<>();
    for (RingKeyFile.Issued member : file.members()) {
      AdmissionOptions options = new AdmissionOptions(expires, member.hosts(), 1);
      Admitted admitted =
          options.admit(file, key, member.node(), Optional.empty(), Optional.empty());
      issued.add(admitted);
      Content certificate = new Content("node.crt", admitted.pem());
      deliver(member.name(), Stream.concat(before.stream(), Stream.of(certificate)).toList());
    }
    await(issued);
  }

  /** A failed write or copy stops nothing: the other nodes still need their files. */
  void deliver(String node, List<Content> contents) {
    List<String> command = new ArrayList<>(List.of("sh", "-c", copy.orElse(""), "copy"));
    for (Content content : contents) {
      Path target = resolve(node).resolve(content.name());
      try {
        write(target, content.text());
      } catch (CommandFailure unwritable) {
        Terminal.note(node + " gets no new files: " + unwritable.getMessage());
        return;
      }
      command.add(target.toString());
    }
    if (copy.isEmpty()) {
      return;
    }
    ProcessBuilder shell = new ProcessBuilder(command).inheritIO();
    shell.environment().put("NODE", node);
    try {
      int exit = shell.start().waitFor();
      if (exit != 0) {
        Terminal.note("the command of --copy has failed for " + node + ": exit code " + exit);
      }
    } catch (IOException noShell) {
      throw CommandFailure.failed("cannot run the command of --copy: " + noShell.getMessage());
    } catch (InterruptedException interrupted) {
      throw CommandFailure.interrupted();
    }
  }

  static void write(Path target, String text) {
    try {
      SecretFile.createDirectory(target.toAbsolutePath().resolveSibling(""));
      AtomicFile.write(target, text.getBytes(US_ASCII));
    } catch (IOException unwritable) {
      throw RingKeyFile.failure("cannot write ", target, unwritable);
    }
  }

  private void await(List<Admitted> issued) {
    System.out.printf(
        "waiting until %s use the new files in %s%n",
        issued.stream().map(Admitted::name).toList(), resolve("NAME"));
    NodeClient client = ClientOptions.clientOf(resolve(RingDirectory.PROFILE));
    long since = System.nanoTime();
    Optional<String> obstacle;
    do {
      NanoDeadlines.sleep(POLL_INTERVAL);
      obstacle = obstacle(client, issued);
    } while (obstacle.isPresent() && System.nanoTime() - since < timeout.toNanos());
    if (obstacle.isPresent()) {
      throw new CommandFailure(
          Exit.UNAVAILABLE,
          obstacle.get()
              + ". Nodes on other machines need --copy. Start a node that is down, or revoke it if"
              + " it is gone. Then repeat this command");
    }
  }

  private static Optional<String> obstacle(NodeClient client, List<Admitted> issued) {
    List<NodeInfo> running = new ArrayList<>();
    try {
      new Pager<>(() -> client.get(AdminPaths.NODES), RingJson.Ring.class, RingJson.Ring::next)
          .forEach(page -> running.addAll(page.nodes()));
    } catch (CommandFailure unavailable) {
      client.advance();
      return Optional.of("the ring has not confirmed the new files: " + unavailable.getMessage());
    }
    List<String> late =
        Stream.concat(
                issued.stream()
                    .filter(each -> running.stream().noneMatch(node -> uses(node, each)))
                    .map(Admitted::name),
                running.stream()
                    .filter(node -> issued.stream().noneMatch(each -> isFor(node, each)))
                    .map(node -> node.member().name() + " (not in 'ring-key list')"))
            .toList();
    return Optional.of(late + " do not use a new certificate").filter(any -> !late.isEmpty());
  }

  private static boolean isFor(NodeInfo node, Admitted certificate) {
    return EvenIds.haveSameKey(Id.ofHex(node.id()), certificate.id());
  }

  private static boolean uses(NodeInfo node, Admitted certificate) {
    return isFor(node, certificate)
        && node.vitals()
            .certificateExpiry()
            .equals(Optional.of(certificate.until().truncatedTo(ChronoUnit.SECONDS)));
  }
}
