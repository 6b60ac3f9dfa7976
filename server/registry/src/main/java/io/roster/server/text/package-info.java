// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Which texts from clients are accepted, and how they are shown.
 *
 * <p>A sentence that the console translates is a {@code Sentence}: a code, arguments and the English text. Its template
 * is in an enum of this package, such as {@code ErrorText}, and its Chinese in {@code ui/chinese-error.js}. The API
 * sends the text and a {@code CodedText} beside it; for an unknown code the console shows the text. Rewording keeps the
 * code, other arguments need a new one. {@code TranslationTest} finds missing and unused codes, wrong placeholders and
 * wrong numbers of arguments.
 */
@NullMarked
package io.roster.server.text;

import org.jspecify.annotations.NullMarked;
