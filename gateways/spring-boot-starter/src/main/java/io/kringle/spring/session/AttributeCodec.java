package io.kringle.spring.session;

import io.kringle.Names;
import io.kringle.common.io.Logs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.core.ConfigurableObjectInputStream;

/**
 * Converts session attributes with Java serialization, which Spring Security's classes support. It
 * instantiates only allowed classes. Thread-safe.
 */
final class AttributeCodec {
  private static final Logger LOG = Logs.get(AttributeCodec.class);
  private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  private static final int MAX_DEPTH = 64;

  /** Hash tables allocate more slots than they have entries. */
  private static final int MAX_ARRAY_ELEMENTS_PER_BYTE = 8;

  /**
   * Without their subpackages, which hold reflection and proxies. Primitives are in java.lang. The
   * class of a {@code TimeZone}, and so a part of every {@code Calendar}, is in sun.util.calendar.
   */
  private static final Set<String> JDK_PACKAGES =
      Set.of("java.lang", "java.math", "java.net", "java.sql", "sun.util.calendar");

  /** Not all of Spring: the known attacks use its packages aop, beans, core and transaction. */
  private static final List<String> PACKAGE_TREES =
      List.of(
          "jakarta.servlet",
          "java.time",
          "java.util",
          "org.springframework.context.support",
          "org.springframework.data.domain",
          "org.springframework.http",
          "org.springframework.security",
          "org.springframework.ui",
          "org.springframework.util",
          "org.springframework.validation",
          "org.springframework.web");

  private final List<String> allowedPrefixes;
  private final ClassLoader loader;
  private final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());

  AttributeCodec(List<String> allowedPackages, ClassLoader loader) {
    allowedPrefixes =
        Stream.concat(PACKAGE_TREES.stream(), allowedPackages.stream())
            .map(name -> name + ".")
            .toList();
    this.loader = loader;
  }

  /** Reads the result back, so that an attribute fails now rather than vanishes later. */
  byte[] encode(String name, Object value) {
    try {
      byte[] bytes = write(value);
      read(bytes);
      return bytes;
    } catch (IOException | ClassNotFoundException failure) {
      throw new IllegalArgumentException(
          "the session attribute %s must be Serializable and of allowed classes: %s"
              .formatted(Names.abbreviate(name), failure),
          failure);
    }
  }

  /** Returns bytes that change when the state of the value does; none if it is not serializable. */
  static byte[] snapshot(Object value) {
    try {
      return write(value);
    } catch (IOException reportedByEncode) {
      return new byte[0];
    }
  }

  private static byte[] write(Object value) throws IOException {
    ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(buffer)) {
      out.writeObject(value);
    }
    return buffer.toByteArray();
  }

  /** Returns empty if the attribute is unreadable, as when a release has changed its class. */
  Optional<Object> decode(String name, byte[] bytes) {
    try {
      return Optional.ofNullable(read(bytes));
    } catch (IOException
        | ClassNotFoundException
        | RuntimeException
        | LinkageError
        | StackOverflowError failure) {
      // A class's own readObject may throw anything, and a forged cycle overflows hashCode. Every
      // request of every user may get here.
      long now = System.nanoTime();
      long next = nextWarningNanos.get();
      if (now - next >= 0 && nextWarningNanos.compareAndSet(next, now + WARNING_INTERVAL_NANOS)) {
        LOG.warn(
            "Treating the unreadable session attribute {} as absent (logged once a minute): {}",
            Names.abbreviate(name),
            failure.toString());
      }
      return Optional.empty();
    }
  }

  private @Nullable Object read(byte[] bytes) throws IOException, ClassNotFoundException {
    Guard guard = new Guard((long) bytes.length * MAX_ARRAY_ELEMENTS_PER_BYTE);
    try (ObjectInputStream in = new BoundedStream(bytes, loader)) {
      // The JVM's own filter, jdk.serialFilter, stays in force.
      in.setObjectInputFilter(ObjectInputFilter.merge(guard, in.getObjectInputFilter()));
      return in.readObject();
    } catch (InvalidClassException failure) {
      throw guard.refusal == null ? failure : new InvalidClassException(guard.refusal);
    }
  }

  private boolean isAllowed(Class<?> type) {
    if (type.isArray()) {
      return isAllowed(type.getComponentType());
    }
    // After a failed login, Spring Security stores the exception with all its causes. A validation
    // error holds the enums of its constraint, and no input can change the state of an enum.
    return Throwable.class.isAssignableFrom(type)
        || type.isEnum()
        || JDK_PACKAGES.contains(type.getPackageName())
        || allowedPrefixes.stream().anyMatch((type.getPackageName() + ".")::startsWith);
  }

  private static final class BoundedStream extends ConfigurableObjectInputStream {
    private final HashingCost cost = new HashingCost();

    BoundedStream(byte[] bytes, ClassLoader loader) throws IOException {
      super(new ByteArrayInputStream(bytes), loader);
      enableResolveObject(true);
    }

    @Override
    protected Object resolveObject(Object value) throws IOException {
      cost.check(value);
      return value;
    }
  }

  /** Filters one stream, and remembers why it refused, which the JDK's exception does not say. */
  private final class Guard implements ObjectInputFilter {
    private long elementsLeft;
    private @Nullable String refusal;

    Guard(long maxElements) {
      elementsLeft = maxElements;
    }

    @Override
    public Status checkInput(FilterInfo info) {
      Class<?> type = info.serialClass();
      elementsLeft -= Math.max(0, info.arrayLength());
      if (info.depth() > MAX_DEPTH) {
        refusal = "objects are nested more than " + MAX_DEPTH + " deep; store a flatter value";
      } else if (elementsLeft < 0) {
        refusal = "its arrays are far longer than its serialized form";
      } else if (type != null && !isAllowed(type)) {
        refusal =
            "%s is not allowed; add %s to kringle.session.allowed-packages"
                .formatted(type.getTypeName(), type.getPackageName());
      }
      return refusal == null ? Status.ALLOWED : Status.REJECTED;
    }
  }
}
