// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.base.Strings;
import io.roster.proto.cluster.v1.PendingChange;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Namespace;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.journal.ChangeSubjects;
import io.roster.server.migration.journal.SubjectData;
import io.roster.server.migration.local.LocalNamespaces;
import io.roster.server.migration.source.Source;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies the parents of namespaces between two sites. A parent widens what users may read, so a difference without a
 * known change is held. Guarded by its item.
 */
final class ParentMerge {
    private final SyncItem item;
    private final LocalNamespaces localNamespaces;

    /** The namespaces that the migration has created on one side, until both have the same parent. */
    private final Set<String> created = new HashSet<>();

    /** Those that were seen with the same parent, or without one, on both sides. */
    private final Set<String> seenEqual = new HashSet<>();

    ParentMerge(SyncItem item, LocalNamespaces localNamespaces) {
        this.item = item;
        this.localNamespaces = localNamespaces;
    }

    void onCreated(String id) {
        created.add(id);
    }

    /** Forgets the namespaces that neither side has. */
    void retain(Set<String> ids) {
        created.retainAll(ids);
        seenEqual.retainAll(ids);
    }

    /** Returns the differences that remain. It waits until both sides have the namespace. */
    List<Sentence> run(Source source, String id, @Nullable Namespace listed) throws IOException {
        ChangeJournal.View view = item.journal.view(ChangeSubjects.ofNamespace(id));
        Namespace ours = view.data().namespace();
        if (ours == null || listed == null) {
            return List.of();
        }
        PendingChange change = view.changes().get(SubjectData.PARENT);
        String here = view.data().parent();
        String there = Strings.emptyToNull(listed.parent());
        if (Objects.equals(here, there)) {
            created.remove(id);
            seenEqual.add(id);
        }
        boolean isNew = created.contains(id) && (here == null || there == null);
        boolean wasMade = seenEqual.contains(id) || (change != null && !item.synchronizer.precedesCopying(change));
        return new ValueMerge<>(
                        item, ValueKind.PARENT, "parent of " + id, MigrationText.PARENT_OF.of(id), here, there, change)
                .creatingIf(isNew)
                .disputedIf(!isNew && !wasMade)
                .guarding(ChangeSubjects.ofNamespace(id), SubjectData.PARENT)
                .run(
                        parent -> localNamespaces.copy(new NamespaceCommand.Put(
                                ours.withParent(Strings.nullToEmpty(parent)),
                                DurableCommand.DeclareService.Condition.EXISTING,
                                parent == null,
                                ours)),
                        parent -> {
                            if (item.synchronizer.plan().getReadOnly()) {
                                throw RegistryException.precondition(Source.READ_ONLY);
                            }
                            Objects.requireNonNull(source.reader().site()).setParent(id, Strings.nullToEmpty(parent));
                        });
    }
}
