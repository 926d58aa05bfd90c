// Makes elements. Whatever comes from the cluster becomes text and never markup.

const HIDDEN = /[\p{Cc}\p{Zl}\p{Zp}\p{Cs}]|(?![\u200c\u200d])\p{Cf}/gu;

/** A name with its invisible characters spelled out, such as \u202e, which would turn the rest around. */
export function visible(text) {
  return String(text).replace(HIDDEN, (hidden) => `\\u${hidden.codePointAt(0).toString(16).padStart(4, '0')}`);
}

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') {
      element.addEventListener(name, value);
    } else if (value !== undefined && value !== false && value !== null) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...children.flat(3).filter((child) => child !== undefined && child !== null && child !== false));
  return element;
}

/** An element; attributes that are functions listen to the event of that name. */
export function h(tag, attributes = {}, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

export function svg(tag, attributes = {}, ...children) {
  return fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

/** Puts something else into a place, unless it shows that already; the focus stays where it was. */
export function show(place, key, make) {
  if (place.dataset.shows === key) {
    return;
  }
  const active = /** @type {HTMLElement} */ (document.activeElement);
  const focused = place.contains(active) ? active.dataset.key : undefined;
  place.replaceChildren(...[make()].flat());
  place.dataset.shows = key;
  if (focused) {
    place.querySelector(`[data-key="${CSS.escape(focused)}"]`)?.focus();
  }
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
    if (value < 1024 || unit === 'PB') {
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

/** When something was, as long ago; the exact time when pointed at. */
export function ago(millis, never = 'never') {
  if (!millis) {
    return h('span', { class: 'soft' }, never);
  }
  const away = Date.now() - millis;
  const text = away < 0 ? `in ${span(-away)}` : `${span(away)} ago`;
  return h('time', { datetime: new Date(millis).toJSON() ?? String(millis), title: new Date(millis).toLocaleString() }, text);
}

/** A command to type, and a button that takes it. */
export function command(text) {
  const code = h('code', {}, visible(text));
  const take = async (event) => {
    const button = event.currentTarget;
    try {
      await navigator.clipboard.writeText(text);
      button.textContent = 'Copied';
    } catch {
      getSelection().selectAllChildren(code);
      button.textContent = 'Selected';
    }
  };
  return h('div', { class: 'command' }, code, h('button', { type: 'button', click: take, 'data-key': text }, 'Copy'));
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

/** What an item of /v1/loads does. */
export function taskName(task) {
  return { restore: 'Restore', change_tree: 'Permission change' }[task.operation] ?? 'Load';
}
