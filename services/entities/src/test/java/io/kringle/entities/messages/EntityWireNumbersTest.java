package io.kringle.entities.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Schema;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EntityWireNumbersTest {
  @Test
  void everyMessageHasAWireNumberInTheRangeOfEntities() {
    Schema schema = new Schema();
    EntityWireNumbers.register(schema);

    assertThat(schema.types().values())
        .<Class<?>>map(type -> type)
        .containsAll(
            Stream.of(EntityMessage.class, MaintenanceMessage.class, HostingMessage.class)
                .flatMap(type -> Stream.of(type.getDeclaredClasses()))
                .filter(Class::isRecord)
                .toList())
        .contains(EntityMetadata.class.getDeclaredClasses());
    assertThat(schema.types().keySet()).allMatch(number -> number >= 750 && number < 800);
  }
}
