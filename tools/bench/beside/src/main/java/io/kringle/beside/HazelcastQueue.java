package io.kringle.beside;

import com.hazelcast.collection.IQueue;
import com.hazelcast.config.Config;
import com.hazelcast.config.QueueConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import java.util.ArrayList;
import java.util.List;

/**
 * Adapts Hazelcast's distributed queue for the benchmark that compares task queues. Every other
 * Hazelcast member holds a backup. Taking a task removes it, so a task is run at most once, and
 * there is no outcome.
 */
final class HazelcastQueue implements ThirdPartyQueue {
  private static final String NAME = "tasks";
  private static final int BACKUPS = 2;

  /** Of one member; with a quarter of them, tasks pile up. */
  private static final int TAKERS = 32;

  private final HazelcastInstance member;
  private final IQueue<byte[]> queue;
  private final List<Thread> takers = new ArrayList<>();

  private HazelcastQueue(HazelcastInstance member) {
    this.member = member;
    this.queue = member.getQueue(NAME);
  }

  /** Starts a member, which joins the one at {@code address} if that is not empty. */
  static HazelcastQueue start(String address, Runs runs) {
    Config config = HazelcastLoopback.config(address);
    config.addQueueConfig(new QueueConfig(NAME).setBackupCount(BACKUPS));
    HazelcastQueue adapter = new HazelcastQueue(Hazelcast.newHazelcastInstance(config));
    for (int i = 0; i < TAKERS; i++) {
      Thread taker = new Thread(() -> adapter.work(runs));
      taker.start();
      adapter.takers.add(taker);
    }
    return adapter;
  }

  private void work(Runs runs) {
    try {
      while (true) {
        runs.started(queue.take());
        runs.done();
      }
    } catch (InterruptedException | HazelcastInstanceNotActiveException closed) {
      // The measurement is over.
    }
  }

  @Override
  public void enqueue(byte[] body) {
    if (!queue.offer(body)) {
      throw new IllegalStateException("the queue is full");
    }
  }

  @Override
  public String address() {
    return "127.0.0.1:" + member.getCluster().getLocalMember().getAddress().getPort();
  }

  @Override
  public void close() {
    takers.forEach(Thread::interrupt);
    member.getLifecycleService().terminate();
  }
}
