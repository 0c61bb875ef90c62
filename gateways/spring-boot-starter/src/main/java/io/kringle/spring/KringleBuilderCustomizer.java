package io.kringle.spring;

import io.kringle.KringleBuilder;

/**
 * A bean that configures the node in ways that properties cannot. It must not depend on the node.
 *
 * <pre>{@code
 * KringleBuilderCustomizer threads = builder -> builder.callbackExecutor(ForkJoinPool.commonPool());
 * }</pre>
 */
@FunctionalInterface
public interface KringleBuilderCustomizer {

  /** Changes the builder, after the {@code kringle.*} properties have been applied to it. */
  void customize(KringleBuilder builder);
}
