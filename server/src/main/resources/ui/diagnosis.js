// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The page with answers: failed calls, wrong addresses, unused services and faulty clients.
import { html, useState } from './preact.js';
import { call, useCall } from './api.js';
import { Action, address, callerNames, Failure, Form, ServiceLink, setRules, Table } from './parts.js';
import { count, duration, fromServer, language, number, t } from './text.js';

const DAY_MS = 86_400_000;

const exactly = (ms) => new Date(number(ms)).toLocaleTimeString(language, { hour12: false, hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3 });

/** A part of the page. Its answer takes work on all servers, so it is only read again on request. */
function Answer({ title, state: { data, error, reload }, children }) {
  return html`<section class="card"><div class="head"><h2>${title}</h2>
    <${Action} label=${t('{0}: {1}', t('Check again'), title)} run=${() => reload?.()}>${t('Check again')}<//></div>
    <${Failure} error=${error ?? (data?.problem && { message: data.problem })} />${children}</section>`;
}

function Why() {
  const [story, setStory] = useState(null);
  const submit = async ({ caller, instance, time }) => {
    setStory(null);
    const [, ip, port] = /^\[?(.*?)]?:(\d+)$/.exec(instance.trim()) ?? [];
    setStory(await call('Diagnosis/Why', { caller: caller.trim(), instance: { ip, port }, atMs: time ? new Date(time).getTime() : 0 }));
  };
  const rows = story && [...story.changes ?? [], ...story.deliveries ?? [], { atMs: story.atMs, text: t('the call') }]
    .sort((a, b) => a.atMs - b.atMs).map((each, key) => ({ ...each, key }));
  return html`<section class="card"><h2>${t('Why did a call fail?')}</h2>
    <${Form} submit=${submit} button=${t('Explain')}>
      <label>${t('Consumer: IP address or application')}<input name="caller" maxlength="128" required /></label>
      <label>${t('Called instance')}<input name="instance" placeholder="10.0.0.7:8080" pattern=".+:[0-9]+" required /></label>
      <label>${t('Time, if not now')}<input name="time" type="datetime-local" step="0.001" /></label>
    <//>
    ${story && html`<p role="status">${story.service && html`<${ServiceLink} service=${story.service} />: `}<strong>${fromServer(story.text)}</strong> <span class="bad">${story.problem}</span></p>
      <${Table} caption=${t('What happened')} rows=${rows} empty="" columns=${[
        [t('Time'), (row) => html`<span class="mono">${exactly(row.atMs)}</span>`],
        [t('What happened'), (row) => fromServer(row.text)],
      ]} />`}</section>`;
}

function Addresses() {
  const state = useCall('Diagnosis/CheckAddresses', {}, 'never');
  const rows = (state.data?.addresses ?? []).map((each, key) => ({ ...each, key }));
  const correct = ({ service, instance }) => async () => {
    const summary = await call('Registry/GetService', { service });
    const rules = [summary.declaration?.metadata?.['roster.addresses'], `${instance.ip}=connection`];
    await setRules(summary, { 'roster.addresses': rules.filter(Boolean).join(',') });
    state.reload();
  };
  return html`<${Answer} title=${t('Addresses that may be wrong')} state=${state}>
    ${state.data && html`<${Table} caption=${t('Addresses that may be wrong')} rows=${rows} empty=${t('None.')} columns=${[
      [t('Service'), (row) => !row.sharedBy && html`<${ServiceLink} service=${row.service} />`],
      [t('Instance'), (row) => !row.sharedBy && html`<span class="mono">${address(row.instance)}</span>`],
      [t('Problem'), (row) => html`<span class=${row.unreachable ? 'bad' : ''}>${fromServer(row.text)}</span>`],
      ['', (row) => row.likelyIp && html`<${Action} label=${t('Correct {0}', address(row.instance))} run=${correct(row)}
        question=${t('A rule of this service replaces {0} by the address from which its client connects, now {1}.', row.instance.ip, row.likelyIp)}>${t('Correct')}<//>`, 'actions'],
    ]} />`}<//>`;
}

function Unused() {
  const [days, setDays] = useState(30);
  const state = useCall('Diagnosis/ListUnused', { unusedMs: Math.round(days * DAY_MS) }, 'never');
  const missing = (state.data?.missing ?? []).map((each, key) => ({ ...each, key }));
  const unused = (state.data?.unused ?? []).map((service, key) => ({ service, key }));
  const name = [[t('Service'), (row) => html`<${ServiceLink} service=${row.service} />`], [t('Group'), (row) => row.service.group], [t('Namespace'), (row) => row.service.namespace]];
  return html`<${Answer} title=${t('Subscriptions to services that have never existed')} state=${state}>
      ${state.data && html`<${Table} caption=${t('Subscriptions to services that have never existed')} rows=${missing} empty=${t('None.')} columns=${[...name,
        [t('Subscribers'), (row) => callerNames(row.callers)],
        [t('Similar service'), ({ similar }) => similar && html`<${ServiceLink} service=${similar} /> <span class="soft">${t('Group {0}, namespace {1}', similar.group, similar.namespace)}</span>`],
      ]} />`}<//>
    <section class="card"><h2>${t('Unused services')}</h2>
      <div class="row"><label>${t('Days')}<input type="number" min="0.001" step="any" value=${days} onChange=${({ target }) => target.value > 0 && setDays(Number(target.value))} /></label>
        ${state.data && html`<span class="soft">${t('No subscriber and no query for {0}. The servers do not know what was before their start.', duration(state.data.unusedMs))}</span>`}</div>
      ${state.data && html`<${Table} caption=${t('Unused services')} rows=${unused} empty=${t('None.')} columns=${name} />`}</section>`;
}

function Versions() {
  const state = useCall('Diagnosis/ListClientVersions', {}, 'never');
  const rows = (state.data?.versions ?? []).map((each, key) => ({ ...each, key }));
  return html`<${Answer} title=${t('Client libraries')} state=${state}>
    ${state.data && html`<${Table} caption=${t('Client libraries')} rows=${rows} empty=${t('There is no client.')} columns=${[
      [t('Library'), (row) => row.library ?? '-'],
      [t('Language'), (row) => row.language],
      [t('Clients'), (row) => count(row.clients), 'number'],
      [t('Application'), (row) => (row.apps ?? []).join(', ')],
      [t('Known bugs'), (row) => (row.faults ?? []).map((fault) => html`<div><span class="bad">${fromServer(fault.text)}</span> <a href=${fault.source} rel="noreferrer">${t('fixed in {0}', fault.fixedIn)}</a></div>`)],
    ]} />`}<//>`;
}

export function Diagnosis() {
  return html`<div class="head"><h1>${t('Diagnosis')}</h1></div><${Why} /><${Addresses} /><${Versions} /><${Unused} />`;
}
