package io.kringle.calls.runtime;

import io.kringle.ring.Added;
import io.kringle.ring.Bytes;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;

/** The messages between the caller of a service and the node that runs it. */
sealed interface CallMessage extends Message {
  /**
   * A request to a service.
   *
   * @param key that the caller has named; empty: none
   * @param id of the request; empty: it has none
   * @param withinMillis how long the caller waits; 0: that is not told
   * @param once whether it is to be handled only if its answer is remembered
   * @param priority how urgent it is; 0: first
   * @param addressee the one life of a node that may admit it, see {@link BootIds}
   */
  record ServiceRequest(
      String service,
      Bytes payload,
      @Added String key,
      @Added String id,
      @Added long withinMillis,
      @Added boolean once,
      @Added int priority,
      @Added long addressee)
      implements CallMessage {
    ServiceRequest(String service, Bytes payload) {
      this(service, payload, "", "", 0, false, 1, BootIds.ANY);
    }

    /** The same for one node, with the time that its caller has left if it tells that at all. */
    ServiceRequest to(long node, Duration left) {
      long within = withinMillis == 0 ? 0 : left.toMillis();
      return new ServiceRequest(service, payload, key, id, within, once, priority, node);
    }
  }

  /** The answer of a service. */
  record ServiceReply(Bytes payload) implements CallMessage {}

  /**
   * A node has no room for a request, and has not handled it.
   *
   * @param by which node
   * @param retryMillis when it may have room
   * @param others that may handle it instead
   */
  record ServiceRefused(Peer by, String reason, long retryMillis, List<Peer> others)
      implements CallMessage {
    public ServiceRefused {
      others = List.copyOf(others);
    }
  }

  /** A request has reached another life than its addressee, which has not handled it. */
  record Misdirected(Peer reached, long life) implements CallMessage {}

  /**
   * A node is stopping, and has not handled a request.
   *
   * @param life of that node, see {@link BootIds}
   * @param nextOwners the nodes that own the request's key after it, in that order
   */
  record ServiceStopping(Peer by, long life, List<Peer> nextOwners) implements CallMessage {
    public ServiceStopping {
      nextOwners = List.copyOf(nextOwners);
    }
  }
}
