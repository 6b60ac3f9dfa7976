// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The page with answers: failed calls, wrong addresses, unused services and faulty clients.
import { html, useState } from './preact.js';
import { call, incomplete, useCall } from './api.js';
import { Action, address, callerNames, Failure, Form, Scope, ServiceLink, Table } from './parts.js';
import { isSelected, namespace } from './route.js';
import { saveSettings } from './service-settings.js';
import { Success } from './success.js';
import { count, duration, fromServer, language, number, t } from './text.js';

const DAY_MS = 86_400_000;
const UNUSED_PAGE = 50;

/** The lengths at which a server cuts its lists, before this page selects a namespace. */
const LIMITS = { addresses: 1000, missing: 100, unused: 5000, versions: 1000 };

const isCut = (data, list) => data[list]?.length >= LIMITS[list];
const cutNote = (data, list) => isCut(data, list) && html`<p class="warn">${t('The list may be incomplete: a server reports at most {0} for all namespaces.', count(LIMITS[list]))}</p>`;
const none = (data, list) => (data.problem || isCut(data, list) ? '' : t('None.'));

const exactly = (ms) => new Date(number(ms)).toLocaleTimeString(language, { hour12: false, hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3 });

/** A part of the page. Its answer takes work on all servers, so it is only read again on request. */
function Answer({ title, isServerWide, state: { data, error, reload }, children }) {
  return html`<section class="card"><div class="head"><h2>${title}</h2>${isServerWide && html`<${Scope} namespace=${null} />`}
    <${Action} label=${t('{0}: {1}', t('Check again'), title)} run=${() => reload?.()}>${t('Check again')}<//></div>
    <${Failure} error=${error ?? incomplete(data)} />${children}</section>`;
}

function Why() {
  const [story, setStory] = useState(null);
  const submit = async ({ caller, instance, time }) => {
    setStory(null);
    const [, ip, port] = /^\[?(.*?)]?:(\d+)$/.exec(instance.trim()) ?? [];
    const request = { caller: caller.trim(), instance: { ip, port }, atMs: time ? new Date(time).getTime() : 0 };
    setStory(await call('Diagnosis/Why', { ...request, namespace: namespace() || undefined }));
  };
  const rows = story && [...story.changes ?? [], ...story.deliveries ?? [], { atMs: story.atMs, text: t('the call') }]
    .sort((a, b) => a.atMs - b.atMs).map((each, key) => ({ ...each, key }));
  return html`<section class="card"><h2>${t('Why did a call fail?')}</h2>
    <${Form} submit=${submit} button=${t('Explain')}>
      <label>${t('Consumer: IP address or application')}<input name="caller" maxlength="128" required /></label>
      <label>${t('Called instance')}<input name="instance" placeholder="10.0.0.7:8080" pattern=".+:[0-9]+" required /></label>
      <label>${t('Time, if not now')}<input name="time" type="datetime-local" step="0.001" /></label>
    <//>
    ${story && html`<p role="status">${story.service && html`<${ServiceLink} service=${story.service} /> (${story.service.namespace}): `}<strong>${fromServer(story.text, story.codedText)}</strong> <span class="bad">${story.problem}</span></p>
      <${Table} caption=${t('What happened')} rows=${rows} empty="" columns=${[
        [t('Time'), (row) => html`<span class="mono">${exactly(row.atMs)}</span>`, '', (row) => number(row.atMs)],
        [t('What happened'), (row) => fromServer(row.text, row.codedText)],
      ]} />`}</section>`;
}

