package io.kringle.spring;

import io.kringle.spring.session.KringleSessionFilter;
import io.kringle.spring.session.KringleSessionRepository;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.session.web.http.SessionRepositoryFilter;

/** Puts a {@link KringleSessionFilter} in the place of Spring Session's filter. Thread-safe. */
final class SessionFilterReplacer implements DestructionAwareBeanPostProcessor {
  private final Map<String, KringleSessionFilter> filters = new ConcurrentHashMap<>();

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean.getClass() == SessionRepositoryFilter.class) {
      // Spring Session's default resolver is no bean, and the filter has no getters.
      DirectFieldAccessor fields = new DirectFieldAccessor(bean);
      if (fields.getPropertyValue("sessionRepository") instanceof KringleSessionRepository sessions
          && fields.getPropertyValue("httpSessionIdResolver")
              instanceof HttpSessionIdResolver ids) {
        return filters.computeIfAbsent(name, absent -> new KringleSessionFilter(sessions, ids));
      }
    }
    return bean;
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return bean instanceof SessionRepositoryFilter;
  }

  /** Spring destroys the bean that it has created, and not its replacement. */
  @Override
  public void postProcessBeforeDestruction(Object bean, String name) {
    KringleSessionFilter filter = filters.remove(name);
    if (filter != null) {
      filter.destroy();
    }
  }
}
