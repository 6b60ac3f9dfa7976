// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The overview's list of what is wrong now.
import { html, useState } from './preact.js';
import { call, incomplete } from './api.js';
import { gapIn } from './outdated-clients.js';
import { access, Badge, Failure, mayEverywhere } from './parts.js';
import { silence, usePoll } from './poll.js';
import { problemGroups } from './problem-groups.js';
import { namespace } from './route.js';
import { count, t } from './text.js';

export const PAUSE_MS = 3000;
const FIRST_ROWS = 4;
const MAX_ROWS = 100;

/** Asks only where the user may, because each denial is an audit event. */
async function loadDrains() {
  /** @type {{role: string, namespace: string, prefix?: string}[]} */
  const grants = access.grants;
  const operated = grants.filter((each) => each.role === 'operate' && !each.prefix).map((each) => each.namespace);
  const scopes = mayEverywhere('operate')
    ? [namespace() || '*']
    : [...new Set(operated)].filter((each) => !namespace() || each === namespace());
  const lists = await Promise.all(scopes.map((each) => call('Drains/ListDrains', { scope: { namespace: each } })));
  return lists.flatMap((list) => [...list.drains ?? [], ...list.singleDrains ?? []]);
}

/** Throws if the selected namespace is unknown: a mistyped one has no problems either. */
async function checkNamespace() {
  const selected = namespace();
  if (!selected || !mayEverywhere('operate')) return {};
  /** @type {{namespaces?: {id: string}[]}} */
  const { namespaces = [] } = await call('Operator/ListNamespaces');
  if (namespaces.some((each) => each.id === selected)) return {};
  throw new Error(t('There is no namespace {0}.', selected));
}

/** @param {import('./problem-groups.js').Row} row */
export const Subject = ({ name, link, place, detail }) =>
  html`<a href=${link}>${name}</a> ${place && html`<span class="soft">${place}</span>`} <span>${detail}</span>`;

/** @param {import('./problem-groups.js').Group} group */
function Group({ title, kind, rows, total = rows.length, isCut }) {
  const [isOpen, setOpen] = useState(false);
  const shown = rows.slice(0, isOpen ? MAX_ROWS : FIRST_ROWS);
  return html`<div class="problem-group">
    <h3><${Badge} kind=${kind}>${title}<//> ${count(total)}${isCut && '+'}</h3>
    <div>
      <ul class="plain" aria-label=${title}>
        ${shown.map((row) => html`<li class="subject" key=${row.link + row.name}><${Subject} ...${row} /></li>`)}
      </ul>
      ${isOpen && total > shown.length && html`<p class="soft">${t('Not shown: {0}', count(total - shown.length))}</p>`}
      ${rows.length > FIRST_ROWS && html`<button type="button" aria-expanded=${isOpen}
        onClick=${() => setOpen(!isOpen)}>${isOpen ? t('Show fewer') : t('Show more')}</button>`}
    </div>
  </div>`;
}

/**
 * @param {{server: import('./poll.js').Polled<{problemReport?: import('./problem-groups.js').Report}>}} props
 * @returns {unknown}
 */
export function Problems({ server }) {
  const isOperator = mayEverywhere('operate');
  const found = usePoll(() => call('Overview/ListProblems', { namespace: namespace() }), PAUSE_MS);
  // With a namespace, the call denies users who operate nothing in it.
  const scope = { namespace: isOperator ? namespace() : '' };
  const rollouts = usePoll(() => call('Config/ListRollouts', scope), PAUSE_MS);
  const drains = usePoll(loadDrains, PAUSE_MS);
  const known = usePoll(checkNamespace, PAUSE_MS);
  const all = [found, server, rollouts, drains, known];
  const error = all.find((each) => each.error)?.error ?? silence(found.data) ?? incomplete(server.data)
    ?? gapIn(found.data?.outdatedClients)
    ?? (found.data?.truncated && { message: t('There are too many problems to check all. Select a namespace.') });
  const groups = problemGroups({
    found: found.data,
    report: server.data?.problemReport,
    rollouts: rollouts.data,
    drains: drains.data,
  });
  const allWell = html`<p class="good">${isOperator ? t('No problems.') : t('No problems in what you may see.')}</p>`;
  const verdict = all.every((each) => each.data) ? allWell : html`<p class="soft">${t('Checking…')}</p>`;
  return html`<section class="card overview" aria-labelledby="problems">
    <h2 id="problems">${t('Needs attention')}</h2>
    <${Failure} error=${error} />
    ${!error && !groups.some((group) => group.kind) && verdict}
    ${groups.map((group) => html`<${Group} key=${group.title} ...${group} />`)}
  </section>`;
}
