package io.kringle.ring;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a field of a message that was added in a later release than the message itself. Added
 * components come last. An older node skips them; a newer node reads a missing one as zero, false
 * or empty.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Added {
  /**
   * Whether a {@code long} takes no bytes while it is zero and no written component follows it. Has
   * no effect in a record with {@link UnknownFields}.
   */
  boolean omitZero() default false;
}
