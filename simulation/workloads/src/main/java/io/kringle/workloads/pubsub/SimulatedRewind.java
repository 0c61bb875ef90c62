package io.kringle.workloads.pubsub;

import io.kringle.Seek;
import io.kringle.SubscribeOptions.Start;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;

/** Rewinds a running consumer group once, to a message before which it has nothing to skip. */
final class SimulatedRewind {
  private final RingContext context;
  private final TopicsChecker checker;
  private final ConsumerGroupChecker group;
  private boolean isRequested;

  SimulatedRewind(RingContext context, TopicsChecker checker, ConsumerGroupChecker group) {
    this.context = context;
    this.checker = checker;
    this.group = group;
  }

  void attempt(Application node) {
    if (!isRequested) {
      group.anyHandled(context.random()).ifPresent(next -> count(node, next));
    }
  }

  private void count(Application node, long next) {
    context.follow(
        node,
        "the dry run of a seek",
        node.kringle().topics().seek(group.topic(), to(next).dryRun()),
        effect ->
            effect
                .filter(found -> found.skipped() == 0 && !isRequested && !context.haveFaultsEnded())
                .ifPresent(_ -> rewind(node, next)),
        _ -> {});
  }

  private void rewind(Application node, long next) {
    isRequested = true;
    group.rewinding(next);
    context.follow(
        node,
        "a seek",
        node.kringle().topics().seek(group.topic(), to(next)),
        effect ->
            effect.ifPresent(done -> {
              checker.rewound();
              group.rewound(done.next());
            }),
        _ -> {});
  }

  private Seek to(long next) {
    return Seek.group(group.name(), new Start.After(next - 1));
  }
}
