package io.kringle.grpc.runtime;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kringle.auth.AuthFailureLog;
import io.kringle.auth.Authenticator;
import io.kringle.auth.Authenticator.Verdict;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.grpc.Flood;
import io.kringle.grpc.FloodMesh;
import io.kringle.grpc.mesh.Mesh;
import io.kringle.grpc.mesh.MeshAddress;
import io.kringle.grpc.mesh.MeshCounter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import peer2peer.node.ConnectRequest;
import peer2peer.node.ConnectResponse;
import peer2peer.node.FloodRequest;
import peer2peer.node.FloodResponse;
import peer2peer.node.NodeGrpc;

/** Serves the gRPC methods {@code connect} and {@code flood} of the flooding mesh. */
final class MeshService extends NodeGrpc.NodeImplBase implements ServerInterceptor {
  private static final Context.Key<MeshCaller> CALLER = Context.key("caller");

  private record MeshCaller(InetAddress address, @Nullable String authorization) {}

  private final MeshSecurity security;
  private final Optional<Authenticator> authenticator;
  private final AuthFailureLog failures;
  private final Executor loop;

  /** Runs name lookups, which block. */
  private final ThreadPoolExecutor lookups =
      new ThreadPoolExecutor(
          4,
          4,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(64),
          new ThreadFactoryBuilder().setNameFormat("kringle-mesh-lookup").setDaemon(true).build());

  /** Present between {@link #open} and {@link #close}; used only on the loop. */
  private Optional<Mesh> running = Optional.empty();

  MeshService(
      MeshSecurity security,
      Optional<Authenticator> authenticator,
      AuthFailureLog failures,
      Executor loop) {
    this.security = security;
    this.authenticator = authenticator;
    this.failures = failures;
    this.loop = loop;
  }

  void open(Mesh mesh) {
    running = Optional.of(mesh);
  }

  void close() {
    running = Optional.empty();
    lookups.shutdownNow();
  }

  private Mesh mesh() {
    return running.orElseThrow(() -> error(Status.UNAVAILABLE, "the node is starting or stopping"));
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var remote = (InetSocketAddress) call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    MeshCaller caller =
        new MeshCaller(
            Objects.requireNonNull(remote).getAddress(), headers.get(MeshSecurity.AUTHORIZATION));
    return Contexts.interceptCall(Context.current().withValue(CALLER, caller), call, headers, next);
  }

  @Override
  public void connect(ConnectRequest request, StreamObserver<ConnectResponse> response) {
    MeshCaller caller = CALLER.get();
    respond(
        response,
        admit(caller)
            .thenComposeAsync(
                grant -> {
                  MeshAddress address =
                      security.checkClaim(request.getNeighbor(), caller.address());
                  return CompletableFuture.supplyAsync(() -> add(address, grant), loop);
                },
                lookups));
  }

  private ConnectResponse add(MeshAddress address, Optional<Grant> grant) {
    if (mesh().isSelf(address)) {
      throw error(Status.INVALID_ARGUMENT, "a peer cannot be its own neighbour");
    }
    if (!(grant.isPresent() ? mesh().connected(address, grant.get()) : mesh().connected(address))) {
      throw error(
          Status.RESOURCE_EXHAUSTED,
          "the node has reached kringle.grpc.max-neighbours; try another peer");
    }
    return ConnectResponse.getDefaultInstance();
  }

  /** Removes the neighbours whose tokens were revoked or have expired. A failed lookup does not. */
  void checkTokens() {
    for (Grant grant : running.map(Mesh::grants).orElse(List.of())) {
      var _ =
          authenticator
              .orElseThrow()
              .isStillValid(grant)
              .thenAcceptAsync(
                  isValid -> running.filter(mesh -> !isValid).ifPresent(mesh -> mesh.revoke(grant)),
                  loop);
    }
  }

  @Override
  public void flood(FloodRequest request, StreamObserver<FloodResponse> response) {
    respond(response, admit(CALLER.get()).thenApplyAsync(admitted -> receive(request), loop));
  }

  private FloodResponse receive(FloodRequest request) {
    Optional<Long> ttl = request.hasTtl() ? Optional.of(request.getTtl()) : Optional.empty();
    MeshCounter outcome =
        mesh()
            .received(new Flood(request.getSource(), request.getUid(), request.getMessage(), ttl));
    if (outcome == MeshCounter.REFUSED) {
      throw error(Status.RESOURCE_EXHAUSTED, "too many floods wait for the ring; retry later");
    }
    return FloodResponse.newBuilder().setStatus(outcome != MeshCounter.EXPIRED).build();
  }

  /** Completes if the caller is within its rate limit and has a valid token, where one is due. */
  private CompletionStage<Optional<Grant>> admit(MeshCaller caller) {
    CompletionStage<Void> withinRate =
        CompletableFuture.runAsync(
            () -> {
              if (!mesh().admit(caller.address().getHostAddress())) {
                throw error(
                    Status.RESOURCE_EXHAUSTED,
                    "the caller's host exceeds kringle.grpc.max-rate; retry later");
              }
            },
            loop);
    return authenticator.isEmpty()
        ? withinRate.thenApply(done -> Optional.empty())
        : withinRate
            .thenCompose(done -> authenticate(caller))
            .thenApply(verdict -> Optional.of(authorize(verdict)));
  }

  private CompletionStage<Verdict> authenticate(MeshCaller caller) {
    String header = caller.authorization();
    int length = MeshSecurity.BEARER.length();
    if (header == null || !header.regionMatches(true, 0, MeshSecurity.BEARER, 0, length)) {
      failures.record("grpc", caller.address(), "", Verdict.MISSING);
      throw error(Status.UNAUTHENTICATED, "send the metadata 'authorization: Bearer TOKEN'");
    }
    String token = header.substring(length);
    return authenticator
        .orElseThrow()
        .authenticate(token, caller.address())
        .thenApply(verdict -> failures.recordIfFailed("grpc", caller.address(), token, verdict));
  }

  private static Grant authorize(Verdict verdict) {
    if (verdict instanceof Verdict.Accepted accepted) {
      Optional<String> denial = accepted.grant().topicDenial(Role.PUBLISH, FloodMesh.TOPIC);
      if (denial.isPresent()) {
        throw error(Status.PERMISSION_DENIED, denial.get());
      }
      return accepted.grant();
    } else if (verdict instanceof Verdict.Rejected rejected) {
      throw error(Status.UNAUTHENTICATED, rejected.reason());
    } else {
      throw error(Status.RESOURCE_EXHAUSTED, "too many invalid tokens; retry later");
    }
  }

  private static <T> void respond(StreamObserver<T> response, CompletionStage<T> result) {
    // Without a handler, a response to a caller that has given up would throw.
    ((ServerCallStreamObserver<T>) response).setOnCancelHandler(() -> {});
    result.whenComplete((value, thrown) -> {
      Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
      switch (failure) {
        case StatusRuntimeException status -> response.onError(status);
        case IllegalArgumentException invalid ->
            response.onError(error(Status.INVALID_ARGUMENT, invalid.getMessage()));
        case null -> {
          response.onNext(value);
          response.onCompleted();
        }
        default ->
            response.onError(error(Status.UNAVAILABLE, "cannot check the caller now; retry later"));
      }
    });
  }

  private static StatusRuntimeException error(Status status, @Nullable String reason) {
    return status.withDescription(reason).asRuntimeException();
  }
}
