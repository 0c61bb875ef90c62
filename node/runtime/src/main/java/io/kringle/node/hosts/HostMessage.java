package io.kringle.node.hosts;

import io.kringle.HostedName.Kind;
import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.common.access.Role;
import io.kringle.replication.service.ClientProfile;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import java.util.List;
import java.util.Optional;

/** The messages between hosts, the registries of their names, and the members that use them. */
public sealed interface HostMessage extends Message {
  /** The maximum number of names that a node hosts for others. */
  int MAX_NAMES = 512;

  /** The maximum number of hosts or members in a response of a registry. */
  int MAX_LISTED = 2_048;

  /** Registers the messages, with the numbers 440 to 469. */
  static void register(Schema schema) {
    schema
        .add(440, Name.class)
        .add(441, Offer.class)
        .addCarried(442, Register.class)
        .addCarried(443, Registered.class)
        .addCarried(444, Search.class)
        .addCarried(445, Found.class)
        .add(446, Wanted.class)
        .add(447, RegistryMoved.class)
        .addCarried(448, Heartbeat.class)
        .addCarried(449, Demand.class)
        .addCarried(450, HostRequest.class)
        .addCarried(451, HostResponse.class)
        .addCarried(452, HostFailure.class)
        .allowFromClients(Register.class, request -> request.name().requirement())
        .allowFromClients(
            Heartbeat.class,
            beat ->
                Requirement.role(Role.WORK)
                    .and(Requirement.each(beat.offers(), offer -> offer.name().requirement())))
        .allowFromClients(HostResponse.class, response -> Requirement.role(Role.WORK))
        .allowFromClients(HostFailure.class, failure -> Requirement.role(Role.WORK));
  }

  /** A service or a type of entity. */
  record Name(Kind kind, String text) {
    public Name {
      Names.check(text);
    }

    /** Kringle's own services run only on the members that register them. */
    static boolean isHostable(String text) {
      return Names.isName(text) && !text.startsWith(Names.INTERNAL);
    }

    /** Returns the id whose owner is the name's registry. */
    Id position() {
      return Id.ofKey("hosts/" + kind + '/' + text);
    }

    Requirement requirement() {
      return Requirement.name(text, Role.WORK);
    }

    @Override
    public String toString() {
      return (kind == Kind.SERVICE ? "service " : "entity type ") + Names.abbreviate(text);
    }
  }

  /** A name that a node hosts, with the encoded options of its feature. */
  record Offer(Name name, Bytes options) {
    private static final int MAX_OPTIONS_BYTES = 64;

    public Offer {
      Ranges.atMost("the size of the options", MAX_OPTIONS_BYTES, options.size());
    }
  }

  /** Tells the registry of a name whether the sender hosts it. */
  record Register(Name name, ClientProfile profile, boolean isHosted) implements HostMessage {}

  /** The response to {@link Register}, with the members that look for hosts of the name. */
  record Registered(Peer registry, List<Peer> members) implements HostMessage {
    public Registered {
      members = Ranges.atMost("members", MAX_LISTED, members);
    }
  }

  /**
   * Asks a registry to send the hosts of a name to this member, now and in future.
   *
   * @param digest of the hosts that the member has
   */
  record Search(Name name, long digest) implements HostMessage {}

  /** The response to {@link Search}, with the hosts unless the digest has matched. */
  record Found(List<Id> hosts) implements HostMessage {
    public Found {
      hosts = Ranges.atMost("hosts", MAX_LISTED, hosts);
    }
  }

  /** Tells a host to offer a name to a member. */
  record Wanted(Name name, Peer member) implements HostMessage {}

  /** Tells a host to register again, because another member now owns the position of the name. */
  record RegistryMoved(Name name) implements HostMessage {}

  /**
   * Tells a member that the sender is alive, and replaces its earlier offers.
   *
   * @param session identifies a run of the sender
   * @param avoided the names whose handlers have stalled
   */
  record Heartbeat(long session, List<Offer> offers, @Added Optional<List<Name>> avoided)
      implements HostMessage {
    public Heartbeat {
      offers = Ranges.atMost("offers", MAX_NAMES, offers);
      avoided = avoided.map(names -> Ranges.atMost("names", MAX_NAMES, names));
    }

    public Heartbeat(long session, List<Offer> offers) {
      this(session, offers, Optional.empty());
    }
  }

  /**
   * The response to {@link Heartbeat}.
   *
   * @param unwanted the offered names that the member does not use
   * @param isWaiting whether the member still waits for responses of the host
   */
  record Demand(List<Name> unwanted, boolean isWaiting) implements HostMessage {
    public Demand {
      unwanted = Ranges.atMost("names", MAX_NAMES, unwanted);
    }
  }

  /** Carries an encoded request to one run of a host. */
  record HostRequest(Name name, long session, Bytes request) implements HostMessage {}

  /** Carries the encoded response of a host. */
  record HostResponse(Bytes response) implements HostMessage {}

  /** A failure that a host reports, as opposed to one on the way to it. */
  record HostFailure(Failure.Kind kind, String reason) implements HostMessage {
    private static final int MAX_REASON_LENGTH = 1_000;

    public HostFailure {
      if (reason.length() > MAX_REASON_LENGTH) {
        boolean splitsPair = Character.isHighSurrogate(reason.charAt(MAX_REASON_LENGTH - 1));
        reason = reason.substring(0, MAX_REASON_LENGTH - (splitsPair ? 1 : 0));
      }
    }
  }
}
