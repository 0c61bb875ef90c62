package io.kringle.node.fuzz;

import com.esotericsoftware.kryo.io.Output;
import io.kringle.common.Bytes;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Writes one record in the wire format without calling a constructor, so that no check of the
 * sender applies. Most fields are those of a template, some are taken from other traffic, and a few
 * are hostile: a message with one bad field gets further than one with many.
 */
final class Forger {
  private static final Map<Class<?>, Integer> NUMBERS =
      Corpus.SCHEMA.types().entrySet().stream()
          .collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));
  private static final List<Class<? extends Record>> MESSAGES =
      Corpus.SCHEMA.types().values().stream().filter(Message.class::isAssignableFrom).toList();
  private static final List<Integer> RARITIES = List.of(3, 8, 8, 20, 1_000);
  private static final List<Integer> LENGTHS = List.of(0, 0, 1, 2, 2, 3, 33, 513);
  private static final int REUSE_RARITY = 8;
  private static final int MAX_DEPTH = 8;
  private static final int ENOUGH_BYTES = 500_000;

  private final Corpus corpus;
  private final RandomGenerator random;
  private final HostileValues values;
  private final Peer self;
  private final int rarity;
  private int depth;

  /** Creates a forger for one message, in which {@code self} replaces the honest client. */
  Forger(Corpus corpus, RandomGenerator random, Peer self) {
    this.corpus = corpus;
    this.random = random;
    this.values = new HostileValues(random);
    this.self = self;
    this.rarity = values.pick(RARITIES);
  }

  byte[] message(Class<?> type, Optional<?> template) {
    Output out = new Output(128, -1);
    numbered(out, type, template);
    return out.toBytes();
  }

  private boolean isHostile() {
    return depth < MAX_DEPTH && random.nextInt(rarity) == 0;
  }

  /** Decides on a change that would mostly get the message refused if it were frequent. */
  private boolean isVeryHostile() {
    return isHostile() && random.nextInt(rarity) == 0;
  }

  private boolean isReused() {
    return random.nextInt(REUSE_RARITY) == 0;
  }

  private void numbered(Output out, Class<?> type, Optional<?> template) {
    out.writeVarInt(NUMBERS.get(type), true);
    record(out, type, template.filter(type::isInstance));
  }

  private void record(Output out, Class<?> type, Optional<?> given) {
    depth++;
    Optional<?> template = given.isPresent() ? given : corpus.record(type);
    Optional<Record> donor = random.nextInt(3) == 0 ? corpus.donor(type) : Optional.empty();
    Output added = new Output(32, -1);
    int count = 0;
    for (Field field : Field.of(type)) {
      Optional<?> value =
          donor.flatMap(from -> shared(from, field)).or(() -> template.map(field::in));
      if (field.isAdded()) {
        Output one = new Output(32, -1);
        value(one, field.name(), field.type(), value);
        bytes(added, one.toBytes());
        count++;
      } else {
        value(out, field.name(), field.type(), value);
      }
    }
    if (isVeryHostile()) {
      // A field of a later release.
      bytes(added, ((Bytes) values.hostile(Bytes.class, Optional.empty())).array());
      count++;
    }
    out.writeVarInt(count, true);
    out.writeBytes(added.toBytes());
    depth--;
  }

  private static Optional<Object> shared(Record donor, Field field) {
    return Field.of(donor.getClass()).stream()
        .filter(field::matches)
        .findFirst()
        .map(own -> own.in(donor));
  }

  private void value(Output out, String name, Type type, Optional<?> template) {
    if (type instanceof ParameterizedType generic) {
      elements(out, name, generic, template);
      return;
    }
    Class<?> plain = MethodType.methodType((Class<?>) type).wrap().returnType();
    if (plain == Peer.class) {
      peer(
          out,
          isHostile()
              ? otherNode()
              : template.map(Peer.class::cast).filter(peer -> !peer.isClient()).orElse(self));
    } else if (plain == Id.class || plain == Bytes.class || plain.isEnum()) {
      basic(out, choose(name, plain, template));
    } else if (plain.isRecord()) {
      Optional<?> latest = random.nextInt(3) == 0 ? corpus.latest(plain) : Optional.empty();
      record(out, plain, latest.isPresent() ? latest : template);
    } else if (plain.isSealed()) {
      boolean keeps = template.isPresent() && !isHostile();
      numbered(out, keeps ? template.get().getClass() : implementation(plain), template);
    } else {
      basic(out, choose(name, plain, template));
    }
  }

  private Class<?> implementation(Class<?> sealed) {
    Class<?> chosen =
        values.pick(
            Arrays.stream(sealed.getPermittedSubclasses())
                .sorted(Comparator.comparing(Class::getName))
                .toList());
    return chosen.isRecord() ? chosen : implementation(chosen);
  }

  private void elements(Output out, String name, ParameterizedType type, Optional<?> template) {
    boolean isList = type.getRawType() == List.class;
    List<?> known =
        template
            .map(value -> isList ? (List<?>) value : ((Optional<?>) value).stream().toList())
            .orElse(List.of());
    int count = template.isPresent() || depth >= MAX_DEPTH ? known.size() : random.nextInt(2);
    if (isHostile()) {
      count = isList && depth <= 2 ? values.pick(LENGTHS) : random.nextInt(2);
    }
    Output all = new Output(32, -1);
    int written = 0;
    while (written < count && all.position() < ENOUGH_BYTES) {
      Optional<?> element =
          known.isEmpty() ? Optional.empty() : Optional.of(known.get(written % known.size()));
      value(all, name, type.getActualTypeArguments()[0], element);
      written++;
    }
    out.writeVarInt(written, true);
    out.writeBytes(all.toBytes());
  }

  private Object choose(String name, Class<?> type, Optional<?> template) {
    Optional<Object> value = template.map(Object.class::cast);
    if (value.isEmpty() || isReused()) {
      Optional<Object> original = value;
      value = corpus.value(name, type).or(() -> original);
    }
    Optional<Message> inner =
        value
            .filter(Bytes.class::isInstance)
            .flatMap(bytes -> Corpus.decode(((Bytes) bytes).array()));
    if (inner.isPresent() && depth < MAX_DEPTH && !isVeryHostile()) {
      return Bytes.of(
          message(isVeryHostile() ? values.pick(MESSAGES) : inner.get().getClass(), inner));
    } else if (isHostile()) {
      return values.hostile(type, value);
    } else if (value.isPresent() && value.get() instanceof Long number && random.nextInt(4) == 0) {
      // A request with the numbers of its template is often ignored as a repetition.
      return number + random.nextInt(100);
    }
    return value
        .map(known -> corpus.isHonestClient(known) ? self.id() : known)
        .orElseGet(() -> values.plain(type));
  }

  private Peer otherNode() {
    Peer known = (Peer) corpus.record(Peer.class).orElseThrow();
    return switch (random.nextInt(4)) {
      case 0 -> new Peer(Id.random(random), known.endpoint(), 1);
      case 1 -> new Peer(known.id(), new Endpoint("nowhere", 0), Long.MAX_VALUE);
      default -> known;
    };
  }

  private static void peer(Output out, Peer peer) {
    Endpoint at = peer.endpoint();
    basic(out, peer.id());
    basic(out, at.host());
    basic(out, at.port());
    out.writeByte(0);
    basic(out, peer.incarnation());
    out.writeByte(0);
  }

  @SuppressWarnings("EnumOrdinal") // Justification: the wire format is the ordinal.
  private static void basic(Output out, Object value) {
    switch (value) {
      case Long number -> out.writeVarLong(number, false);
      case Integer number -> out.writeVarInt(number, false);
      case Double number -> out.writeDouble(number);
      case Boolean flag -> out.writeBoolean(flag);
      case String text -> bytes(out, text.getBytes(StandardCharsets.UTF_8));
      case Duration time -> {
        out.writeVarLong(time.toSeconds(), false);
        out.writeVarInt(time.toNanosPart(), true);
      }
      case Id id -> out.writeBytes(id.toBytes());
      case Bytes content -> bytes(out, content.array());
      default -> out.writeVarInt(((Enum<?>) value).ordinal(), true);
    }
  }

  private static void bytes(Output out, byte[] bytes) {
    out.writeVarInt(bytes.length, true);
    out.writeBytes(bytes);
  }
}
