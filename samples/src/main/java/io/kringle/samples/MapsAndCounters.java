package io.kringle.samples;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.MapEntry;
import io.kringle.Update;
import java.time.Duration;
import java.util.Map;

/** Keeps shopping carts in a typed map, lets them expire, and counts visits. */
public final class MapsAndCounters {
  private MapsAndCounters() {}

  record Cart(String item, int quantity) {}

  /** Carries the JSON fields that it does not declare. */
  record Profile(String name, @JsonAnySetter @JsonAnyGetter Map<String, Object> rest) {}

  /** Runs the example on a ring of one node. */
  public static void main(String[] arguments) {
    try (Kringle node = Kringle.builder().startAndWait()) {
      KringleMap<Cart> carts = node.store().map("carts", Cart.class);
      carts.put("ada", new Cart("kringle", 2)).await();
      MapEntry<Cart> entry = carts.getEntry("ada").await();
      carts.putIfVersion("ada", new Cart("kringle", 3), entry.version()).await();
      System.out.println(carts.get("ada").await().orElseThrow());

      carts.expire("ada", Duration.ofMinutes(30)).await();
      Duration left = carts.getEntry("ada").await().timeToLive().orElseThrow();
      carts.persist("ada").await();
      System.out.println(left.compareTo(Duration.ofMinutes(30)) <= 0);

      boolean wasThere = carts.update("ada", cart -> Update.delete()).await().written();
      System.out.println(wasThere);

      long visits = node.store().increment("visits", 1).await();
      System.out.println(visits);

      node.store().put("profiles/ada", "{\"name\":\"Ada\",\"age\":36}").await();
      KringleMap<Profile> profiles = node.store().map("profiles", Profile.class);
      profiles.put("copy", profiles.get("ada").await().orElseThrow()).await();
      System.out.println(profiles.get("copy").await().orElseThrow().rest());
    }
  }
}
