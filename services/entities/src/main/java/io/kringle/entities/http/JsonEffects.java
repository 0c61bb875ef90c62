package io.kringle.entities.http;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.EntityEffect;
import io.kringle.EntityType;
import io.kringle.Headers;
import io.kringle.common.access.Grant;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.Receiver;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.RequestJson;
import io.kringle.http.route.TaskParameters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the effects that the hosts of entities post over HTTP. */
final class JsonEffects {
  private JsonEffects() {}

  /** Throws a {@link ProblemException} unless the effect is valid, and its sender may have it. */
  static void check(Grant sender, byte[] json) {
    EntityEffect<byte[], byte[], byte[]> effect;
    try {
      effect = read(json, EntityEffect.none(""));
    } catch (IllegalArgumentException invalid) {
      throw badRequest("invalid effect: " + invalid.getMessage());
    }
    Optional<String> denial =
        Stream.<Stream<Receiver>>of(
                effect.messages().stream()
                    .map(each -> new EntityId(each.type().name(), each.key())),
                effect.tasks().stream().map(each -> new Receiver.ToQueue(each.name())),
                effect.publications().stream().map(each -> new Receiver.ToTopic(each.name())))
            .flatMap(receivers -> receivers)
            .flatMap(receiver -> receiver.denial(sender).stream())
            .findFirst();
    if (denial.isPresent()) {
      throw new ProblemException(403, denial.get());
    }
  }

  static EntityEffect<byte[], byte[], byte[]> read(
      byte[] json, EntityEffect<byte[], byte[], byte[]> none) {
    EntityJson.Effect given = RequestJson.parse(json, EntityJson.Effect.class);
    boolean isDeleted = given.delete().orElse(false);
    if (isDeleted && given.state().isPresent()) {
      throw new IllegalArgumentException("it has both 'state' and 'delete'");
    }
    return new EntityEffect<>(
        none.key(),
        given.state().map(JsonEffects::bytes),
        true,
        isDeleted,
        given.reply().map(JsonEffects::bytes),
        all(given.messages()).<EntityEffect.Message<?>>map(JsonEffects::message).toList(),
        all(given.timers()).map(JsonEffects::timer).toList(),
        all(given.tasks())
            .<EntityEffect.Output<?>>map(each ->
                new EntityEffect.Output<>(
                    each.queue(),
                    byte[].class,
                    bytes(each.task()),
                    TaskParameters.options(each.options(), Headers.NONE)))
            .toList(),
        all(given.publications())
            .<EntityEffect.Output<?>>map(each ->
                new EntityEffect.Output<>(each.topic(), byte[].class, bytes(each.message())))
            .toList(),
        given.headers().orElse(none.headers()));
  }

  private static <T> Stream<T> all(Optional<List<T>> items) {
    return items.stream().flatMap(List::stream);
  }

  private static EntityEffect.Message<byte[]> message(EntityJson.EntityMessage message) {
    return new EntityEffect.Message<>(
        EntityType.of(message.type(), byte[].class, byte[].class),
        message.key(),
        bytes(message.command()));
  }

  private static EntityEffect.Timer<byte[]> timer(EntityJson.EntityTimer timer) {
    if (timer.delayMillis().filter(millis -> millis >= 0).isPresent()
        != timer.command().isPresent()) {
      throw new IllegalArgumentException(
          "a timer needs both 'command' and a 'delayMillis' of at least 0, or neither");
    }
    return new EntityEffect.Timer<>(
        timer.name(),
        Duration.ofMillis(timer.delayMillis().orElse(0L)),
        timer.command().map(JsonEffects::bytes));
  }

  private static byte[] bytes(JsonBytes json) {
    return RequestJson.bytes("the effect", json.value(), json.base64());
  }
}
