// The page: which view is shown, and what keeps it up to date.

import { Refused, get, identity, isToken, setIdentity } from './api.js';
import { browse } from './browse.js';
import { cluster, loads } from './cluster.js';
import { h, show, visible } from './elements.js';
import { feeds } from './feeds.js';
import { lake } from './lake.js';
import { sizes } from './sizes.js';
import { top } from './top.js';

const PERIOD_MILLIS = 1500;
const VIEWS = { '': lake, browse, sizes, loads, feeds, top, cluster };

const main = document.getElementById('main');
const lost = document.getElementById('lost');
const who = document.getElementById('who');
const dialog = /** @type {HTMLDialogElement} */ (document.getElementById('identity'));
let shown = 0;
let masters = {};

/** `#/browse?path=/data` as the name of a view and what it is told. */
function place() {
  const [name, query] = location.hash.replace(/^#\/?/, '').split('?');
  // Any other name, such as `mounts`, opens the first view.
  return { name: Object.hasOwn(VIEWS, name) ? name : '', fields: Object.fromEntries(new URLSearchParams(query)) };
}

/** @param {boolean} rejected whether the master has refused the identity */
function tellWho(rejected = false) {
  const me = rejected ? '' : identity();
  who.textContent = me === '' ? 'Sign in' : isToken(me) ? 'Signed in with a token' : `Signed in as ${visible(me)}`;
}

function askWho() {
  if (!dialog.open) {
    dialog.querySelector('input').value = identity();
    dialog.returnValue = '';
    dialog.showModal();
  }
}

/** The other masters have this page, too. */
function tellLost(failure) {
  const others = Object.entries(masters).filter(([, address]) => address !== location.host);
  show(lost, String(failure), () => [
    'This master is not responding. ',
    ...(others.length ? ['Open this page on another master: ', others.map(([name, address], i) => [i ? ', ' : '', h('a', { href: `${location.protocol}//${address}/${location.hash}` }, name)])] : []),
  ]);
  lost.hidden = false;
}

function fail(failure) {
  if (failure instanceof Refused) {
    lost.hidden = true;
    tellWho(failure.status === 401);
    if (failure.status === 401) {
      askWho();
    }
    show(main, `failed ${failure.message}`, () =>
      h('section', { class: 'card' }, h('h1', {}, failure.status === 404 ? 'Not found' : 'Request failed'), h('p', {}, visible(failure.message)),
        h('p', { class: 'soft small' }, failure.code)));
  } else {
    tellLost(failure);
  }
}

async function run(turn, view, fields) {
  let wait = PERIOD_MILLIS;
  while (turn === shown) {
    try {
      if (!document.hidden) {
        const again = await view(main, fields, () => turn === shown);
        lost.hidden = true;
        tellWho();
        if (!again) {
          return;
        }
      }
      wait = PERIOD_MILLIS;
    } catch (failure) {
      if (turn !== shown) {
        return;
      }
      fail(failure);
      wait = PERIOD_MILLIS * 2;
    }
    await new Promise((resume) => setTimeout(resume, wait));
  }
}

function open() {
  const { name, fields } = place();
  const view = VIEWS[name];
  for (const link of document.querySelectorAll('nav a')) {
    if (link.getAttribute('href').replace(/^#\/?/, '') === name) {
      link.setAttribute('aria-current', 'page');
    } else {
      link.removeAttribute('aria-current');
    }
  }
  shown += 1;
  main.replaceChildren();
  delete main.dataset.shows;
  run(shown, view, fields);
}

async function remember() {
  try {
    masters = (await get('/v1/quorum')).pages ?? masters;
  } catch {
    // Those from before stay.
  }
}

who.addEventListener('click', askWho);
document.getElementById('cancel').addEventListener('click', () => dialog.close());
dialog.addEventListener('close', () => {
  if (dialog.returnValue === 'ok') {
    setIdentity(dialog.querySelector('input').value);
    open();
    remember();
  }
});
window.addEventListener('hashchange', () => {
  open();
  main.focus();
});
tellWho();
open();
remember();
setInterval(remember, 60000);
