package io.kringle.testkit;

import io.kringle.common.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownMessage;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Mutates one value of a valid message for fuzzing: a number, an id or a list element, at any
 * depth, including nested encoded messages. The result passes more validation than a random message
 * does.
 */
public final class MessageMutator {
  private static final int TRIES = 8;
  private static final int REMEMBERED = 64;
  private static final long[] BORDERS = {
    0,
    1,
    -1,
    1L << 20,
    Integer.MAX_VALUE,
    1L << 32,
    (1L << 32) - 1,
    1L << 60,
    Long.MAX_VALUE - 1,
    Long.MAX_VALUE,
    Long.MIN_VALUE
  };

  private final Codec codec;
  private final RandomGenerator random;

  /** Values from earlier messages, used as replacements of the same type. */
  private final List<Object> remembered = new ArrayList<>();

  public MessageMutator(Codec codec, RandomGenerator random) {
    this.codec = codec;
    this.random = random;
  }

  /** Returns a mutated copy, or empty if the constructors reject every attempt. */
  public Optional<Message> of(Message message) {
    for (int i = 0; i < TRIES; i++) {
      try {
        Object other = record((Record) message);
        if (!other.equals(message)) {
          return Optional.of(codec.decode(codec.encode((Message) other)));
        }
      } catch (ReflectiveOperationException | MalformedMessageException outOfRange) {
        // The sender would lose its connection.
      }
    }
    return Optional.empty();
  }

  private Record record(Record record) throws ReflectiveOperationException {
    RecordComponent[] parts = record.getClass().getRecordComponents();
    if (parts.length == 0) {
      return record;
    }
    Object[] values = new Object[parts.length];
    for (int i = 0; i < parts.length; i++) {
      parts[i].getAccessor().setAccessible(true);
      values[i] = parts[i].getAccessor().invoke(record);
    }
    int changed = random.nextInt(parts.length);
    values[changed] = value(values[changed]);
    Class<?>[] types = Arrays.stream(parts).map(RecordComponent::getType).toArray(Class<?>[]::new);
    Constructor<?> canonical = record.getClass().getDeclaredConstructor(types);
    canonical.setAccessible(true);
    return (Record) canonical.newInstance(values);
  }

  private Object value(Object value) throws ReflectiveOperationException {
    if (value instanceof List || value instanceof Optional) {
      return changed(value);
    }
    Object other = random.nextInt(3) == 0 ? another(value) : changed(value);
    remember(value);
    return other;
  }

  private void remember(Object value) {
    if (remembered.size() < REMEMBERED) {
      remembered.add(value);
    } else {
      remembered.set(random.nextInt(REMEMBERED), value);
    }
  }

  private Object another(Object value) {
    List<Object> alike =
        remembered.stream().filter(each -> each.getClass() == value.getClass()).toList();
    return alike.isEmpty() ? value : alike.get(random.nextInt(alike.size()));
  }

  private Object changed(Object value) throws ReflectiveOperationException {
    return switch (value) {
      case Long number -> number(number);
      case Integer number -> (int) number(number);
      case Boolean is -> !is;
      case String text -> random.nextBoolean() ? "" : text + "\uD83D\uDE00";
      case Duration duration -> Duration.ofSeconds(number(duration.toSeconds()));
      case Id id -> random.nextBoolean() ? id.next() : Id.random(random);
      case Optional<?> optional ->
          optional.isEmpty() || random.nextInt(4) == 0
              ? Optional.empty()
              : Optional.of(value(optional.get()));
      case List<?> list -> list(list);
      case Bytes bytes -> bytes(bytes);
      case Record record -> record(record);
      default -> value;
    };
  }

  private long number(long number) {
    return switch (random.nextInt(4)) {
      case 0 -> BORDERS[random.nextInt(BORDERS.length)];
      case 1 -> number + 1;
      case 2 -> number - 1;
      default -> number + random.nextInt(-100, 100);
    };
  }

  private List<Object> list(List<?> list) throws ReflectiveOperationException {
    List<Object> other = new ArrayList<>(list);
    if (!other.isEmpty()) {
      int at = random.nextInt(other.size());
      switch (random.nextInt(5)) {
        case 0 -> other.remove(at);
        case 1 -> other.add(other.get(at));
        case 2 -> Collections.swap(other, at, 0);
        default -> other.set(at, value(other.get(at)));
      }
    }
    return other;
  }

  /** Keeps an encoded message decodable. */
  private Bytes bytes(Bytes bytes) throws ReflectiveOperationException {
    try {
      Message message = codec.decode(bytes.array());
      if (!(message instanceof UnknownMessage)) {
        return Bytes.of(codec.encode((Message) record((Record) message)));
      }
    } catch (MalformedMessageException isNone) {
      // Probably an application payload.
    }
    byte[] other = bytes.array().clone();
    if (other.length > 0) {
      other[random.nextInt(other.length)] ^= (byte) (1 << random.nextInt(8));
    }
    return Bytes.of(other);
  }
}
