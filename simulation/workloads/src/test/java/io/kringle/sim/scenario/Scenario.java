package io.kringle.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;

/**
 * Commands to a ring of simulated nodes, and below each command the trace that it gives: text to be
 * read, and to be compared when the code has changed. The nodes have all their layers. This is most
 * of {@code election.txt}:
 *
 * <pre>
 * ring 3 seed=1
 * focus apple
 *   arc a0…18: leader a, term 5, members a b c
 * put apple red at b
 *   put apple: version 1
 *
 * trace RequestVote(term,pre) VoteReply(granted)
 * crash a
 * await leader apple
 *   c → a✗ b  RequestVote term=6 pre=true
 *   b → c  VoteReply granted=true
 *   c → a✗ b  RequestVote term=6 pre=false
 *   b → c  VoteReply granted=true
 *   arc a0…18: leader c, term 6, members a b c
 * get apple at c
 *   get apple: red
 * </pre>
 *
 * <p>A line that begins with # is a comment, an indented one belongs to the trace, and any other is
 * a command. Time passes until a command is over; one that ends with {@code &} goes on in the
 * background. Nodes are called a to o, in the order of the circle. Whatever is random comes from
 * the seed.
 *
 * <table>
 * <caption>Commands</caption>
 * <tr><td>{@code ring 3 seed=1}<td>the first command: nodes a, b and c form a ring
 * <tr><td>{@code join d e}<td>nodes start for the first time, and join the ring
 * <tr><td>{@code crash a b}<td>processes end at once, and their connections break
 * <tr><td>{@code vanish a}<td>a machine ends at once, and its connections fall silent
 * <tr><td>{@code lose-disk a b}<td>nodes that are down have nothing left when they start again
 * <tr><td>{@code back-up a}<td>the disk of a node is copied
 * <tr><td>{@code restore a}<td>the disk of a node that is down is replaced by its copy
 * <tr><td>{@code restart a b}<td>nodes that are down start again, and return to the ring
 * <tr><td>{@code stop a}<td>a node stops in order, and is expected back
 * <tr><td>{@code leave a}<td>a node leaves for good
 * <tr><td>{@code partition a | b c}<td>the links between the sides are cut
 * <tr><td>{@code heal}<td>all links are joined again
 * <tr><td>{@code advance 2s}<td>time passes
 * <tr><td>{@code await leader KEY}<td>until the key's arc has a leader of a later term than now
 * <tr><td>{@code await message}<td>until a message is sent that is traced; it has not arrived then
 * <tr><td>{@code await quiet}<td>until the nodes are one ring, and no arc has changed for 15 s
 * <tr><td>{@code put KEY VALUE at a}<td>a client of a node writes
 * <tr><td>{@code get KEY at a}<td>a client of a node reads
 * <tr><td>{@code fill 100 at a}<td>a client writes so many records of 10 kB, all over the circle
 * <tr><td>{@code recover KEY at a}<td>a node's replica goes on without the majority that was lost
 * <tr><td>{@code subscribe TOPIC at a}<td>a node subscribes; each message that it receives is traced
 * <tr><td>{@code work TOPIC at a}<td>a node joins the group that shares the topic; each message that
 *     it handles is traced
 * <tr><td>{@code publish TOPIC TEXT at a}<td>a message to the topic
 * <tr><td>{@code broadcast TEXT at a}<td>a message to all nodes
 * <tr><td>{@code focus KEY KEY}<td>from now on, changes of the arcs of these keys are traced; and of
 *     the messages about arcs only those about these
 * <tr><td>{@code trace KIND(FIELD,FIELD) KIND}<td>from now on, these messages are traced, with these
 *     fields: records and their components. One with an empty list is left out, so that {@code
 *     Append(entries)} shows no heartbeats. {@code trace none} ends it
 * <tr><td>{@code show arc KEY}<td>the replicas of the key's arc, as their nodes see it
 * <tr><td>{@code show health a}<td>the problems that a node reports
 * <tr><td>{@code show rings}<td>which nodes see each other
 * </table>
 *
 * <p>In a trace, {@code c → a✗ b} is one message to two nodes, the first of which is down or cut
 * off; {@code ×3} is for lines that repeat. {@code arc a0…00} begins at the id a0… and ends before
 * 00….
 */
final class Scenario {
  private static final String INDENT = "  ";

  private final String file;
  private final List<String> lines;

  /**
   * A scenario as it is written.
   *
   * @param file its name, for messages
   */
  Scenario(String file, List<String> lines) {
    this.file = file;
    this.lines = List.copyOf(lines);
  }

  /**
   * Carries out the commands.
   *
   * @return comments and commands as they are written, and the trace that the commands give now
   * @throws IllegalArgumentException if a command cannot be carried out; the message begins with
   *     the file and the line
   */
  List<String> replay() {
    ScenarioCommands commands = new ScenarioCommands();
    List<String> replayed = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (!line.startsWith(INDENT)) {
        replayed.add(line);
      }
      if (!line.isBlank() && !line.startsWith(INDENT) && !line.startsWith("#")) {
        run(commands, i).forEach(traced -> replayed.add(INDENT + traced));
      }
    }
    return replayed;
  }

  // Justification for the broad catch: what a step of a node throws is thrown on, with the line.
  @SuppressWarnings("IllegalCatch")
  private List<String> run(ScenarioCommands commands, int at) {
    try {
      return commands.run(lines.get(at));
    } catch (RuntimeException failed) {
      throw new IllegalArgumentException(place(at) + failed.getMessage(), failed);
    }
  }

  /**
   * Carries out the commands, and compares.
   *
   * @throws AssertionError if the trace is not as it is written; the message begins with the file
   *     and the first line that differs
   */
  void verify() {
    List<String> replayed = replay();
    int same = 0;
    while (same < Math.min(lines.size(), replayed.size())
        && lines.get(same).equals(replayed.get(same))) {
      same++;
    }
    assertThat(String.join("\n", replayed))
        .as(place(same) + "the trace differs")
        .isEqualTo(String.join("\n", lines));
  }

  private String place(int at) {
    return file + ":" + (at + 1) + ": ";
  }
}
