package io.kringle.pubsub.protocol.tree;

import io.kringle.replication.Ledgers;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Makes this node the root of topics, after loading what they have missed of their ledgers page by
 * page. To a tree, the wait is a later start of the node's leadership.
 *
 * <p>Invariant: a topic waits at most once, and only while it is in the {@link TopicTable}.
 */
final class RootLoader {
  /** A new leader may have thousands of topics, which must not crowd out other reads. */
  private static final int MAX_LOADS = 32;

  private final Ledgers ledgers;
  private final Set<TopicNode> queued = new LinkedHashSet<>();
  private final Set<TopicNode> loading = new LinkedHashSet<>();
  private boolean isStarting;

  RootLoader(Ledgers ledgers) {
    this.ledgers = ledgers;
  }

  /** Lets a topic become the root, which is usually within this call. */
  void add(TopicNode topic) {
    if (!loading.contains(topic)) {
      queued.add(topic);
      startLoads();
    }
  }

  void remove(TopicNode topic) {
    queued.remove(topic);
    loading.remove(topic);
  }

  private void startLoads() {
    if (isStarting) {
      return;
    }
    isStarting = true;
    try {
      while (!queued.isEmpty() && loading.size() < MAX_LOADS) {
        TopicNode next = queued.iterator().next();
        queued.remove(next);
        loading.add(next);
        if (!ledgers.prefetchLocal(next.key(), next.readFrom(), () -> loaded(next))) {
          // The topic's next tick tries again.
          loading.remove(next);
        }
      }
    } finally {
      isStarting = false;
    }
  }

  private void loaded(TopicNode topic) {
    if (loading.remove(topic) && topic.catchUpIfLeading()) {
      queued.add(topic);
    }
    startLoads();
  }
}
