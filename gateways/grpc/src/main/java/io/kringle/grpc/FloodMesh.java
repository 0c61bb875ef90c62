package io.kringle.grpc;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleTopics;
import io.kringle.PublishResult;
import io.kringle.TopicMessage;
import io.kringle.TopicSubscription;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends and receives the messages of the flooding mesh to which a ring is connected over gRPC.
 *
 * <pre>{@code
 * FloodMesh mesh = FloodMesh.of(node);
 * mesh.subscribe(flood -> System.out.println(flood.message())).await();
 * mesh.flood(Flood.of("hello", Duration.ofSeconds(30))).await();
 * }</pre>
 *
 * <p>Floods pass through the topic {@value #TOPIC} in both directions, so this class works on any
 * node of the ring, including one that does not serve gRPC. Thread-safe.
 */
public final class FloodMesh {
  /** The topic that holds each flood once. */
  public static final String TOPIC = "flood";

  private static final ObjectMapper JSON = new ObjectMapper();

  private final KringleTopics topics;

  private FloodMesh(KringleTopics topics) {
    this.topics = topics;
  }

  /** Returns the mesh of a node's ring. */
  public static FloodMesh of(Kringle node) {
    return new FloodMesh(node.topics());
  }

  /**
   * Publishes a flood to the topic, from which each node that serves gRPC forwards it to its
   * neighbours. A call whose outcome is unknown is safe to repeat with the same flood.
   *
   * @return completes when the ring has stored the flood, which says nothing about the peers; fails
   *     like {@link KringleTopics#publishOnce}
   */
  public KringleFuture<PublishResult> flood(Flood flood) {
    ObjectNode json = JSON.createObjectNode();
    json.put("source", flood.source()).put("uid", flood.uid()).put("message", flood.message());
    flood.ttl().ifPresent(deadline -> json.put("ttl", deadline));
    return topics.publishOnce(TOPIC, flood.key(), json.toString().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Subscribes to new floods, both from the mesh and from this ring. The handler may block, and is
   * called sequentially. Use {@link KringleTopics#subscribe} and {@link #parse} for more options.
   *
   * @return completes and fails like {@link KringleTopics#subscribe}
   */
  public KringleFuture<TopicSubscription> subscribe(Consumer<Flood> handler) {
    return topics.subscribe(TOPIC, message -> parse(message).ifPresent(handler));
  }

  /** Returns the flood in a message of the topic; empty if the message is not a valid flood. */
  public static Optional<Flood> parse(TopicMessage message) {
    try {
      JsonNode json = JSON.readTree(message.payload());
      if (!json.path("message").isString()) {
        return Optional.empty();
      }
      return Optional.of(
          new Flood(
              json.path("source").asString(""),
              json.path("uid").asString(""),
              json.path("message").asString(),
              Optional.of(json.path("ttl")).filter(JsonNode::isNumber).map(JsonNode::asLong)));
    } catch (JacksonException | IllegalArgumentException notAFlood) {
      return Optional.empty();
    }
  }
}
