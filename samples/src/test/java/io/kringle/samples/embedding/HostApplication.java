package io.kringle.samples.embedding;

import io.kringle.Kringle;
import io.kringle.KringleException;
import org.slf4j.LoggerFactory;

/** An application that embeds a node and then causes an error that Akka logs. */
public final class HostApplication {
  private HostApplication() {}

  /** Prints the logging backend, the value read, and why a second node fails to start. */
  public static void main(String[] arguments) {
    System.out.println("logs with " + LoggerFactory.getILoggerFactory().getClass().getName());
    try (Kringle node =
        Kringle.builder().listen("127.0.0.1:0").http("127.0.0.1:0").startAndWait()) {
      node.store().put("greeting", "hello").await();
      System.out.println("read " + node.store().get("greeting").await().text().orElse(""));
      String taken = node.httpEndpoint().orElseThrow();
      Kringle.builder().listen("127.0.0.1:0").http(taken).start().await();
    } catch (KringleException refused) {
      System.out.println("refused " + refused.getMessage());
    }
  }
}
