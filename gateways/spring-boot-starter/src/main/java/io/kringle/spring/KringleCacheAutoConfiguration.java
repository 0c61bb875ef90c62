package io.kringle.spring;

import io.kringle.Kringle;
import io.kringle.node.spi.json.DefaultMapper;
import io.kringle.spring.cache.CacheInterceptorReplacer;
import io.kringle.spring.cache.CachedMethods;
import io.kringle.spring.cache.KringleCacheManager;
import io.kringle.spring.cache.KringleCacheProperties;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * Provides a {@link CacheManager} on the ring's caches, if the application enables caching and has
 * neither its own cache manager nor a {@code spring.cache.type}.
 */
@AutoConfiguration(
    after = KringleAutoConfiguration.class,
    beforeName = "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration")
@ConditionalOnBean({Kringle.class, CacheAspectSupport.class})
@ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
@ConditionalOnProperty(name = "spring.cache.type", havingValue = "kringle", matchIfMissing = true)
@EnableConfigurationProperties(KringleCacheProperties.class)
public final class KringleCacheAutoConfiguration {

  @Bean
  static CachedMethods kringleCachedMethods() {
    return new CachedMethods();
  }

  @Bean
  static CacheInterceptorReplacer kringleCacheInterceptorReplacer(BeanFactory beans) {
    return new CacheInterceptorReplacer(beans);
  }

  @Bean
  KringleCacheManager cacheManager(
      Kringle node,
      KringleCacheProperties properties,
      CachedMethods methods,
      ObjectProvider<MeterRegistry> meters,
      ApplicationContext context,
      BeanFactory beans) {
    return new KringleCacheManager(
        node.caches(),
        node.clock(),
        MapperChoice.applicationsMapper(context)
            .map(DefaultMapper::withKringlesTypes)
            .orElse(DefaultMapper.INSTANCE),
        properties.forApplication(
            () -> ApplicationName.of(context),
            AutoConfigurationPackages.has(beans)
                ? AutoConfigurationPackages.get(beans)
                : List.of()),
        methods,
        Optional.ofNullable(meters.getIfUnique()));
  }
}
