import { type Dispatcher, Pool } from "undici";
import { Attempt, type Failure, type Limits } from "./attempt.js";
import { type Request, Response } from "./request.js";
import type { Settings } from "./settings.js";

/** A node closes idle connections after 60 s. */
const KEEP_ALIVE = 30_000;

interface Route {
  pool: Pool;
  basePath: string;
  authority: string | undefined;
}

/** The connection pools of a client. Idle connections do not keep the process alive. */
export class Connections {
  readonly #routes = new Map<string, Route>();
  readonly #replaced = new Set<Pool>();
  readonly #settings: Settings;
  readonly #program: string;

  constructor(settings: Settings, program: string) {
    this.#settings = settings;
    this.#program = program;
  }

  send(request: Request, node: string, path: string, limits: Limits): Promise<Response | Failure> {
    const token = request.token ?? this.#settings.token();
    const headers = ["kringle-program", this.#program];
    if (token) headers.push("authorization", "Bearer " + token);
    for (const name in request.headers) headers.push(name, request.headers[name]!);
    const chunks = typeof request.body === "function" ? request.body() : undefined;
    const { pool, basePath } = this.#route(node);
    const attempt = new Attempt(request, new Response(node, token), limits);
    // The types of undici omit the iterables that it takes.
    const body = (chunks ? attempt.watched(chunks) : request.body) as Dispatcher.DispatchOptions["body"];
    pool.dispatch({ method: request.method, path: basePath + path, headers, body }, attempt);
    return attempt.outcome;
  }

  async close(): Promise<void> {
    const pools = [...this.#replaced, ...this.#routes.values().map((route) => route.pool)];
    await Promise.all(pools.map((pool) => pool.destroy()));
  }

  #route(node: string): Route {
    const { authority } = this.#settings;
    const known = this.#routes.get(node);
    if (known && known.authority === authority) return known;
    if (known) this.#replaced.add(known.pool);
    const url = new URL(node);
    const pool = new Pool(url.origin, {
      connect: { ca: authority },
      // A proxy may offer HTTP/2, over which undici resends requests by itself and has no raw headers.
      allowH2: false,
      keepAliveTimeout: KEEP_ALIVE,
      keepAliveMaxTimeout: KEEP_ALIVE,
      headersTimeout: 0,
      bodyTimeout: 0,
    });
    const route = { pool, basePath: url.pathname.replace(/\/$/, ""), authority };
    this.#routes.set(node, route);
    return route;
  }
}
