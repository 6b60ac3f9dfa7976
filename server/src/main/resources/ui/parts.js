// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// What several pages use.
import { html, useEffect, useRef, useState } from './preact.js';
import { calls, MAX_PAGE_SIZE, onEvent, root, useCall } from './api.js';
import { withoutBrackets } from './hosts.js';
import { namespace as selectedNamespace, parameters, replaceParameters, serviceHref } from './route.js';
import { errorText, useSubmission } from './submission.js';
import { t } from './text.js';

export { Table } from './table.js';

/** The roles of the user: what the pages offer. The server checks every call anyway. */
export const access = { grants: [], namespaces: [], user: '', ldap: false };

const roles = ['read', 'write', 'operate'];
export const includes = (grant, role) => roles.indexOf(grant.role) >= roles.indexOf(role);

export const mayEverywhere = (role) =>
  access.grants.some((grant) => includes(grant, role) && grant.namespace === '*' && !grant.prefix);

export const may = (role, service) =>
  access.grants.some((grant) => includes(grant, role)
    && (grant.namespace === '*' || grant.namespace === service.namespace)
    && service.name.startsWith(grant.prefix));

export function ServiceLink({ service }) {
  return html`<a href=${serviceHref(service)}>${service.name}</a>`;
}

export const address = ({ ip, port }) => `${ip.includes(':') ? `[${withoutBrackets(ip)}]` : ip}:${port ?? 0}`;

/** Who subscribes, in one line. */
export const callerNames = (callers = []) => [...new Set(callers.map((each) => each.app ?? each.host))].join(', ');

/** A state in words, with the colour of its kind: 'good', 'warn', 'bad' or none. */
export function Badge({ kind = '', children }) {
  return html`<span class=${`badge ${kind}`}>${children}</span>`;
}

/** Names what something applies to: a namespace, all of them (empty), or the whole server (null). */
export function Scope({ namespace }) {
  if (namespace === null) return html`<span class="scope">${t('Server-wide')}</span>`;
  return html`<span class="scope">${namespace && namespace !== '*' ? t('Namespace: {0}', namespace) : t('All namespaces')}</span>`;
}

/**
 * The filter of a list and where its pages begin. They are in the address, so that Back and a link bring them back.
 * The server cannot sort, so a table that is sorted or filtered gets as many rows as one call returns.
 */
export function useFilter(pageRows) {
  const [, show] = useState(0);
  const [isArranged, setArranged] = useState(false);
  const query = parameters();
  const change = (edit) => {
    const next = parameters();
    edit(next);
    replaceParameters(next);
    show((before) => before + 1);
  };
  // A reload ends the sorting, and the larger parts of a sorted list must not then count as pages.
  const starts = query.has('parts') === isArranged ? query.getAll('after') : [];
  const goTo = (all) => () => change((next) => {
    next.delete('after');
    all.forEach((each) => next.append('after', each));
    if (isArranged && all.length) next.set('parts', 'yes');
    else next.delete('parts');
  });
  const onArranged = (next) => {
    if (next === isArranged) return;
    setArranged(next);
    goTo([])();
  };
  return {
    get: (name) => query.get(name) ?? '',
    set: (name) => ({ target }) => change((next) => {
      const value = target.type === 'checkbox' ? target.checked && 'yes' : target.value;
      next.delete('after');
      if (value) next.set(name, value);
      else next.delete(name);
    }),
    after: starts[starts.length - 1] ?? '',
    pageSize: isArranged ? MAX_PAGE_SIZE : pageRows,
    /** The properties of the Table. `following` is where the server's next page begins after the answered request. */
    paging: (following, request) => ({
      pageRows,
      source: {
        query: `${query}`,
        number: starts.length + 1,
        previous: starts.length ? goTo(starts.slice(0, -1)) : null,
        next: following ? goTo([...starts, following]) : null,
        isPart: request.pageSize === MAX_PAGE_SIZE,
        onArranged,
      },
    }),
  };
}

/**
 * A form field for the namespace that a write goes to. Users who may not list namespaces type it, with suggestions
 * from their permissions. It starts with the selected namespace; with all selected, it is empty.
 */
export function NamespaceField({ label = t('Namespace'), value, onChange }) {
  const { ids, isComplete } = useNamespaces();
  const [chosen, choose] = useState(selectedNamespace());
  const field = { name: 'namespace', required: true, value: value ?? chosen, onInput: onChange ?? ((event) => choose(event.target.value)) };
  const options = [...new Set([...ids, field.value])].filter(Boolean).map((id) => html`<option key=${id} value=${id}>${id}</option>`);
  return isComplete
    ? html`<label>${label}<select ...${field}><option value=""></option>${options}</select></label>`
    : html`<label>${label}<input ...${field} list="namespaces" /></label><datalist id="namespaces">${options}</datalist>`;
}

