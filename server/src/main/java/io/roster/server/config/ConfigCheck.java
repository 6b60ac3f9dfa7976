// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.budget.Work;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Suggestion;
import io.roster.server.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Derives the type of a new content and checks the content. It compares with the current version, so the user must be
 * authorized first. Immutable; thread: any.
 */
public final class ConfigCheck {
    private static final List<String> TYPES = List.of("text", "yaml", "json", "properties", "toml", "xml", "html");

    /** The types that a configuration gets when its author names none. */
    private static final List<String> DEFAULT_TYPES = List.of("", ConfigAttributes.DEFAULT_TYPE, "unset");

    private final String dataId;
    private final byte[] content;
    private final ConfigAttributes.Patch given;
    private final @Nullable ConfigVersion current;
    private final Source source;
    private final boolean isStrict;

    /** Where the attributes come from. */
    public enum Source {
        /** The author has chosen them for this content. */
        AUTHOR,
        /** They were saved with the content: the type text may be a default, and a data key fits the content. */
        FILE,
        /** The same for an export or a dump. A registry has accepted the content already. */
        STORED
    }

    /**
     * What a check has found.
     *
     * @param attributes those to store
     * @param checkedAs the type whose syntax was checked; empty if nothing was checked
     * @param problem why the content must be rejected; empty if it is accepted
     */
    public record Result(
            ConfigAttributes.Patch attributes, String checkedAs, Sentence problem, List<Sentence> warnings) {

        /** The same with only the place of each finding, since a parser quotes the content. */
        public Result withoutContent() {
            return new Result(
                    attributes,
                    checkedAs,
                    problem.isEmpty() || checkedAs.isEmpty()
                            ? problem
                            : Sentence.of(ConfigSyntax.placeIn(problem) + "not valid " + checkedAs),
                    warnings.stream().map(Result::unquoted).toList());
        }

        private static Sentence unquoted(Sentence warning) {
            String place = ConfigSyntax.placeIn(warning);
            return place.isEmpty() ? warning : Sentence.of(place + "some applications cannot read this");
        }

        /**
         * Throws INVALID_ARGUMENT if there is a problem.
         *
         * @param name the name of the configuration
         */
        public Result orReject(String field, String name) {
            if (problem.isEmpty()) {
                return this;
            }
            String format = checkedAs.equals("properties") ? checkedAs : checkedAs.toUpperCase(Locale.ROOT);
            throw RegistryException.invalidText(
                    field,
                    checkedAs.isEmpty()
                            ? ConfigText.NOT_PUBLISHED.of(name, problem, ConfigText.FIX_OR_FORCE.of())
                            : ConfigText.INVALID_SYNTAX.of(name, format, problem, ConfigText.FIX_OR_FORCE.of()));
        }
    }

    /**
     * @param current the version that the content replaces
     * @param isStrict whether every problem rejects the content, and a new configuration gets the type of its name.
     *     Otherwise only a syntax error for the declared type rejects it, and the type is stored as given.
     */
    public ConfigCheck(
            String dataId,
            byte[] content,
            ConfigAttributes.Patch given,
            @Nullable ConfigVersion current,
            Source source,
            boolean isStrict) {
        this.dataId = dataId;
        this.content = content;
        this.given = given;
        this.current = current;
        this.source = source;
        this.isStrict = isStrict;
    }

    /** Checks the content. This can take seconds if it {@link #hasSyntax}. */
    public Result run() {
        List<Sentence> warnings = typeWarnings();
        Sentence encryption = encryptionProblem();
        if (encryption != null && isStrict) {
            return new Result(attributes(), "", encryption, warnings);
        } else if (encryption != null) {
            warnings.add(encryption);
        }
        Sentence conflict = ConflictMarkers.problem(content);
        if (conflict != null && isStrict && source != Source.STORED) {
            return new Result(attributes(), "", conflict, warnings);
        } else if (conflict != null) {
            warnings.add(conflict);
        }
        if (!hasSyntax()) {
            return new Result(attributes(), "", Sentence.EMPTY, warnings);
        }
        String type = syntax();
        return Work.runOr(
                () -> parse(type, warnings), cause -> notChecked(ConfigText.TOO_COSTLY_TO_CHECK.of(cause), warnings));
    }

