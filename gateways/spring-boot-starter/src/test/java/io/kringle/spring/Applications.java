package io.kringle.spring;

import java.util.stream.Stream;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** Builds applications that have the starter's auto-configurations and no others. */
final class Applications {
  private Applications() {}

  @ImportAutoConfiguration({
    KringleAutoConfiguration.class,
    KringleHealthAutoConfiguration.class,
    KringleCacheAutoConfiguration.class
  })
  static class Starter {}

  static SpringApplicationBuilder of(Class<?>... beans) {
    return new SpringApplicationBuilder(
            Stream.concat(Stream.of(beans), Stream.of(Starter.class)).toArray(Class<?>[]::new))
        .web(WebApplicationType.NONE)
        .bannerMode(Banner.Mode.OFF)
        .registerShutdownHook(false)
        .properties(
            "logging.level.root=off", "spring.application.name=test", "kringle.store.timeout=1m");
  }
}
