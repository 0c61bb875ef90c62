// The sample page: chat and send files over one data channel. Text frames are JSON; binary frames are parts of a file.
import { join } from './kringle-webrtc.js';

const MAX_FILE_BYTES = 256 << 20; // The receiver keeps a file in memory.
const PART_BYTES = 16 << 10;
const MAX_BUFFERED_BYTES = 1 << 20;
const { join: joinForm, call: callForm, chat: chatForm } = document.forms;
let peer, current;

const enable = (form, isEnabled) => (form.firstElementChild.disabled = !isEnabled);
const note = (text) => log(text).classList.add('note');
const submit = (form, action) =>
  form.addEventListener('submit', (event) => (event.preventDefault(), action().catch((error) => note(error.message))));

function log(...content) {
  const line = document.getElementById('log').appendChild(document.createElement('li'));
  line.append(...content);
  line.scrollIntoView({ block: 'nearest' });
  return line;
}

function showStatus(node, error) {
  document.getElementById('status').textContent = node ? `Registered at ${node}` : (error?.message ?? 'Looking for a node');
}

function talk({ peerId, channel }) {
  if (current) return channel.close(); // One conversation at a time.
  const name = peerId.slice(0, 8);
  let file;
  current = channel;
  channel.binaryType = 'arraybuffer';
  channel.onclose = () => ((current = null), enable(chatForm, false), enable(callForm, true), note(`${name} has left`));
  channel.onmessage = ({ data }) => {
    if (typeof data === 'string') {
      const message = JSON.parse(data);
      if ('text' in message) log(`${name}: ${message.text}`);
      else file = message.size <= MAX_FILE_BYTES && { name: message.name, missing: message.size, parts: [] };
    } else if (file) {
      file.parts.push(data);
      file.missing -= data.byteLength;
    }
    if (file && file.missing <= 0) {
      const href = URL.createObjectURL(new Blob(file.parts, { type: 'application/octet-stream' }));
      log(`${name} sent `, Object.assign(document.createElement('a'), { href, download: file.name, textContent: file.name }));
      file = null;
    }
  };
  enable(chatForm, true);
  enable(callForm, false);
  note(`Connected to ${name}`);
}

async function sendFile(channel, file) {
  if (file.size > MAX_FILE_BYTES) throw new Error('This page sends files of at most 256 MiB');
  channel.bufferedAmountLowThreshold = MAX_BUFFERED_BYTES / 2;
  channel.send(JSON.stringify({ name: file.name, size: file.size }));
  for (let at = 0; at < file.size; at += PART_BYTES) {
    channel.send(await file.slice(at, at + PART_BYTES).arrayBuffer());
    if (channel.bufferedAmount > MAX_BUFFERED_BYTES) {
      await new Promise((resolve) => (channel.onbufferedamountlow = channel.onclosing = channel.onerror = resolve));
    }
  }
  log(`You sent ${file.name}`);
}

joinForm.nodes.value = location.origin;
submit(joinForm, async () => {
  enable(joinForm, false);
  const options = { nodes: joinForm.nodes.value.trim().split(/\s+/), token: joinForm.token.value };
  peer = await join(options).finally(() => enable(joinForm, true));
  Object.assign(peer, { onconnection: talk, onstatus: showStatus, onerror: (error) => note(error.message) });
  document.getElementById('me').textContent = peer.id;
  showStatus(peer.node);
  enable(joinForm, false);
  enable(callForm, true);
});
submit(callForm, async () => talk(await peer.connect(callForm.peer.value)));
submit(chatForm, async () => {
  current.send(JSON.stringify({ text: chatForm.text.value }));
  log(`You: ${chatForm.text.value}`);
  chatForm.text.value = '';
});
chatForm.file.addEventListener('change', async () => {
  chatForm.file.disabled = true;
  await sendFile(current, chatForm.file.files[0]).catch((error) => note(error.message));
  Object.assign(chatForm.file, { disabled: false, value: '' });
});
