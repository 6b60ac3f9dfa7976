// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import { html, useState } from './preact.js';
import { call, useCall } from './api.js';
import { Action, address, callerNames, Dialog, Failure, Form, may, setRules, Table } from './parts.js';
import { clock, count, duration, fromServer, number, t } from './text.js';

const keyOf = ({ ip, port, cluster }) => ({ ip, port, cluster });

/** The values in force of a registration: those of the operator over those of the client. */
function inForce({ instance, override = {}, heartbeatTimedOut }) {
  return {
    enabled: override.enabled ?? instance.enabled ?? true,
    weight: override.weight ?? instance.weight ?? 1,
    healthy: (instance.healthy ?? true) && !heartbeatTimedOut,
    metadata: { ...instance.metadata, ...override.metadata },
    // Only undrain ends these.
    drains: (override.drains ?? []).filter((each) => each !== 'instance'),
    isOverridden: override.enabled !== undefined || override.weight !== undefined || Object.keys(override.metadata ?? {}).length > 0,
  };
}

const Metadata = ({ entries }) => html`<span class="meta mono">${Object.entries(entries).map(([key, value]) => `${key}=${value}`).join('  ')}</span>`;

function Explanation({ service, instance, onClose }) {
  const [caller, setCaller] = useState('');
  const { data, error } = useCall('Operator/Explain', { service, instance, view: { healthyOnly: true }, caller });
  return html`<${Dialog} title=${t('Why do consumers get {0}, or not?', address(instance))} onClose=${onClose}>
    <${Failure} error=${error} />
    ${data && html`<p>${data.listed ? t('Consumers that ask only for healthy instances get it.') : t('Consumers that ask only for healthy instances do not get it.')}</p>
      <ul class="plain">${(data.facts ?? []).map((fact) => html`<li class=${fact.reason ? 'bad' : ''}>${fromServer(fact.text)}</li>`)}</ul>`}
    ${data?.facts.some((fact) => fact.topic === 'ZONE') && html`<${Form} submit=${(fields) => setCaller(fields.caller.trim())} button=${t('Explain')}>
      <label>${t('Zone or IP address of the consumer')}<input name="caller" maxlength="128" /></label><//>`}
  <//>`;
}

const states = {
  STATE_CONFIRMED: t('has the list'),
  STATE_SENT: t('was sent the list'),
  STATE_UNCONFIRMED: t('has not confirmed the list yet'),
  STATE_SLOW: t('slow consumer'),
  STATE_STARTUP_GRACE: t('waits for the end of startup grace'),
  STATE_DISCONNECTED: t('has lost its connection'),
};

const isBehind = (state) => !['STATE_CONFIRMED', 'STATE_SENT'].includes(state);

const polled = (data) => data?.polledAgoMs !== undefined && t('Last polled {0} ago. Consumers that only poll or use DNS are not listed.', duration(data.polledAgoMs));

/** Who would notice, in one sentence. */
function Noticed({ service }) {
  const { data } = useCall('Diagnosis/ListCallers', { service }, 'never');
  return data && html`<span>${data.callers ? t('Affected consumers: {0}.', callerNames(data.callers)) : !data.problem && t('No subscribers.')} ${polled(data)} ${data.problem}</span>`;
}

function Drain({ service, instance, onClose }) {
  const [propagation, setPropagation] = useState(null);
  const run = async () => {
    const drained = await call('Operator/Drain', { service, instance });
    setPropagation({ ...drained.propagation, ignoring: drained.ignoringEmptyList, migrating: drained.migrating });
  };
  return html`<${Dialog} title=${t('Drain {0}', address(instance))} onClose=${onClose}>
    <p>${t('Disables the instance and waits until every subscriber has the new list. Then its application can be stopped without failed requests.')}</p>
    <p><${Noticed} service=${service} /></p>
    ${propagation?.complete
      ? html`<p class="good" role="status">${t('All subscribers have the new list. Let running requests finish, then stop the application.')} ${t('Enable brings it back.')}</p>`
      : html`<${Action} main run=${run}>${propagation ? t('Wait again') : t('Drain')}<//>`}
    ${propagation?.migrating && html`<p class="bad">${t('A migration is running. Before you stop an instance, make sure that it is disabled in the source too.')}</p>`}
    ${propagation?.ignoring && html`<p class="bad">${t('may ignore the empty list and keep calling: {0}', propagation.ignoring.join(', '))}</p>`}
    ${propagation && !propagation.complete && html`<p class="bad" role="status">${t('Not complete yet. Subscribers behind: {0}.', propagation.behind ?? 0)} ${propagation.problem}</p>`}
  <//>`;
}

