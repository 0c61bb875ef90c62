package io.kringle.caches.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Schema;
import org.junit.jupiter.api.Test;

final class CacheWireNumbersTest {

  @Test
  void everyMessageAndItemHasWireNumberInCacheRange() {
    Schema schema = new Schema();
    CacheWireNumbers.register(schema);

    assertThat(schema.types().values())
        .<Class<?>>map(type -> type)
        .contains(CacheMessage.class.getPermittedSubclasses())
        .contains(CacheItem.class.getPermittedSubclasses());
    assertThat(schema.types().keySet()).allMatch(number -> number >= 650 && number < 700);
  }
}
