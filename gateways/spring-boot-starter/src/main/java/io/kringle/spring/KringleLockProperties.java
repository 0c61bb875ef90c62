package io.kringle.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The {@code kringle.shedlock.*} properties.
 *
 * @param prefix the start of the name of each lock; null for the application's name and a slash
 */
@ConfigurationProperties(prefix = "kringle.shedlock", ignoreUnknownFields = false)
public record KringleLockProperties(@Nullable String prefix) {}
