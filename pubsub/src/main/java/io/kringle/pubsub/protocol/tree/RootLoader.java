package io.kringle.pubsub.protocol.tree;

import io.kringle.common.Window;
import io.kringle.replication.Ledgers;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Loads a topic's latest stored messages before this node becomes its multicast tree's root. To a
 * tree, the wait is a later start of the node's leadership.
 *
 * <p>Invariant: a topic waits at most once, and only while it is in the {@link TopicTable}.
 */
final class RootLoader {
  /** A new leader may have thousands of topics, which must not crowd out other reads. */
  private static final int MAX_LOADS = 32;

  private final Ledgers ledgers;
  private final Window loads = new Window(MAX_LOADS);
  private final Set<TopicNode> loading = new LinkedHashSet<>();

  RootLoader(Ledgers ledgers) {
    this.ledgers = ledgers;
  }

  /** Lets a topic become the root, which is usually within this call. */
  void add(TopicNode topic) {
    if (!loading.contains(topic)) {
      loads.submitIfAbsent(topic, release -> load(topic, release));
    }
  }

  void remove(TopicNode topic) {
    loads.withdraw(topic);
    loading.remove(topic);
  }

  private void load(TopicNode topic, Runnable release) {
    Runnable loaded =
        () -> {
          if (loading.remove(topic) && topic.catchUpIfLeading()) {
            add(topic);
          }
          release.run();
        };

    loading.add(topic);
    if (!ledgers.prefetchLocal(topic.key(), topic.readFrom(), loaded)) {
      // The topic's next tick tries again.
      loading.remove(topic);
      release.run();
    }
  }
}
