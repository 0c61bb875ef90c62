package io.kringle.cli.demo;

import io.kringle.cli.client.BoundedOperations;
import io.kringle.cli.client.EventStreamReader;
import io.kringle.cli.client.NodeClient;
import io.kringle.pubsub.http.TopicPaths;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Demonstrates topics: publishes to all subscribers, then sends anycasts, each of which reaches one
 * subscriber.
 */
final class DemoTopics {
  static final int ANYCASTS = 100;

  private static final String TOPIC = "news";
  private static final String MESSAGE = "fresh kringles";

  private final DemoRing ring;
  private final PrintStream out;
  private final List<String> names;
  private final Queue<Received> received = new ConcurrentLinkedQueue<>();

  private record Received(String node, String type, String data) {}

  DemoTopics(DemoRing ring, PrintStream out) {
    this.ring = ring;
    this.out = out;
    this.names = ring.live();
  }

  void run() throws InterruptedException, IOException {
    List<EventStreamReader> streams = names.stream().map(this::subscribe).toList();
    ring.client(names.get(0)).post(TopicPaths.TOPIC, TOPIC).body(MESSAGE).send();
    DemoFailure.await(
        () -> names.stream().noneMatch(name -> messages(name).isEmpty()),
        () -> "a subscriber did not receive the message");
    anycast();
    // Checked last, so that a duplicate would have had time to arrive.
    for (String name : names) {
      List<String> got = messages(name);
      out.println("  " + name + " got " + got);
      DemoFailure.unless(got.equals(List.of(MESSAGE)), name + " got " + got);
    }
    for (EventStreamReader stream : streams) {
      stream.close();
    }
  }

  private EventStreamReader subscribe(String name) {
    EventStreamReader stream =
        ring.client(name).get(TopicPaths.TOPIC, TOPIC).param("accept", "anycast").stream();
    Runnable read =
        () -> stream.forEach(event -> received.add(new Received(name, event.type(), event.data())));
    Thread reader = new Thread(read, "subscriber on " + name);
    reader.setDaemon(true);
    reader.start();
    return stream;
  }

  /** Returns the messages that a node received. A report of missed messages counts as one too. */
  private List<String> messages(String name) {
    return received.stream()
        .filter(event -> event.node().equals(name) && !event.type().matches("anycast|subscribed"))
        .map(Received::data)
        .toList();
  }

  private List<Received> anycasts() {
    return received.stream().filter(event -> event.type().equals("anycast")).toList();
  }

  private void anycast() throws InterruptedException {
    BoundedOperations offers = new BoundedOperations(10);
    for (int i = 0; i < ANYCASTS; i++) {
      NodeClient node = ring.client(names.get(i % names.size()));
      offers.submit(node.post(TopicPaths.ANYCAST, TOPIC).body("job " + i), reply -> {});
    }
    offers.await();
    DemoFailure.await(
        () -> anycasts().size() >= ANYCASTS,
        () ->
            "the sender of an anycast got a reply, but the subscriber named in the reply never"
                + " recorded the message");
    List<Received> jobs = anycasts();
    Map<String, Integer> acceptors = new TreeMap<>();
    jobs.forEach(job -> acceptors.merge(job.node(), 1, Integer::sum));
    out.println("  anycasts accepted: " + acceptors);
    long distinct = jobs.stream().map(Received::data).distinct().count();
    DemoFailure.unless(
        jobs.size() == ANYCASTS && distinct == ANYCASTS,
        "an anycast message was handled twice, but must reach only one subscriber");
    DemoFailure.unless(
        acceptors.size() == names.size(),
        "one subscriber received none of the anycast messages, although they should be spread over"
            + " all subscribers");
  }
}
