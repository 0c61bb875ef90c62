package io.kringle.transport.nat;

import io.kringle.common.Ranges;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Links;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/** The messages that find nodes behind a NAT, and set up connections to them. */
public sealed interface NatMessage extends Links.DirectMessage {
  /** The maximum number of addresses that a node can ask another to dial. */
  int MAX_ADDRESSES = 6;

  /** The number of members closest to an id that a response names, and that a lookup asks. */
  int CLOSEST = 4;

  /** A request to a member that can be dialled. */
  sealed interface Request extends NatMessage {
    long request();
  }

  /** The response to the {@link Request} with the same number. */
  sealed interface Response extends NatMessage {
    long request();
  }

  /** Declines any request. */
  record Refused(long request, String reason) implements Response {
    public Refused {
      Ranges.atMost("the length of reason", 256, reason.length());
    }
  }

  /** Asks for a node, or for members that are closer to its id. */
  record Find(long request, Id target) implements Request {}

  /**
   * Responds to {@link Find}.
   *
   * @param node the target, if it can be dialled or has a reservation at the sender
   * @param addresses those of the reservation
   */
  record Found(long request, Optional<Peer> node, List<Endpoint> addresses, List<Peer> closest)
      implements Response {
    public Found {
      addresses = Ranges.atMost("addresses", MAX_ADDRESSES, addresses);
      closest = Ranges.atMost("closest", CLOSEST, closest);
    }
  }

  /** Makes or renews the sender's reservation, which lasts for {@code millis}. */
  record Reserve(long request, long millis, List<Endpoint> addresses) implements Request {
    public Reserve {
      Ranges.millis("millis", millis);
      addresses = Ranges.atMost("addresses", MAX_ADDRESSES, addresses);
    }
  }

  /** Confirms a reservation, with the address that the request came from. */
  record Reserved(long request, Optional<Endpoint> observed, List<Peer> closest)
      implements Response {
    public Reserved {
      closest = Ranges.atMost("closest", CLOSEST, closest);
    }
  }

  /** Asks which address this request came from. */
  record Observe(long request) implements Request {}

  /** Responds to {@link Observe}. */
  record Observed(long request, Optional<Endpoint> address) implements Response {}

  /** Asks a member to dial a port of the host that this request came from. */
  record DialBack(long request, int port) implements Request {
    public DialBack {
      Ranges.within("port", port, 1, 65_535);
    }
  }

  /** Responds to {@link DialBack}. */
  record DialledBack(long request, boolean reached) implements Response {}

  /** Asks a relay for a circuit to the target, or else to have the target dial the sender. */
  record Connect(long request, Id target, boolean circuit, List<Endpoint> addresses)
      implements Request {
    public Connect {
      addresses = Ranges.atMost("addresses", MAX_ADDRESSES, addresses);
    }
  }

  /** Responds to {@link Connect}, with the caller's ticket if it asked for a circuit. */
  record Accepted(long request, Optional<Id> ticket) implements Response {}

  /** Passes a call from a relay to its target, which joins the circuit or dials the caller. */
  record Incoming(Peer caller, Optional<Id> ticket, List<Endpoint> addresses)
      implements NatMessage {
    public Incoming {
      addresses = Ranges.atMost("addresses", MAX_ADDRESSES, addresses);
    }
  }

  /** Begins an attempt to replace a relayed path. Sent by the lower id, on that path. */
  record PunchOffer(int attempt, List<Endpoint> addresses) implements NatMessage {
    public PunchOffer {
      addresses = Ranges.atMost("addresses", MAX_ADDRESSES, addresses);
    }
  }

  /**
   * Responds to {@link PunchOffer}.
   *
   * @param symmetric whether the sender's NAT uses another port for each destination
   */
  record PunchAnswer(int attempt, List<Endpoint> addresses, boolean symmetric)
      implements NatMessage {
    public PunchAnswer {
      addresses = Ranges.atMost("addresses", MAX_ADDRESSES, addresses);
    }
  }

  /** Makes the receiver dial now. The sender dials half a round trip after sending. */
  record PunchSync(int attempt) implements NatMessage {}
}
