package io.belay.journal.internal;

import io.belay.journal.FileSnapshotStore;
import io.belay.journal.StoredSnapshot;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The snapshots that are scrubbed. A damaged one counts as repaired once the store has another that is at least as new. */
final class SnapshotTargets
{
    private final FileSnapshotStore store;
    private final DamageList damage;

    SnapshotTargets(final FileSnapshotStore store, final DamageList damage)
    {
        this.store = store;
        this.damage = damage;
    }

    List<StoredSnapshot> all()
    {
        return store.marketIds().stream().flatMap((marketId) -> store.list(marketId).stream()).toList();
    }

    ScrubTarget of(final StoredSnapshot snapshot)
    {
        return new Target(snapshot);
    }

    /** Updates the damage from the store, which also knows the damage of earlier runs. */
    void refresh()
    {
        final Set<Path> unresolved = new HashSet<>();
        for (final long marketId : store.marketIds())
        {
            final Path file = store.unreplacedDamage(marketId);
            if (null != file && unresolved.add(file) && null == damage.get(file))
            {
                report(marketId, file, "is damaged");
            }
        }

        damage.all().stream().filter((known) -> Damage.Kind.SNAPSHOT == known.kind() && !unresolved.contains(known.file()))
            .filter((known) -> null == store.unreplacedDamage(known.marketIds().iterator().next()))
            .forEach((known) -> damage.onRepaired(known.file()));
    }

    private void report(final long marketId, final Path file, final String problem)
    {
        damage.report(new Damage(Damage.Kind.SNAPSHOT, file, Set.of(marketId), false, "snapshot " + file + " " + problem +
            ", and is not used. If neither another replica nor the cold tier has it, store a new snapshot."));
    }

    private final class Target implements ScrubTarget
    {
        private final StoredSnapshot snapshot;

        Target(final StoredSnapshot snapshot)
        {
            this.snapshot = snapshot;
        }

        @Override
        public Path path()
        {
            return store.file(snapshot);
        }

        @Override
        public boolean isCurrent()
        {
            return store.list(snapshot.marketId()).contains(snapshot);
        }

        @Override
        public long lengthMin()
        {
            return snapshot.totalLength();
        }

        @Override
        public FileCheck open(final DeviceReader reader) throws IOException
        {
            return FileCheck.ofSnapshot(reader, path(), snapshot);
        }

        @Override
        public void onDamaged(final String problem, final long nowMs)
        {
            report(snapshot.marketId(), store.setAsideDamaged(snapshot), problem);
        }
    }
}
