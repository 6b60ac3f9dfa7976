// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Pages about the whole server: held removals, cluster, settings.
import { html } from './preact.js';
import { call, incomplete, useCall } from './api.js';
import { Action, Badge, Failure, Form, Scope, ServiceLink, Table } from './parts.js';
import { memberProblems } from './problem-groups.js';
import { isSelected } from './route.js';
import { bytes, count, duration, t } from './text.js';

/** The server lists no more. */
const MAX_PRINCIPALS = 100;

export function HeldRemovals() {
  const { data, error, reload } = useCall('Operator/ListHeldRemovals', {}, 'tick');
  const decide = (service, decision) => async () => {
    await call('Operator/ResolveHeldRemovals', { service, decision });
    reload();
  };
  const listed = data?.heldRemovals ?? [];
  const isCut = data?.total > listed.length;
  const rows = listed.filter((each) => isSelected(each.service)).map((each) => ({ ...each, key: JSON.stringify(each.service) }));
  return html`<div class="head"><h1>${t('Suspended evictions')}</h1></div>
    <p class="soft">${t('If a service loses many instances at once, a network partition is more likely than a mass crash. The server then suspends some evictions for a while. If you know the cause, resolve them here.')}</p>
    <section class="card"><${Failure} error=${error ?? incomplete(data)} />
    ${isCut && html`<p class="notice">${t('The server lists only {0} of {1} affected services.', count(listed.length), count(data.total))}</p>`}
    ${data && html`<${Table} caption=${t('Suspended evictions')} rows=${rows} truncated=${isCut} empty=${!isCut && !error && !data.problem && t('No evictions are suspended.')} columns=${[
      [t('Service'), (row) => html`<${ServiceLink} service=${row.service} />`],
      [t('Namespace'), (row) => row.service.namespace],
      [t('Group'), (row) => row.service.group],
      [t('Suspended'), (row) => count(row.held), 'number'],
      [t('Alive'), (row) => count(row.alive), 'number'],
      [t('Instances before the loss'), (row) => count(row.expected), 'number'],
      ['', (row) => html`<${Action} namespace=${row.service.namespace} question=${`${row.service.name}: ${t('Consumers lose {0} {0|instance|instances} at once.', count(row.held))}`} run=${decide(row.service, 'DECISION_REMOVE')}>${t('Instances are down: evict')}<//>
        ${' '}<${Action} disabled=${row.kept} run=${decide(row.service, 'DECISION_KEEP')}>${row.kept ? t('kept') : t('Network partition: keep')}<//>`, 'actions'],
    ]} />`}</section>`;
}

const memberStates = {
  STATE_SELF: t('this server'), STATE_CONNECTED: t('connected'), STATE_COPYING: t('synchronizing'), STATE_LOST: t('lost'),
};

/** What the members report about themselves. The overview links here. */
function MemberProblems() {
  const { data, error } = useCall('Operator/GetServer', { allServers: true, problemReport: true }, 'tick');
  const rows = data?.problemReport?.problems ?? [];
  return html`<${Failure} error=${error ?? incomplete(data)} />
    ${rows.length > 0 && html`<section class="card"><${Table} caption=${t('Problem')} rows=${rows} columns=${[
      [t('Server'), (row) => row.member ?? t('this server')],
      [t('Problem'), (row) => html`<${Badge} kind="bad">${memberProblems[row.kind]}<//>`],
      [t('Reason'), (row) => row.reason],
      [t('Remedy'), (row) => row.remedy],
    ]} /></section>`}`;
}

