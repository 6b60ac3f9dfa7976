// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.ldap;

import com.google.common.base.CharMatcher;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.PartialResultException;
import javax.naming.SizeLimitExceededException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.SearchControls;
import javax.naming.directory.SearchResult;
import javax.naming.ldap.LdapName;
import org.jspecify.annotations.Nullable;

/**
 * Finds users and their groups. Names reach a filter only as arguments, which JNDI escapes. Thread: any that may block.
 *
 * @param userFilter a further condition for users; may be empty
 * @param groupBase null to take the groups from the user's attribute {@code memberOf}
 * @param groupFilter may contain {@code {dn}} and {@code {user}}
 */
public record LdapSearch(
        LdapName userBase,
        String userAttribute,
        String userFilter,
        @Nullable LdapName groupBase,
        String groupFilter) {

    private static final String MEMBER_OF = "memberOf";

    /** Active Directory returns no more for one search. */
    private static final int MAX_GROUPS = 1_000;

    /** The same string for all spellings of a name with which a user can log in. */
    public static String fold(String name) {
        String plain = Normalizer.normalize(name, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT);
        return CharMatcher.whitespace().trimAndCollapseFrom(plain, ' ');
    }

    /** The entries that have a name; at most two. */
    List<SearchResult> users(DirContext directory, String name) throws NamingException {
        String filter = "(&(" + userAttribute + "={0})" + userFilter + ')';
        return search(directory, userBase, filter, List.of(name), 2, userAttribute, MEMBER_OF);
    }

    /**
     * The directory's spelling of a name. Null if the directory is more lenient than {@link #fold}, for example about
     * accents: each such spelling would have its own login limit.
     */
    @Nullable
    String spelling(SearchResult user, String name) throws NamingException {
        return values(user, userAttribute).stream()
                .filter(value -> fold(value).equals(fold(name)))
                .findFirst()
                .orElse(null);
    }

    /**
     * The one name of an entry that may have several, so that a revocation ends all its logins: the one in its DN, or
     * else the first in alphabetical order. The entry must have a name.
     */
    String mainName(SearchResult user) throws NamingException {
        LdapName dn = new LdapName(user.getNameInNamespace());
        String inDn =
                dn.isEmpty() ? "" : fold(String.valueOf(dn.getRdn(dn.size() - 1).getValue()));
        return Collections.min(
                values(user, userAttribute),
                Comparator.comparing((String value) -> !fold(value).equals(inDn))
                        .thenComparing(LdapSearch::fold));
    }

    Set<LdapName> groups(DirContext directory, SearchResult user, String name) throws NamingException {
        Set<LdapName> groups = new HashSet<>();
        if (groupBase == null) {
            for (String group : values(user, MEMBER_OF)) {
                groups.add(new LdapName(group));
            }
            return groups;
        }
        String filter = groupFilter.replace("{dn}", "{0}").replace("{user}", "{1}");
        List<String> arguments = List.of(user.getNameInNamespace(), name);
        for (SearchResult group : search(directory, groupBase, filter, arguments, MAX_GROUPS + 1)) {
            groups.add(new LdapName(group.getNameInNamespace()));
        }
        if (groups.size() > MAX_GROUPS) {
            throw new SizeLimitExceededException(name + " has too many groups (expected: at most " + MAX_GROUPS + ')');
        }
        return groups;
    }

    @SuppressWarnings("BanJNDI") // The search returns no objects, so nothing is deserialized.
    private static List<SearchResult> search(
            DirContext directory, LdapName base, String filter, List<String> arguments, int limit, String... attributes)
            throws NamingException {
        SearchControls controls = new SearchControls();
        controls.setSearchScope(SearchControls.SUBTREE_SCOPE);
        controls.setCountLimit(limit);
        controls.setReturningAttributes(attributes);
        List<SearchResult> found = new ArrayList<>();
        NamingEnumeration<SearchResult> results = directory.search(base, filter, arguments.toArray(), controls);
        try {
            while (found.size() < limit && results.hasMore()) {
                found.add(results.next());
            }
            return found;
        } catch (PartialResultException referral) {
            // Active Directory ends each search from the root of a domain with referrals.
            return found;
        } finally {
            results.close();
        }
    }

    private static List<String> values(SearchResult entry, String name) throws NamingException {
        Attribute attribute = entry.getAttributes().get(name);
        return attribute == null
                ? List.of()
                : Collections.list(attribute.getAll()).stream()
                        .map(Object::toString)
                        .toList();
    }
}
