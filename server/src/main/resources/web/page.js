// The page: which view is shown, what keeps it up to date, and whether it is old.

import { Refused, forgetPolls, get, identity, isToken, setIdentity } from './api.js';
import { browse } from './browse.js';
import { cluster } from './cluster.js';
import { h, refreshTimes, show, visible } from './elements.js';
import { feeds } from './feeds.js';
import { lake } from './lake.js';
import { loads } from './loads.js';
import { pathForm } from './paths.js';
import { leavePosition, restorePosition } from './position.js';
import { sizes } from './sizes.js';
import { top } from './top.js';

const PERIOD_MILLIS = 1500;
const OLD_MILLIS = 10000;

/** A request that is refused with one of these statuses is not repeated, unless its view is live. */
const FINAL_STATUSES = [400, 403, 404];

/**
 * `draw` returns the contents of a view. A live view is drawn again in each period.
 * @type {Record<string, {title: string, draw: (fields: any, quorum: Promise<any>) => Promise<any[]>, live?: boolean}>}
 */
const VIEWS = {
  '': { title: 'Lake', draw: lake, live: true },
  browse: { title: 'Browse', draw: browse },
  sizes: { title: 'Sizes', draw: sizes },
  loads: { title: 'Loads', draw: loads, live: true },
  feeds: { title: 'Feeds', draw: feeds, live: true },
  top: { title: 'Top', draw: top, live: true },
  cluster: { title: 'Cluster', draw: cluster, live: true },
};

const main = document.getElementById('main');
const outage = document.getElementById('outage');
const who = document.getElementById('who');
const SIGN_IN = who.textContent;
const dialog = /** @type {HTMLDialogElement} */ (document.getElementById('identity'));

/** The open view. Whatever arrives for an earlier one is dropped. */
let current;

/** The HTTP address of each master, as last reported. */
let masters = {};

/** Shows who the master takes the user for, which a certificate or a token decides. */
async function showIdentity() {
  const typed = identity();
  const me = await get('/v1/whoami').catch(() => undefined);
  if (me && typed === identity() && (typed || me.authentication !== 'simple')) {
    who.textContent = `Signed in as ${visible(me.user)}`;
  }
}

function askForIdentity() {
  if (!dialog.open) {
    dialog.querySelector('input').value = isToken(identity()) ? '' : identity();
    dialog.returnValue = '';
    dialog.showModal();
  }
}

/** @param {'lost' | 'leaderless' | ''} problem */
function showOutage(problem) {
  const { live = false, drawnMillis } = current;
  const old = drawnMillis > 0 && (problem === 'lost' || (live && Date.now() - drawnMillis > OLD_MILLIS));
  const others = Object.entries(masters).filter(([, address]) => address !== location.host)
    .map(([name, address], i) => [i ? ', ' : 'Open this page on another master: ', h('a', { href: `${location.protocol}//${address}/${location.hash}` }, name)]);
  main.classList.toggle('old', old);
  outage.hidden = !problem && !old;
  show(outage, [
    problem === 'lost' && 'This master is not responding. ',
    problem === 'leaderless' && 'No leader. Reads and writes fail until a majority of the masters can reach each other. ',
    old && `The page shows the state at ${new Date(drawnMillis).toLocaleTimeString()}. `,
    problem === 'lost' && others]);
}

function failureCard({ name, live, fields }, failure) {
  return h('section', { class: 'card' }, h('h1', {}, failure.status === 404 ? 'Not found' : 'Request failed'), h('p', { class: 'name' }, visible(failure.message)),
    failure instanceof Refused && h('p', { class: 'soft small' }, failure.code), !live && pathForm(name, fields.path ?? '/'));
}

/** Repeating a rejected identity would only fill the audit log, so the view stops. */
function stopIfRejected(view, failure) {
  if (failure?.status === 401 && view === current) {
    current = undefined;
    outage.hidden = true;
    main.replaceChildren(failureCard(view, failure));
    who.textContent = SIGN_IN;
    askForIdentity();
  }
}

async function draw(view, quorum) {
  let contents;
  let failure;
  try {
    contents = await view.draw(view.fields, quorum);
  } catch (caught) {
    failure = caught;
  }
  stopIfRejected(view, failure);
  if (view !== current) {
    return;
  }
  if (failure instanceof Refused || (failure && !view.drawnMillis)) {
    show(main, [failureCard(view, failure)]);
    view.drawnMillis = 0;
    view.finished = !view.live && FINAL_STATUSES.includes(failure.status);
  } else if (!failure) {
    if (!view.live) {
      // The listeners of such a view refer to its elements, so it must not reuse others.
      main.replaceChildren();
    }
    show(main, contents);
    view.drawnMillis = Date.now();
    view.finished = !view.live;
    restorePosition();
  }
}

/** A view may wait long for a leader or a store, so the state of the cluster is requested beside it. */
async function run(view) {
  let drawing;
  while (view === current) {
    if (!document.hidden) {
      const quorum = get('/v1/quorum', {}, OLD_MILLIS);
      drawing ??= view.finished ? undefined : draw(view, quorum).finally(() => { drawing = undefined; });
      const problem = await quorum.then(({ leader, pages }) => {
        masters = pages;
        return leader ? '' : 'leaderless';
      }, (failure) => {
        stopIfRejected(view, failure);
        return failure instanceof Refused ? '' : 'lost';
      });
      await Promise.race([drawing, new Promise((resume) => setTimeout(resume, PERIOD_MILLIS))]);
      if (view === current) {
        showOutage(problem);
        refreshTimes();
      }
    }
    await new Promise((resume) => setTimeout(resume, PERIOD_MILLIS));
  }
}

/** Opens the view of an address such as `#/browse?path=/data`. An unknown name opens the first view. */
function open() {
  const [given, query] = location.hash.replace(/^#\/?/, '').split('?');
  const name = Object.hasOwn(VIEWS, given) ? given : '';
  const fields = Object.fromEntries(new URLSearchParams(query));
  for (const link of document.querySelectorAll('header nav a')) {
    link.ariaCurrent = link.getAttribute('href') === `#/${name}` ? 'page' : null;
  }
  leavePosition(current !== undefined);
  forgetPolls();
  current = { ...VIEWS[name], name, fields, drawnMillis: 0 };
  document.title = [fields.path && visible(fields.path), current.title, 'Cadastre'].filter(Boolean).join(' \u2013 ');
  main.classList.remove('old');
  main.replaceChildren(h('p', { class: 'soft', role: 'status' }, 'Loading\u2026'));
  if (who.textContent === SIGN_IN) {
    showIdentity();
  }
  run(current);
}

who.addEventListener('click', askForIdentity);
document.getElementById('cancel').addEventListener('click', () => dialog.close());
document.querySelector('.skip').addEventListener('click', (event) => {
  // The address names the view, so it must not become #main.
  event.preventDefault();
  main.focus();
});
dialog.addEventListener('close', () => {
  if (dialog.returnValue === 'ok') {
    setIdentity(dialog.querySelector('input').value);
    who.textContent = SIGN_IN;
    open();
  }
});
window.addEventListener('hashchange', open);
open();
