package io.kringle.samples;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import io.kringle.Update;
import java.time.Duration;
import java.util.Locale;

/** A sample that shows the store, a topic and a service on a ring of one node. */
public final class HelloRing {
  private HelloRing() {}

  /** Runs the example. */
  public static void main(String[] arguments) {
    try (Kringle node = Kringle.builder().startAndWait()) {
      node.store().put("greeting", "hello").await();
      node.store().updateText("greeting", old -> Update.set(old.orElse("") + ", ring")).await();

      node.topics().subscribe("news", message -> System.out.println(message.text())).await();
      node.topics().publish("news", "fresh kringles").await();

      KringleService<String, String> shout =
          node.services().service("shout", String.class, String.class);
      shout.handle(text -> text.toUpperCase(Locale.ROOT) + "!");
      System.out.println(
          shout.call("any key", "hey", CallOptions.timeout(Duration.ofSeconds(5))).await());
    }
  }
}
