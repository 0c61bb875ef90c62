package io.kringle.beside.compare;

import io.kringle.Durability;
import io.kringle.bench.measure.Machine;
import io.kringle.bench.report.Contender;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The addresses, files and processes of one benchmarked cluster on the loopback interface. */
record Deployment(Contender system, Path directory, List<String> addresses) {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  /** Returns the address at which a member serves clients. */
  String address(int member) {
    return addresses.get(member);
  }

  String port(int member) {
    return address(member).split(":")[1];
  }

  /** Returns a member's second address, for systems whose members use one among themselves. */
  String peerAddress(int member) {
    return addresses.get(Cluster.MEMBERS + member);
  }

  static String forAllMembers(IntFunction<String> item) {
    return String.join(",", IntStream.range(0, Cluster.MEMBERS).mapToObj(item).toList());
  }

  Path data(int member) throws IOException {
    return Files.createDirectories(directory.resolve("member-" + member));
  }

  /** Opens the record of a member's subscriber. */
  SubscriberLog deliveries(int member) throws IOException {
    return new SubscriberLog(directory.resolve("deliveries-" + member));
  }

  /** Returns the name of the program that a system needs, unless it is a Java library. */
  static Optional<String> program(Contender system) {
    return switch (system) {
      case REDIS_ALWAYS, REDIS_EVERYSEC -> Optional.of("redis-server");
      case NATS -> Optional.of("nats-server");
      case ETCD -> Optional.of("etcd");
      default -> Optional.empty();
    };
  }

  /** Returns the environment variable that may give a program's location. */
  static String variable(String program) {
    return program.replace("-server", "").toUpperCase(Locale.ROOT) + "_SERVER";
  }

  static Optional<Path> find(String program) {
    String given = System.getenv(variable(program));
    Stream<Path> candidates =
        given != null
            ? Stream.of(Path.of(given))
            : Stream.of(System.getenv("PATH").split(":")).map(entry -> Path.of(entry, program));
    return candidates.filter(Files::isExecutable).map(Path::toAbsolutePath).findFirst();
  }

  /** Starts a server in its data directory, with options that are separated by spaces. */
  void startServer(int member, String options) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(program(system).flatMap(Deployment::find).orElseThrow().toString());
    command.addAll(List.of(options.split(" ")));
    start(member, new ProcessBuilder(command).directory(data(member).toFile()));
  }

  /** Starts the members other than 0 of a system that is embedded in the application. */
  void startOtherJvms() throws IOException {
    for (int member = 1; member < Cluster.MEMBERS; member++) {
      String all = String.join(",", addresses);
      start(
          member,
          Machine.jvm(
              Deployment.class.getName(), system.name(), directory.toString(), all, "" + member));
    }
  }

  /** Runs a member that {@link #startOtherJvms} started, until the parent process ends. */
  public static void main(String[] arguments) throws Exception {
    List<String> addresses = List.of(arguments[2].split(","));
    new Deployment(Contender.valueOf(arguments[0]), Path.of(arguments[1]), addresses)
        .join(Integer.parseInt(arguments[3]));
    System.in.read();
    Runtime.getRuntime().halt(0);
  }

  /** Does what precedes the first start, and is not part of its time. */
  void prepare() throws IOException, InterruptedException {
    if (system == Contender.KRINGLE_OS || system == Contender.KRINGLE_FSYNC) {
      KringleServers.initialize(this);
    }
  }

  /** Starts the cluster if the member is 0, and otherwise only that embedded member. */
  Cluster join(int member) throws Exception {
    return switch (system) {
      case KRINGLE_OS -> KringleServers.start(this, Durability.OS);
      case KRINGLE_FSYNC -> KringleServers.start(this, Durability.FSYNC);
      case KRINGLE_EMBEDDED -> KringleCluster.embed(this, member);
      case HAZELCAST -> new HazelcastCluster(this, member);
      case REDIS_ALWAYS -> new RedisCluster(this, "always");
      case REDIS_EVERYSEC -> new RedisCluster(this, "everysec");
      case NATS -> new NatsCluster(this);
      case ETCD -> new EtcdCluster(this, Optional.of(ServerCertificate.create(directory)));
    };
  }

  /** Runs a command to its end, and throws with its output if it fails. */
  static void run(ProcessBuilder command) throws IOException, InterruptedException {
    Process process = command.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", command.command()) + " failed: " + output);
    }
  }

  void start(int member, ProcessBuilder process) throws IOException {
    process.redirectErrorStream(true).redirectOutput(log(member).toFile()).start();
  }

  private Path log(int member) {
    return directory.resolve("member-" + member + ".log");
  }

  /** Prints the end of each member's output. */
  void printLogs() throws IOException {
    for (int member = 0; member < Cluster.MEMBERS; member++) {
      List<String> lines = Files.exists(log(member)) ? Files.readAllLines(log(member)) : List.of();
      for (String line : lines.subList(Math.max(0, lines.size() - 10), lines.size())) {
        System.err.println("member " + member + ": " + line);
      }
    }
  }

  /** Retries a step of the start until it returns something other than null or false. */
  static <T> T await(String what, Callable<T> step) throws InterruptedException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    Exception last = null;
    while (System.nanoTime() < deadline) {
      try {
        T result = step.call();
        if (result != null && !result.equals(false)) {
          return result;
        }
      } catch (Exception notYet) {
        last = notYet;
      }
      Pause.of(Duration.ofMillis(50));
    }
    throw new IllegalStateException("timed out waiting for " + what, last);
  }
}
