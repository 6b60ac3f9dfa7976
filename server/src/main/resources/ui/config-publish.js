// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Publishes a draft: for all, as a canary rollout or as a gray release.
import { html, useEffect, useState } from './preact.js';
import { call } from './api.js';
import { Verdict, Warnings } from './config-check.js';
import { GrayFields } from './config-grays.js';
import { Recipients } from './config-listeners.js';
import { mayConfig, nameOf } from './config-parts.js';
import { Review } from './config-review.js';
import { chosenType, isInherited, ownRevision } from './config-versions.js';
import { useWarnings } from './config-warnings.js';
import { Failure } from './parts.js';
import { RolloutFields, startRollout } from './rollout-form.js';
import { revisionText, t } from './text.js';

/** @import { ConfigKey, ConfigState, Version } from './config-versions.js' */
/** @import { Draft } from './drafts.js' */

/** @type {Record<string, { label: string, button: string }>} */
const modes = {
  all: { label: t('All at once'), button: t('Publish') },
  canary: { label: t('Canary rollout'), button: t('Start the rollout') },
  gray: { label: t('Gray version for selected clients'), button: t('Publish the gray version') },
};

/**
 * The fields of a request that the check needs. Without its data key, nobody could read an encrypted content.
 * @param {ConfigKey} key
 * @param {Draft} draft
 */
export const contentRequest = (key, { content, type, base }) => (
  { key, content, type: type || undefined, strict: true, encryptedDataKey: base.encryptedDataKey });

/**
 * What a publish has done. The server has checked that it replaced the base of the draft.
 * @type {(key: ConfigKey, draft: Draft, revision: string) => string}
 */
function outcomeOf(key, { base, content, type }, revision) {
  const values = [`${key.namespace}/${nameOf(key)}`, revisionText(revision)];
  if (ownRevision(key, base) === '0') return t('Created {0}. Published as revision {1}.', ...values);
  return content === base.content && ['', base.type].includes(type)
    ? t('Unchanged {0}. Published as revision {1}.', ...values)
    : t('Updated {0}. Published as revision {1}.', ...values);
}

/** @type {(key: ConfigKey, gray: string, hasExisted: boolean, revision: string) => string} */
function grayOutcomeOf(key, gray, hasExisted, revision) {
  const values = [gray, `${key.namespace}/${nameOf(key)}`, revisionText(revision)];
  return hasExisted
    ? t('Updated the gray version {0} of {1} as revision {2}.', ...values)
    : t('Created the gray version {0} of {1} as revision {2}.', ...values);
}

/**
 * @param {{ config: ConfigState, draft: Draft, onDone: (outcome: string, stableRevision?: string) => void,
 *   onClose: () => void }} props
 */
export function PublishDialog({ config, draft, onDone, onClose }) {
  const { key } = config;
  const { base } = draft;
  const [mode, setMode] = useState('all');
  const [target, setTarget] = useState({});
  const [checked, setChecked] = useState(null);
  const [force, setForce] = useState(false);
  /** @type {[Version[]]} */
  const [grays] = useState(config.grays);
  const request = contentRequest(key, draft);
  useEffect(() => {
    // A forced dry run still checks the syntax. Missing secrets grants depend on the recipients, which come later.
    call('Config/Publish', { ...request, checkOnly: true, force: true }).then(setChecked, (error) => setChecked({ error }));
  }, []);
  const warnings = useWarnings(Boolean(checked) && { key, md5: checked.md5, creates: base.revision === '0' });
  const replaced = grays.find((each) => each.gray === target.gray);
  // baseRevision is needed only where expectedRevision does not cover the base.
  const guard = mode === 'gray'
    ? { ...target, expectedRevision: replaced?.revision ?? '0', baseRevision: base.revision }
    : { expectedRevision: ownRevision(key, base), baseRevision: isInherited(key, base) ? base.revision : undefined };
  /** @param {Record<string, string>} fields */
  const submit = async (fields) => {
    const publish = { ...request, ...guard, message: fields.message, force: force || Boolean(fields.force) };
    const { revision } = await (mode === 'canary' ? startRollout(publish, fields) : call('Config/Publish', publish));
    if (mode === 'all') onDone(outcomeOf(key, draft, revision), revision);
    if (mode === 'gray') onDone(grayOutcomeOf(key, target.gray, Boolean(replaced), revision));
  };
  const isInvalid = checked?.error?.code === 'invalid_argument';
  const maySkip = isInvalid || checked?.error?.code === 'resource_exhausted';
  return html`<${Review} config=${config} title=${t('Publish {0}', key.dataId)} base=${base} after=${draft.content}
      button=${modes[mode].button} disabled=${!checked || !warnings || (isInvalid && !force)} submit=${submit}
      keepsStable=${mode !== 'all'} onClose=${onClose}>
    <${Warnings} ...${warnings} />
    ${draft.type && draft.type !== chosenType(base) && html`<p>${t('The type becomes {0}.', draft.type)}</p>`}
    ${checked && !checked.error && html`<${Verdict} check=${checked.check} />`}
    <${Failure} error=${checked?.error} />
    ${maySkip && html`<label class="inline">
      <input type="checkbox" checked=${force} onChange=${() => setForce(!force)} />${t('Skip the check')}</label>`}
    <fieldset class="row"><legend>${t('Who gets it')}</legend>
      ${Object.entries(modes).filter(([id]) => id !== 'canary' || mayConfig('operate', key)).map(([id, { label }]) => html`<label class="inline">
        <input type="radio" name="mode" checked=${mode === id} onChange=${() => setMode(id)} />${label}</label>`)}
    </fieldset>
    ${mode === 'canary' && html`<${RolloutFields} />`}
    ${mode === 'gray' && html`<${GrayFields} configKey=${key} replaced=${replaced} content=${draft.content}
      onChange=${setTarget} />`}
    ${(mode !== 'gray' || target.rule)
      && html`<${Recipients} config=${config} mode=${mode} ...${mode === 'gray' && target} />`}
  <//>`;
}
