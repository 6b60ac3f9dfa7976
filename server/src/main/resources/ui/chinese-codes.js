// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The Chinese for the sentences of the server, by code.
import common from './chinese-common.js';
import error from './chinese-error.js';
import listing from './chinese-listing.js';
import diagnosis from './chinese-diagnosis.js';
import config from './chinese-config.js';
import rollout from './chinese-rollout.js';
import migration from './chinese-migration.js';

export { default as auditNames } from './chinese-audit.js';

export const codes = {
  ...common,
  ...error,
  ...listing,
  ...diagnosis,
  ...config,
  ...rollout,
  ...migration,
};
