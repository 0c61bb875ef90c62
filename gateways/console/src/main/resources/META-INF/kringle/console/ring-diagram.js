// Draws the ring: ids run clockwise from the top, and a position is a fraction of a turn.

import { format, html } from './kit.js';

const ARC_RADIUS = 150;
const NODE_RADIUS = 178;
const LABEL_RADIUS = 198;
const INNER_RADIUS = 132;
const MAX_LABELS = 24;
const MAX_DOTS = 100;
const MAX_LABEL_LENGTH = 10;
const LABEL_HEIGHT = 19;

const position = (id) => parseInt(id.slice(0, 10), 16) / 16 ** 10;

/** The fraction of the ring in a range. A range that ends where it starts is the whole ring. */
export const share = ({ from, to }) => (from === to ? 1 : (position(to) - position(from) + 1) % 1);

const point = (turn, radius) => [radius * Math.sin(2 * Math.PI * turn), -radius * Math.cos(2 * Math.PI * turn)];

/** Two halves, because one SVG arc cannot be a whole circle. */
function arcShape(arc) {
  const gap = Math.min(0.002, share(arc) / 4);
  const [start, length] = [position(arc.from) + gap, share(arc) - 2 * gap];
  const to = (turn) => `A${ARC_RADIUS} ${ARC_RADIUS} 0 0 1 ${point(turn, ARC_RADIUS)}`;
  return `M${point(start, ARC_RADIUS)}${to(start + length / 2)}${to(start + length)}`;
}

function chord(from, to) {
  const [start, end] = [point(position(from), INNER_RADIUS), point(position(to), INNER_RADIUS)];
  return `M${start}Q${(start[0] + end[0]) / 4} ${(start[1] + end[1]) / 4} ${end}`;
}

/** Ids are random, so neighbours may be close. On each side, a label moves outwards until it clears the one before. */
function labels(nodes) {
  const placed = [];
  const wanted = nodes.map((node) => [node, ...point(position(node.id), LABEL_RADIUS)]);
  for (let [node, x, y] of wanted.sort((one, other) => Math.abs(one[2]) - Math.abs(other[2]))) {
    const collides = (label) => label.x < 0 === x < 0 && Math.abs(label.y - y) < LABEL_HEIGHT;
    while (placed.some(collides)) y += y < 0 ? -2 : 2;
    placed.push({ node, x, y });
  }
  return placed;
}

/** The names of nodes tend to differ at their ends. */
const clipped = (text) => (text.length > MAX_LABEL_LENGTH ? `${text.slice(0, 4)}…${text.slice(-4)}` : text);

/** `ring` is the model of pages/ring.js, and `located` the response of /v1/locate, if the user typed a key. */
export function RingDiagram({ ring, located }) {
  const { nodes, arcs, transfers, node: nodeOf } = ring;
  const faded = (isRelevant) => (located && !isRelevant ? 'faded' : '');
  const stores = (node) => located?.members.some(({ id }) => id === node.id);
  const responding = nodes.filter((node) => !node.isAbsent).length;
  // The dots of a large ring would hide each other, and its total would not fit the circle.
  const isLarge = nodes.length > MAX_DOTS;
  const dots = isLarge ? nodes.filter((node) => node.state !== 'up' || stores(node)) : nodes;
  const ofAll = responding < nodes.length ? ` of ${nodes.length}` : '';
  const [keyX, keyY] = located ? point(position(located.id), ARC_RADIUS) : [];
  return html`
    <svg class="ring" viewBox="-304 -232 608 464" role="img"
        aria-label="A ring of ${format.plural(nodes.length, 'node')} and ${format.plural(arcs.length, 'arc')}">
      <circle class="orbit" r=${NODE_RADIUS} />
      <circle class="track" r=${ARC_RADIUS} />
      ${arcs.map((arc) => html`
        <g key=${arc.number} class="arc ${arc.health} ${nodeOf(arc.leader).hue} ${faded(arc.number === located?.number)}">
          <title>
            Arc ${format.shortId(arc.from)} to ${format.shortId(arc.to)}: ${arc.health}, led by ${nodeOf(arc.leader).name},
            ${' '}about ${format.plural(arc.records, 'record')}, including deleted and internal ones
          </title>
          <path class="edge" d=${arcShape(arc)} />
          <path class="band" d=${arcShape(arc)} />
        </g>`)}
      ${transfers.map(({ id, from, to }) => html`<path key=${id} class="transfer ${to.hue}" d=${chord(from.id, to.id)} />`)}
      ${located?.members.map(({ id }) => html`<path class="replica ${nodeOf(id).hue}" d=${chord(located.id, id)} />`)}
      ${dots.map((node) => {
        const [x, y] = point(position(node.id), NODE_RADIUS);
        return html`
          <g key=${node.id} class="node ${node.hue} ${node.isAbsent ? 'absent' : ''} ${faded(stores(node))}"
              data-id=${node.id} transform="translate(${x} ${y})">
            <title>${node.name} (${node.endpoint}): ${node.state}</title>
            <circle r=${nodes.length > MAX_LABELS ? 5 : 10} />
            ${node.isAbsent && html`<path d="M-4-4 4 4M4-4-4 4" />`}
          </g>`;
      })}
      ${labels(nodes.length > MAX_LABELS ? nodes.filter(stores) : nodes).map(({ node, x, y }) => html`
        <text key=${node.id} class="label ${faded(stores(node))}" x=${x} y=${y} text-anchor=${x < 0 ? 'end' : 'start'}>
          ${clipped(node.name)}
        </text>`)}
      ${located ? html`<circle class="key" cx=${keyX} cy=${keyY} r="7" />` : html`
        <text class="total" y="-6">${responding}${!isLarge && ofAll}</text>
        <text class="caption" y="30">${isLarge && `${ofAll} `}${nodes.length === 1 ? 'node' : 'nodes'}</text>`}
    </svg>`;
}