function Override({ service, claim, onClose }) {
  const { weight, metadata } = inForce(claim);
  const instance = keyOf(claim.instance);
  const submit = async (fields) => {
    const request = { service, instance };
    // Only what was changed: the program may register another weight later.
    if (Number(fields.weight) !== weight) request.weight = Number(fields.weight);
    if (fields.key) request.metadata = { ...claim.override?.metadata, [fields.key]: fields.value };
    await call('Operator/SetOverride', request);
    onClose();
  };
  return html`<${Dialog} title=${t('Change {0}', address(instance))} onClose=${onClose}>
    <p class="soft">${t('These values take precedence over those that the application registers.')}</p>
    <${Metadata} entries=${metadata} />
    <${Form} submit=${submit} button=${t('Save')}>
      <label>${t('Weight')}<input name="weight" type="number" min="0" max="10000" step="any" defaultValue=${weight} required /></label>
      <label>${t('Metadata key')}<input name="key" /></label>
      <label>${t('Value')}<input name="value" /></label>
    <//>
  <//>`;
}

function Instances({ service }) {
  const { data, error } = useCall('Operator/ListClaims', { service });
  const [dialog, setDialog] = useState(null);
  const close = () => setDialog(null);
  const rows = (data?.claims ?? []).map((claim) => ({
    ...claim, ...inForce(claim), key: `${address(claim.instance)}@${claim.instance.cluster} ${claim.clientId}`,
  }));
  // Enabling gives the decision back to the program, unless that has disabled the instance or more is overridden.
  const isOnlyDisabled = ({ instance, override }) => (instance.enabled ?? true) && override?.weight === undefined && !override?.metadata;
  const set = (row, enabled) => () => (enabled && isOnlyDisabled(row)
    ? call('Operator/RemoveOverride', { service, instance: keyOf(row.instance) })
    : call('Operator/SetOverride', { service, instance: keyOf(row.instance), enabled }));
  const actions = (row) => row.newest && html`
    ${row.drains.length ? html`<a href="#/deployments">${t('Drained: {0}', row.drains.join(', '))}</a>` : html`<${Action} label=${t('{0}: {1}', row.enabled ? t('Disable') : t('Enable'), address(row.instance))} question=${row.enabled && t('Consumers stop calling it at once.')} run=${set(row, !row.enabled)}>${row.enabled ? t('Disable') : t('Enable')}<//>`}
    ${' '}<button type="button" onClick=${() => setDialog({ Content: Drain, instance: keyOf(row.instance) })}>${t('Drain')}</button>
    ${' '}<button type="button" onClick=${() => setDialog({ Content: Override, claim: row })}>${t('Change')}</button>
    ${(row.instance.ephemeral === false || row.sinceHeartbeatMs) && html` <${Action} label=${t('{0}: {1}', t('Deregister'), address(row.instance))}
      question=${t('Consumers stop calling it at once.')} run=${() => call('Registry/DeregisterInstance', { service, instance: keyOf(row.instance), ephemeral: row.instance.ephemeral })}>${t('Deregister')}<//>`}
    ${row.isOverridden && !row.drains.length && html` <${Action} run=${() => call('Operator/RemoveOverride', { service, instance: keyOf(row.instance) })}>${t('Remove override')}<//>`}
    ${' '}<button type="button" onClick=${() => setDialog({ Content: Explanation, instance: keyOf(row.instance) })}>${t('Explain')}</button>`;
  return html`<section class="card"><h2>${t('Instances')}</h2><${Failure} error=${error} />
    ${data && html`<${Table} caption=${t('Instances')} rows=${rows} empty=${t('No instance is registered.')} columns=${[
      [t('Address'), (row) => html`<strong class="mono">${address(row.instance)}</strong>${row.instance.ephemeral === false && html` <span class="soft">${t('persistent')}</span>`}${!row.newest && html` <span class="soft">${t('hidden by a newer registration')}</span>`}<${Metadata} entries=${row.metadata} />`],
      [t('Cluster'), (row) => row.instance.cluster],
      [t('Health'), (row) => html`<span class=${row.healthy ? 'good' : 'bad'}>${row.healthy ? t('healthy') : t('unhealthy')}</span>${row.held && html`<br />${t('client lost, eviction suspended')}`}`],
      [t('Consumers'), (row) => (row.enabled ? t('get it') : html`<span class="bad">${t('disabled')}</span>`)],
      [t('Weight'), (row) => html`${row.weight}${row.slowStartPercent && html`<span class="meta">${t('starting: {0} %', row.slowStartPercent)}</span>`}`, 'number'],
      [t('Client'), (row) => html`<a class="mono" href=${`#/client/${encodeURIComponent(row.clientId)}`}>${row.clientId}</a>`],
      ['', actions, 'actions'],
    ]} />`}
    ${dialog && html`<${dialog.Content} service=${service} ...${dialog} onClose=${close} />`}
  </section>`;
}

/** For users who may only read the service. */
function ReadOnlyInstances({ service }) {
  const { data, error } = useCall('Registry/ListInstances', { service });
  const rows = (data?.instances ?? []).map((instance) => ({ ...instance, key: address(instance) + instance.cluster }));
  return html`<section class="card"><h2>${t('Instances')}</h2><${Failure} error=${error} />
    ${data && html`<${Table} caption=${t('Instances')} rows=${rows} empty=${t('No instance is registered.')} columns=${[
      [t('Address'), (row) => html`<strong class="mono">${address(row)}</strong><${Metadata} entries=${row.metadata ?? {}} />`],
      [t('Cluster'), (row) => row.cluster],
      [t('Health'), (row) => (row.healthy ? t('healthy') : t('unhealthy'))],
      [t('Weight'), (row) => row.weight ?? 1, 'number'],
    ]} />`}</section>`;
}

function Subscribers({ service }) {
  const { data, error } = useCall('Operator/GetPropagation', { service }, 'tick');
  const rows = (data?.progress ?? []).map((each, index) => ({ ...each, key: `${each.clientId} ${index}` }));
  return html`<section class="card"><h2>${t('Subscribers')}</h2><${Failure} error=${error} />
    ${data && html`<p class=${data.behind ? 'bad' : 'soft'}>${t('{0} of {1} subscribers have the current list.', count(number(data.subscribers) - number(data.behind)), count(data.subscribers))} ${data.problem}</p>
    <${Table} caption=${t('Subscribers')} rows=${rows} empty=${t('No subscribers.')} columns=${[
      [t('Client'), (row) => html`<a class="mono" href=${`#/client/${encodeURIComponent(row.clientId)}`}>${row.clientId}</a>`],
      [t('Address'), (row) => html`<span class="mono">${row.address}</span>`],
      [t('Application'), (row) => row.app],
      [t('State'), (row) => html`<span class=${isBehind(row.state) ? 'bad' : 'good'}>${states[row.state]}</span>`],
      [t('Behind for'), (row) => (row.behindMs ? duration(row.behindMs) : ''), 'number'],
      [t('Server'), (row) => row.server],
    ]} />`}</section>`;
}

function Callers({ service }) {
  const { data, error } = useCall('Diagnosis/ListCallers', { service }, 'tick');
  const rows = (data?.callers ?? []).map((each, key) => ({ ...each, key }));
  return (error || rows.length > 0 || polled(data) || data?.problem) && html`<section class="card"><h2>${t('Affected consumers')}</h2>
    <${Failure} error=${error} /><p class="soft">${polled(data)} ${data?.problem}</p>
    <${Table} caption=${t('Affected consumers')} rows=${rows} empty="" columns=${[
      [t('Application'), (row) => row.app ?? '-'],
      [t('Address'), (row) => html`<span class="mono">${row.host}</span>`],
      [t('Clients'), (row) => count(row.clients), 'number'],
      [t('Namespace'), (row) => row.namespace],
      [t('Server'), (row) => row.server ?? t('this server')],
    ]} /></section>`;
}

const reasons = {
  REASON_REGISTERED: t('registered by its client'),
  REASON_DEREGISTERED: t('deregistered'),
  REASON_LOST: t('its client was lost'),
  REASON_EXPIRED: t('heartbeats were missing for too long'),
  REASON_CRASHED: t('its application has crashed'),
  REASON_REPLACED: t('another client serves the address'),
  REASON_REMOVED_ELSEWHERE: t('removed by another server'),
  REASON_HEARTBEATS_MISSING: t('heartbeats are missing'),
  REASON_HEARTBEATS_RETURNED: t('heartbeats have returned'),
  REASON_CHECK_FAILED: t('its health check fails'),
  REASON_CHECK_PASSED: t('its health check passes'),
  REASON_OVERRIDDEN: t('changed by an operator'),
  REASON_SLOW_START: t('next step of its slow start'),
};

function Changes({ service }) {
  const { data, error } = useCall('Operator/ListChanges', { service });
  const left = (reason) => (['REASON_OVERRIDDEN', 'REASON_REGISTERED'].includes(reason) ? t('disabled') : t('removed'));
  const what = ({ before, after, reason }) => (!before ? html`<span class="good">${t('added')}</span>` : after ? t('changed') : html`<span class="bad">${left(reason)}</span>`);
  const rows = (data?.changes ?? []).map((each) => ({ ...each, key: `${each.revision} ${address(each.instance)} ${each.instance.cluster}` }));
  return html`<section class="card"><h2>${t('Recent changes')}</h2><${Failure} error=${error} />
    ${data && html`<${Table} caption=${t('Recent changes')} rows=${rows} empty=${t('The list has not changed since {0}.', clock(data.knownSinceMs))} columns=${[
      [t('Time'), (row) => clock(row.atMs)],
      [t('Instance'), (row) => html`<span class="mono">${address(row.instance)}</span>`],
      [t('What happened'), what],
      [t('Reason'), (row) => reasons[row.reason]],
      [t('Client'), (row) => html`<span class="mono">${row.clientId}</span> ${row.app}`],
    ]} />`}<${EarlierList} service=${service} /></section>`;
}

/** The list as consumers saw it at an earlier time. */
function EarlierList({ service }) {
  const [list, setList] = useState(null);
  const submit = async ({ time }) => {
    const atMs = new Date(time).getTime();
    setList({ atMs, instances: (await call('Operator/ListInstancesAt', { service, atMs })).instances ?? [] });
  };
  return html`<${Form} submit=${submit} button=${t('Show')}>
      <label>${t('The list at an earlier time')}<input name="time" type="datetime-local" step="1" required /></label><//>
    ${list && html`<p role="status">${t('{0} instances at {1}:', count(list.instances.length), clock(list.atMs))} <span class="mono">${list.instances.map(address).join('  ')}</span></p>`}`;
}

function Rules({ summary }) {
  const rules = summary.declaration?.metadata ?? {};
  const field = (key, title, example) => html`<label>${title}<input name=${key} defaultValue=${rules[key]} placeholder=${example} /></label>`;
  return html`<details class="card" open=${Object.keys(rules).some((key) => key.startsWith('roster.'))}><summary>${t('Traffic rules')}</summary>
    <${Form} key=${summary.settingsRevision} submit=${(fields) => setRules(summary, fields)} button=${t('Apply the rules')}>
      ${field('roster.slow-start', t('Slow start duration'), '60s')}
      ${field('roster.same-zone', t('Zone-aware routing: minimum healthy instances per zone'), '2')}
      ${field('roster.addresses', t('Address rules'), '172.17.0.0/16=connection')}
    <//></details>`;
}

