// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The search field in the header: a combobox of the WAI-ARIA pattern, over all namespaces that the user may read.
import { html, useEffect, useRef, useState } from './preact.js';
import { lookUp } from './api.js';
import { healthBadge } from './health.js';
import { address, Badge, Failure } from './parts.js';
import { configHref, href, serviceHref } from './route.js';
import { instanceHref, instanceProblems } from './services.js';
import { t } from './text.js';

/**
 * @typedef {{name: string, link: string, kind?: string, place?: string, state?: unknown}} Result
 * @typedef {{text: string, results: Result[], error?: Error}} Results
 */

const DELAY_MS = 200;
const PER_KIND = 6;

/** @param {{namespace: string, group: string}} place */
const placeOf = ({ namespace, group }) => (group === 'DEFAULT_GROUP' ? namespace : `${namespace} / ${group}`);

/** The service if its name matches, else its matching instances. @type {(found: import('./health.js').Found) => Result[]} */
function ofService({ summary, instances }) {
  const { service } = summary;
  const [link, place] = [serviceHref(service), placeOf(service)];
  if (!instances) return [{ kind: t('Service'), name: service.name, link, place, state: healthBadge(summary) }];
  return instances.map(({ key, problem }) => ({
    kind: t('Instance'),
    name: address(key),
    link: instanceHref(service, key),
    place: `${service.name} · ${place}`,
    state: problem && html`<${Badge} kind=${problem === 'disabled' ? 'paused' : 'bad'}>${instanceProblems[problem]}<//>`,
  }));
}

/** @param {string} text @returns {Promise<Result[]>} */
async function findServices(text) {
  // The page is larger than what is shown, so that instances of other services do not hide a matching name.
  /** @type {{services?: import('./health.js').Found[], more?: boolean}} */
  const { services = [], more } = await lookUp('Registry/Search', { text, pageSize: 50 });
  const named = services.filter((each) => !each.instances).flatMap(ofService)
    .sort((a, b) => a.name.length - b.name.length);
  const instances = services.filter((each) => each.instances).flatMap(ofService);
  const all = { name: t('Show all matching services'), link: href('services', { namespace: '', search: text }) };
  const isCut = more || Math.max(named.length, instances.length) > PER_KIND;
  return [...named.slice(0, PER_KIND), ...instances.slice(0, PER_KIND), ...(isCut ? [all] : [])];
}

/** Reads only names: a search of all contents is too costly for each key press. @type {typeof findServices} */
async function findConfigs(text) {
  /** @type {{matches?: {config: import('./config-parts.js').Configuration}[]}} */
  const { matches = [] } = await lookUp('Config/Search', { scope: { pageSize: PER_KIND }, text, namesOnly: true });
  return matches.map(({ config: { key } }) => (
    { kind: t('Configuration'), name: key.dataId, link: configHref(key), place: placeOf(key) }));
}

/** @param {string} text @returns {Promise<Results>} */
async function find(text) {
  const parts = await Promise.allSettled([findServices(text), findConfigs(text)]);
  const results = parts.flatMap((part) => (part.status === 'fulfilled' ? part.value : []));
  const error = parts.flatMap((part) => (part.status === 'rejected' ? [part.reason] : []))[0];
  const contents = {
    name: t('Search the names and contents of all configurations'),
    link: href('configs', { namespace: '', search: text }),
  };
  return { text, results: [...results, contents], error };
}

/** "/" and Ctrl+K focus the field. @param {{current: HTMLInputElement}} field */
function useShortcut(field) {
  useEffect(() => {
    /** @param {KeyboardEvent} event */
    const onKeyDown = (event) => {
      const isTyping = document.activeElement?.matches('input, textarea, select');
      const isShortcut = event.ctrlKey || event.metaKey ? event.key === 'k' : event.key === '/' && !isTyping;
      if (!isShortcut || event.defaultPrevented || document.querySelector('dialog[open]')) return;
      event.preventDefault();
      field.current.focus();
      field.current.select();
    };
    addEventListener('keydown', onKeyDown);
    return () => removeEventListener('keydown', onKeyDown);
  }, []);
}

/** @returns {unknown} */
export function QuickFind() {
  const field = useRef();
  const [typed, setTyped] = useState('');
  const [isOpen, setOpen] = useState(false);
  const [active, setActive] = useState(0);
  /** @type {[Results | null, (found: Results | null) => void]} */
  const [found, setFound] = useState(null);
  // Enter was pressed before the results of the typed text arrived.
  const opensFirst = useRef(false);
  const text = isOpen ? typed.trim() : '';
  useShortcut(field);
  /** @param {Result} result */
  const go = ({ link }) => {
    setTyped('');
    location.hash = link;
    document.querySelector('main')?.focus({ preventScroll: true });
  };
  useEffect(() => {
    let isCurrent = true;
    const load = async () => {
      const next = await find(text);
      if (!isCurrent) return;
      setActive(0);
      setFound(next);
      if (opensFirst.current && !next.error) go(next.results[0]);
      opensFirst.current = false;
    };
    const timer = text ? setTimeout(load, DELAY_MS) : undefined;
    if (!text) setFound(null);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [text]);
  useEffect(() => document.getElementById(`found-${active}`)?.scrollIntoView({ block: 'nearest' }), [active]);
  const results = (text && found?.results) || [];
  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    // Keys that an input method uses, as for Chinese, are not commands.
    if (event.isComposing || !(step || ['Enter', 'Escape'].includes(event.key))) return;
    event.preventDefault();
    const isReady = found?.text === field.current.value.trim() && results.length > 0;
    setOpen(event.key !== 'Escape');
    opensFirst.current = event.key === 'Enter' && !isReady;
    if (event.key === 'Escape' && !isOpen) setTyped('');
    if (event.key === 'Enter' && isReady) go(results[active]);
    if (step && results.length) setActive((active + step + results.length) % results.length);
  };
  /** @param {{target: HTMLInputElement}} event */
  const onInput = ({ target }) => {
    opensFirst.current = false;
    setTyped(target.value);
    setOpen(true);
  };
  /** @type {(result: Result, index: number) => unknown} */
  const option = (result, index) => html`<li role="option" id=${`found-${index}`}
    aria-selected=${String(index === active)} onClick=${() => go(result)}>
    ${result.kind && html`<span class="kind soft">${result.kind}</span> `}
    <span class=${result.kind ? 'found-name' : ''}>${result.name}</span>
    ${' '}<span class="soft">${result.place}</span> ${result.state}</li>`;
  return html`<div class="quick-find">
    <input ref=${field} role="combobox" aria-label=${t('Quick find')} aria-keyshortcuts="/ Control+K"
      aria-autocomplete="list" aria-controls="found" aria-expanded=${String(results.length > 0)}
      aria-activedescendant=${results.length ? `found-${active}` : null} autocomplete="off" maxlength="256"
      placeholder=${t('Find service, configuration, IP')} value=${typed} onInput=${onInput} onKeyDown=${onKeyDown}
      onFocus=${() => setOpen(true)} onBlur=${() => setOpen(false)} />
    ${results.length > 0 && html`<div class="found" onMouseDown=${(/** @type {Event} */ event) => event.preventDefault()}>
      <${Failure} error=${found?.error} />
      ${results.length === 1 && !found?.error
        && html`<p class="soft" role="status">${t('No service, address or configuration name matches.')}</p>`}
      <ul role="listbox" id="found" aria-label=${t('Results')}>${results.map(option)}</ul></div>`}
  </div>`;
}
