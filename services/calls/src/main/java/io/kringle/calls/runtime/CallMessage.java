package io.kringle.calls.runtime;

import io.kringle.KringleService;
import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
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
   * @param withinMillis the time that the caller had left when it sent the request
   * @param once whether the service must deduplicate the request
   * @param priority from 0 (highest) to 3
   * @param addressee the boot id of the node that may admit the request, see {@link BootIds}
   * @param number distinguishes the calls of one node, for {@link CancelRequest}
   * @param sentNanos the caller's monotonic clock when it sent the request
   * @param resetsClock whether the receiver has wrongly reported the request as {@link Expired}
   * @param isForMember whether only the node with the addressed id may handle the request
   * @param fingerprint tells a retry from another use of the id
   */
  record ServiceRequest(
      String service,
      Bytes payload,
      String key,
      String id,
      long withinMillis,
      boolean once,
      int priority,
      long addressee,
      long number,
      long sentNanos,
      boolean resetsClock,
      boolean isForMember,
      @Added(omitZero = true) long fingerprint)
      implements CallMessage {
    public ServiceRequest {
      Ranges.within("withinMillis", withinMillis, 1, Duration.ofDays(3_650).toMillis());
      Ranges.length("the request id", id, Names.MAX_BYTES);
      Ranges.within("priority", priority, 0, 3);
    }

    /** Returns a copy for one attempt. */
    ServiceRequest to(long node, Duration left, long now, boolean reset) {
      long within = Math.max(1, left.toMillis());
      return new ServiceRequest(
          service,
          payload,
          key,
          id,
          within,
          once,
          priority,
          node,
          number,
          now,
          reset,
          isForMember,
          fingerprint);
    }

    /** Returns a copy for a host, which gets it from the owner of the key under a new number. */
    ServiceRequest passedOn(long newNumber, Duration left, long now, boolean reset) {
      long within = Math.max(1, left.toMillis());
      return new ServiceRequest(
          service,
          payload,
          key,
          id,
          within,
          once,
          priority,
          BootIds.ANY,
          newNumber,
          now,
          reset,
          false,
          fingerprint);
    }

    /** Returns the approximate number of bytes that the request occupies. */
    long size() {
      return (long) payload.size() + service.length() + key.length() + id.length();
    }
  }

  /** Withdraws the request with this number, unless its handler has started. */
  record CancelRequest(long number) implements CallMessage {}

  /** Reports that a request was not handled, because it seemed to arrive after its timeout. */
  record Expired() implements CallMessage {}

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

  /** The options of a hosted service that the owner of a key needs. */
  record HostedOptions(long keepMillis, boolean isIdempotent, boolean isAnywhere)
      implements CallMessage {
    public HostedOptions {
      Ranges.within(
          "keepMillis", keepMillis, 0, KringleService.MAX_DEDUPLICATION_WINDOW.toMillis());
    }

    boolean remembers() {
      return keepMillis > 0;
    }

    /** Whether a call that a lost host may have handled can go to another. */
    boolean mayRepeat() {
      return !remembers() || isIdempotent;
    }
  }

  /** A request that the owner of its key passes to a host. */
  record HostedRequest(Id key, Id caller, ServiceRequest request) implements CallMessage {}

  /**
   * Reports that the owner of the key has no host for a request, or has lost it. The caller
   * retries.
   *
   * @param isInDoubt whether a host may have handled the request
   * @param isMisdirected whether the request named another boot id, which may have passed it on
   */
  record NoHost(String reason, boolean isInDoubt, @Added boolean isMisdirected)
      implements CallMessage {
    NoHost(String reason, boolean isInDoubt) {
      this(reason, isInDoubt, false);
    }
  }
}