function Addresses() {
  const state = useCall('Diagnosis/CheckAddresses', {}, 'never');
  const [corrected, setCorrected] = useState('');
  // The instances behind one proxy may be of any namespace.
  const rows = (state.data?.addresses ?? []).filter((each) => each.sharedBy || isSelected(each.service))
    .map((each) => ({ ...each, key: JSON.stringify([each.service, each.instance, each.connectedFrom]) }));
  const correct = ({ service, instance }) => async () => {
    const summary = await call('Registry/GetService', { service });
    const rules = [summary.declaration?.metadata?.['roster.addresses'], `${instance.ip}=connection`];
    await saveSettings(summary, { 'roster.addresses': rules.filter(Boolean).join(',') });
    setCorrected(address(instance));
    state.reload();
  };
  return html`<${Answer} title=${t('Addresses that may be wrong')} state=${state}>
    ${corrected && html`<${Success} key=${corrected}>${t('The rule for {0} is saved.', corrected)}<//>`}
    ${state.data && html`${cutNote(state.data, 'addresses')}<${Table} caption=${t('Addresses that may be wrong')} rows=${rows}
      truncated=${isCut(state.data, 'addresses')} empty=${none(state.data, 'addresses')} columns=${[
      [t('Service'), (row) => !row.sharedBy && html`<${ServiceLink} service=${row.service} />`],
      [t('Namespace'), (row) => (row.sharedBy ? t('all') : row.service.namespace)],
      [t('Instance'), (row) => !row.sharedBy && html`<span class="mono">${address(row.instance)}</span>`],
      [t('Problem'), (row) => html`<span class=${row.unreachable ? 'bad' : ''}>${fromServer(row.text, row.codedText)}</span>`],
      ['', (row) => row.likelyIp && html`<${Action} label=${t('Correct {0}', address(row.instance))} run=${correct(row)} namespace=${row.service.namespace}
        question=${t('This adds an address rule to the service. The rule replaces {0} with the address that the client connects from, currently {1}.', row.instance.ip, row.likelyIp)}>${t('Correct')}<//>`, 'actions'],
    ]} />`}<//>`;
}

function Unused() {
  const [days, setDays] = useState(30);
  const state = useCall('Diagnosis/ListUnused', { unusedMs: Math.ceil(days * DAY_MS) }, 'never');
  const missing = (state.data?.missing ?? []).filter((each) => [each.service, ...each.callers ?? []].some(isSelected)).map((each, key) => ({ ...each, key }));
  const unused = (state.data?.unused ?? []).filter(isSelected).map((service, key) => ({ service, key }));
  const isKnown = number(state.data?.knownMs) >= Math.ceil(days * DAY_MS);
  const name = [[t('Service'), (row) => html`<${ServiceLink} service=${row.service} />`], [t('Group'), (row) => row.service.group], [t('Namespace'), (row) => row.service.namespace]];
  return html`<${Answer} title=${t('Subscriptions to services that have never existed')} state=${state}>
      ${state.data && html`${cutNote(state.data, 'missing')}<${Table} caption=${t('Subscriptions to services that have never existed')} rows=${missing}
      truncated=${isCut(state.data, 'missing')} empty=${none(state.data, 'missing')} columns=${[...name,
        [t('Subscribers'), (row) => callerNames(row.callers)],
        [t('Similar service'), ({ similar }) => similar && html`<${ServiceLink} service=${similar} /> <span class="soft">${t('Group {0}, namespace {1}', similar.group, similar.namespace)}</span>`],
      ]} />`}<//>
    <section class="card"><h2>${t('Unused services')}</h2>
      <div class="row"><label>${t('Days')}<input type="number" min="0" step="any" value=${days} onChange=${({ target }) => target.value > 0 && setDays(Number(target.value))} /></label>
        ${state.data && !state.data.problem && html`<span class="soft">${t('The use of services is known for the last {0}, since a server started.', duration(state.data.knownMs))}</span>`}</div>
      ${state.data && html`${cutNote(state.data, 'unused')}<${Table} caption=${t('Unused services')} rows=${unused}
        pageRows=${UNUSED_PAGE} truncated=${isCut(state.data, 'unused')} empty=${isKnown ? none(state.data, 'unused') : t('Not known yet. Choose a shorter time.')} columns=${name} />`}</section>`;
}

function Versions() {
  const state = useCall('Diagnosis/ListClientVersions', {}, 'never');
  const rows = (state.data?.versions ?? []).map((each, key) => ({ ...each, key }));
  return html`<${Answer} title=${t('Client libraries')} isServerWide state=${state}>
    ${state.data && html`<${Table} caption=${t('Client libraries')} rows=${rows} truncated=${isCut(state.data, 'versions')} empty=${t('There is no client.')} columns=${[
      [t('Library'), (row) => row.library ?? '-'],
      [t('Language'), (row) => row.language],
      [t('Clients'), (row) => count(row.clients), 'number'],
      [t('Application'), (row) => (row.apps ?? []).join(', ')],
      [t('Known bugs'), (row) => (row.faults ?? []).map((fault) => html`<div><span class="bad">${fromServer(fault.text, fault.codedText)}</span> <a href=${fault.source} rel="noreferrer">${t('fixed in {0}', fault.fixedIn)}</a></div>`)],
    ]} />`}<//>`;
}

export function Diagnosis() {
  return html`<div class="head"><h1>${t('Diagnosis')}</h1><${Scope} namespace=${namespace()} /></div><${Why} /><${Addresses} /><${Versions} /><${Unused} />`;
}
