// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A draft whose base revision is no longer in force.
import { html, useMemo } from './preact.js';
import { chosenType } from './config-versions.js';
import { Difference } from './difference.js';
import { merge } from './lines.js';
import { Action } from './parts.js';
import { reasonText, userName } from './stored-text.js';
import { clock, revisionText, t } from './text.js';

/** @import { Version } from './config-versions.js' */
/** @import { Draft } from './drafts.js' */

/** Who published a version, when and why. @param {Version} version */
export const origin = ({ revision, author, address, changedAtMs, message }) => (
  [t('Revision {0}', revisionText(revision)), userName(author) || address, clock(changedAtMs), reasonText({ message })]
    .filter(Boolean).join(' · '));

/**
 * Shows both changes, and moves the draft to the stable version when the user has chosen how.
 * @param {{ draft: Draft, stable: Version, onResolved: (draft: Draft) => void }} props
 */
export function Conflict({ draft, stable, onResolved }) {
  const [base, published] = [draft.base.content ?? '', stable.content ?? ''];
  const merged = useMemo(() => merge(base, draft.content, published), [base, draft.content, published]);
  const isDeleted = stable.revision === '0';
  const type = isDeleted || draft.type !== chosenType(draft.base) ? draft.type : chosenType(stable);
  const resolve = (/** @type {string} */ content) => () => onResolved({ base: stable, content, type });
  const outlook = merged.conflicts
    ? t('The changes overlap. A merge keeps both between markers, for you to choose.')
    : t('The changes do not overlap.');
  return html`<section class="config-stack" aria-label=${t('Conflict')}>
    <div class="notice">
      <span role="alert">${isDeleted
        ? t('The configuration was deleted after you began your draft.')
        : `${t('Another version was published after you began your draft.')} ${outlook}`}</span>
      <div class="row">
        ${!isDeleted && html`<${Action} main run=${resolve(merged.text)}>${t('Merge both changes')}<//>`}
        <${Action} key=${stable.revision} question=${t('Publishing your draft will then undo the other change.')}
          run=${resolve(draft.content)}>${t('Keep only mine')}<//></div></div>
    <div class="side-by-side">
      <div><h2>${t('Published change')} <small class="soft">${!isDeleted && origin(stable)}</small></h2>
        <${Difference} before=${base} after=${published} /></div>
      <div><h2>${t('Your change')}</h2><${Difference} before=${base} after=${draft.content} /></div>
    </div></section>`;
}
