/** Measures Kringle, Hazelcast, Redis, etcd and NATS JetStream with the same workloads. */
package io.kringle.beside.compare;