function Summary({ service }) {
  const { data, error } = useCall('Registry/GetService', { service });
  const isOperator = may('operate', service);
  const threshold = data?.protectionThreshold ?? 0;
  const save = ({ value }) => call('Operator/SetService', { service, protectionThreshold: Number(value), expectedRevision: data.settingsRevision ?? 0 });
  const remove = async () => {
    await call('Operator/DeleteService', { service, expectedRevision: data.settingsRevision ?? 0 });
    location.hash = '#/services';
  };
  // A service without instances may have subscribers and changes.
  if (error?.code === 'not_found') return null;
  if (!data) return html`<${Failure} error=${error} />`;
  return html`${data.selfPreservation && html`<div class="notice" role="status"><span>${t('Many instances were lost at once. Self-preservation keeps some of them listed.')}</span><a href="#/held">${t('Decide')}</a></div>`}
    ${data.protected && html`<div class="notice" role="status">${t('So few instances are healthy that consumers get the unhealthy ones, too.')}</div>`}
    ${data.inheritedFrom && html`<div class="notice" role="status">${t('Consumers get the instances of the namespace {0}.', data.inheritedFrom)}</div>`}
    <section class="card row">
      <dl><dt>${t('Instances')}</dt><dd>${t('{0}, {1} healthy', count(data.instances), count(data.healthyInstances))}</dd>
        <dt>${t('Revision')}</dt><dd>${count(data.revision)}</dd></dl>
      ${isOperator && html`<${Form} key=${threshold} submit=${save} button=${t('Save')}>
        <label>${t('Protection threshold')}<input name="value" type="number" min="0" max="1" step="any" defaultValue=${threshold} required /></label><//>`}
      ${isOperator && data.declaration && !data.instances && html`<${Action} label=${t('Delete {0}', service.name)} question=${html`<${Noticed} service=${service} />`} run=${remove}>${t('Delete')}<//>`}
    </section>${isOperator && html`<${Rules} summary=${data} />`}`;
}

export function Service({ service }) {
  const isOperator = may('operate', service);
  return html`<div class="head"><h1>${service.name}</h1><span class="soft">${t('Group {0}, namespace {1}', service.group, service.namespace)}</span></div>
    <${Summary} service=${service} />
    ${isOperator
      ? html`<${Instances} service=${service} /><${Callers} service=${service} /><${Subscribers} service=${service} /><${Changes} service=${service} />`
      : html`<${ReadOnlyInstances} service=${service} />`}`;
}