/** The namespaces that the user can choose, and whether these are all. */
export function useNamespaces() {
  const mayList = mayEverywhere('operate');
  const { data, error, reload } = useCall('Operator/ListNamespaces', mayList ? {} : null, 'never');
  const granted = [...access.namespaces, ...access.grants.map((grant) => grant.namespace)];
  const ids = data?.namespaces?.map((each) => each.id) ?? granted.map((id) => (id === '*' ? 'public' : id));
  return { ids: [...new Set(ids)].sort(), isComplete: mayList ? !error : granted.length > 0 && !granted.includes('*'), reload };
}

/** A ref for a new message. A dialog scrolls to it, because its confirm button works from any scroll position. */
export function reveal(element) {
  queueMicrotask(() => element?.closest('dialog') && element.scrollIntoView({ block: 'nearest' }));
}

export function Failure({ error, place }) {
  return error ? html`<div class="notice error" role="alert" ref=${reveal}>${errorText(error, place)}</div>` : null;
}

/**
 * A button whose action may fail; the error is shown beside it. With a question, it asks that first. The question and
 * the action stay those of the click, also if the page changes behind the dialog. `confirms` makes it the confirm
 * button of the dialog around it.
 */
export function Action({ run, question, namespace, main, confirms, disabled, label, children }) {
  const [asked, ask] = useState(null);
  const { isRunning, error, run: runOnce } = useSubmission();
  const act = (action) => {
    ask(null);
    runOnce(action);
  };
  const onClick = () => (question ? ask({ run, question, namespace, label, children }) : act(run));
  // A disabled button would lose the keyboard focus while its action runs.
  return html`<button type="button" class=${`action ${main ? 'main' : ''} ${confirms ? 'confirm' : ''}`} aria-label=${label}
      disabled=${disabled} aria-disabled=${isRunning} onClick=${isRunning ? null : onClick}>${children}</button>
    ${asked && html`<${Dialog} title=${asked.label ?? asked.children} namespace=${asked.namespace} onClose=${() => ask(null)}>
      <p>${asked.question}</p><button type="button" class="main confirm" onClick=${() => act(asked.run)}>${asked.children}</button><//>`}
    ${error && html` <span class="bad" role="alert" ref=${reveal}>${errorText(error)}</span>`}`;
}

/**
 * A dialog over the page that names its namespace, as Scope does. Escape and the button close it. Only the content
 * scrolls, and its one button of the class `confirm` is shown in the footer. Close comes first in the document, so that
 * the focus never starts on that button.
 */
export function Dialog({ title, namespace = selectedNamespace(), wide, onClose, children }) {
  const element = useRef();
  useEffect(() => {
    const opener = document.activeElement;
    element.current.showModal();
    element.current.querySelector('label :is(input, select, textarea):not([readonly], :disabled)')?.focus();
    // The browser returns the focus when a dialog closes, but not when it is removed.
    return () => queueMicrotask(() => {
      if (document.activeElement === document.body) opener?.focus();
      if (document.activeElement === document.body) document.querySelector('main')?.focus({ preventScroll: true });
    });
  }, []);
  return html`<dialog ref=${element} class=${wide ? 'wide' : ''} onClose=${onClose} aria-label=${title}>
    <div class="head"><h2>${title}</h2><${Scope} namespace=${namespace} /></div>
    <div class="foot"><button type="button" onClick=${() => element.current.close()}>${t('Close')}</button></div>
    <div class="content" tabindex="0">${children}</div>
  </dialog>`;
}

/** A form that calls a function with its fields and its element, and shows its error. A secondary one only prepares another action. */
export function Form({ submit, button, secondary, children }) {
  const element = useRef();
  const { isRunning, error, run } = useSubmission();
  const onSubmit = (event) => {
    event.preventDefault();
    run(() => submit(Object.fromEntries(new FormData(event.target)), event.target));
  };
  return html`<form ref=${element} onSubmit=${onSubmit}>${children}
    <button class=${secondary ? '' : 'main confirm'} aria-disabled=${isRunning}>${button}</button>
    <${Failure} error=${error} place=${element.current} /></form>`;
}

/** Appears while the server takes longer than a second to answer. */
export function Progress() {
  const [isSlow, setSlow] = useState(false);
  useEffect(() => onEvent((event) => ['slow', 'answered'].includes(event) && setSlow(event === 'slow')), []);
  return isSlow && html`<progress aria-label=${t('Waiting for the server')}></progress>`;
}

/** A word that a shell takes as it is. */
const quote = (text) => (/^[\w.:/@=,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** An option, if it has a value. A value that begins with a hyphen is attached, or it could be taken for an option. */
const option = (name, value) => (value?.startsWith('-') ? [`${name}=${value}`] : (value && [name, value]) || []);

const inGroup = ({ namespace, group }) => [...option('-n', namespace), ...option('-g', group)];
const timelineOf = ({ service }) => service && ['changes', `--service=${service.name}`, ...inGroup(service)];
const ofService = (command, options = () => []) => ({ service, instance, ...rest }) => ![service.name, instance?.ip].some((name) => name?.startsWith('-')) && [command, service.name,
  ...(instance ? [address(instance), ...option('--cluster', instance.cluster)] : []), ...inGroup(service), ...options(rest)];
const ofConfig = (command) => ({ key, rule }) => !rule && !key.dataId.startsWith('-') && ['config', command, key.dataId, ...inGroup(key)];
const drainOptions = ({ force, hold, reason }) => [...(force ? ['--force'] : []), ...(hold ? ['--hold'] : []), ...(reason ? [`--reason=${reason}`] : [])];

const selecting = (selector) => {
  const { scope = {}, ...kind } = selector.scoped ?? selector;
  return [...Object.entries(kind).map(([by, value]) => `--${by === 'address' ? 'ip' : by}=${value}`), ...inGroup(scope),
    ...option('--cluster', scope.cluster)];
};

/** The words of the command for a call. Other calls need `roster call`. */
const commands = {
  'Operator/GetServer': ({ allServers }) => allServers && ['status'],
  'Operator/ListMembers': () => ['members'],
  'Operator/ListClients': ({ namespace, text }) => !namespace && !text && ['clients'],
  'Operator/ListHeldRemovals': () => ['held'],
  'Operator/ListNamespaces': () => ['namespace', 'list'],
  'Operator/ListPrincipals': () => ['user', 'list'],
  'Move/GetMove': () => ['migrate', 'status'],
  'Overview/ListInstancePage': ({ service }) => may('operate', service) && ofService('instances')({ service }),
  'Operator/GetPropagation': ofService('subscribers'),
  'Operator/ListChanges': ofService('changes'),
  'Overview/GetTimeline': timelineOf,
  'Overview/ListServiceConfigs': timelineOf,
  'Operator/Drain': ofService('drain', drainOptions),
  'Diagnosis/ListCallers': ofService('callers'),
  'Diagnosis/CheckAddresses': () => ['addresses'],
  'Diagnosis/ListClientVersions': () => ['versions'],
  'Drains/ListDrains': () => ['undrain'],
  'Drains/Rehearse': ({ selector }) => ['drain', '--dry-run', ...selecting(selector)],
  'Drains/Drain': ({ selector, ...rest }) => ['drain', ...selecting(selector), ...drainOptions(rest)],
  'Drains/Undrain': ({ selector }) => (selector.instance
    ? ofService('undrain')({ service: selector.instance.service, instance: selector.instance.key })
    : ['undrain', ...selecting(selector)]),
  'Registry/Search': ({ text, problems, ...rest }) => !/(^| )-/.test(text) && ['search', ...text.split(' ').filter(Boolean), ...(problems ? ['--problems'] : []), ...inGroup(rest)],
  'Config/List': ({ dataIdPrefix, ...rest }) => !dataIdPrefix && ['config', 'list', ...inGroup(rest)],
  'Config/ListDeleted': ({ dataIdPrefix, ...rest }) => !dataIdPrefix && ['config', 'list', '--deleted', ...inGroup(rest)],
  'Config/History': ofConfig('history'),
  'Config/ListListeners': ofConfig('listeners'),
};

/** The calls of this page as commands. */
export function Commands() {
  const [, show] = useState(0);
  useEffect(() => onEvent((event) => event === 'calls' && show((before) => before + 1)), []);
  const isPlain = location.protocol === 'http:';
  const hostPort = `${location.hostname}:${location.port || (isPlain ? 80 : 443)}`;
  const [, provider, name = access.user] = /^(.*?)#(.*)/.exec(access.user) ?? [];
  // Users of single sign-on have no password.
  const isSignOn = provider !== undefined && !access.ldap;
  const user = isSignOn ? '' : name;
  const bearer = isSignOn ? ' -H "Authorization: Bearer $ROSTER_TOKEN"' : '';
  const options = ['--server', `${location.protocol}//${hostPort}${root}`, ...option('--user', user)];
  const line = (words) => words.map(quote).join(' ');
  const command = (method, request) => commands[method]?.(request) || ['call', method, JSON.stringify(request)];
  return calls.size > 0 && html`<details class="card"><summary>${t('The same on the command line')}</summary>
    ${isSignOn && html`<pre>${line(['roster', 'login', '--sso', provider, ...options])}</pre>`}
    ${[...calls].map(([method, request]) => html`<pre key=${method}>${line(['roster', ...command(method, request), ...options])}</pre>`)}
    <p class="soft">${t('With curl:')}</p>
    ${[...calls].slice(0, 1).map(([method, request]) => html`<pre>${line(['curl', ...(user ? ['-u', user] : []),
      '-H', 'Content-Type: application/json', '-d', JSON.stringify(request), `${location.origin}${root}/roster.v1.${method}`])}${bearer}</pre>`)}
  </details>`;
}
