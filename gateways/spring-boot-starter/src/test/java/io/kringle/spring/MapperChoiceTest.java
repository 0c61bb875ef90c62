package io.kringle.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

@Tag("integration")
final class MapperChoiceTest {
  @EnableCaching
  @AutoConfigurationPackage
  static class SnakeCase {
    @Bean
    JsonMapper mapper() {
      return JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .build();
    }
  }

  record Meeting(ZonedDateTime startsAt) {}

  @Test
  void refusesToStartIfTheMappersNamePropertiesDifferently() {
    assertThatThrownBy(() -> Applications.of(SnakeCase.class).run().close())
        .hasMessageContainingAll(
            "SnakeCase", "kringle.mapper=application", "kringle.mapper=kringle");
  }

  @ParameterizedTest
  @CsvSource({"application, starts_at", "kringle, startsAt"})
  void usesTheChosenNamesAndKeepsTheZoneOfATime(String choice, String name) {
    Meeting meeting =
        new Meeting(ZonedDateTime.parse("2026-03-01T08:00:00.000000001+09:00[Asia/Tokyo]"));
    try (var context =
        Applications.of(SnakeCase.class)
            .run("--kringle.mapper=" + choice, "--kringle.cache.prefix=application:")) {
      Kringle node = context.getBean(Kringle.class);
      Cache cache = context.getBean(CacheManager.class).getCache("meetings");

      node.store().map("meetings", Meeting.class).put("first", meeting).await();
      cache.put("first", meeting);

      assertThat(node.store().map("meetings", Meeting.class).get("first").await())
          .contains(meeting);
      assertThat(
              node.caches()
                  .cache("application:meetings", byte[].class)
                  .get("\"first\"")
                  .await()
                  .orElseThrow())
          .asString()
          .contains(name);
      assertThat(cache.get("first", Meeting.class)).isEqualTo(meeting);
      assertThat(node.store().map("meetings", byte[].class).get("first").await().orElseThrow())
          .asString()
          .startsWith("{\"" + name + "\":");
    }
  }
}
