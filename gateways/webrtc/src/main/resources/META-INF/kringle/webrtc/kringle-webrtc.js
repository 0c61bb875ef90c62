// Opens WebRTC data channels between browsers, with a Kringle ring for signalling. See docs/guides/gateways.md.
const ECDSA = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const MAX_PENDING_CALLS = 32;
const SILENCE_MS = 45_000; // A node confirms a registration every 20 s.

const utf8 = (text) => new TextEncoder().encode(text);
const toBase64 = (buffer) => btoa(String.fromCharCode(...new Uint8Array(buffer)));
const fromBase64 = (text) => Uint8Array.from(atob(text), (char) => char.charCodeAt(0));
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms * (0.5 + Math.random())));
const signed = (from, to, body) => `kringle-webrtc-signal\n${from}\n${to}\n${body}`;
const isTemporary = ({ status }) => !status || status === 410 || status === 429 || status >= 500;
const idOf = async (publicKey) =>
  [...new Uint8Array(await crypto.subtle.digest('SHA-256', publicKey))].map((b) => b.toString(16).padStart(2, '0')).join('');

/** Registers at one of the nodes, and resolves to the peer. Rejects if no node accepts it in time. */
export async function join({ nodes = [new URL(import.meta.url).origin], token, keys, rtc = {}, timeout = 15_000 } = {}) {
  if (!isSecureContext) throw new Error('WebCrypto needs a page from https:// or localhost');
  keys ??= await crypto.subtle.generateKey(ECDSA, false, ['sign', 'verify']);
  const raw = await crypto.subtle.exportKey('raw', keys.publicKey);
  const publicKey = toBase64(raw);
  const sign = async (text) => toBase64(await crypto.subtle.sign(ECDSA, keys.privateKey, utf8(text)));
  const peer = { id: await idOf(raw), node: null, onconnection: null, onstatus: null, onerror: null, connect, close };
  const calls = new Map(); // By peer id and call id, until the connection closes.
  const requestMs = Math.ceil(timeout / 3); // Leaves time to try another node.
  let link, iceServers, ended, lastError; // link is the stream to the current node.

  async function request(node, path, body, signal = AbortSignal.timeout(requestMs)) {
    const headers = { 'Content-Type': 'application/json', ...(token && { Authorization: `Bearer ${token}` }) };
    const init = { method: body ? 'POST' : 'GET', headers, body: JSON.stringify(body), signal };
    const response = await fetch(new URL(`/v1/webrtc/${path}`, node), init);
    if (response.ok) return response;
    const { detail = response.statusText } = await response.json().catch(() => ({}));
    throw Object.assign(new Error(detail), { status: response.status });
  }

  // EventSource cannot send a token, so this reads the stream itself.
  async function listen(node) {
    const stream = (link = Object.assign(new AbortController(), { node }));
    const watch = (ms) => setTimeout(() => stream.abort(new Error(`${node} does not respond`)), ms);
    let watchdog = watch(requestMs);
    try {
      const response = await request(node, 'events', undefined, stream.signal);
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      for (let rest = '', part; !(part = await reader.read()).done; ) {
        const events = (rest + part.value).split('\n\n');
        rest = events.pop();
        for (const [, type, json] of events.map((text) => /^event: (\w+)\ndata: (.*)$/s.exec(text) ?? [])) {
          const data = json && JSON.parse(json);
          if (type === 'challenge') {
            const signature = await sign(`kringle-webrtc-register\n${data.challenge}`);
            await request(node, 'register', { session: (stream.session = data.session), publicKey, signature });
          } else if (type === 'registered') {
            clearTimeout(watchdog);
            watchdog = watch(SILENCE_MS);
            iceServers = data.iceServers;
            if (!peer.node) report(node);
          } else if (type === 'signal') await receive(data).catch((error) => peer.onerror?.(error));
          else if (type === 'superseded') close(new Error('this key has registered elsewhere'));
        }
      }
    } finally {
      clearTimeout(watchdog);
      stream.abort();
    }
  }

  function report(node) {
    peer.node = node;
    queueMicrotask(() => peer.onstatus?.(node, ended));
  }

  async function stayRegistered() {
    for (let turn = 0, failures = 0; !ended; turn++) {
      await listen(nodes[turn % nodes.length]).catch((error) => (lastError = error));
      failures = peer.node ? 0 : failures + 1;
      if (peer.node) report(null);
      if ([401, 403].includes(lastError?.status)) close(lastError);
      await pause(Math.min(5_000, 50 * 2 ** Math.floor(failures / nodes.length)));
    }
  }

  // Retries while either browser moves to another node. A duplicate has no effect at the receiver.
  async function send(call, message) {
    const body = JSON.stringify({ call: call.id, ...message });
    const data = JSON.stringify({ body, publicKey, signature: await sign(signed(peer.id, call.peerId, body)) });
    for (; !ended && Date.now() < call.deadline && calls.has(call.key); await pause(150)) {
      const used = link;
      try {
        if (peer.node) return await request(used.node, 'signals', { session: used.session, to: call.peerId, data });
      } catch (error) {
        if (!isTemporary(error)) throw error;
        if (!error.status || error.status === 410) used.abort(error);
        call.error = error;
      }
    }
    if (ended) throw ended;
  }

  // The signature covers the DTLS fingerprint, so not even a node can intercept the connection.
  async function receive({ from, data }) {
    const { body, publicKey: claimed, signature } = JSON.parse(data);
    const key = await crypto.subtle.importKey('raw', fromBase64(claimed), ECDSA, false, ['verify']);
    const isSigned = await crypto.subtle.verify(ECDSA, key, fromBase64(signature), utf8(signed(from, peer.id, body)));
    if (!isSigned || from !== (await idOf(fromBase64(claimed)))) throw new Error(`refused a forged signal from ${from}`);
    const { call: id, description, candidate } = JSON.parse(body);
    let call = calls.get(`${from} ${id}`);
    if (!call && description?.type === 'offer' && peer.onconnection) {
      const pending = [...calls.values()].filter(({ channel }) => channel.readyState === 'connecting');
      if (pending.length >= MAX_PENDING_CALLS) throw new Error(`refused a call from ${from}: too many are pending`);
      call = begin(from, id);
      call.opened.then((opened) => peer.onconnection?.(opened), (error) => peer.onerror?.(error));
    }
    if (call && candidate) await call.connection.addIceCandidate(candidate);
    else if (call && description && !call.connection.remoteDescription) {
      await call.connection.setRemoteDescription(description);
      if (description.type === 'offer') await describe(call);
    }
  }

  async function describe(call) {
    await call.connection.setLocalDescription();
    call.post({ description: call.connection.localDescription });
  }

  function begin(peerId, id) {
    const connection = new RTCPeerConnection({ iceServers, ...rtc });
    const channel = connection.createDataChannel('kringle', { negotiated: true, id: 0 });
    const call = { key: `${peerId} ${id}`, id, peerId, connection, channel, deadline: Date.now() + timeout };
    calls.set(call.key, call);
    call.opened = new Promise((resolve, reject) => {
      const end = (error) => (calls.delete(call.key), clearTimeout(timer), connection.close(), reject(error));
      const cause = () => (peer.node ? call.error : lastError)?.message ?? 'it does not answer, or a TURN server is needed';
      const fail = () => end(new Error(`cannot connect to ${peerId}: ${cause()}`));
      const timer = setTimeout(fail, timeout);
      let sent = Promise.resolve(); // An open channel no longer depends on signals.
      call.post = (message) => (sent = sent.then(() => send(call, message)).catch((e) => channel.readyState === 'open' || end(e)));
      connection.addEventListener('icecandidate', ({ candidate }) => candidate && call.post({ candidate }));
      connection.addEventListener('connectionstatechange', () => connection.connectionState === 'failed' && fail());
      channel.addEventListener('close', fail);
      channel.addEventListener('open', () => (clearTimeout(timer), resolve({ peerId, channel, connection })));
    });
    return call;
  }

  /** Resolves to { peerId, channel, connection } when the data channel is open. */
  async function connect(peerId) {
    if (ended) throw ended;
    const call = begin(peerId, crypto.randomUUID());
    await describe(call);
    return call.opened;
  }

  /** Ends the registration. Open channels stay open. */
  function close(reason = new Error('this peer is closed')) {
    ended ??= reason;
    link.abort();
    report(null);
  }

  stayRegistered();
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => close(new Error(`cannot register at ${nodes}: ${lastError?.message}`)), timeout);
    peer.onstatus = (node) => (clearTimeout(timer), (peer.onstatus = null), node ? resolve(peer) : reject(ended));
  });
}
