package io.kringle.node.nat;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.common.Failure.Kind;
import io.kringle.common.Result;
import io.kringle.common.settings.SettingsReader;
import io.kringle.peers.PeersConfig;
import io.kringle.peers.messages.ChannelMessage.Outcome;
import io.kringle.peers.protocol.OutgoingChannel;
import io.kringle.peers.protocol.PeerDirectory;
import io.kringle.peers.protocol.PeersLayer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Sends a numbered peer message every 100 ms, and checks that each arrives once and in order. */
final class Conversation {
  private static final OutgoingChannel.Sender SENDER =
      new OutgoingChannel.Sender(
          () -> false, (code, body) -> Result.failed(Kind.SERVICE_ERROR, code));
  private final ModelInternet internet;
  private final ModelHost sender;
  private int sent;
  private int received;

  Conversation(ModelInternet internet, ModelHost sender, ModelHost receiver) {
    this.internet = internet;
    this.sender = sender;
    receiver
        .stack
        .layer(PeersLayer.class)
        .attach(
            new PeerDirectory(
                SettingsReader.defaults("peers.", PeersConfig.class),
                () -> Instant.EPOCH,
                List.of(),
                entries -> {}),
            from ->
                (request, payload, done) -> {
                  assertThat(payload.toUtf8()).isEqualTo(String.valueOf(received++));
                  receiver.after(Duration.ZERO, () -> done.accept(Outcome.OK, Bytes.EMPTY));
                });
    sender.stack.layer(PeersLayer.class).connect(receiver.peer.id(), opened -> send(ok(opened)));
  }

  private <T> T ok(Result<T> result) {
    return result.fold(
        value -> value,
        failure -> {
          throw new AssertionError(failure + ", seed " + internet.simulation.seed());
        });
  }

  private void send(OutgoingChannel channel) {
    channel.send(Bytes.utf8(String.valueOf(sent++)), SENDER, this::ok);
    sender.after(Duration.ofMillis(100), () -> send(channel));
  }

  /** Waits for a message that has not been sent yet, and so for all earlier ones. */
  Duration awaitNext(Duration limit) {
    int next = sent;
    return internet.await("the next message", () -> received > next, limit);
  }
}
