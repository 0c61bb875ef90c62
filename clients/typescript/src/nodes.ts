/** The URLs of a ring, taken in turn. A node that has failed is skipped until it is marked as up again. */
export class Nodes {
  all: string[];
  readonly down = new Set<string>();
  readonly #configured: readonly string[];
  #turn = Math.floor(Math.random() * 1000);

  constructor(configured: readonly string[]) {
    this.#configured = configured;
    this.all = [...new Set(configured)];
  }

  /** Returns a node, and another one than the last that `failed` if possible. */
  pick(preferred: string | undefined, failed: string | undefined): string {
    if (preferred && !failed && !this.down.has(preferred)) return preferred;
    let nodes = this.all;
    if (this.down.size || failed) {
      const others = nodes.filter((node) => node !== failed);
      nodes = [others.filter((node) => !this.down.has(node)), others].find((some) => some.length) ?? nodes;
    }
    return nodes[++this.#turn % nodes.length]!;
  }

  /** Adds the ring's members, unless the client was given another address, such as that of a load balancer. */
  learn(members: readonly string[]): void {
    if (!members.some((url) => this.all.includes(url))) return;
    const scheme = this.#configured[0]!.split("/")[0]!;
    this.all = [...new Set([...this.#configured, ...members.filter((url) => url.startsWith(scheme))])];
    for (const node of this.down) if (!this.all.includes(node)) this.down.delete(node);
  }
}
