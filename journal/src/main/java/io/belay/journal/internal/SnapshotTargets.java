package io.belay.journal.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.belay.journal.FileSnapshotStore;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHeadCodec;
import io.belay.journal.SnapshotWriter;
import io.belay.journal.StoredSnapshot;
import io.belay.journal.snapshot.SnapshotDirectory;
import org.agrona.concurrent.UnsafeBuffer;

/** The snapshots that are scrubbed. A damaged one counts as repaired once the store has another that is at least as new. */
final class SnapshotTargets
{
    private static final long REREAD_MS = 300_000;

    private final Map<Path, Long> rereadMsByFile = new HashMap<>();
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
    void refresh(final long nowMs)
    {
        final Set<Path> unresolved = new HashSet<>();
        for (final long marketId : store.marketIds())
        {
            final Path file = store.unreplacedDamage(marketId);
            if (null != file && unresolved.add(file) && null == damage.get(file))
            {
                report(marketId, file, "is damaged");
                rereadMsByFile.put(file, nowMs);
            }
            else if (rereadMsByFile.containsKey(file) && Math.abs(nowMs - rereadMsByFile.get(file)) >= REREAD_MS)
            {
                reread(marketId, file, nowMs);
            }
        }

        rereadMsByFile.keySet().retainAll(unresolved);
        damage.all().stream().filter((known) -> Damage.Kind.SNAPSHOT == known.kind())
            .filter((known) -> !store.marketIds().containsAll(known.marketIds())).forEach((known) -> damage.forget(known.file()));

        damage.all().stream().filter((known) -> Damage.Kind.SNAPSHOT == known.kind() && !unresolved.contains(known.file()))
            .filter((known) -> null == store.unreplacedDamage(known.marketIds().iterator().next()))
            .forEach((known) -> damage.onRepaired(known.file()));
    }

    /** A read error may be transient, and the file may be the only copy of the application's state. */
    private void reread(final long marketId, final Path file, final long nowMs)
    {
        rereadMsByFile.put(file, nowMs);
        try
        {
            copyInto(store, marketId, file);
        }
        catch (final IOException | SnapshotException ex)
        {
            if (ex instanceof SnapshotException failure && SnapshotException.Reason.DAMAGED == failure.reason())
            {
                rereadMsByFile.remove(file);
            }
        }
    }

    /** Adds a copy of a snapshot file to a store if its checksum and digest are right. */
    static void copyInto(final FileSnapshotStore store, final long marketId, final Path file) throws IOException
    {
        final StoredSnapshot snapshot = SnapshotDirectory.read(marketId, file);
        if (null == snapshot)
        {
            throw new SnapshotException(SnapshotException.Reason.DAMAGED, "snapshot " + file + " is corrupt");
        }

        final UnsafeBuffer chunk = new UnsafeBuffer(new byte[DeviceReader.CHUNK_BYTES]);
        try (InputStream in = Files.newInputStream(file);
            SnapshotWriter writer =
                store.begin(SnapshotHeadCodec.decode(in.readNBytes(snapshot.headLength())), snapshot.bytesLength()))
        {
            for (int count = in.read(chunk.byteArray()); count >= 0; count = in.read(chunk.byteArray()))
            {
                writer.write(chunk, 0, count);
            }

            writer.commit(snapshot.sha256());
        }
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
            try
            {
                final Path file = store.setAsideDamaged(snapshot);
                rereadMsByFile.put(file, nowMs);
                report(snapshot.marketId(), file, problem);
            }
            catch (final SnapshotException ex)
            {
                if (SnapshotException.Reason.GONE != ex.reason()) // Otherwise the market has just been deleted.
                {
                    throw ex;
                }
            }
        }
    }
}
