// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import java.util.List;
import java.util.function.Predicate;

/** Counts the calls of an event, and reports failed ones to the oracle. Thread: any; guarded by this object's monitor. */
final class CallCounts {

    private final Multiset<Access> calls = EnumMultiset.create(Access.class);
    private final Multiset<Access> failures = EnumMultiset.create(Access.class);
    private Predicate<Access> mayFail = access -> false;

    /** Counts for one consumer, until its view ends. */
    final class Counter {

        private final Access access;
        private final Oracle.View view;

        private Counter(Access access, Oracle.View view) {
            this.access = access;
            this.view = view;
        }

        /** The count includes the failed calls. */
        void onCalls(int count) {
            synchronized (CallCounts.this) {
                if (view.isJudged()) {
                    calls.add(access, count);
                }
            }
        }

        void onFailure(String cause) {
            synchronized (CallCounts.this) {
                if (view.isJudged()) {
                    failures.add(access);
                }
                if (!mayFail.test(access)) {
                    view.onError("a call has failed: " + cause);
                }
            }
        }
    }

    Counter newCounter(Access access, Oracle.View view) {
        return new Counter(access, view);
    }

    /** From now on, the failed calls of these consumers are only counted. */
    synchronized void allowFailures(Predicate<Access> consumers) {
        mayFail = consumers;
    }

    synchronized void forbidFailures() {
        mayFail = access -> false;
    }

    synchronized boolean hasCalls(Access access) {
        return calls.contains(access);
    }

    /** Returns a line for each kind of consumer, and counts from zero again. */
    synchronized List<String> take() {
        List<String> lines = calls.elementSet().stream()
                .map(each -> "%-17s %5d calls, %d failed".formatted(each, calls.count(each), failures.count(each)))
                .toList();
        calls.clear();
        failures.clear();
        return lines;
    }
}
