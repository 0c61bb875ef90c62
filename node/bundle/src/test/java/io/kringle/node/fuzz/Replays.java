package io.kringle.node.fuzz;

import io.kringle.common.Bytes;
import io.kringle.common.access.Grant;
import io.kringle.node.fuzz.Corpus.Sample;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Repeats the well-formed requests of an honest client in the name of a hostile one, at the wrong
 * time. Random forgeries seldom reach the second step of a protocol. It knows no feature.
 */
final class Replays {
  private final Corpus corpus;
  private final Peer self;
  private long sessions;

  Replays(Corpus corpus, Peer self) {
    this.corpus = corpus;
    this.self = self;
  }

  /** Returns the requests that a token may send. */
  List<Sample> permitted(Grant grant) {
    return corpus.steps().stream()
        .flatMap(step -> replay(step, name -> name).stream())
        .filter(step -> HostileClient.isPermitted(self, grant, step))
        .toList();
  }

  /**
   * Returns every ordered pair of related requests, with the second aimed at the subject of the
   * first. Each pair has names of its own if it can, so that no other repairs what it has broken.
   */
  List<List<Sample>> pairs() {
    List<List<Sample>> pairs = new ArrayList<>();
    for (Sample first : corpus.steps()) {
      for (Sample second : corpus.steps()) {
        if (first.message().getClass().getNestHost() == second.message().getClass().getNestHost()) {
          pair(first, second, "#" + pairs.size())
              .or(() -> pair(first, second, ""))
              .ifPresent(pairs::add);
        }
      }
    }
    return pairs;
  }

  private Optional<List<Sample>> pair(Sample first, Sample second, String suffix) {
    String subject = subject(first.message());
    String other = subject(second.message());
    Sample moved = new Sample(second.message(), first.collection().or(second::collection));
    List<Sample> pair =
        Stream.concat(
                replay(first, name -> name + suffix).stream(),
                replay(moved, name -> (name.equals(other) ? subject : name) + suffix).stream())
            .filter(step -> HostileClient.isPermitted(self, Grant.OPEN, step))
            .toList();
    return Optional.of(pair).filter(both -> both.size() == 2);
  }

  private static String subject(Message message) {
    return Field.leaves(message)
        .filter(String.class::isInstance)
        .map(String.class::cast)
        .findFirst()
        .orElse("");
  }

  /** Returns empty if a constructor rejects the new names. */
  private Optional<Sample> replay(Sample step, UnaryOperator<String> rename) {
    try {
      return Optional.of(new Sample((Message) copy(step.message(), rename), step.collection()));
    } catch (InvocationTargetException rejected) {
      return Optional.empty();
    } catch (ReflectiveOperationException impossible) {
      throw new LinkageError("cannot copy " + step, impossible);
    }
  }

  private Object copy(Object value, UnaryOperator<String> rename)
      throws ReflectiveOperationException {
    return switch (value) {
      case String name -> name.isEmpty() ? name : rename.apply(name);
      case Peer peer -> peer.isClient() ? self : peer;
      case Id _, Bytes _ -> corpus.isHonestClient(value) ? self.id() : value;
      // A leader would take the original for a retry.
      case OpId op -> new OpId(++sessions, op.counter());
      case Optional<?> optional when optional.isPresent() ->
          Optional.of(copy(optional.get(), rename));
      case List<?> list -> {
        List<Object> copies = new ArrayList<>();
        for (Object each : list) {
          copies.add(copy(each, rename));
        }
        yield copies;
      }
      default -> value instanceof Record record ? copyFields(record, rename) : value;
    };
  }

  private Object copyFields(Record record, UnaryOperator<String> rename)
      throws ReflectiveOperationException {
    RecordComponent[] components = record.getClass().getRecordComponents();
    List<Object> values = new ArrayList<>();
    for (RecordComponent component : components) {
      values.add(copy(Field.from(component).in(record), rename));
    }
    Constructor<?> constructor =
        record
            .getClass()
            .getDeclaredConstructor(
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
    constructor.setAccessible(true);
    return constructor.newInstance(values.toArray());
  }
}
