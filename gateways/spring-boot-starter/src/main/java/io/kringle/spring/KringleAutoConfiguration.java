package io.kringle.spring;

import io.kringle.EntityDefinition;
import io.kringle.JacksonCodec;
import io.kringle.Kringle;
import io.kringle.node.process.NodeBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.util.Properties;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Provides a {@link Kringle} bean that is configured by the {@code kringle.*} properties, unless
 * the application defines its own. Other integrations depend only on that bean, and each has its
 * own auto-configuration that runs after this one.
 */
@AutoConfiguration
@ConditionalOnMissingBean(Kringle.class)
@ConditionalOnProperty(name = "kringle.enabled", matchIfMissing = true)
public final class KringleAutoConfiguration {

  @Bean
  static ApplicationExecutors kringleApplicationExecutors(ConfigurableApplicationContext context) {
    return new ApplicationExecutors(context);
  }

  @Bean
  NodeLifecycle kringleLifecycle(
      ConfigurableApplicationContext context,
      ApplicationExecutors executors,
      ObjectProvider<MeterRegistry> meters,
      ObjectProvider<ObservationRegistry> observations,
      ObjectProvider<KringleBuilderCustomizer> customizers,
      ObjectProvider<EntityDefinition<?, ?>> entities,
      ObjectProvider<KringleHandlers> handlers) {
    Environment environment = context.getEnvironment();
    // System properties are one of Spring's sources, so the builder must not reject them.
    NodeBuilder builder = new NodeBuilder("the application's properties", new Properties());
    builder.setApplication(environment.getProperty("spring.application.name", ""));
    new SettingsBinder(environment).bind().forEach(builder::set);
    meters.ifUnique(builder::meterRegistry);
    observations.ifUnique(builder::observations);
    MapperChoice.applicationsMapper(context).map(JacksonCodec::of).ifPresent(builder::codec);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    if (!builder.hasCodec()) {
      MapperChoice.requireChoiceIfNamesDiffer(context);
    }
    return new NodeLifecycle(builder, entities, handlers, executors, context.getBeanFactory());
  }

  @Bean(destroyMethod = "")
  Kringle kringle(NodeLifecycle lifecycle) {
    return lifecycle.node();
  }
}
