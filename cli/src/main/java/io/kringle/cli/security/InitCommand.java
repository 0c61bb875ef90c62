package io.kringle.cli.security;

import io.kringle.KringleException;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.common.io.FileFailures;
import io.kringle.ring.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes everything that a new ring with TLS and tokens needs, and prints how to start it. */
@Command(
    name = "init",
    description = {
      "Prepare a new ring with TLS and access tokens.",
      "Creates DIR with the ring key, a directory for each node, an admin token, a profile for"
          + " these commands and a credential for applications, and prints how to start the ring."
          + " It never overwrites anything."
    })
public final class InitCommand implements Runnable {
  /** The status of a smaller ring is never ok, so waiting for it would fail. */
  private static final int FAULT_TOLERANT_SIZE = 3;

  private static final String LABEL = "[a-z0-9]([a-z0-9-]*[a-z0-9])?";

  /** A host name, an IPv4 address, or an IPv6 address without brackets. */
  private static final String HOST =
      "(?=.{1,64}$)(" + LABEL + "(\\." + LABEL + ")*|[0-9a-f]*:[0-9a-f:]+)";

  @Option(
      names = "--nodes",
      required = true,
      split = ",",
      paramLabel = "HOST",
      description = "Host name or IP address of each machine. It also names the node.")
  private List<String> hosts = List.of();

  @Option(
      names = "--local",
      description =
          "Run all nodes on this machine, on 127.0.0.1 with consecutive ports. --nodes only names"
              + " them.")
  private boolean local;

  @Option(
      names = "--port",
      split = ",",
      paramLabel = "PORT",
      description = "Port for other nodes and Java clients, or one for each node. Default: 7400.")
  private List<Integer> ports = List.of(7400);

  @Option(
      names = "--http-port",
      split = ",",
      paramLabel = "PORT",
      description = "Port for HTTPS, or one for each node. Default: 7070.")
  private List<Integer> httpPorts = List.of(7070);

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      description = "Lifetime of the nodes' certificates. Default: 3650d.")
  private Duration expires = AdmissionOptions.DEFAULT_LIFETIME;

  @Parameters(paramLabel = "DIR", description = "The directory to create. It must not exist.")
  private Path directory = Path.of("");

  @Override
  public void run() {
    List<Founder> founders =
        ArgumentChecks.parsed(
            () -> IntStream.range(0, hosts.size()).mapToObj(this::founder).toList());
    requireDistinct(founders);
    requireReachable(founders);
    if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      throw CommandFailure.failed(
          directory + " exists, and a ring may depend on it: name a new directory");
    }
    try {
      new RingDirectory(founders, expires).create(directory);
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage(String.valueOf(invalid.getMessage()));
    } catch (IOException | KringleException failed) {
      throw CommandFailure.failed(
          "cannot create " + directory + ": " + FileFailures.explain(failed));
    }
    printFiles();
    printCommands(founders);
  }

  private Founder founder(int index) {
    String name = hosts.get(index).strip().toLowerCase(Locale.ROOT);
    ArgumentChecks.matches(
        HOST, "each of --nodes", "a host name or an IP address, without a port", name);
    String host = local ? Founder.LOOPBACK : name;
    return new Founder(
        name,
        address(host, "--port", ports, index),
        address(host, "--http-port", httpPorts, index));
  }

  private Endpoint address(String host, String option, List<Integer> given, int index) {
    if (given.size() != 1 && given.size() != hosts.size()) {
      throw CommandFailure.usage(option + " must be one port, or one for each node");
    }
    int port = given.size() > 1 ? given.get(index) : given.get(0) + (local ? index : 0);
    Endpoint address = new Endpoint(host, port);
    if (address.unreachableReason().isPresent()) {
      throw CommandFailure.usage(address.unreachableReason().orElseThrow());
    }
    return address;
  }

  private static void requireDistinct(List<Founder> founders) {
    if (founders.isEmpty()) {
      throw CommandFailure.usage("--nodes names no node");
    }
    Set<String> names = new HashSet<>();
    Set<Endpoint> addresses = new HashSet<>();
    for (Founder node : founders) {
      if (node.name().equals(RingDirectory.CLIENT)) {
        throw CommandFailure.usage(
            "'client' is the directory of the client credential: use another name of that machine");
      } else if (!names.add(node.name())) {
        throw CommandFailure.usage(
            "--nodes names '%s' twice: for several nodes on this machine, use --nodes a,b,c --local"
                .formatted(node.name()));
      } else if (!addresses.add(node.ring()) || !addresses.add(node.http())) {
        throw CommandFailure.usage("--port and --http-port use a port twice on one machine");
      }
    }
  }

  private static void requireReachable(List<Founder> founders) {
    List<Founder> onLoopback =
        founders.stream().filter(node -> Founder.isLoopback(node.ring())).toList();
    if (!onLoopback.isEmpty() && onLoopback.size() < founders.size()) {
      throw CommandFailure.usage(
          "the other machines cannot reach '%s': use that machine's host name or IP address"
              .formatted(onLoopback.get(0).name()));
    }
  }

  private void printFiles() {
    String text =
        """
        Created %s, which only you can read:
          %-14s signs certificates; back it up, and copy it to no node
          %-14s the authority that browsers and curl must trust
          %-14s permits everything; signs in to the console
          %-14s names the nodes, the authority and that token, for --profile
          %-14s the credential of applications
        The certificates of the nodes expire on %s. Renew them with 'kringle ring-key renew'.
        """;
    System.out.println(
        text.formatted(
            directory,
            RingDirectory.RING_KEY,
            RingDirectory.RING_CERTIFICATE,
            RingDirectory.ADMIN_TOKEN,
            RingDirectory.PROFILE,
            RingDirectory.CLIENT + "/",
            LocalDate.ofInstant(Instant.now().plus(expires), ZoneOffset.UTC)));
  }

  private void printCommands(List<Founder> founders) {
    String kringle = "  " + quoted(Path.of(System.getProperty("kringle.launcher", "kringle")));
    System.out.println(
        local
            ? "Start the nodes, which wait for each other:"
            : "Copy each node's directory to its machine, and start the nodes, which wait for each"
                + " other:");
    for (Founder node : founders) {
      Path own = directory.resolve(node.name());
      if (local) {
        String settings = quoted(own.resolve(RingDirectory.SETTINGS));
        String log = quoted(directory.resolve(node.name() + ".log"));
        System.out.println(kringle + " node --config " + settings + " >" + log + " 2>&1 &");
      } else {
        System.out.printf(
            "%s node --config %2$s/%3$s   # on %2$s, with a copy of %4$s%n",
            kringle, node.name(), RingDirectory.SETTINGS, own);
      }
    }
    System.out.println();
    System.out.println("Then use the ring, or open its console at " + founders.get(0).url() + ":");
    System.out.println(
        "  export KRINGLE_PROFILE="
            + quoted(directory.resolve(RingDirectory.PROFILE).toAbsolutePath().normalize()));
    if (founders.size() >= FAULT_TOLERANT_SIZE) {
      System.out.println(kringle + " status --wait 2m");
    } else {
      System.out.println(kringle + " status");
      System.out.println(
          "The status stays 'degraded': only three or more nodes survive a failure.");
    }
  }

  /** Returns a path as one word of a shell. */
  private static String quoted(Path path) {
    String text = path.toString();
    return text.matches("[\\w./:-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
