package io.kringle.ring;

import io.kringle.common.Failure;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The permission or other condition under which a node accepts a message from a client node. It has
 * two kinds of parts:
 *
 * <ul>
 *   <li>a permission of the client's token. Its lack is a failure of the kind {@code
 *       PERMISSION_DENIED};
 *   <li>a rule that every correct client keeps, such as addressing the collection that its request
 *       names. A violation is {@code REFUSED}, with a text that completes the sentence "a client
 *       may send this only …".
 * </ul>
 *
 * <p>Where a method takes several roles, any one of them suffices, and a denial names the first.
 */
@FunctionalInterface
public interface Requirement {
  /** Accepts the message from every client. */
  Requirement NONE = sender -> Optional.empty();

  /**
   * The client that has sent a message.
   *
   * @param collection the collection to which the message is a request, if any
   */
  record Sender(Peer peer, Grant grant, Optional<Id> collection) {}

  /** Returns the reason to reject the message; empty if the requirement is met. */
  Optional<Failure> check(Sender sender);

  /** Requires a role for a key or a blob's name, or for all that begin with it. */
  static Requirement key(String key, Role... roles) {
    return permission(grant -> grant.keyDenial(held(grant, roles), key));
  }

  /** Requires a role for a queue, service, saga or lease, or for all that begin with a name. */
  static Requirement name(String name, Role... roles) {
    return permission(grant -> grant.nameDenial(held(grant, roles), name));
  }

  /** Requires a role for a topic, or for the source of a dead-letter topic. */
  static Requirement topic(String topic, Role... roles) {
    return permission(grant -> grant.topicDenial(held(grant, roles), topic));
  }

  /** Requires a role and a token without prefixes. */
  static Requirement ring(Role role) {
    return permission(grant -> grant.ringDenial(role));
  }

  /** Requires a role, with any prefixes. The handler must limit what the message reaches. */
  static Requirement role(Role... roles) {
    return permission(grant -> grant.denial(held(grant, roles)));
  }

  private static Requirement permission(Function<Grant, Optional<String>> denial) {
    return sender ->
        denial.apply(sender.grant()).map(text -> Failure.of(Failure.Kind.PERMISSION_DENIED, text));
  }

  private static Role held(Grant grant, Role... roles) {
    for (Role role : roles) {
      if (grant.has(role)) {
        return role;
      }
    }
    return roles[0];
  }

  /** Requires that the node which the message names is its sender. */
  static Requirement from(Peer node) {
    return rule("in its own name", sender -> sender.peer().equals(node));
  }

  /** Requires that the id which the message names is that of its sender. */
  static Requirement from(Id node) {
    return rule("in its own name", sender -> sender.peer().id().equals(node));
  }

  /** Requires that the message is a request to the collection that stores its name. */
  static Requirement in(Id collection) {
    return in(collection::equals);
  }

  /** Requires that the message is a request to one of the collections that store its name. */
  static Requirement in(Predicate<Id> isOfName) {
    return rule(
        "to the collection that it names",
        sender -> sender.collection().filter(isOfName).isPresent());
  }

  /** Requires a rule, whose {@code text} completes the sentence "a client may send this only …". */
  static Requirement rule(String text, Predicate<Sender> isKept) {
    return sender ->
        isKept.test(sender)
            ? Optional.empty()
            : Optional.of(Failure.of(Failure.Kind.REFUSED, text));
  }

  /** Requires something for each part of a batch. */
  static <T> Requirement each(List<T> parts, Function<T, Requirement> requirement) {
    return sender -> {
      for (T part : parts) {
        Optional<Failure> failure = requirement.apply(part).check(sender);
        if (failure.isPresent()) {
          return failure;
        }
      }
      return Optional.empty();
    };
  }

  /** Requires both, and reports the failure of this one first. */
  default Requirement and(Requirement other) {
    return sender -> check(sender).or(() -> other.check(sender));
  }

  /** Requires either. If both fail, reports a denial in preference to a broken rule. */
  default Requirement or(Requirement other) {
    return sender ->
        check(sender)
            .flatMap(first ->
                other
                    .check(sender)
                    .map(
                        second -> first.kind() == Failure.Kind.PERMISSION_DENIED ? first : second));
  }
}
