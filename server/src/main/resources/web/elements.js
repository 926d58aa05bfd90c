// Makes elements. Whatever comes from the cluster becomes text and never markup.

const HIDDEN = /[\p{Cc}\p{Zl}\p{Zp}\p{Cs}]|(?![\u200c\u200d])\p{Cf}/gu;

/** A name with its invisible characters spelled out, such as \u202e, which would turn the rest around. */
export function visible(text) {
  return String(text).replace(HIDDEN, (hidden) => `\\u${hidden.codePointAt(0).toString(16).padStart(4, '0')}`);
}

/** What is absent becomes an empty text, so that the other children keep their positions for `show`. */
function nodes(children) {
  return children.flat(Infinity).map((child) => (child instanceof Node ? child : new Text(child === false ? '' : child ?? '')));
}

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') {
      element[`on${name}`] = value;
    } else if (value !== undefined && value !== false && value !== null) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...nodes(children));
  return element;
}

/** An element; attributes that are functions listen to the event of that name. */
export function h(tag, attributes = {}, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

export function svg(tag, attributes = {}, ...children) {
  return fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

/** An element with a `data-version` is never changed, only replaced with another version. */
function update(old, next) {
  if (old.nodeName !== next.nodeName || ['key', 'version'].some((name) => old.dataset?.[name] !== next.dataset?.[name])) {
    old.replaceWith(next);
  } else if (old instanceof Text) {
    if (old.data !== next.data) {
      old.data = next.data;
    }
  } else if (!old.dataset.version) {
    old.getAttributeNames().filter((name) => !next.hasAttribute(name)).forEach((name) => old.removeAttribute(name));
    [...next.attributes].filter(({ name, value }) => old.getAttribute(name) !== value).forEach(({ name, value }) => old.setAttribute(name, value));
    old.onclick = next.onclick;
    updateChildren(old, [...next.childNodes]);
  }
}

function updateChildren(parent, children) {
  const old = [...parent.childNodes];
  old.slice(children.length).forEach((node) => node.remove());
  children.forEach((child, i) => (old[i] ? update(old[i], child) : parent.append(child)));
}

/** Changes only what differs, so that selected text stays. The focus follows its `data-key` to another position. */
export function show(place, children) {
  const active = /** @type {HTMLElement} */ (document.activeElement);
  updateChildren(place, nodes(children));
  if (!active.isConnected && active.dataset.key) {
    place.querySelector(`[data-key="${CSS.escape(active.dataset.key)}"]`)?.focus({ preventScroll: true });
  }
}

/** @param {any[][]} heads the title and the class of each column */
export function table(heads, rows) {
  return h('table', {}, h('thead', {}, h('tr', {}, heads.map(([title, kind]) => h('th', { scope: 'col', class: kind }, title)))), h('tbody', {}, rows));
}

const COUNT = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

export function count(number) {
  return COUNT.format(number);
}

export function plural(number, one, many = `${one}s`) {
  return `${count(number)} ${number === 1 ? one : many}`;
}

/** The address of a path in a view. */
export function link(view, path, more = {}) {
  return `#/${view}?${new URLSearchParams({ path, ...more })}`;
}

export function short(number) {
  return number < 10 && number % 1 !== 0 ? number.toFixed(1) : SHORT.format(number);
}

export function size(bytes) {
  let value = bytes;
  for (const unit of ['B', 'KB', 'MB', 'GB', 'TB', 'PB']) {
    if (Math.round(value) < 1024 || unit === 'PB') {
      return unit === 'B' || value >= 100 ? `${Math.round(value)} ${unit}` : `${value.toFixed(1)} ${unit}`;
    }
    value /= 1024;
  }
  return '';
}

export function micros(value) {
  if (value === 0) {
    return '\u2013';
  }
  if (value < 1000) {
    return `${Math.round(value)} \u00b5s`;
  }
  return value < 1e6 ? `${(value / 1000).toFixed(value < 1e4 ? 1 : 0)} ms` : `${(value / 1e6).toFixed(1)} s`;
}

/** A length of time: 12 s, 3 min, 5 h, 2 days. */
export function span(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  if (seconds < 120) {
    return `${seconds} s`;
  }
  if (seconds < 7200) {
    return `${Math.round(seconds / 60)} min`;
  }
  return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${count(Math.round(seconds / 86400))} days`;
}

function relative(millis) {
  const past = Date.now() - millis;
  return past < 0 ? `in ${span(-past)}` : `${span(past)} ago`;
}

/** Keeps the ages true in a view that is drawn only once. */
export function refreshTimes() {
  for (const time of document.querySelectorAll('time')) {
    update(time.firstChild, new Text(relative(Number(time.dataset.millis))));
  }
}

/** When something was, as long ago; the exact time when pointed at. */
export function ago(millis, never = 'never') {
  if (!millis) {
    return h('span', { class: 'soft' }, never);
  }
  return h('time', { datetime: new Date(millis).toJSON() ?? String(millis), title: new Date(millis).toLocaleString(), 'data-millis': millis }, relative(millis));
}

/** A command to type, and a button that takes it. */
export function command(text) {
  const take = async (event) => {
    const button = event.currentTarget;
    try {
      await navigator.clipboard.writeText(text);
      button.textContent = 'Copied';
    } catch {
      getSelection().selectAllChildren(button.previousSibling);
      button.textContent = 'Selected';
    }
  };
  return h('div', { class: 'command' }, h('code', {}, visible(text)), h('button', { type: 'button', click: take, 'data-key': text }, 'Copy'));
}

/** A path as an argument of a shell. */
export function quoted(path) {
  if (/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u.test(path)) {
    // Invisible characters do not survive being shown and copied.
    const bytes = String.fromCharCode(...new TextEncoder().encode(path));
    return `$'${bytes.replace(/[^ -~]|['\\]/g, (byte) => `\\${byte.charCodeAt(0).toString(8).padStart(3, '0')}`)}'`;
  }
  return /^[\w@%+=:,./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
}
