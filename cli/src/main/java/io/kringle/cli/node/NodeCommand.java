package io.kringle.cli.node;

import io.kringle.Durability;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import io.kringle.common.io.HomePaths;
import io.kringle.common.io.Logs;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.config.NodeSettings;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a node until the process is terminated. */
@Command(
    name = "node",
    description = {
      "Run a node.",
      "The node prints 'ready id=<40 hex> listen=<h:p> http=<h:p>' once it has joined or started a"
          + " ring. Without --seeds and without existing data, it starts a new ring.",
      "Ctrl-C or SIGTERM shuts the node down gracefully."
    })
public final class NodeCommand implements Callable<Integer> {
  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description =
          "Address to listen on for other nodes; port 0 picks a free port. Default:"
              + " 127.0.0.1:7400.")
  private Optional<String> listen = Optional.empty();

  @Option(
      names = "--advertise",
      paramLabel = "HOST:PORT",
      description =
          "Address that other nodes use to connect to this node. Default: the --listen address.")
  private Optional<String> advertise = Optional.empty();

  @Option(
      names = "--seeds",
      paramLabel = "HOST:PORT",
      split = ",",
      description = "Addresses of running nodes through which this node joins their ring.")
  private List<String> seeds = List.of();

  @Option(
      names = "--client",
      description =
          "Use the ring without storing any of its data. Needs --seeds, but no address that other"
              + " nodes can reach.")
  private boolean client;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "File with the access token of a client; reloaded when it changes. Default:"
              + " $KRINGLE_TOKEN.")
  private Optional<String> tokenFile = Optional.empty();

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description =
          "File with the ring's certificate, by which a client with a token verifies members.")
  private Optional<String> ca = Optional.empty();

  @Option(
      names = "--expect",
      paramLabel = "N",
      description =
          "Bootstrap a new ring once N of the nodes listed in --seeds are up. All seed"
              + " nodes need the same --seeds, including their own address or a name for them all.")
  private Optional<Integer> expect = Optional.empty();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory in which the node stores its identity, known peers and records."
              + " Default: ~/.local/state/kringle/PORT, after the port of --listen.")
  private Optional<Path> data = Optional.empty();

  @Option(
      names = "--memory",
      description = "Keep records only in memory, and lose them at the end.")
  private boolean isInMemory;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      description = "Address of the HTTP API; port 0 picks a free port. Default: 127.0.0.1:7070.")
  private Optional<String> http = Optional.empty();

  @Option(
      names = "--grpc",
      paramLabel = "HOST:PORT",
      description = "Address on which the node is a peer of a flooding mesh. Default: none.")
  private Optional<String> grpc = Optional.empty();

  @Option(
      names = "--flood-seeds",
      paramLabel = "HOST:PORT",
      split = ",",
      description = "Addresses of peers of the mesh. Needs --grpc.")
  private List<String> floodSeeds = List.of();

  @Option(
      names = "--flood-scan",
      paramLabel = "CIDR:PORT",
      description =
          "Search a loopback or private range of at most 1024 addresses for peers of the mesh."
              + " Needs --grpc.")
  private Optional<String> floodScan = Optional.empty();

  @Option(
      names = "--id",
      paramLabel = "HEX",
      description =
          "Node id, as 40 hexadecimal digits. Default: from its certificate, or assigned by the"
              + " ring.")
  private Optional<String> id = Optional.empty();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Name under which the node is listed. Default: the first 8 digits of its id.")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--tag",
      paramLabel = "TAG",
      split = ",",
      description = "Tag that describes the node, such as gpu or team=a. May be repeated.")
  private List<String> tags = List.of();

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "Zone or rack of the node. Replicas go to different zones. Default: the host.")
  private Optional<String> zone = Optional.empty();

  @Option(
      names = "--insecure",
      description =
          "Let any node join, and any peer use --grpc, without encryption, even on a"
              + " non-loopback address.")
  private boolean insecure;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Number of replicas of each record. Default: 3.")
  private Optional<Integer> replicas = Optional.empty();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Configuration file in HOCON; reference.conf lists all settings.")
  private Optional<Path> config = Optional.empty();

  @Option(
      names = "--print-config",
      description = "Print all settings with their sources, and exit.")
  private boolean printConfig;

  @Override
  public Integer call() {
    NodeSettings settings = settings();
    if (printConfig) {
      settings.lines().forEach(System.out::println);
      return Exit.DONE;
    }
    NodeLogging.apply(settings.config().log());
    settings
        .config()
        .data()
        .ifPresent(path -> Logs.get(NodeCommand.class).info("using the data directory {}", path));
    return NodeProcess.run(settings.config());
  }

  NodeSettings settings() {
    var sources =
        new NodeSettings.Sources("the command line", options(), System.getenv(), config, Map.of());
    return ArgumentChecks.parsed(() -> onDisk(NodeSettings.read(sources)));
  }

  /** The port tells the nodes of a machine apart, wherever they are started from. */
  private static NodeSettings onDisk(NodeSettings settings) {
    NodeConfig config = settings.config();
    if (config.client()
        || config.data().isPresent()
        || config.durability() == Durability.MEMORY
        || config.storage().engine().isPresent()) {
      return settings;
    }
    Path state =
        Optional.ofNullable(System.getenv("XDG_STATE_HOME"))
            .map(Path::of)
            .filter(Path::isAbsolute)
            .orElseGet(() -> HomePaths.home().resolve(".local/state"));
    return settings.withData(
        state.resolve("kringle/" + config.listen().port()), "the default of kringle node");
  }

  /** Returns the options as settings, named as in {@code reference.conf}. */
  private Map<String, Object> options() {
    Map<String, Object> settings = new LinkedHashMap<>();
    listen.ifPresent(text -> settings.put("listen", text));
    advertise.ifPresent(text -> settings.put("advertise", text));
    if (!seeds.isEmpty()) {
      settings.put("seeds", seeds);
    }
    if (client) {
      settings.put("client", true);
    }
    tokenFile.ifPresent(file -> settings.put("token-file", file));
    ca.ifPresent(file -> settings.put("security.issuers", file));
    expect.ifPresent(nodes -> settings.put("expect", nodes));
    data.ifPresent(path -> settings.put("data", path.toString()));
    if (isInMemory) {
      settings.put("durability", "memory");
    }
    http.ifPresent(text -> settings.put("http", text));
    grpc.ifPresent(text -> settings.put("grpc.listen", text));
    if (!floodSeeds.isEmpty()) {
      settings.put("grpc.seeds", floodSeeds);
    }
    floodScan.ifPresent(text -> settings.put("grpc.scan", text));
    id.ifPresent(text -> settings.put("id", text));
    name.ifPresent(text -> settings.put("name", text));
    zone.ifPresent(text -> settings.put("zone", text));
    if (!tags.isEmpty()) {
      settings.put("tags", tags);
    }
    if (insecure) {
      settings.put("security.mode", "open");
      settings.put("grpc.insecure", true);
    }
    replicas.ifPresent(count -> settings.put("replicas", count));
    return settings;
  }
}
