import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.KringleException;
import io.kringle.PeerChannel;
import io.kringle.PeerInfo;
import io.kringle.auth.Tokens;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.ring.Id;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.SigningKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Runs the nodes of one host of the NAT laboratory, and calls their API on behalf of a script.
 *
 * <p>Each input line is a JSON array {@code [number, node, operation, arguments...]}. Operations
 * start in the order of their lines, and run concurrently. Each output line is {@code ["result",
 * number, value]}, {@code ["error", number, text]} or {@code ["received", stream, text]}.
 */
public final class LabHost {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final RingKey ringKey = RingKey.create("lab", Instant.now());
  private final Map<String, Kringle> nodes = new ConcurrentHashMap<>();
  private final Map<String, PeerChannel> channels = new ConcurrentHashMap<>();

  private LabHost() {}

  public static void main(String[] arguments) throws IOException {
    LabHost host = new LabHost();
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      JsonNode request = JSON.readTree(line);
      CompletableFuture.completedFuture(request)
          .thenCompose(host::execute)
          .whenComplete(
              (value, failure) -> {
                if (failure == null) {
                  print("result", request.get(0), value);
                } else {
                  if (!(failure.getCause() instanceof KringleException)) {
                    failure.printStackTrace();
                  }
                  print("error", request.get(0), String.valueOf(failure.getCause()));
                }
              });
    }
    // The script has ended, perhaps by SIGKILL.
    Runtime.getRuntime().halt(0);
  }

  private CompletionStage<?> execute(JsonNode request) {
    String name = request.get(1).asString();
    String operation = request.get(2).asString();
    String first = request.path(3).asString();
    String second = request.path(4).asString();
    Kringle node = nodes.get(name);
    return switch (operation) {
      case "admit" -> CompletableFuture.completedFuture(admit(name, request.get(3)));
      case "token" -> token(node);
      case "start" -> start(name, request.get(3));
      case "stop" -> node.stop();
      case "leave" -> node.leave();
      case "metrics" -> node.metrics();
      case "health" -> node.health().thenApply(Object::toString);
      case "members" -> node.members().list().thenApply(list -> list.members());
      case "arcs" ->
          node.members()
              .list()
              .thenApply(
                  list ->
                      list.arcs().stream()
                          .map(arc -> arc.members().stream().map(member -> member.id()).toList())
                          .toList());
      case "put" -> node.store().put(first, second).thenApply(result -> true);
      case "get" -> node.store().get(first).thenApply(entry -> entry.text().orElse(null));
      case "publish" ->
          node.topics()
              .publishOnce(first, second, second.getBytes(StandardCharsets.UTF_8))
              .thenApply(result -> true);
      case "subscribe" ->
          node.topics()
              .subscribe(first, message -> print("received", first, message.text()))
              .thenApply(subscription -> true);
      case "connect" ->
          node.peers().connect(first).thenAccept(channel -> channels.put(name + first, channel));
      case "send" -> channels.get(name + first).send(second);
      case "request" ->
          channels
              .get(name + first)
              .request(new byte[request.get(4).asInt()], Duration.ofMinutes(1))
              .thenApply(response -> true);
      case "remember" -> node.peers().remember(first);
      case "paths" ->
          node.peers()
              .list()
              .thenApply(
                  peers -> peers.stream().collect(Collectors.toMap(PeerInfo::id, PeerInfo::path)));
      default -> throw new IllegalArgumentException("unknown operation " + operation);
    };
  }

  /** Does the work of {@code kringle ring-key admit}, and returns the id of the node. */
  private String admit(String name, JsonNode options) {
    Path data = Path.of(options.get("data").asString());
    if (options.get("client").asBoolean()) {
      return prepareClient(data, ringKey, options.get("id").asString().substring(0, 1));
    }
    RingKey.Admission admission =
        RingKey.Admission.of(
            SigningKey.publicKey(NodeKeyFile.readOrCreate(data).publicText()),
            Optional.of(Id.ofHex(options.get("id").asString())),
            name,
            Duration.ofDays(90));
    RingKey.Admitted admitted = ringKey.admit(admission, Instant.now());
    NodeKeyFile.admit(data, admitted.pem());
    return admitted.id().toString();
  }

  /** Tries keys until the client's id has the prefix, and stores the ring's certificate. */
  private static String prepareClient(Path data, RingKey ringKey, String prefix) {
    try {
      while (true) {
        SigningKey key = NodeKeyFile.readOrCreate(data);
        String id = Credentials.ofClient(key, ringKey.certificatePem()).id().toString();
        if (id.startsWith(prefix)) {
          Files.writeString(data.resolve("ring.crt"), ringKey.certificatePem());
          return id;
        }
        Files.delete(data.resolve("node.key"));
      }
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  private static CompletionStage<String> token(Kringle member) {
    Grant grant = new Grant("", "lab", Set.of(Role.ADMIN), Grant.ALL, Grant.ALL, Optional.empty());
    return new Tokens(member.store()).issue(grant, Instant.now()).thenApply(Tokens.Created::text);
  }

  private CompletionStage<String> start(String name, JsonNode settings) {
    KringleBuilder builder = Kringle.builder();
    settings
        .properties()
        .forEach(
            setting ->
                builder.set(setting.getKey(), JSON.convertValue(setting.getValue(), Object.class)));
    return builder
        .beforeJoin(
            node -> {
              node.peers()
                  .onMessage(
                      message ->
                          print("received", message.sender() + ">" + node.id(), message.text()));
              node.peers().onRequest(request -> new byte[0]);
            })
        .start()
        .thenApply(
            node -> {
              nodes.put(name, node);
              return node.endpoint();
            });
  }

  private static void print(Object... fields) {
    try {
      System.out.println(JSON.writeValueAsString(Arrays.asList(fields)));
    } catch (JacksonException e) {
      throw new UncheckedIOException(e);
    }
  }
}
