package io.kringle.samples;

import io.kringle.Kringle;

/** A sample that connects to a ring as a client, and counts its own runs in the store. */
public final class HelloClient {
  private HelloClient() {}

  /** Runs the example; the arguments are the addresses of some members. */
  public static void main(String[] seeds) {
    try (Kringle client = Kringle.builder().client().seeds(seeds).startAndWait()) {
      long runs = client.store().increment("runs", 1).await();
      client.topics().publish("news", "run number " + runs).await();
    }
  }
}
