package io.kringle.beside.compare;

import io.kringle.bench.measure.Load;
import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import site.ycsb.WorkloadException;
import site.ycsb.measurements.Measurements;
import site.ycsb.workloads.CoreWorkload;

/**
 * One of YCSB's core workloads A to F. YCSB chooses the operations, keys and values; {@link Load}
 * calls and times it, in a JVM that is already warm.
 */
final class YcsbWorkload {
  private static final int RECORDS = 10_000;

  private final CoreWorkload workload;
  private final YcsbBinding binding;

  YcsbWorkload(String name, Cluster cluster) throws IOException, WorkloadException {
    String mix =
        switch (name) {
          case "ycsb-a" -> "readproportion=0.5 updateproportion=0.5";
          case "ycsb-b" -> "readproportion=0.95 updateproportion=0.05";
          case "ycsb-c" -> "readproportion=1";
          case "ycsb-d" -> "readproportion=0.95 insertproportion=0.05 requestdistribution=latest";
          case "ycsb-e" -> "scanproportion=0.95 insertproportion=0.05 maxscanlength=100 table=e";
          case "ycsb-f" -> "readproportion=0.5 readmodifywriteproportion=0.5";
          default -> throw new IllegalArgumentException(name + " is not a workload of YCSB");
        };
    // E has its own table, since each system inserts a different number of records in D.
    String common =
        "table=usertable readproportion=0 updateproportion=0 requestdistribution=zipfian"
            + " writeallfields=true operationcount=100000 recordcount=";
    Properties properties = new Properties();
    properties.load(new StringReader((common + RECORDS + " " + mix).replace(' ', '\n')));
    Measurements.setProperties(properties);
    workload = new CoreWorkload();
    workload.init(properties);
    binding = new YcsbBinding(cluster, properties);
  }

  String table() {
    return binding.getProperties().getProperty("table");
  }

  void load() throws InterruptedException {
    Load.preload(
        RECORDS, record -> CompletableFuture.completedFuture(workload.doInsert(binding, null)));
  }

  /** Runs one operation, and blocks until it has completed. */
  CompletionStage<?> next() {
    workload.doTransaction(binding, null);
    return CompletableFuture.completedFuture(null);
  }
}
