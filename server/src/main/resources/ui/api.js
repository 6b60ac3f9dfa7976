// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The calls of the gRPC API over HTTP, and the events that say when to call again.
import { useEffect, useState } from './preact.js';
import { t } from './text.js';

/** The sub-path of the server behind a proxy, such as /registry; else empty. */
export const root = new URL('..', location.href).pathname.replace(/\/+/g, '/').slice(0, -1);

const listeners = new Set();

/** Calls a function for each event: 'change', 'tick', 'calls', 'slow', 'answered', 'connected', 'disconnected', 'unauthenticated', 'stale', 'current'. */
export function onEvent(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function publish(event) {
  listeners.forEach((listener) => listener(event));
}

/** What the present page has called, for people who want to do the same on the command line. */
export const calls = new Map();

export function forgetCalls() {
  calls.clear();
}

export class CallError extends Error {
  /** @param {string} code @param {string} message @param {{ code?: string }} [coded] */
  constructor(code, message, coded = undefined) {
    super(message);
    this.code = code;
    this.coded = coded;
  }
}

/** How many calls have waited for more than a second. */
let slowCalls = 0;

/** Calls a method such as Operator/GetServer. Throws a CallError if the server refuses. */
export async function call(method, request = {}) {
  const body = JSON.stringify(request);
  // Passwords are not shown; long contents are of no use on a command line.
  if (!method.startsWith('Auth/') && !request.password && (body.length < 4096 || request.confirmed)) {
    if (JSON.stringify(calls.get(method)) !== body) setTimeout(() => publish('calls'));
    calls.set(method, request);
  }
  return lookUp(method, request);
}

/** Like call, but the page does not show it as a command: it only supports the page, or it holds a secret. */
export async function lookUp(method, request) {
  let isSlow = false;
  const timer = setTimeout(() => {
    isSlow = true;
    slowCalls += 1;
    publish('slow');
  }, 1000);
  try {
    return await send(`/roster.v1.${method}`, { 'Content-Type': 'application/json' }, JSON.stringify(request));
  } finally {
    clearTimeout(timer);
    if (isSlow) slowCalls -= 1;
    if (isSlow && !slowCalls) publish('answered');
  }
}

let staleTimer;

/** Says 'stale' until the server has a quorum again. A page may make no further call, so this asks by itself. */
function noteStale() {
  publish('stale');
  staleTimer ??= setInterval(async () => {
    const response = await fetch(`${root}/health/quorum`).catch(() => null);
    if (!response?.ok) return;
    clearInterval(staleTimer);
    staleTimer = undefined;
    publish('current');
    publish('change');
  }, 2000);
}

/** Counts the logins, because a late rejection of an earlier session must not end the present one. */
let logins = 0;

async function send(path, headers, body) {
  const login = logins;
  let response;
  try {
    response = await fetch(root + path, { method: body === undefined ? 'GET' : 'POST', headers: { ...headers, 'Roster-Coded-Errors': 'true' }, body });
  } catch {
    throw new CallError('unavailable', t('the server cannot be reached'));
  }
  const answer = await response.json().catch(() => ({}));
  if (response.headers.get('Roster-Stale') === 'true') noteStale();
  // A wrong password does not end the session.
  if (response.status === 401 && login === logins && !path.startsWith('/roster.v1.Auth/')) publish('unauthenticated');
  // Errors without a message come from a proxy.
  if (!answer.message && [502, 503, 504].includes(response.status)) throw new CallError('unavailable', t('the server cannot be reached'));
  if (!response.ok) throw new CallError(answer.code ?? String(response.status), answer.message ?? `HTTP ${response.status} ${response.statusText}`, answer.coded);
  return answer;
}

/** Members may have different token lifetimes. The shortest one counts. */
let renewalMs = 300_000;
let renewalTimer;
let lastSession;
let lastLogout;
onEvent((event) => event === 'unauthenticated' && clearInterval(renewalTimer));

/** Who uses the console, and what it may do. The call renews the login, and repeats until the login ends. */
export async function session() {
  try {
    lastSession = send('/ui/session', {});
    const answer = await lastSession;
    // Two renewals in a row may fail.
    renewalMs = Math.min(renewalMs, answer.tokenLifetimeMs / 4 || renewalMs);
    clearInterval(renewalTimer);
    renewalTimer = setInterval(() => session().catch(() => {}), renewalMs);
    return answer;
  } catch (error) {
    if (error.code === '403') publish('unauthenticated');
    throw error;
  }
}

const form = { 'Content-Type': 'application/x-www-form-urlencoded' };

export async function logIn(user, password) {
  // The form can appear before the response to a logout, which would delete the new cookie.
  await Promise.allSettled([lastLogout]);
  const answer = await send('/ui/login', form, new URLSearchParams({ user, password }).toString());
  logins++;
  return answer;
}

export const signOnProviders = () => send('/ui/sso/providers', {});
export const startSignOn = (provider, redirectUri) => send('/ui/sso/start', form, new URLSearchParams({ provider, redirectUri }).toString());
export const finishSignOn = (callback) => send('/ui/sso/finish', form, callback.toString());

export async function logOut() {
  // A late renewal would set the cookie again.
  await Promise.allSettled([lastSession]);
  clearInterval(renewalTimer);
  lastLogout = send('/ui/logout', form, '');
  return lastLogout;
}

let source = null;

/** What the present page shows: { service }, where null stands for all services. Null if it needs no events. */
let watched = null;

/** Whether the page may have missed events. */
let isBroken = false;

/** Receives the events of one service or, with null, of all. */
export function listen(service) {
  watched = { service };
  connect();
}

export function stopListening() {
  watched = null;
  disconnect();
}

function disconnect() {
  source?.close();
  source = null;
}

function connect() {
  disconnect();
  if (!watched || document.hidden) return;
  const { service } = watched;
  const query = service ? `?${new URLSearchParams({ namespace: service.namespace, group: service.group, service: service.name })}` : '';
  const opened = new EventSource(`${root}/ui/events${query}`);
  source = opened;
  opened.addEventListener('open', () => {
    if (isBroken) publish('connected');
    isBroken = false;
  });
  opened.addEventListener('change', () => publish('change'));
  opened.addEventListener('tick', () => publish('tick'));
  opened.addEventListener('error', () => {
    if (source !== opened) return;
    // The server also ends the stream when users change. Then it still answers, and the next stream works.
    if (isBroken) publish('disconnected');
    else send('/health/live', {}).catch((error) => error.code === 'unavailable' && isBroken && publish('disconnected'));
    isBroken = true;
    // The browser connects again by itself, but not after an answer that is no stream of events.
    if (opened.readyState !== EventSource.CLOSED) return;
    session().catch(() => {});
    setTimeout(() => source === opened && connect(), 2000);
  });
}

// A hidden page needs no events. Browsers open only about six connections to one server, for all their tabs together.
document.addEventListener('visibilitychange', () => {
  isBroken = isBroken || document.hidden;
  connect();
});

/** The most rows that one call returns. Such a call is costly, too. */
export const MAX_PAGE_SIZE = 1000;

/** Calls whose cost grows with the registry. A page rests after each, for a multiple of the time that it took. */
const COSTLY = ['Config/ListListeners', 'Config/CountListeners',
  'Overview/ListReachedServices', 'Registry/Search', 'Operator/ListClients', 'Operator/GetClient'];
const BUSY_MS = 100;
const REST_FACTOR = 20;
const MAX_REST_MS = 10_000;

/** Fields that only search or page a list. While they change, the list stays on the screen. */
const REFINEMENTS = ['text', 'dataIdPrefix', 'after', 'pageToken', 'pageSize'];

/**
 * The answer to a call as { data, error, reload, request }. It is read again after each change or, with 'tick', every second; not with
 * 'never', and with 'once' only until it has succeeded. A null request makes no call.
 * The data never belongs to another namespace or subject.
 *
 * @param {string} method
 * @param {object | null} request
 */
export function useCall(method, request = {}, when = 'change', how = call) {
  const [state, setState] = useState({});
  const subject = JSON.stringify([method, request], (key, value) => (REFINEMENTS.includes(key) ? undefined : value));
  useEffect(() => {
    if (request === null) return undefined;
    let isOpen = true;
    let isRunning = false;
    let isDue = false;
    let restsUntilMs = 0;
    let timer = 0;
    let data;
    const load = async () => {
      if (isRunning) {
        isDue = true;
        return;
      }
      isRunning = true;
      const startMs = performance.now();
      try {
        data = await how(method, request);
        if (isOpen) setState({ subject, request, data, reload: load });
      } catch (error) {
        if (isOpen) setState({ subject, request, data, error, reload: load });
      }
      const endMs = performance.now();
      restsUntilMs = endMs + Math.min(REST_FACTOR * (endMs - startMs), MAX_REST_MS);
      isRunning = false;
      if (isDue && isOpen) {
        isDue = false;
        load();
      }
    };
    const loadAfterRest = () => {
      clearTimeout(timer);
      const restMs = isRunning ? BUSY_MS : restsUntilMs - performance.now();
      if (restMs > 0) timer = setTimeout(loadAfterRest, restMs);
      else load();
    };
    const repeat = COSTLY.includes(method) || request.pageSize === MAX_PAGE_SIZE ? loadAfterRest : load;
    load();
    const stop = onEvent((event) => {
      if (when === 'never' || (when === 'once' && (data || isRunning))) return;
      if (event === 'change' || event === 'connected' || (event === 'tick' && when !== 'change')) repeat();
    });
    return () => {
      isOpen = false;
      stop();
      clearTimeout(timer);
    };
  }, [method, JSON.stringify(request), when]);
  return state.subject === subject ? state : { reload: () => {} };
}

/** An error to show beside a response that names silent servers. */
export const incomplete = (data) => data?.problem && {
  message: data.silentMembers ? t('no response from {0}', data.silentMembers.join(', ')) : data.problem,
  coded: data.codedProblem,
};

/** The warning of a response that has not waited for some servers. @param {{ lostMembers?: string[] } | undefined} data */
export const lostWarning = (data) => data?.lostMembers
  && t('Left out: the subscribers of lost servers ({0}). If these servers still run, their subscribers may have an older list.',
    data.lostMembers.join(', '));
