package io.kringle.replication.protocol;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.arcs.RaftGroups;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.context.RequestContext;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.Merging;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.requests.OperationServer;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives a client a server that leads nothing and does not listen, for the subjects that look at
 * local replicas first. It is created at its first use.
 */
final class NoReplicas implements Supplier<OperationServer> {
  private final RequestContext client;
  private @Nullable OperationServer server;

  NoReplicas(RequestContext client) {
    this.client = client;
  }

  @Override
  public OperationServer get() {
    if (server == null) {
      server = Empty.server(client);
    }
    return server;
  }

  private static final class Empty implements ReplicationContext.Replicas {
    static OperationServer server(RequestContext client) {
      return new OperationServer(
          new ReplicationContext(client, new NoStorage(), new Empty()), new RaftGroups());
    }

    @Override
    public void begin(long arc, ArcMeta meta, boolean campaigns) {
      throw noReplica();
    }

    @Override
    public boolean isFree(Arc arc, long but) {
      return true;
    }

    @Override
    public boolean isAbandoned(Merging merging, long right, Id border) {
      throw noReplica();
    }

    @Override
    public void merge(PastMerge merge, Entry.CommitMerge entry) {
      throw noReplica();
    }

    @Override
    public void resume(long arc, Entry.Resume entry) {
      throw noReplica();
    }

    @Override
    public void merged(
        PastMerge merge, long arc, List<PastSplit> splits, List<CommittedTerms> histories) {
      throw noReplica();
    }

    @Override
    public void forget(long arc) {
      throw noReplica();
    }

    @Override
    public boolean isGroupMember(Id id, long incarnation) {
      return false;
    }

    @Override
    public void setAside(long arc, ArcStorage.Batch batch) {
      throw noReplica();
    }

    @Override
    public boolean isSettingAside(Arc range) {
      return false;
    }

    @Override
    public boolean hasSetAside() {
      return false;
    }
  }

  private static IllegalStateException noReplica() {
    return new IllegalStateException("a client stores no replicas");
  }
}
