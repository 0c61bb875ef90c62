package io.kringle.cli.topics;

import io.kringle.MissedMessages;
import io.kringle.MissedMessagesException;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.EventStreamReader;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.ReconnectingStream;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Terminal;
import io.kringle.pubsub.http.TopicJson;
import io.kringle.pubsub.http.TopicPaths;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** Prints the messages of a topic, also across restarts of the node. */
@Command(
    name = "subscribe",
    description = {
      "Print the messages of a topic, one per line, until interrupted.",
      "If the connection is lost, the command reconnects and resumes after the last"
          + " printed message. If the topic has discarded messages in the meantime, the command"
          + " fails, unless it has --allow-gaps.",
      "With --durable or --group, a message is acknowledged after it has been printed. With --json,"
          + " it has its time and its headers."
    })
public final class SubscribeCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "TOPIC", description = "The topic.")
  private String topic = "";

  @Option(
      names = "--from",
      paramLabel = "START",
      description = "Start position: " + Positions.FORMS + ". Default: now.")
  private String from = "now";

  @Option(
      names = "--key-prefix",
      paramLabel = "TEXT",
      description = "Receive only the messages whose ordering key begins with this text.")
  private Optional<String> keyPrefix = Optional.empty();

  @Option(
      names = "--durable",
      paramLabel = "NAME",
      description =
          "Make the subscription durable: the ring stores its position under this name. A"
              + " later subscriber with the same name, on any node, resumes from that position and"
              + " disconnects this one. --from applies only to a new subscription.")
  private Optional<String> durable = Optional.empty();

  @Option(
      names = "--accept-anycast",
      description = "Also accept and print anycasts (messages that go to only one subscriber).")
  private boolean acceptAnycast;

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description =
          "Join a consumer group, in which each message goes to one member. --from applies only to"
              + " a new group.")
  private String group = "";

  @Option(
      names = "--max-attempts",
      paramLabel = "N",
      description =
          "With --group: failed deliveries after which a message becomes a dead letter (see 'topic"
              + " dead-letters'). Default: 16.")
  private Optional<Long> maxAttempts = Optional.empty();

  @Option(
      names = "--allow-gaps",
      description =
          "Go on after messages that the topic no longer retains, and print their count to standard"
              + " error.")
  private boolean allowsGaps;

  private Optional<String> lastId = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    Positions.check("--from", from);
    maxAttempts.ifPresent(number -> ArgumentChecks.atLeast(1, "--max-attempts", number));
    NodeClient client = node.client();
    StreamAcknowledger acknowledger = new StreamAcknowledger(client);
    return ReconnectingStream.read(
        () -> request(client), event -> handle(event, acknowledger), () -> true);
  }

  private NodeRequest request(NodeClient client) {
    return client
        .get(TopicPaths.TOPIC, topic)
        .param("from", from)
        .param("key-prefix", keyPrefix)
        .param("durable", durable)
        .param("group", Optional.of(group).filter(name -> !name.isEmpty()))
        .param("max-attempts", maxAttempts)
        .param("accept", acceptAnycast ? Optional.of("anycast") : Optional.empty())
        .flag("allow-gaps", allowsGaps)
        .header("Last-Event-ID", lastId);
  }

  private void handle(EventStreamReader.Event event, StreamAcknowledger acknowledger) {
    if (event.type().equals("missed") && !allowsGaps) {
      // A node of version 0.6 goes on unasked.
      TopicJson.Missed gap = event.as(TopicJson.Missed.class);
      var missed = new MissedMessagesException(new MissedMessages(topic, gap.from(), gap.missed()));
      throw CommandFailure.failed(String.valueOf(missed.getMessage()));
    }
    if (event.type().equals("subscribed")) {
      acknowledger.reset(event.as(TopicJson.Subscribed.class).answers().orElse(""));
      if (lastId.isPresent() && !event.id().isEmpty()) {
        Terminal.note("kringle: reconnected; resuming after message " + sequence(event));
      }
    } else if (node.json() && !event.type().equals("position")) {
      node.printValue(event.bytes(), json -> describe(event, json));
    } else {
      printText(event);
    }
    System.out.flush();
    lastId = event.id().isEmpty() ? lastId : Optional.of(event.id());
    if (Set.of("message", "binary", "missed").contains(event.type())) {
      acknowledger.printed(event.id());
    }
  }

  private void describe(EventStreamReader.Event event, ObjectNode json) {
    json.put("topic", topic).put("sequence", sequence(event)).put("event", event.type());
    event.field("delivery").ifPresent(number -> json.put("delivery", Long.parseLong(number)));
    event.field("time").ifPresent(time -> json.put("time", time));
    event.field("headers").ifPresent(headers -> json.putRawValue("headers", new RawValue(headers)));
  }

  /** After a recovery or a restore, an id also names the topic's epoch. */
  private static String sequence(EventStreamReader.Event event) {
    return event.id().split("@", -1)[0];
  }

  private static void printText(EventStreamReader.Event event) {
    switch (event.type()) {
      case "message", "binary", "anycast", "binary-anycast" -> Terminal.printLine(event.bytes());
      case "missed" -> {
        TopicJson.Missed gap = event.as(TopicJson.Missed.class);
        Terminal.note(
            "kringle: missed %d messages starting at number %d: they are no longer retained"
                .formatted(gap.missed(), gap.from()));
      }
      default -> {} // A position, or an event of a newer node.
    }
  }
}
