package io.kringle.samples;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import java.time.Duration;
import java.util.Locale;

/**
 * A sample that runs a service on two nodes. Each request goes to the node that owns its key, so
 * the load is spread by key.
 */
public final class WordService {

  private WordService() {}

  /** Calls the service for each argument, or for three default words. */
  public static void main(String[] arguments) {
    String[] words = arguments.length > 0 ? arguments : new String[] {"bread", "flour", "salt"};
    try (Kringle first = Kringle.builder().startAndWait();
        Kringle second = Kringle.builder().seeds(first.endpoint()).startAndWait()) {
      KringleService<String, String> shout = register(first);
      register(second);
      for (String word : words) {
        System.out.println(
            shout.call(word, word, CallOptions.timeout(Duration.ofSeconds(5))).await());
      }
    }
  }

  private static KringleService<String, String> register(Kringle node) {
    KringleService<String, String> shout =
        node.services().service("shout", String.class, String.class);
    shout.handle(word -> word.toUpperCase(Locale.ROOT) + " from " + node.id().substring(0, 8));
    return shout;
  }
}
