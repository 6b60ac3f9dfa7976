// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Tells on every page when its data is old or incomplete.
import { html, useEffect, useState } from './preact.js';
import { freshness } from './api.js';
import { mayEverywhere } from './parts.js';
import { href } from './route.js';
import { duration, t } from './text.js';

const CHECK_MS = 500;

/** @returns {unknown} */
export function Freshness() {
  const [, show] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => show(performance.now()), CHECK_MS);
    return () => clearInterval(timer);
  }, []);
  const { silentMs, members, missing, stale } = freshness();
  // A screen reader announces the first sentence once, and not the age each second.
  if (silentMs) {
    return html`<div class="notice error outdated">
      <span role="alert">${t('The server does not respond. The page recovers by itself when it does.')}</span>
      <strong>${t('The data is {0} old.', duration(silentMs))}</strong></div>`;
  }
  const notices = [
    missing && t('{0} of {1} members {0|is|are} out of reach, so lists and figures may be incomplete or outdated.', missing, members),
    stale && t('This member has no quorum or is behind its leader. The page may be stale.'),
  ].filter(Boolean);
  return notices.length > 0 && html`<div class="notice cluster-state" role="status"><span>${notices.join(' ')}</span>
    ${mayEverywhere('operate') && html`<a href=${href('cluster')}>${t('Show the members')}</a>`}</div>`;
}
