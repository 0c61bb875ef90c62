package io.kringle.spring.cache;

import java.util.Collection;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.PriorityOrdered;

/**
 * Replaces Spring's cache interceptor with one that gives each call of a {@code @Cacheable} method
 * its own view of the ring's caches. A cache alone cannot tell the result of such a call, which an
 * eviction must discard, from an explicit put, which must be stored. Thread-safe.
 */
public final class CacheInterceptorReplacer implements BeanPostProcessor, PriorityOrdered {
  private final BeanFactory beans;

  /** Creates a post-processor for the interceptors of a bean factory. */
  public CacheInterceptorReplacer(BeanFactory beans) {
    this.beans = beans;
  }

  /** Spring creates its interceptor while it creates the post-processors of lower priority. */
  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean.getClass() != CacheInterceptor.class) {
      return bean;
    }
    CacheInterceptor original = (CacheInterceptor) bean;
    CacheInterceptor replacement = new Interceptor();
    replacement.configure(
        original::getErrorHandler, original::getKeyGenerator, original::getCacheResolver, null);
    replacement.setCacheOperationSource(original.getCacheOperationSource());
    replacement.setBeanFactory(beans);
    return replacement;
  }

  private static final class Interceptor extends CacheInterceptor {
    private static final long serialVersionUID = 1;

    /** Spring calls this once for each annotation in each call, whatever the resolver. */
    @Override
    protected Collection<? extends Cache> getCaches(
        CacheOperationInvocationContext<CacheOperation> context, CacheResolver resolver) {
      Collection<? extends Cache> caches = super.getCaches(context, resolver);
      return context.getOperation() instanceof CacheableOperation
          ? caches.stream().map(Interceptor::forOneCall).toList()
          : caches;
    }

    private static Cache forOneCall(Cache cache) {
      return cache instanceof FillableCache own ? new CacheableCall(own) : cache;
    }
  }
}
