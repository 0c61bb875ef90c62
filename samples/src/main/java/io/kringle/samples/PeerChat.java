package io.kringle.samples;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.PeerChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Scanner;
import java.util.function.Consumer;

/**
 * A sample chat between two machines, which may both be behind NATs. After their first contact they
 * no longer need the ring, as long as one can reach the other at its last address.
 */
public final class PeerChat {
  private PeerChat() {}

  /** Shows the messages that reach a node. */
  public static void listen(Kringle node, Consumer<String> screen) {
    node.peers()
        .onMessage(
            message -> screen.accept(message.sender().substring(0, 8) + ": " + message.text()));
  }

  /** Sends lines to a friend, and reports those that may not have arrived. */
  public static void talk(
      Kringle node, String friend, Iterator<String> lines, Consumer<String> screen) {
    node.peers().remember(friend).await();
    while (lines.hasNext()) {
      String line = lines.next();
      // A channel for each line is cheap, and lets the chat outlive a restart of the friend.
      try (PeerChannel channel = node.peers().connect(friend).await()) {
        channel.send(line).await();
      } catch (KringleException failure) {
        screen.accept("not confirmed: " + failure.getMessage());
      }
    }
  }

  /** Runs a chat on the terminal. The arguments are a seed and a data directory. */
  public static void main(String... arguments) {
    try (Kringle node =
        Kringle.builder()
            .client()
            .seeds(arguments[0])
            .data(Path.of(arguments[1]))
            .beforeJoin(starting -> listen(starting, System.out::println))
            .startAndWait()) {
      System.out.println("You are " + node.id() + ". Enter your friend's id, then your messages.");
      Scanner input = new Scanner(System.in, StandardCharsets.UTF_8).useDelimiter("\\R");
      talk(node, input.next().strip(), input, System.out::println);
    }
  }
}
