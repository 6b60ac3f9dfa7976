// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.refresh;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A start and four random changes. They depend only on the seed and the variant. */
final class Sequence {

    private static final int CHANGES = 4;

    private final Deployment deployment;
    private final Random random;

    /** The usable versions so far. The last one is the stable version. */
    private final List<Version> versions = new ArrayList<>();

    private record Version(long revision, Content content) {}

    Sequence(Deployment deployment, long seed) {
        this.deployment = deployment;
        // Neighboring seeds would begin with similar numbers.
        this.random = new Random(new Random(seed).nextLong());
    }

    void run() {
        Content first = Content.REQUIRED;
        for (Setting setting : deployment.variant.allSettings()) {
            if (random.nextBoolean()) {
                first = first.with(setting.key(), oneOf(setting.values()));
            }
        }
        versions.add(new Version(deployment.restart(first), first));
        int changes = 0;
        while (changes < CHANGES) {
            changes += step(versions.get(versions.size() - 1).content());
        }
    }

    /** Returns how many versions the application got. */
    private int step(Content stable) {
        switch (random.nextInt(6)) {
            case 0 -> {
                deployment.abortCanary(random.nextInt(4) == 0 ? broken(stable) : edited(stable));
                return 2;
            }
            case 1 -> {
                deployment.publish(broken(stable));
                rollBack(oneOf(versions));
                return 2;
            }
            case 2, 3 -> {
                Version earlier = oneOf(versions);
                if (earlier.content().equals(stable)) {
                    return 0;
                }
                rollBack(earlier);
                return 1;
            }
            default -> {
                Content next = edited(stable);
                versions.add(new Version(deployment.publish(next).getRevision(), next));
                return 1;
            }
        }
    }

    private void rollBack(Version version) {
        deployment.rollBack(version.revision(), version.content());
        versions.add(version);
    }

    /** Adds, changes, removes or renames a few keys. */
    private Content edited(Content content) {
        Content next = content;
        for (int edits = 1 + random.nextInt(4); edits > 0 || next.equals(content); edits--) {
            Setting setting = anySetting();
            String key = setting.key();
            if (next.get(key) == null || Content.REQUIRED.get(key) != null || random.nextInt(3) == 0) {
                next = next.with(key, oneOf(setting.values()));
            } else {
                next = random.nextBoolean() ? next.with(key, null) : next.renamed(key);
            }
        }
        return next;
    }

    /** Makes one mistake beside a good change, which a rejection must not apply either. */
    private Content broken(Content content) {
        Setting setting = anySetting();
        Content next = content.with(setting.key(), oneOf(setting.values()));
        if (random.nextInt(4) == 0) {
            return next.renamed(
                    oneOf(Content.REQUIRED.values().keySet().stream().sorted().toList()));
        }
        do {
            setting = anySetting();
        } while (setting.unusableValues().isEmpty());
        return next.with(setting.key(), oneOf(setting.unusableValues()));
    }

    private Setting anySetting() {
        return oneOf(random.nextInt(4) == 0 ? deployment.variant.settings : Setting.COMMON);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
