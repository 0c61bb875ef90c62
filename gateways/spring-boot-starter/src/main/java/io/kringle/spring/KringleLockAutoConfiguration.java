package io.kringle.spring;

import io.kringle.Kringle;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/** Provides ShedLock's {@link LockProvider}, if the application has ShedLock but no provider. */
@AutoConfiguration(after = KringleAutoConfiguration.class)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnBean(Kringle.class)
@ConditionalOnMissingBean(LockProvider.class)
@EnableConfigurationProperties(KringleLockProperties.class)
public final class KringleLockAutoConfiguration {

  @Bean
  KringleLockProvider kringleLockProvider(
      Kringle node, KringleLockProperties properties, ApplicationContext context) {
    String prefix = properties.prefix();
    return new KringleLockProvider(
        node, prefix == null ? ApplicationName.of(context) + "/" : prefix);
  }
}
