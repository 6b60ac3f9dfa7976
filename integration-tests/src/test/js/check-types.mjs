// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Does what `tsc --checkJs --strict` does, but reports only the given files: tsc would also report all that they import.
import ts from 'typescript';

const files = process.argv.slice(2);
const options = { allowJs: true, checkJs: true, strict: true, noEmit: true, types: [], target: ts.ScriptTarget.ES2022 };
const host = ts.createCompilerHost(options);
const program = ts.createProgram([...files, 'integration-tests/src/test/js/console-libraries.d.ts'], options, host);
const errors = files.flatMap((file) => ts.getPreEmitDiagnostics(program, program.getSourceFile(file)));
process.stdout.write(ts.formatDiagnostics(errors, host));
process.exitCode = errors.length ? 1 : 0;
