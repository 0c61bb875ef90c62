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
   * @param key the routing key; empty for a request by id
   * @param id the request id; empty if there is none
   * @param withinMillis the caller's timeout; 0 if unspecified
   * @param once whether the service must deduplicate the request
   * @param priority from 0 (highest) to 3
   * @param addressee the boot id of the node that may admit the request, see {@link BootIds}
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

    /** Returns a copy for one boot id, with the remaining timeout if the request has one. */
    ServiceRequest to(long node, Duration left) {
      long within = withinMillis == 0 ? 0 : left.toMillis();
      return new ServiceRequest(service, payload, key, id, within, once, priority, node);
    }
  }

  /** The response of a service, or the body of its expected error if there is an error code. */
  record ServiceReply(Bytes payload, @Added String errorCode) implements CallMessage {}

  /**
   * Reports that an overloaded node has rejected a request without handling it.
   *
   * @param retryMillis the time after which a retry may succeed
   * @param others the nodes that may handle the request instead
   */
  record ServiceRefused(Peer by, String reason, long retryMillis, List<Peer> others)
      implements CallMessage {
    public ServiceRefused {
      others = List.copyOf(others);
    }
  }

  /** Reports that a request reached a node with another boot id, which did not handle it. */
  record Misdirected(Peer reached, long bootId) implements CallMessage {}

  /**
   * Reports that a stopping node did not handle a request.
   *
   * @param nextOwners the next owners of the request's key, in order
   */
  record ServiceStopping(Peer by, long bootId, List<Peer> nextOwners) implements CallMessage {
    public ServiceStopping {
      nextOwners = List.copyOf(nextOwners);
    }
  }
}
