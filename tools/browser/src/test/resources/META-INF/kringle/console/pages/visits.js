import { Figures, Heading, Loaded, can, get, html, useLoad } from '../kit.js';

function Visits() {
  const visits = useLoad(() => get('/v1/kv/visits'), []);
  return html`
    <${Heading} title="Visits" />
    <${Loaded} from=${visits}>${(count) => html`<${Figures} items=${[['Today', count]]} />`}<//>`;
}

export default {
  path: 'visits', // The page is at /#/visits.
  title: 'Visits',
  order: 60, // Its place in the menu; the standard pages have 0 to 50.
  icon: 'M5 20V10M12 20V4M19 20v-7', // An SVG path on a grid of 24 by 24.
  allowed: () => can('read', { key: 'visits' }),
  view: Visits, // Receives the query of its address as the property `parameters`.
};
