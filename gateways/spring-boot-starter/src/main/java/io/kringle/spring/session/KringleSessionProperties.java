package io.kringle.spring.session;

import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The {@code kringle.session.*} properties.
 *
 * @param namespace applications share their sessions if it is equal; empty for the application's
 *     name
 * @param allowedPackages further packages, with their subpackages, whose classes may be in a
 *     session
 */
@ConfigurationProperties(prefix = "kringle.session", ignoreUnknownFields = false)
public record KringleSessionProperties(
    @DefaultValue("") String namespace, @DefaultValue List<String> allowedPackages) {

  /** Copies the list. */
  public KringleSessionProperties {
    allowedPackages = List.copyOf(allowedPackages);
  }
}
