package io.kringle.cli.security;

import io.kringle.cli.support.CommandFailure;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.TextInput;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Chooses the id in a new node's certificate, so that all nodes own equally many keys. */
final class IdOptions {
  private static final Pattern ID = Pattern.compile("\\b\\p{XDigit}{40}\\b");
  private static final int MAX_FOUNDERS = 10_000;

  @Option(
      names = "--expect",
      paramLabel = "N",
      description = "Number of members that a new ring starts with. Their ids are evenly spaced.")
  private int expect = 1;

  @Option(
      names = "--members",
      paramLabel = "FILE",
      description =
          "Output of 'kringle status --json', if 'ring-key list' lacks members or their moves.")
  private Optional<Path> members = Optional.empty();

  void expect(int founders) {
    expect = founders;
  }

  boolean isGiven() {
    return expect != 1 || members.isPresent();
  }

  void check() {
    if (expect < 1 || expect > MAX_FOUNDERS) {
      throw CommandFailure.usage("--expect must be 1 to " + MAX_FOUNDERS + ", was " + expect);
    } else if (members.isPresent() && unlisted().isEmpty()) {
      throw CommandFailure.usage(
          members.get() + " contains no node id: save 'kringle status --json' there");
    }
  }

  private List<Id> unlisted() {
    try {
      String text = members.isPresent() ? TextInput.read(members.get()) : "";
      return ID.matcher(text).results().map(id -> Id.ofHex(id.group())).toList();
    } catch (IOException unreadable) {
      throw CommandFailure.usage(
          "cannot read the file of --members: " + FileFailures.explain(unreadable));
    }
  }

  /** The low bits are random, so the node's key has no influence on the id. */
  Id next(RingKeyFile file) {
    List<Id> running = unlisted();
    // A member that has moved is no longer at its listed position.
    Stream<Id> listed =
        file.members().stream()
            .map(member -> Id.ofHex(member.id()))
            .map(id ->
                running.stream()
                    .filter(now -> EvenIds.haveSameKey(now, id))
                    .findFirst()
                    .orElse(id));
    List<Id> taken = Stream.concat(listed, running.stream()).distinct().toList();
    Id random = Id.random(new SecureRandom());
    return IntStream.range(1, taken.isEmpty() || taken.size() >= expect ? 0 : expect)
        .mapToObj(rank -> EvenIds.at(taken.get(0).fraction() + (double) rank / expect, random))
        .filter(id -> EvenIds.isFree(id, taken, expect))
        .findFirst()
        .orElseGet(() -> EvenIds.next(taken, random));
  }
}
