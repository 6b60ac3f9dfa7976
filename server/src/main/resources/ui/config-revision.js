// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// What one revision changed. The audit log and the timeline link to it.
import { html } from './preact.js';
import { origin } from './config-conflict.js';
import { useContent } from './config-versions.js';
import { Difference } from './difference.js';
import { Dialog, Failure } from './parts.js';
import { number, revisionText, t } from './text.js';

/** @import { ConfigState, Version } from './config-versions.js' */

/** @type {Version} */
const EMPTY = { revision: '0', content: '' };

/**
 * The two sides of the diff. The end of a gray version or rollout takes its listeners back to the stable version.
 * @type {(version: Version, older: Version[]) => (Version | undefined)[]}
 */
function sides(version, older) {
  const stable = older.find((each) => !each.gray);
  if (version.gray && version.removed) return [older.find((each) => each.gray === version.gray), stable];
  return [stable, version];
}

/** @param {{config: ConfigState, version: Version}} props */
function RevisionDiff({ config: { key, versions }, version }) {
  const [from, to] = sides(version, versions.filter((each) => number(each.revision) < number(version.revision)));
  const before = useContent(key, from && !from.removed ? from : EMPTY);
  const after = useContent(key, to && !to.removed ? to : EMPTY);
  return html`<p class="soft">${origin(version)}</p>
    <p>${from && to
    ? t('From revision {0} to revision {1}:', revisionText(from.revision), revisionText(to.revision))
    : t('The history has no earlier version to compare it with.')}</p>
    <${Failure} error=${before.error ?? after.error} />
    ${before.loaded && after.loaded
      && html`<${Difference} before=${before.loaded.content} after=${after.loaded.content} />`}`;
}

/** @param {{config: ConfigState, revision: string, onClose: () => void}} props */
export function RevisionChanges({ config, revision, onClose }) {
  const version = config.versions.find((each) => each.revision === revision);
  return html`<${Dialog} wide title=${t('Changes of revision {0}', revision)} onClose=${onClose}>${version
    ? html`<${RevisionDiff} config=${config} version=${version} />`
    : html`<p>${t('The history does not have this revision. It keeps up to 100 versions for up to 30 days.')}</p>`}<//>`;
}
