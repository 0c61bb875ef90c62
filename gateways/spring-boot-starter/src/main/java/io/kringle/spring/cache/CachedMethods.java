package io.kringle.spring.cache;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Collects the result types of the cached methods of each bean, by cache, because Spring does not
 * tell a cache which method calls it. Thread-safe.
 */
public final class CachedMethods implements BeanPostProcessor {
  /** Ends the walk through a recursive type, such as {@code T extends Comparable<T>}. */
  private static final int MAX_DEPTH = 8;

  /** Whether a bean has cache annotations, by its class and that of its target. */
  private final Map<List<Class<?>>, Boolean> scanned = new ConcurrentHashMap<>();

  private final Set<String> beans = ConcurrentHashMap.newKeySet();
  private final Map<String, Set<Class<?>>> byCache = new ConcurrentHashMap<>();

  /** The types of the methods whose caches a {@code CacheResolver} chooses. */
  private final Set<Class<?>> ofAnyCache = ConcurrentHashMap.newKeySet();

  /** The complete result types, by cache; those of any cache are under the empty name. */
  private final Map<String, Set<ResolvableType>> results = new ConcurrentHashMap<>();

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    Class<?> target = AopProxyUtils.ultimateTargetClass(bean);
    // Proxies of different targets may have the same class.
    List<Class<?>> classes = List.of(bean.getClass(), target);
    boolean isOfSpring =
        !AopUtils.isAopProxy(bean) && target.getName().startsWith("org.springframework.");
    if (!isOfSpring && scanned.computeIfAbsent(classes, absent -> scan(bean.getClass(), target))) {
      beans.add(name);
    }
    return bean;
  }

  /** Returns the names of the beans that have cache annotations. */
  public Set<String> beans() {
    return Set.copyOf(beans);
  }

  private boolean scan(Class<?> proxy, Class<?> target) {
    CacheOperationSource source = new AnnotationCacheOperationSource(false);
    // The methods of a JDK proxy have lost their type arguments.
    boolean hasCode = !Proxy.isProxyClass(target);
    List<Method> methods = new ArrayList<>();
    if (hasCode) {
      Collections.addAll(methods, ReflectionUtils.getAllDeclaredMethods(target));
    }
    // A repository or an HTTP client has its annotations on an interface that only its proxy has.
    for (Class<?> type : ClassUtils.getAllInterfacesForClassAsSet(proxy)) {
      Collections.addAll(methods, type.getMethods());
    }
    boolean usesCaches = false;
    for (Method method : methods) {
      Collection<CacheOperation> operations = source.getCacheOperations(method, target);
      if (operations != null) {
        ResolvableType result =
            hasCode && method.getDeclaringClass().isAssignableFrom(target)
                ? ResolvableType.forMethodReturnType(
                    AopUtils.getMostSpecificMethod(method, target), target)
                : ResolvableType.forMethodReturnType(method, proxy);
        operations.forEach(operation -> declare(operation, result));
        usesCaches = true;
      }
    }
    return usesCaches;
  }

  private void declare(CacheOperation operation, ResolvableType result) {
    if (operation instanceof CacheEvictOperation) {
      return;
    }
    if (operation.getCacheNames().isEmpty() || !operation.getCacheResolver().isEmpty()) {
      collect(result, ofAnyCache, 0);
      resultsOf("").add(result);
    }
    for (String cache : operation.getCacheNames()) {
      collect(result, byCache.computeIfAbsent(cache, absent -> ConcurrentHashMap.newKeySet()), 0);
      resultsOf(cache).add(result);
    }
  }

  /** Adds a type and its arguments, which covers collections, optionals and futures. */
  private static void collect(ResolvableType type, Set<Class<?>> classes, int depth) {
    if (type.isArray()) {
      collect(type.getComponentType(), classes, depth);
    } else if (depth < MAX_DEPTH) {
      classes.add(type.toClass());
      for (ResolvableType argument : type.getGenerics()) {
        collect(argument, classes, depth + 1);
      }
    }
  }

  private Set<ResolvableType> resultsOf(String cache) {
    return results.computeIfAbsent(cache, absent -> ConcurrentHashMap.newKeySet());
  }

  /** Returns whether a method of a cache can return a value, or no method names the cache. */
  boolean canReturn(String cache, @Nullable Object value) {
    return resultsOf(cache).isEmpty()
        || Stream.concat(resultsOf(cache).stream(), resultsOf("").stream())
            .anyMatch(result -> ResultTypes.canReturn(result, value));
  }

  Stream<Class<?>> typesOf(String cache) {
    return Stream.concat(byCache.getOrDefault(cache, Set.of()).stream(), ofAnyCache.stream());
  }
}
