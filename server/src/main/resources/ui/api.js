// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The calls of the gRPC API over HTTP, and the events that say when to call again.
import { useEffect, useState } from './preact.js';
import { t } from './text.js';

/** The sub-path of the server behind a proxy, such as /registry; else empty. */
export const root = new URL('..', location.href).pathname.replace(/\/+/g, '/').slice(0, -1);

const listeners = new Set();

/** Calls a function for each event: 'change', 'tick', 'calls', 'slow', 'answered', 'connected', 'unauthenticated'. */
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

/** A write may wait for subscribers or for another registry. */
const WRITE_TIMEOUT_MS = 120_000;
const READ_TIMEOUT_MS = 30_000;
const READ = /^\/ui\/s|\/(Get|List|Search|Count|History|Explain|Rehearse|CheckAddresses)/;

/** The reads that wait for a response, with the time at which they began. */
const reads = new Map();

/** Counts the logins, because a late rejection of an earlier session must not end the present one. */
let logins = 0;

async function send(path, headers, body) {
  const login = logins;
  const isRead = READ.test(path);
  const cancellation = new AbortController();
  const signal = AbortSignal.any([cancellation.signal, AbortSignal.timeout(isRead ? READ_TIMEOUT_MS : WRITE_TIMEOUT_MS)]);
  if (isRead) reads.set(cancellation, performance.now());
  let response;
  let answer;
  try {
    response = await fetch(root + path, { method: body === undefined ? 'GET' : 'POST', headers: { ...headers, 'Roster-Coded-Errors': 'true' }, body, signal });
    // The error page of a proxy is no JSON.
    answer = await response.json().catch((error) => (error instanceof SyntaxError && !response.ok ? {} : Promise.reject(error)));
  } catch {
    throw new CallError('unavailable', isRead || !signal.aborted
      ? t('the server cannot be reached')
      : t('The server has not responded. Check whether the change was made before you repeat it.'));
  } finally {
    reads.delete(cancellation);
  }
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

/** The server sends a tick every second. */
const SILENT_MS = 5000;

/** When the last event came, and when the page last began to wait for one. */
let heardMs = performance.now();
let awaitedMs = heardMs;
let connectedMs = heardMs;

/** What the last tick has said about the cluster. */
let cluster = {};

/**
 * How far the page can be trusted. `silentMs` is the age of its data if the server has stopped responding, and else 0.
 * @returns {{ silentMs: number, members?: number, missing?: number, stale?: boolean }}
 */
export function freshness() {
  const nowMs = performance.now();
  const oldestMs = Math.min(heardMs, ...reads.values());
  const isSilent = source !== null && nowMs - Math.max(oldestMs, awaitedMs) > SILENT_MS;
  return { ...cluster, silentMs: isSilent ? nowMs - oldestMs : 0 };
}

// A connection can break without an error, and the next one may reach another member.
setInterval(() => {
  if (!source || performance.now() - Math.max(heardMs, connectedMs) <= SILENT_MS) return;
  isBroken = true;
  connect();
}, 1000);

/** Receives the events of one service or, with null, of all. */
export function listen(service) {
  if (!watched) awaitedMs = heardMs = performance.now();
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
  connectedMs = performance.now();
  opened.addEventListener('open', () => {
    heardMs = performance.now();
    if (!isBroken) return;
    isBroken = false;
    // These may wait on a connection that is lost. Each page reads again.
    reads.forEach((startMs, read) => heardMs - startMs > SILENT_MS && read.abort());
    publish('connected');
  });
  opened.addEventListener('change', () => publish('change'));
  opened.addEventListener('tick', ({ data }) => {
    heardMs = performance.now();
    const wasStale = cluster.stale;
    cluster = JSON.parse(data);
    publish(wasStale && !cluster.stale ? 'connected' : 'tick');
  });
  opened.addEventListener('error', () => {
    if (source !== opened) return;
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
  awaitedMs = performance.now();
  connect();
});

/** The most rows that one call returns. Such a call is costly, too. */
export const MAX_PAGE_SIZE = 1000;

/** Calls whose cost grows with the registry. A page rests after each, for a multiple of the time that it took. */
const COSTLY = ['Config/ListListeners', 'Config/CountListeners',
  'Overview/ListReachedServices', 'Registry/Search', 'Operator/ListClients', 'Operator/GetClient', 'Drains/Rehearse'];
const BUSY_MS = 100;
const REST_FACTOR = 20;
const MAX_REST_MS = 10_000;

/** Fields that only search or page a list. While they change, the list stays on the screen. */
const REFINEMENTS = ['text', 'dataIdPrefix', 'after', 'pageToken', 'pageSize', 'pageNumber', 'order', 'descending'];

/**
 * The answer to a call as { data, error, reload, request }. It is read again after each change or, with 'tick', every second; not with
 * 'never', and with 'once' only until it has succeeded. A null request makes no call.
 * The data never belongs to another namespace or subject. A denied call is not repeated, since the audit log records it.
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
    let failure;
    const load = async () => {
      if (isRunning) {
        isDue = true;
        return;
      }
      isRunning = true;
      const startMs = performance.now();
      try {
        data = await how(method, request);
        failure = undefined;
        if (isOpen) setState({ subject, request, data, reload: load });
      } catch (error) {
        failure = error.code;
        if (isOpen) setState({ subject, request, data, error, reload: load });
      }
      const endMs = performance.now();
      restsUntilMs = endMs + Math.min(REST_FACTOR * (endMs - startMs), MAX_REST_MS);
      isRunning = false;
      if (isDue && isOpen && failure !== 'permission_denied') {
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
      if (when === 'never' || failure === 'permission_denied' || (when === 'once' && (data || isRunning))) return;
      if (event === 'connected') load();
      if (event === 'change' || (event === 'tick' && (when !== 'change' || failure === 'unavailable'))) repeat();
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
