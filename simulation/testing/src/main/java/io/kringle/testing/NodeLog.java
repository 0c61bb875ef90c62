package io.kringle.testing;

import io.kringle.node.process.EventLine;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * A bounded log of the recent messages of one simulated node, across restarts. It drops the oldest
 * events first, and formats events only when they are read.
 */
final class NodeLog {
  private static final int CAPACITY = 2_000;
  private static final int LONGEST = 300;

  private final LongSupplier time;
  private final boolean isEnabled;
  private final Deque<Entry> events = new ArrayDeque<>();
  private long forgotten;

  private record Entry(long at, String what, Object peer, Object about) {
    String line() {
      String text = String.format(Locale.ROOT, "%.6f s  %s %s  %s", at / 1e9, what, peer, about);
      return text.length() <= LONGEST ? text : text.substring(0, LONGEST) + "…";
    }
  }

  public NodeLog(LongSupplier time, boolean isEnabled) {
    this.isEnabled = isEnabled;
    this.time = time;
  }

  boolean isEnabled() {
    return isEnabled;
  }

  public void add(String what, Object peer, Object about) {
    if (!isEnabled) {
      return;
    }
    if (events.size() == CAPACITY) {
      events.removeFirst();
      forgotten++;
    }
    events.add(new Entry(time.getAsLong(), what, peer, about));
  }

  /** Returns one line per event, oldest first, after a count of the dropped events. */
  public List<String> lines() {
    Deque<String> lines = new ArrayDeque<>();
    events.forEach(event -> lines.add(event.line()));
    if (forgotten > 0) {
      lines.addFirst("(" + forgotten + " earlier events are forgotten)");
    }
    return List.copyOf(lines);
  }

  /** Returns a world that logs outgoing messages. */
  World watching(World world) {
    return isEnabled ? new WatchedWorld(world) : world;
  }

  /** Returns a stack that logs incoming messages. */
  Inbound watching(Inbound stack) {
    return isEnabled ? new WatchedStack(stack) : stack;
  }

  private final class WatchedWorld extends ForwardingWorld {
    WatchedWorld(World world) {
      super(world);
    }

    @Override
    public boolean send(Peer to, Message message) {
      add("->", to, message);
      return super.send(to, message);
    }

    @Override
    public void contact(Endpoint to, Message message) {
      add("->", to, message);
      super.contact(to, message);
    }

    @Override
    public void report(Event event) {
      add("!!", event.name(), EventLine.fields(event));
      super.report(event);
    }
  }

  private final class WatchedStack implements Inbound {
    private final Inbound stack;

    WatchedStack(Inbound stack) {
      this.stack = stack;
    }

    @Override
    public void received(Peer from, Message message) {
      add("<-", from, message);
      stack.received(from, message);
    }

    @Override
    public void declined(Peer member, List<Message> unsent) {
      add("--", member, "declines a connection");
      stack.declined(member, unsent);
    }

    @Override
    public void unreachable(Peer peer, String reason) {
      add("--", peer, reason);
      stack.unreachable(peer, reason);
    }

    @Override
    public void tunnelFailed(Peer peer, String reason) {
      add("--", peer, reason);
      stack.tunnelFailed(peer, reason);
    }

    @Override
    public void contactFailed(Endpoint endpoint, String reason) {
      add("--", endpoint, reason);
      stack.contactFailed(endpoint, reason);
    }
  }
}
