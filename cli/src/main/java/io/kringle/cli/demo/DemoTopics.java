package io.kringle.cli.demo;

import io.kringle.cli.client.NodeClient;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs the demo's step for topics: a message to all subscribers, then anycasts to one each. */
final class DemoTopics {
  static final int ANYCASTS = 100;

  private static final String TOPIC = "/v1/topics/news";
  private static final String MESSAGE = "fresh kringles";

  private final DemoRing ring;
  private final PrintStream out;
  private final List<String> names;

  DemoTopics(DemoRing ring, PrintStream out) {
    this.ring = ring;
    this.out = out;
    this.names = ring.live();
  }

  void run() throws InterruptedException {
    try (DemoSubscribers subscribers = new DemoSubscribers()) {
      for (String name : names) {
        subscribers.subscribe(name, ring.client(name).get(TOPIC));
      }
      publish(subscribers);
      anycast(subscribers);
      // Checked last, so that a duplicate would have had time to arrive.
      for (String name : names) {
        List<String> got = subscribers.messages(name);
        out.println("  " + name + " got " + got);
        DemoFailure.unless(got.equals(List.of(MESSAGE)), name + " got " + got);
      }
    }
  }

  private void publish(DemoSubscribers subscribers) throws InterruptedException {
    ring.client(names.get(0)).post(TOPIC).body(MESSAGE).send();
    DemoFailure.await(
        () -> names.stream().noneMatch(name -> subscribers.messages(name).isEmpty()),
        () -> "a subscriber did not receive the message");
  }

  private void anycast(DemoSubscribers subscribers) throws InterruptedException {
    AtomicInteger replies = new AtomicInteger();
    BoundedOperations offers = new BoundedOperations(10);
    for (int i = 0; i < ANYCASTS; i++) {
      NodeClient node = ring.client(names.get(i % names.size()));
      offers.submit(
          node.post(TOPIC + "/anycast").body("job " + i), reply -> replies.incrementAndGet());
    }
    offers.await();
    DemoFailure.await(
        () -> names.stream().mapToInt(name -> subscribers.anycasts(name).size()).sum() >= ANYCASTS,
        () -> "an anycast got a reply, but its acceptor did not receive it");
    verifyAnycasts(subscribers, replies.get());
  }

  private void verifyAnycasts(DemoSubscribers subscribers, int replies) {
    Map<String, Integer> acceptors = new TreeMap<>();
    List<String> jobs = new ArrayList<>();
    for (String name : names) {
      acceptors.put(name, subscribers.anycasts(name).size());
      jobs.addAll(subscribers.anycasts(name));
    }
    out.println("  anycasts accepted: " + acceptors);
    DemoFailure.unless(replies == ANYCASTS, replies + " replies to " + ANYCASTS + " anycasts");
    DemoFailure.unless(
        jobs.size() == ANYCASTS && jobs.stream().distinct().count() == ANYCASTS,
        "an anycast was handled twice");
    DemoFailure.unless(
        acceptors.values().stream().allMatch(count -> count > 0),
        "a subscriber received no anycast");
  }
}
