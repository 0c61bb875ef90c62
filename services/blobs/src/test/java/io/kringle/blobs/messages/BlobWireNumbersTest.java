package io.kringle.blobs.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Schema;
import org.junit.jupiter.api.Test;

class BlobWireNumbersTest {

  @Test
  void everyMessageAndItemHasWireNumberInBlobRange() {
    Schema schema = new Schema();
    BlobWireNumbers.register(schema);

    assertThat(schema.types().values())
        .<Class<?>>map(type -> type)
        .contains(BlobMessage.class.getPermittedSubclasses())
        .contains(CatalogItem.class.getPermittedSubclasses());
    assertThat(schema.types().keySet()).allMatch(number -> number >= 800 && number < 860);
  }
}
