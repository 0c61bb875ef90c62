export type { Blobs, BlobSource, StoredBlob } from "./blobs.js";
export type { Cache } from "./caches.js";
export { type Client, connect, type ConnectOptions } from "./client.js";
export { bytes, type Codec, json, text } from "./codec.js";
export { Decimal } from "./decimal.js";
export type { Command, Entities, EntityCodecs } from "./entities.js";
export * from "./errors.js";
export type { Conditions, FieldType, FieldValue, IndexStatus, Mismatch, QueryOptions } from "./indexes.js";
export type { Lease, LeaseOptions } from "./leases.js";
export type * from "./options.js";
export { DELETE } from "./records.js";
export type { DeleteOptions, ExpiringOptions, Page, PutOptions, Records, StoredRecord } from "./records.js";
export type { Call, CallOptions, HostOptions, Service } from "./services.js";
export type { EnqueueOptions, Queue, Task, TaskOptions, TaskStatus } from "./tasks.js";
export type {
  AnycastOptions,
  ConsumeOptions,
  Message,
  PublishOptions,
  SeekOptions,
  SeekResult,
  Start,
  SubscribeOptions,
  Subscription,
  Topic,
} from "./topics.js";
export type { Transaction } from "./transactions.js";
export type { Change, Watch } from "./watches.js";
export type { Delivery, Handler, Worker } from "./workers.js";
