// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The state of an instance, whether consumers receive it, and the details that its row shortens.
import { html, useState } from './preact.js';
import { useCall } from './api.js';
import { pairs } from './claims.js';
import { kindOf, stateSentence, withLocalTimes } from './instance-state.js';
import { address, Dialog, Failure, Form } from './parts.js';
import { href } from './route.js';
import { fromServer, t } from './text.js';

/** @param {string} id */
export const clientLink = (id) => html`<a class="mono" href=${href(`client/${encodeURIComponent(id)}`)}>${id}</a>`;

/** @param {{ service: import('./claims.js').Service, row: import('./claims.js').Row, onClose: () => void }} props */
export function Explanation({ service, row, onClose }) {
  const [caller, setCaller] = useState(undefined);
  const request = { service, instance: row.instanceKey, view: { healthyOnly: true }, caller };
  const { data, error } = useCall('Operator/Explain', request);
  /** @type {{ topic: string, text: string, codedText?: object, reason?: boolean }[]} */
  const facts = data?.facts ?? [];
  /** @type {import('./claims.js').State[]} */
  const states = data?.states ?? [];
  // Health is no reason while the protection threshold lists the instance, but it is what people look for.
  /** @param {typeof facts[number]} fact */
  const rank = (fact) => (fact.reason ? 2 : Number(fact.topic === 'HEALTH'));
  const reasonsFirst = [...facts].sort((one, other) => rank(other) - rank(one));
  const hasZones = caller !== undefined || facts.some((fact) => fact.topic === 'ZONE');
  /** @param {import('./claims.js').Fields} fields */
  const submit = (fields) => setCaller(fields.caller.trim());
  return html`<${Dialog} title=${t('State of {0}', address(row.instance))}
      namespace=${service.namespace} onClose=${onClose}>
    <${Failure} error=${error} />
    ${states.map((state) => html`<p class=${kindOf(state)[1]}><strong>${stateSentence(state)}</strong></p>`)}
    ${data?.traffic && html`<p>${fromServer(data.traffic, data.codedTraffic)}</p>`}
    ${data && html`<h3>${t('Details')}</h3>`}
    <ul class="instance-facts">
      ${reasonsFirst.map((fact) => html`
        <li class=${fact.reason ? 'bad' : ''}>${withLocalTimes(fromServer(fact.text, fact.codedText))}</li>`)}</ul>
    <dl><dt>${t('Client')}</dt><dd>${row.clientId && clientLink(row.clientId)}</dd>
      <dt>${t('Metadata')}</dt><dd class="mono">${pairs(row.metadata).map((pair) => html`<div>${pair}</div>`)}</dd></dl>
    ${hasZones && html`<${Form} submit=${submit} button=${t('Explain')}>
      <label>${t('Zone or IP address of the consumer')}<input name="caller" maxlength="128" /></label><//>`}
  <//>`;
}
