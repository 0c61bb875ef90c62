import { Readable } from "node:stream";
import { InvalidError, OutcomeUnknownError, UnavailableError } from "./errors.js";
import { chunksOf } from "./events.js";
import type { Options } from "./options.js";
import { query, read, segment, write } from "./request.js";
import { backoff, sleep } from "./timing.js";
import type { Transport } from "./transport.js";

const CHUNK = 256 << 10;
const MAX_FAILURES = 4;

/** The streams that an upload has read. Only their rest is left. */
const usedStreams = new WeakSet<AsyncIterable<Uint8Array>>();

/** A stored blob. */
export interface StoredBlob {
  /** The hash of its content. */
  readonly id: string;
  /** In bytes. */
  readonly length: number;
}

/** Bytes; a stream, which can be read only once; or a function that opens a stream for each attempt. */
export type BlobSource = Uint8Array | AsyncIterable<Uint8Array> | (() => AsyncIterable<Uint8Array>);

/**
 * The blobs of a ring, of up to 64 GiB each. A transfer may take any time while it makes progress.
 *
 * @example
 * await ring.blobs.put(() => createReadStream("model.bin"), { name: "model" });
 * await pipeline(ring.blobs.read("model"), createWriteStream("copy.bin"));
 */
export class Blobs {
  readonly #transport: Transport;

  /** @internal */
  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** Stores a blob on several nodes, and moves `name` to it. It starts over after a failure if its source allows. */
  async put(source: BlobSource, { name, signal }: { name?: string; signal?: AbortSignal } = {}): Promise<StoredBlob> {
    const upload = new Upload(source);
    for (let failures = 1; ; failures++) {
      try {
        const request = write("POST", "/v1/blobs" + query({ name }), () => upload.chunks(), { signal });
        const { id, length } = (await this.#transport.send(request)).json<StoredBlob>();
        return { id, length };
      } catch (error) {
        if (upload.failure) throw upload.failure[0];
        if (!(error instanceof OutcomeUnknownError) || upload.isUsedUp || failures === MAX_FAILURES) throw error;
      }
      await sleep(backoff(failures, 200), signal);
    }
  }

  /** Yields the verified bytes of an id or name, and resumes on another node after a failure. */
  async *read(blob: string, { signal }: Pick<Options, "signal"> = {}): AsyncGenerator<Uint8Array, void> {
    for (let offset = 0, failures = 0; ; await sleep(backoff(failures, 200), signal)) {
      const headers: Record<string, string> = offset ? { range: `bytes=${offset}-` } : {};
      const request = read("/v1/blobs/" + segment(blob), { signal });
      const response = await this.#transport.send({ ...request, headers, isStreamed: true });
      const length = offset + Number(response.header("content-length"));
      if (response.status !== (offset ? 206 : 200) || !response.tag || Number.isNaN(length)) {
        response.stream?.destroy();
        throw response.foreign();
      }
      // A name may move meanwhile.
      blob = response.tag;
      for await (const chunk of chunksOf(response, signal)) {
        offset += chunk.length;
        failures = 0;
        yield chunk;
      }
      if (offset === length) return;
      if (++failures === MAX_FAILURES) {
        throw new UnavailableError(`the download of ${blob} keeps failing at byte ${offset}: see 'kringle status'`);
      }
    }
  }

  /** Deletes the blob with an id or name, and all its names, if it exists. */
  async delete(blob: string, options: Options = {}): Promise<void> {
    await this.#transport.find(write("DELETE", "/v1/blobs/" + segment(blob), undefined, options));
  }
}

/** The body of an upload. The rest of a partly read stream must never be stored as if it were the whole. */
class Upload {
  isUsedUp = false;
  failure: [unknown] | undefined;
  readonly #source: BlobSource;

  constructor(source: BlobSource) {
    if (!(source instanceof Uint8Array || typeof source === "function" || Symbol.asyncIterator in Object(source))) {
      throw new InvalidError(`cannot upload a ${typeof source}: pass a Uint8Array, or a stream of them`);
    }
    this.#source = source;
    // A file that cannot be opened fails before it is read, and an error without a listener ends the process.
    if (source instanceof Readable) source.on("error", (error) => (this.failure = [error]));
  }

  chunks(): AsyncIterable<Uint8Array> {
    if (this.isUsedUp) {
      throw new UnavailableError("the upload has failed, and its source cannot be read again: repeat it");
    }
    return this.#read(this.#source);
  }

  async *#read(source: BlobSource): AsyncGenerator<Uint8Array> {
    if (source instanceof Uint8Array) {
      for (let start = 0; start < source.length; start += CHUNK) yield source.subarray(start, start + CHUNK);
      return;
    }
    this.isUsedUp = typeof source !== "function";
    try {
      const stream = typeof source === "function" ? source() : source;
      if (usedStreams.has(stream)) throw new InvalidError("an earlier upload has read from this stream: open it again");
      usedStreams.add(stream);
      for await (const chunk of stream) {
        if (!(chunk instanceof Uint8Array)) throw new InvalidError("the source of a blob must yield Uint8Arrays");
        // The source may fill its buffer again before the socket has sent it.
        yield Buffer.from(chunk);
      }
    } catch (error) {
      this.failure = [error];
      throw error;
    }
  }
}
