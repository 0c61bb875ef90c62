package io.kringle.cli.demo;

import io.kringle.cli.client.EventStreamReader;
import io.kringle.cli.client.NodeRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/** Subscribes to a topic on each node, accepts every anycast, and records all events. */
final class DemoSubscribers implements AutoCloseable {
  private final List<EventStreamReader> streams = new ArrayList<>();
  private final Queue<Received> received = new ConcurrentLinkedQueue<>();

  private record Received(String node, String type, String data) {}

  void subscribe(String name, NodeRequest request) {
    EventStreamReader stream = request.param("accept", "anycast").stream();
    streams.add(stream);
    Thread reader =
        new Thread(
            () ->
                stream.forEach(
                    event -> received.add(new Received(name, event.type(), event.data()))),
            "subscriber on " + name);
    reader.setDaemon(true);
    reader.start();
  }

  /** Returns the messages that a node received. A report of missed messages counts as one too. */
  List<String> messages(String name) {
    return events(name, type -> !type.equals("anycast") && !type.equals("subscribed"));
  }

  List<String> anycasts(String name) {
    return events(name, "anycast"::equals);
  }

  private List<String> events(String name, Predicate<String> type) {
    return received.stream()
        .filter(event -> event.node().equals(name) && type.test(event.type()))
        .map(Received::data)
        .toList();
  }

  @Override
  public void close() {
    for (EventStreamReader stream : streams) {
      try {
        stream.close();
      } catch (IOException ignored) {
        // The stream is unusable either way.
      }
    }
  }
}