export function Cluster() {
  const { data, error, reload } = useCall('Operator/ListMembers', {}, 'tick');
  const change = (method, member) => async () => {
    await call(method, { member });
    reload();
  };
  const rows = (data?.members ?? []).map((each) => ({ ...each, key: each.name }));
  const log = data?.durableLog ?? {};
  return html`<div class="head"><h1>${t('Cluster')}</h1><${Scope} namespace=${null} /></div>
    ${data && !error && html`<${MemberProblems} />`}
    <section class="card members"><${Failure} error=${error} />
    ${data && html`<${Table} caption=${t('Cluster')} rows=${rows} empty=${t('This server is standalone.')} columns=${[
      [t('Server'), (row) => html`<span class="mono">${row.name}</span>`],
      [t('State'), (row) => html`<${Badge} kind=${{ STATE_LOST: 'bad', STATE_COPYING: 'warn' }[row.state] ?? 'good'}>${memberStates[row.state]}<//> ${t('for {0}', duration(row.stateMs))}`],
      [t('Version'), (row) => row.version],
      [t('Clients with instances'), (row) => (row.state === 'STATE_SELF' ? '-' : count(row.clients)), 'number'],
      [t('Instances'), (row) => count(row.instances), 'number'],
      [t('Replication lag'), (row) => (row.state === 'STATE_LOST' ? t('unknown') : duration(row.lagMs)), 'number'],
      [t('Repairs'), (row) => count(row.repairs), 'number'],
      ...rows.some((row) => row.differentSettings) ? [[t('Different settings'), (row) => row.differentSettings?.join(', ')]] : [],
      ['', (row) => row.state === 'STATE_LOST' && html`<${Action} namespace=${null} label=${`${t('Remove its instances')}: ${row.name}`} question=${t('The instances of clients that have not yet reconnected to another server are removed until they do. Do this only if those clients are down too.')} run=${change('Operator/ForgetMember', row.name)}>${t('Remove its instances')}<//>`, 'actions'],
    ]} />`}
    ${data?.changeable && html`<${Form} submit=${({ member }) => change('Operator/AddMember', member)()} button=${t('Add a server')}>
      <label>${t('Address of its cluster port')}<input name="member" placeholder="host:7848" required /></label><//>`}</section>
    ${data && html`<section class="card"><h2>${t('Raft log')}</h2><dl>
      <dt>${t('Leader')}</dt><dd>${log.leader ? (rows.length ? log.leader : t('this server')) : log.term || log.problem ? t('no leader') : t('elected at the first change')}</dd>
      <dt>${t('Last entry')}</dt><dd>${rows.length ? t('{0} committed by a quorum, {1} applied on this server', count(log.committed), count(log.applied)) : count(log.committed)}</dd>
      ${log.problem && html`<dt>${t('Problem')}</dt><dd class="bad">${log.problem}</dd>`}
    </dl></section>`}`;
}

export function Settings() {
  const { data, error } = useCall('Operator/GetServer', {}, 'tick');
  const limits = Object.entries(data?.limits ?? {}).sort().map(([name, value]) => ({ key: name, name, value }));
  const principals = (data?.principals ?? []).map((each) => ({ ...each, key: each.name }));
  return html`<div class="head"><h1>${t('Settings')}</h1><${Scope} namespace=${null} /></div><${Failure} error=${error} />
    ${data && html`<section class="card"><h2>${t('Memory in use')}</h2><dl>
        <dt>${t('Services and instances')}</dt><dd>${bytes(data.registryBytes)} (max-registry-bytes: ${bytes(data.limits?.['max-registry-bytes'])})</dd>
        <dt>${t('Configurations without their contents')}</dt><dd>${bytes(data.configBytes)} (max-held-bytes: ${bytes(data.limits?.['max-held-bytes'])})</dd>
        <dt>${t('Names that clients listen to')}</dt><dd>${bytes(data.listeningBytes)} (max-held-bytes / 2: ${bytes(data.limits?.['max-held-bytes'] / 2)})</dd>
        <dt>${t('Unread responses')}</dt><dd>${bytes(data.unreadBytes)} (max-unread-bytes: ${bytes(data.limits?.['max-unread-bytes'])})</dd>
        <dt>${t('Incomplete messages')}</dt><dd>${bytes(data.partialMessageBytes)}</dd></dl></section>
      ${principals.length > 0 && html`<section class="card"><h2>${t('Usage by user or token')}</h2><${Table} caption=${t('Usage by user or token')} rows=${principals}
        truncated=${principals.length >= MAX_PRINCIPALS} empty="" columns=${[
        [t('User or token'), (row) => row.name],
        [t('Clients'), (row) => count(row.clients), 'number'],
        [t('Instances'), (row) => count(row.instances), 'number'],
        [t('Subscriptions'), (row) => count(row.subscriptions), 'number'],
        [t('Memory of instances'), (row) => bytes(row.registryBytes), 'number'],
        [t('Configurations and listeners'), (row) => bytes(row.heldBytes), 'number'],
      ]} /></section>`}
      <section class="card"><h2>${t('Effective settings')}</h2><${Table} caption=${t('Effective settings')} rows=${limits} empty="" columns=${[
        [t('Setting'), (row) => html`<code>${row.name}</code>`],
        [t('Value'), (row) => html`<code>${row.value}</code>`],
      ]} /></section>`}`;
}
