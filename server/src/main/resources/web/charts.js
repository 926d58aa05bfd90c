// Charts over time: of one figure, and of a mount's balance.

import { count, h, span, svg } from './elements.js';

const WIDTH = 300;
const HEIGHT = 80;
const LEAST_MILLIS = 600000;
const LEAST_BARS = 20;

/** An hour of values, the newest last; `format` gives one as text. */
export function chart(title, values, { periodMillis, newestMillis }, format) {
  const slots = Math.max(values.length, LEAST_MILLIS / periodMillis);
  const minutes = Math.round((slots * periodMillis) / 60000);
  const most = Math.max(...values, 0);
  const x = (i) => WIDTH - ((values.length - 1 - i) * WIDTH) / (slots - 1);
  const y = (value) => HEIGHT - (most === 0 ? 0 : (value / most) * (HEIGHT - 6)) - 1;
  const points = values.map((value, i) => `${x(i).toFixed(1)},${y(value).toFixed(1)}`);
  const now = values.length > 0 ? format(values.at(-1)) : 'no data';
  const figure = h('b', {}, now);
  const moment = h('span', { class: 'soft small' }, title);
  const here = svg('line', { class: 'here', y1: 0, y2: HEIGHT, visibility: 'hidden' });
  const drawing = svg(
    'svg',
    { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img',
      'aria-label': `${title}: ${now} now, peak ${format(most)} in the last hour` },
    svg('line', { class: 'base', x1: 0, x2: WIDTH, y1: HEIGHT - 0.5, y2: HEIGHT - 0.5 }),
    points.length > 1 && svg('path', { class: 'area', d: `M${x(0).toFixed(1)},${HEIGHT} L${points.join(' ')} L${WIDTH},${HEIGHT}Z` }),
    points.length > 1 && svg('polyline', { class: 'curve', points: points.join(' ') }),
    here,
  );
  const look = (event) => {
    const box = drawing.getBoundingClientRect();
    const back = Math.round(((box.right - event.clientX) / box.width) * (slots - 1));
    const i = values.length - 1 - back;
    if (i >= 0 && i < values.length) {
      here.setAttribute('x1', x(i));
      here.setAttribute('x2', x(i));
      here.setAttribute('visibility', 'visible');
      figure.textContent = format(values[i]);
      moment.textContent = back === 0 ? title : `${Math.round((back * periodMillis) / 60000)} min ago`;
    }
  };
  const leave = () => {
    here.setAttribute('visibility', 'hidden');
    figure.textContent = now;
    moment.textContent = title;
  };
  return h('section', { class: 'card chart', 'data-version': `${title} ${newestMillis}`, pointermove: look, pointerleave: leave },
    figure, moment, drawing,
    h('div', { class: 'scale' }, h('span', {}, minutes === 60 ? '1 h ago' : `${minutes} min ago`), h('span', {}, `peak ${format(most)}`), h('span', {}, 'now')));
}

/** For each period, the saved requests as a bar above the axis, and the cost as a bar below it, on one scale. */
export function balanceChart({ savedByPeriod, costByPeriod, periodMillis, saved, cost }) {
  const slots = Math.max(savedByPeriod.length, LEAST_BARS);
  const [up, down] = [Math.max(...savedByPeriod), Math.max(...costByPeriod)];
  const unit = (HEIGHT - 4) / Math.max(1, up + down);
  const axis = up + down === 0 ? HEIGHT / 2 : 2 + up * unit;
  const width = WIDTH / slots;
  const bars = savedByPeriod.map((above, i) => {
    const back = savedByPeriod.length - 1 - i;
    const place = { x: WIDTH - (back + 1) * width, width: width * 0.8 };
    const [high, low] = [above, costByPeriod[i]].map((value) => value && Math.max(1, value * unit));
    return svg('g', {}, svg('title', {}, `${back === 0 ? 'Now' : `${span(back * periodMillis)} ago`}: saved ${count(above)}, cost ${count(costByPeriod[i])}`),
      svg('rect', { class: 'slot', ...place, y: 0, height: HEIGHT }),
      svg('rect', { class: 'saved', ...place, y: axis - high, height: high }), svg('rect', { class: 'cost', ...place, y: axis, height: low }));
  });
  return h('div', { class: 'balance' },
    h('div', { class: 'scale' }, h('span', {}, h('i', { class: 'saved' }), `saved, peak ${count(up)}`, h('i', { class: 'cost' }), `cost, peak ${count(down)}`),
      h('span', {}, `requests per ${periodMillis < 1000 ? `${periodMillis} ms` : span(periodMillis)}`)),
    svg('svg', { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': `Requests: ${count(saved)} saved, at a cost of ${count(cost)}` },
      bars, svg('line', { class: 'base', x1: 0, x2: WIDTH, y1: axis, y2: axis })),
    h('div', { class: 'scale' }, h('span', {}, `${span(slots * periodMillis)} ago`), h('span', {}, 'now')));
}
