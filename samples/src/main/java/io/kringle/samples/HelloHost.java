package io.kringle.samples;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;

/** Hosts a service and an entity as a client of servers that know nothing of them. */
public final class HelloHost {
  private HelloHost() {}

  /** Takes the path of a client's settings, such as {@code ring/client/kringle.conf}. */
  public static void main(String... arguments) {
    Path credential = Path.of(arguments[0]);
    try (Kringle app = Kringle.builder().config(credential).startAndWait()) {
      KringleService<String, String> shout =
          app.services().service("shout", String.class, String.class);
      shout.handle(text -> text.toUpperCase(Locale.ROOT) + "!");
      app.entities().register(ShoppingCart.ENTITY);

      System.out.println(
          shout.call("any key", "hey", CallOptions.timeout(Duration.ofSeconds(5))).await());
      System.out.println(
          app.entities()
              .of(ShoppingCart.TYPE)
              .ref("ann")
              .ask(new ShoppingCart.Add("kringle"))
              .await());
    }
  }
}
