// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.hash.Hashing;
import io.roster.server.core.model.Limits;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.files.SettingFiles;
import io.roster.server.security.files.UnusableFileException;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.Role;
import io.roster.server.text.Text;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the users file: JSON with {@code users}, {@code tokens} and {@code certificates}, each with a name and grants.
 * Unknown keys are refused, so that a typing error cannot grant more than intended. Thread: any.
 */
public record UsersFile(Path path) {

    private static final Logger log = LoggerFactory.getLogger(UsersFile.class);

    private static final String SETTING = "users";
    private static final int MAX_BYTES = 16 << 20;
    private static final int MAX_DEPTH = 8;
    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");
    private static final String EXPECTED = "JSON with users, tokens, certificates, issuers or ldap";

    private static final JsonMapper JSON = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_DEPTH)
                            .build())
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .build())
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private record Content(
            @Nullable String tokenKey,
            @Nullable LdapEntry ldap,
            @Nullable AnonymousEntry anonymous,
            @Nullable List<@Nullable UserEntry> users,
            @Nullable List<@Nullable TokenEntry> tokens,
            @Nullable List<@Nullable CertificateEntry> certificates,
            @Nullable List<@Nullable IssuerEntry> issuers) {}

    private record UserEntry(
            @Nullable String name,
            @Nullable String password,
            @Nullable List<@Nullable GrantEntry> grants) {}

    private record TokenEntry(
            @Nullable String name,
            @Nullable String sha256,
            @Nullable List<@Nullable GrantEntry> grants) {}

    private record CertificateEntry(
            @Nullable String name,
            @Nullable String subject,
            @Nullable List<@Nullable GrantEntry> grants) {}

    record GrantEntry(
            @Nullable String role,
            @Nullable String namespace,
            @Nullable String service,
            @Nullable String config,
            @Nullable Boolean secrets) {}

    /** Reads all entries of the file. */
    public UserDirectory read() throws UnusableFileException {
        String json = json();
        Content content = parse(json);
        UserDirectory directory = new UserDirectory();
        directory.setFileDigest(
                Hashing.sha256().hashString(json, StandardCharsets.UTF_8).toString());
        if (content.ldap() != null) {
            directory.useLdap(content.ldap().read(new ProviderReader(this, directory)));
        }
        if (content.anonymous() != null) {
            try {
                directory.grantToAnonymous(content.anonymous().read(this));
            } catch (UnusableFileException wrong) {
                throw wrong.with(lineOf("/anonymous"));
            }
        }
        forEach("users", content.users(), user -> {
            Principal principal = principal(directory, user.name(), user.grants());
            String hash = text(user.password());
            if (!Passwords.isHash(hash)) {
                throw unusable(
                        "has no valid password hash for " + principal.name(),
                        "a bcrypt hash of cost 4 to 15, as printed by hash-password");
            }
            directory.addUser(new User(principal, hash));
        });
        forEach("tokens", content.tokens(), token -> {
            Principal principal = principal(directory, token.name(), token.grants());
            String sha256 = text(token.sha256()).toLowerCase(Locale.ROOT);
            if (!SHA256.matcher(sha256).matches() || !directory.addToken(sha256, principal)) {
                throw unusable(
                        "has no valid sha256 for " + principal.name(),
                        "64 hex digits that no other token has, as printed by new-token");
            }
        });
        forEach("certificates", content.certificates(), certificate -> {
            Principal principal = principal(directory, certificate.name(), certificate.grants());
            if (!directory.addSubject(subject(principal, text(certificate.subject())), principal)) {
                throw unusable("has the subject of " + principal.name() + " twice", "each subject once");
            }
        });
        forEach("issuers", content.issuers(), issuer -> issuer.addTo(new ProviderReader(this, directory)));
        return directory;
    }

    private interface EntryReader<T> {
        void read(T entry) throws UnusableFileException;
    }

    /** Adds the line of an entry to its error. */
    private <T> void forEach(String key, @Nullable List<@Nullable T> entries, EntryReader<T> reader)
            throws UnusableFileException {
        List<T> all = present(entries);
        for (int i = 0; i < all.size(); i++) {
            try {
                reader.read(all.get(i));
            } catch (UnusableFileException wrong) {
                throw wrong.with(lineOf('/' + key + '/' + i));
            }
        }
    }

    private String lineOf(String pointer) {
        try (JsonParser json = JSON.createParser(json())) {
            while (json.nextToken() != null) {
                if (json.getParsingContext().pathAsPointer().toString().equals(pointer)) {
                    return ", in the entry at line "
                            + json.currentTokenLocation().getLineNr();
                }
            }
            return "";
        } catch (IOException changed) {
            return "";
        }
    }

    /** The key for login tokens; null if the file has none. */
    public byte @Nullable [] tokenKey() throws UnusableFileException {
        String text = parse(json()).tokenKey();
        byte[] key = text == null ? null : TokenKey.parse(text);
        if (text != null && key == null) {
            throw unusable("has no valid tokenKey", TokenKey.FORMAT);
        }
        return key;
    }

    String json() throws UnusableFileException {
        String json = SettingFiles.text(SETTING, path, MAX_BYTES, EXPECTED);
        SettingFiles.checkSpaces(SETTING, path, json, 1);
        return json;
    }

    private Content parse(String json) throws UnusableFileException {
        Content content;
        try {
            content = JSON.readValue(json, Content.class);
        } catch (JsonProcessingException unreadable) {
            JsonProblem found = JsonProblem.of(unreadable, EXPECTED);
            throw unusable(found.problem(), found.expected());
        }
        if (content == null) {
            throw unusable("is null", EXPECTED);
        }
        return content;
    }

    <T> List<T> present(@Nullable List<@Nullable T> entries) throws UnusableFileException {
        List<T> present = new ArrayList<>();
        for (T entry : entries == null ? List.<@Nullable T>of() : entries) {
            if (entry == null) {
                throw unusable("has an entry that is null", EXPECTED);
            }
            present.add(entry);
        }
        return present;
    }

    private Principal principal(
            UserDirectory directory, @Nullable String name, @Nullable List<@Nullable GrantEntry> grants)
            throws UnusableFileException {
        String principalName = text(name);
        if (!Principal.isName(principalName)) {
            throw unusable(
                    "has an entry without a valid name: \"" + Text.shown(cut(principalName)) + '"', Principal.NAMES);
        }
        List<Grant> granted = new ArrayList<>();
        for (GrantEntry grant : present(grants)) {
            granted.add(grant(principalName, grant));
        }
        Principal principal = new Principal(principalName, granted);
        if (!directory.add(principal)) {
            throw unusable("has the name " + principalName + " twice", "a unique name for each entry");
        }
        return principal;
    }

    Grant grant(String name, GrantEntry grant) throws UnusableFileException {
        Role role = switch (text(grant.role())) {
            case "read" -> Role.READ;
            case "write" -> Role.WRITE;
            case "operate" -> Role.OPERATE;
            default ->
                throw unusable(
                        "has the unknown role \"" + cut(text(grant.role())) + "\" for " + name,
                        "read, write or operate");
        };
        String namespace = text(grant.namespace()).strip();
        if (namespace.isEmpty()) {
            throw unusable("has a grant without a namespace for " + name, "a namespace, or \"*\" for all");
        }
        warnIfImpossible(name, namespace);
        String service = text(grant.service());
        String config = text(grant.config());
        if (!service.isEmpty() && !config.isEmpty()) {
            throw unusable("has a grant with service and config for " + name, "one of them, or two grants");
        }
        String prefix = Grant.prefixOf(service + config);
        if (prefix == null) {
            throw unusable("has a grant for \"" + cut(service + config) + "\" for " + name, Grant.PREFIXES);
        }
        Grant.Scope scope = Grant.Scope.of(grant.service(), grant.config());
        if (service.isEmpty() && config.isEmpty() && (grant.service() != null || grant.config() != null)) {
            log.warn("a grant for {} in {} {}", name, path, scope.emptyPrefixWarning());
        }
        boolean hasSecrets = Boolean.TRUE.equals(grant.secrets());
        if (hasSecrets && !service.isEmpty()) {
            throw unusable("has a grant with service and secrets for " + name, "secrets in a grant for configurations");
        }
        return new Grant(role, namespace, scope, prefix, hasSecrets && scope != Grant.Scope.SERVICES);
    }

    /** This is no error, because a file that an earlier release has accepted must still load. */
    private void warnIfImpossible(String name, String namespace) {
        if (namespace.equals(Grant.EVERY)) {
            return;
        }
        try {
            var unused = Limits.DEFAULT.withLengths(Integer.MAX_VALUE).namespace(namespace);
        } catch (RegistryException impossible) {
            log.warn(
                    "a grant for {} in {} covers no services or configurations. Correct its {}",
                    name,
                    path,
                    impossible.getMessage());
        }
    }

    private X500Principal subject(Principal principal, String subject) throws UnusableFileException {
        try {
            return new X500Principal(subject);
        } catch (IllegalArgumentException notASubject) {
            throw unusable("has no valid subject for " + principal.name(), "a subject such as CN=orders,O=Example");
        }
    }

    private static String cut(String text) {
        return text.length() <= 32 ? text : text.substring(0, 32) + '…';
    }

    private static String text(@Nullable String text) {
        return text == null ? "" : text;
    }

    UnusableFileException unusable(String problem, String expected) {
        return new UnusableFileException(SETTING, path, problem, expected);
    }
}
