package io.kringle.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;

final class CachedMethodsTest {
  private final CachedMethods methods = new CachedMethods();

  interface Shape {}

  record Circle() implements Shape {}

  record Gadget() {}

  interface Finder<T> {
    @Cacheable("found")
    Optional<T> find(int id);
  }

  interface Circles extends Finder<Circle> {}

  static class Drawing implements Finder<Circle> {
    @Override
    public Optional<Circle> find(int id) {
      return Optional.empty();
    }

    @Cacheable("shapes")
    public CompletableFuture<Map<String, List<? extends Shape>>> shapes() {
      return new CompletableFuture<>();
    }

    @CachePut("files")
    public File[] files() {
      return new File[0];
    }

    @CacheEvict("shapes")
    public Gadget erase() {
      return new Gadget();
    }
  }

  private AllowedTypes typesOf(String cache) {
    return new AllowedTypes(List.of("io.kringle"), () -> methods.typesOf(cache), null);
  }

  private static void assertRefuses(AllowedTypes types, Class<?>... classes) {
    for (Class<?> type : classes) {
      assertThatIOException()
          .isThrownBy(() -> types.resolve(type.getTypeName()))
          .withMessageContaining("is not allowed");
    }
  }

  @Test
  void aCacheAllowsWhatItsMethodsDeclareAndSubtypesInAllowedPackages() throws IOException {
    methods.postProcessAfterInitialization(new Drawing(), "drawing");

    assertThat(typesOf("shapes").resolve(Circle.class.getName())).isEqualTo(Circle.class);
    assertThat(typesOf("files").resolve("java.io.File[]")).isEqualTo(File[].class);
    assertRefuses(
        typesOf("shapes"), Gadget.class, Gadget[].class, File.class, CompletableFuture.class);
    assertRefuses(typesOf("files"), Circle.class);
    assertRefuses(typesOf("found"), Gadget.class);
  }

  @Test
  void typeArgumentsAreResolvedThroughEveryKindOfProxy() {
    ProxyFactory subclass = new ProxyFactory(new Drawing());
    subclass.setProxyTargetClass(true);
    ProxyFactory repository = new ProxyFactory(new Gadget());
    repository.addInterface(Circles.class);
    Class<?>[] client = {Circles.class};
    for (Object bean :
        List.of(
            subclass.getProxy(),
            new ProxyFactory(new Drawing()).getProxy(),
            repository.getProxy(),
            Proxy.newProxyInstance(
                getClass().getClassLoader(), client, (self, method, all) -> 0))) {
      CachedMethods own = new CachedMethods();
      own.postProcessAfterInitialization(bean, "finder");

      assertThat(own.typesOf("found")).contains(Circle.class).doesNotContain(Object.class);
    }
  }

  @Test
  void withoutAMethodTheApplicationsCallsNameTheTypes() throws IOException {
    AllowedTypes types = typesOf("plain");
    assertRefuses(types, Circle.class);

    types.declare(Shape.class);
    types.learn(File.class);
    assertThat(types.resolve(Circle.class.getName())).isEqualTo(Circle.class);
    assertRefuses(types, Gadget.class, File.class);

    types.learn(Gadget.class);
    assertThat(types.resolve(Gadget.class.getName())).isEqualTo(Gadget.class);
  }
}
