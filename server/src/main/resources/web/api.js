// Asks the master that served this page. Answers are the JSON of the HTTP API; see docs/reference/http.md.

const IDENTITY = 'cadastre.identity';
const TIMEOUT_MILLIS = 30000;
const POLL_WAIT_MILLIS = 1000;
const POLL_TTL_MILLIS = 15000;

/** A user name, or a token; empty: nobody. */
export function identity() {
  return sessionStorage.getItem(IDENTITY) ?? '';
}

export function setIdentity(text) {
  sessionStorage.setItem(IDENTITY, text.trim());
}

export function isToken(text) {
  return text.startsWith('cad_') || text.length > 60;
}

/** A read with these fields only looks at what the masters know. */
export const KNOWN = { syncInterval: -1, loadType: 'NEVER' };

/** The highest epoch that a master has reported to this page; a master of a lower one refuses its requests. */
let epoch = '';

/** @param {string | null} header the epoch, the cluster id and the Raft group */
function sawEpoch(header) {
  const [number, cluster] = (header ?? '').split(' ');
  const [highest, known] = epoch.split(' ');
  if (header && (cluster !== known || Number(number) > Number(highest))) {
    epoch = header;
  }
}

/** A browser sends one byte for each character of a header, and refuses characters outside Latin-1. */
function utf8Bytes(text) {
  return String.fromCharCode(...new TextEncoder().encode(text));
}

function headers() {
  const who = identity();
  if (!who) {
    return {};
  }
  return isToken(who) ? { Authorization: `Bearer ${utf8Bytes(who)}` } : { 'Cadastre-User': utf8Bytes(who) };
}

/** What a master has refused: `code` and `message` as everywhere. */
export class Refused extends Error {
  constructor(status, error) {
    super(error.message);
    this.status = status;
    this.code = error.code;
  }
}

/** Returns a successful response when its headers have arrived. */
async function send(place, fields, body, signal) {
  const query = new URLSearchParams(fields).toString();
  const answer = await fetch(query ? `${place}?${query}` : place, {
    method: body ? 'POST' : 'GET',
    body,
    headers: {
      ...headers(),
      // Only a read that replaces a read of the store saves a request. The page's polls do not.
      ...(fields?.loadType === KNOWN.loadType && { 'Cadastre-Balance': 'neutral' }),
      ...(epoch && { 'Cadastre-Epoch': epoch }),
      ...(body && { 'Content-Type': 'application/json' }),
    },
    cache: 'no-store',
    signal,
  });
  sawEpoch(answer.headers.get('Cadastre-Epoch'));
  if (!answer.ok) {
    const text = await answer.text();
    let error = { code: String(answer.status), message: text };
    try {
      error = JSON.parse(text).error ?? error;
    } catch {
      // Not from a master: shown as it is.
    }
    throw new Refused(answer.status, error);
  }
  return answer;
}

async function ask(place, fields, body = undefined, timeoutMillis = TIMEOUT_MILLIS) {
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(new Error(`No response within ${timeoutMillis / 1000} s`)), timeoutMillis);
  try {
    return await (await send(place, fields, body, timeout.signal)).text();
  } finally {
    clearTimeout(timer);
  }
}

/** Passes each line of a long response to `take`, until the response ends or the signal aborts it. */
export async function stream(place, fields, signal, take) {
  const reader = (await send(place, fields, undefined, signal)).body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = (rest + chunk.value).split('\n');
    rest = lines.pop();
    lines.forEach((line) => signal.aborted || take(JSON.parse(line)));
  }
}

export async function get(place, fields, timeoutMillis = TIMEOUT_MILLIS) {
  return JSON.parse(await ask(place, fields, undefined, timeoutMillis));
}

const polls = new Map();

export function forgetPolls() {
  polls.clear();
}

/**
 * For a request that a frozen master delays by seconds, and that must not delay the rest of a view. Returns the `value` or the
 * `failure` of the last request, and neither if that is too old.
 */
export async function poll(place, fields, pauseMillis = 0) {
  const last = polls.get(place) ?? { millis: 0 };
  polls.set(place, last);
  if (Date.now() - last.millis >= pauseMillis) {
    last.request ??= get(place, fields).then((value) => ({ value }), (failure) => ({ failure }))
      .then((result) => Object.assign(last, { result, millis: Date.now(), request: undefined }));
  }
  await Promise.race([last.request, new Promise((resume) => setTimeout(resume, POLL_WAIT_MILLIS))]);
  return Date.now() - last.millis < POLL_TTL_MILLIS ? last.result : {};
}

export async function post(place, fields) {
  return JSON.parse(await ask(place, {}, JSON.stringify(fields)));
}

/** Entries of a directory. Fails if the response was cut off. */
export async function list(path, fields) {
  const lines = (await ask('/v1/list', { path, ...fields })).trimEnd().split('\n').map((line) => JSON.parse(line));
  const last = lines.pop();
  if (last.error) {
    throw new Refused(200, last.error);
  }
  if (!last.end) {
    throw new Error('The listing was truncated. Try again.');
  }
  return lines;
}