    private Result parse(String type, List<Sentence> warnings) {
        Sentence problem;
        try {
            problem = ConfigSyntax.problem(type, content, warnings::add);
        } catch (RuntimeException failure) {
            // The content may be valid: the JDK's XML parser fails at an emoji in a document type.
            Work.rethrowIfTooCostly(failure);
            return notChecked(ConfigText.PARSER_FAILED.of(type), warnings);
        }
        return problem == null
                ? new Result(attributes(), type, Sentence.EMPTY, warnings)
                : failed(type, problem, ConfigText.NOT_VALID_AS.of(type, problem), warnings);
    }

    private Result notChecked(Sentence problem, List<Sentence> warnings) {
        return failed("", problem, problem, warnings);
    }

    private Result failed(String checkedAs, Sentence problem, Sentence asWarning, List<Sentence> warnings) {
        if (rejectsSyntaxErrors()) {
            return new Result(attributes(), checkedAs, problem, warnings);
        }
        warnings.add(asWarning);
        return new Result(attributes(), checkedAs, Sentence.EMPTY, warnings);
    }

    /** Accepts the content without parsing it, as for force. */
    public Result skip() {
        List<Sentence> warnings = typeWarnings();
        Sentence encryption = encryptionProblem();
        if (encryption != null) {
            warnings.add(encryption);
        }
        return new Result(attributes(), "", Sentence.EMPTY, warnings);
    }

    /** Whether there is anything to parse. */
    public boolean hasSyntax() {
        return given.encryptedDataKey().isEmpty() && ConfigSyntax.isKnown(syntax());
    }

    /** Whether a syntax error is more than a warning. */
    public boolean rejectsSyntaxErrors() {
        boolean isDeclared = ConfigSyntax.isKnown(declaredType());
        if (source != Source.AUTHOR && given.type() != null) {
            // An export must import again, also with a content that was stored as unchecked text.
            return isDeclared;
        }
        return isStrict || (isDeclared && source == Source.AUTHOR);
    }

    private List<Sentence> typeWarnings() {
        List<Sentence> warnings = new ArrayList<>();
        String type = declaredType();
        if (!TYPES.contains(type) && !DEFAULT_TYPES.contains(type)) {
            warnings.add(ConfigText.UNKNOWN_TYPE.of(Text.shown(type), Suggestion.of(type, TYPES)));
        }
        return warnings;
    }

    private String declaredType() {
        String stored = current == null ? "" : current.attributes().type();
        return ConfigRules.usualType(
                Objects.requireNonNullElse(given.type(), stored).toLowerCase(Locale.ROOT));
    }

    /** Applications parse a configuration by its name, so the name decides unless a known type was chosen. */
    private String syntax() {
        String type = declaredType();
        boolean isChosen = !DEFAULT_TYPES.contains(type) || (source == Source.AUTHOR && given.type() != null);
        return isChosen && TYPES.contains(type) ? type : Objects.requireNonNullElse(ConfigRules.typeOf(dataId), type);
    }

    private @Nullable Sentence encryptionProblem() {
        if (current == null || current.attributes().encryptedDataKey().isEmpty()) {
            return null;
        }
        if (given.encryptedDataKey().isEmpty()) {
            return ConfigText.DATA_KEY_DROPPED.of();
        }
        // A client that encrypts may use its key again; the console and the commands cannot encrypt.
        boolean isEdited = isStrict
                && source == Source.AUTHOR
                && given.encryptedDataKey().equals(current.attributes().encryptedDataKey())
                && !ContentDigest.of(content).equals(current.digest());
        return isEdited ? ConfigText.OLD_DATA_KEY.of() : null;
    }

    private ConfigAttributes.Patch attributes() {
        String type = given.type();
        if (!isStrict || (type == null && current != null)) {
            return given;
        }
        return given.with(
                ConfigAttribute.TYPE, type == null ? ConfigRules.typeOf(dataId) : ConfigRules.usualType(type));
    }
}
