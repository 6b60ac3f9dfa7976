// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.Sets;
import io.roster.proto.cluster.v1.PendingChange;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.journal.ChangeSubjects;
import io.roster.server.migration.journal.SubjectData;
import io.roster.server.migration.local.LocalNamespaces;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.source.Source;
import io.roster.server.text.CommonText;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Creates each namespace on both sides. It removes none of them. */
public final class NamespaceSync extends SyncItem {
    /** Chooses the server that works on this item and on {@link AccountSync}. All releases must use the same. */
    static final String KEY = "namespaces and users";

    private static final long PERIOD_MS = 10_000;

    private final Registry registry;
    private final LocalNamespaces localNamespaces;
    private final ParentMerge parents;

    NamespaceSync(
            Synchronizer synchronizer, Registry registry, LocalNamespaces localNamespaces, ChangeJournal journal) {
        super(synchronizer, journal, synchronizer.otherThreads());
        this.registry = registry;
        this.localNamespaces = localNamespaces;
        this.parents = new ParentMerge(this, localNamespaces);
    }

    @Override
    String namespace() {
        return "";
    }

    @Override
    Sentence subject() {
        return MigrationText.NAMESPACES.of();
    }

    @Override
    long periodMs() {
        return PERIOD_MS;
    }

    @Override
    List<Sentence> sync(Source source) throws IOException {
        List<Sentence> differences = new ArrayList<>();
        if (!synchronizer.owns(KEY) || !synchronizer.mayWrite()) {
            return differences;
        }
        Map<String, Namespace> theirs = byId(source.reader().namespaces());
        synchronizer.checkMayMerge();
        Set<String> ids = Sets.union(theirs.keySet(), localNamespaces.ids());
        parents.retain(ids);
        for (String id : ids) {
            if (!id.equals(ServiceName.DEFAULT_NAMESPACE) && synchronizer.has(id)) {
                differences.addAll(merge(source, id, theirs.get(id)));
            }
        }
        for (Namespace here : localNamespaces.created()) {
            if (synchronizer.has(here.id()) && synchronizer.isReserve()) {
                differences.addAll(parents.run(source, here.id(), theirs.get(here.id())));
            } else if (synchronizer.has(here.id())) {
                settle(journal.view(ChangeSubjects.ofNamespace(here.id()))
                        .changes()
                        .get(SubjectData.PARENT));
                missingParent(theirs.get(here.id()), here, MigrationText.PARENT_MISSING_HERE)
                        .ifPresent(text -> differences.add(CommonText.DETAIL.of(name(here.id()), text)));
            }
        }
        return differences;
    }

    /** Describes a parent that a copy lacks. A migration copies no parent, because it widens what users may read. */
    public static Optional<Sentence> missingParent(
            @Nullable Namespace original, @Nullable Namespace copy, MigrationText text) {
        return Optional.ofNullable(original)
                .map(Namespace::parent)
                .filter(parent -> !parent.isEmpty() && (copy == null || !parent.equals(copy.parent())))
                .map(parent -> text.of(Text.shown(parent)));
    }

    /** Whether the source has the namespace itself, and not only data in it. */
    public static boolean isCreated(Namespace listed) {
        return !listed.name().isEmpty() || !listed.description().isEmpty();
    }

    public static Map<String, Namespace> byId(List<Namespace> all) {
        return all.stream().collect(Collectors.toMap(Namespace::id, each -> each, (first, same) -> first));
    }

    private List<Sentence> merge(Source source, String id, @Nullable Namespace listed) throws IOException {
        Sentence what = name(id);
        ChangeJournal.View view = journal.view(ChangeSubjects.ofNamespace(id));
        PendingChange change = view.changes().get(SubjectData.MAIN);
        Namespace here = view.data().namespace();
        // Here a namespace without a name gets its id as the name.
        Namespace there =
                listed != null && listed.name().isEmpty() ? new Namespace(id, id, listed.description()) : listed;
        if (here != null && listed != null && !isCreated(listed) && digest(here) != digest(there)) {
            // It replaces no name or description here.
            there = null;
        }
        if (there == null
                ? synchronizer.agreed().get(what.text()) != SyncedDigests.ABSENT
                : here == null && change != null) {
            // An operator has removed it on one side. A removal here stays pending, unlike lost data.
            return List.of();
        }
        if (here == null && there == null && synchronizer.plan().getReadOnly()) {
            // Both sides serve it without having created it.
            return List.of();
        }
        if (here == null || there == null) {
            parents.onCreated(id);
        }
        // One that only has services here is in no list.
        Namespace ours = here == null && there == null ? new Namespace(id, id, "") : here;
        return new ValueMerge<>(this, ValueKind.NAMESPACE, what.text(), what, ours, there, change)
                .creatingIf(true)
                .guarding(ChangeSubjects.ofNamespace(id), SubjectData.MAIN)
                .run(
                        value -> {
                            Namespace wanted = Objects.requireNonNull(value);
                            localNamespaces.copy(new NamespaceCommand.Put(
                                    registry.limits().namespace(id, wanted.name(), wanted.description()),
                                    DurableCommand.DeclareService.Condition.ALWAYS));
                        },
                        value -> source.writer().put(Objects.requireNonNull(value)));
    }

    /** The source has lost data of a namespace. If it lacks the namespace too, no operator has removed that. */
    static void createAgain(SyncedDigests agreed, String id) {
        agreed.set(name(id).text(), SyncedDigests.ABSENT);
    }

    /** Its English text is also a stored key of {@link SyncedDigests}. */
    private static Sentence name(String id) {
        return CommonText.NAMESPACE.of(id);
    }

    public static long digest(@Nullable Namespace namespace) {
        return namespace == null
                ? SyncedDigests.ABSENT
                : SyncedDigests.digest(namespace.name(), namespace.description());
    }
}
