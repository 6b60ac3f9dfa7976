// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Tabs, with the keys of the WAI-ARIA pattern.
import { html, useState } from './preact.js';
import { parameters, replaceParameters } from './route.js';

/**
 * Renders only the open tab, which `?tab=` names. A page has at most one set of tabs.
 * @param {{label: string, tabs: [id: string, title: unknown, render: () => unknown][]}} props
 */
export function Tabs({ label, tabs }) {
  const [, show] = useState(null);
  const current = Math.max(0, tabs.findIndex(([id]) => id === parameters().get('tab')));
  const [openId, , content] = tabs[current];
  /** @param {string} id */
  const open = (id) => {
    const query = parameters();
    query.set('tab', id);
    replaceParameters(query);
    show({});
    document.getElementById(`tab-${id}`)?.focus();
  };
  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    const next = { ArrowLeft: current - 1, ArrowRight: current + 1, Home: 0, End: -1 }[event.key];
    if (next === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    open(tabs[(next + tabs.length) % tabs.length][0]);
  };
  return html`<div class="tabs">
    <div role="tablist" aria-label=${label} onKeyDown=${onKeyDown}>
      ${tabs.map(([id, title]) => html`<button type="button" role="tab" key=${id} id=${`tab-${id}`}
        aria-selected=${String(id === openId)} aria-controls="panel" tabindex=${id === openId ? 0 : -1}
        onClick=${() => open(id)}>${title}</button>`)}
    </div>
    <div role="tabpanel" id="panel" key=${openId} aria-labelledby=${`tab-${openId}`}>${content()}</div>
  </div>`;
}
