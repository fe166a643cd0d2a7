package io.belay.bench.kv;

import io.belay.bench.load.LoadException;
import io.belay.bench.run.PartRecorder;
import io.belay.clock.Hlc;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.state.Applier;
import io.belay.kv.state.CommandResult;
import io.belay.kv.state.Table;
import io.belay.kv.state.Tables;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvFormatEncoder;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.KvUpkeepEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A key-value store replica without a log. It generates its own frames, and applies and commits them on the same schedule as a
 * real replica.
 */
final class StandaloneReplica
{
    static final int VERSIONS_PER_KEY = 10;

    private static final int GETS = 100;
    /** Number of frames between reads of the clock. */
    private static final int FRAMES_PER_CLOCK_READ = 256;

    private final Workload workload;
    private final LmdbStore file;
    private final VersionedStore store;
    private final Applier applier;
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[2 * StoreClient.PUT_BYTES]);
    private final byte[] keyAndValue = new byte[Workload.KEY_BYTES + Workload.VALUE_BYTES];
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer noBound = new UnsafeBuffer(new byte[0]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final KvTransactionEncoder command = new KvTransactionEncoder();
    private final KvUpkeepEncoder upkeep = new KvUpkeepEncoder();
    private final VersionedStore.Visitor onKey = this::onKey;
    private long putCount;
    private long committedNs = System.nanoTime();
    private int changedCount;
    private long touchedCount;

    /**
     * Creates and fills the replica, which lives until the process exits. Keys are written in order, because random order would
     * rewrite the file many times.
     */
    StandaloneReplica(final Path directory, final long fileBytes, final int keys) throws IOException
    {
        workload = new Workload(keys);
        file = LmdbStore.open(directory, fileBytes, (sync) -> new Thread(sync, "checkpoint").start());
        store = new VersionedStore(file, 1);
        applier = new Applier(store, this::onResult);
        // The store has no capacity, so that it never shortens its history and keeps the intended number of versions.
        apply(new KvFormatEncoder().wrapAndApplyHeader(frame, 0, header).capacity(0).format((short)StoreFormat.DEFAULT)
            .creates(BooleanType.T).limit());
        System.arraycopy(workload.value(), 0, keyAndValue, Workload.KEY_BYTES, Workload.VALUE_BYTES);
        for (long i = 0; i < (long)keys * VERSIONS_PER_KEY; i++)
        {
            put((int)(i / VERSIONS_PER_KEY));
        }

        commit();
        file.awaitCheckpoint();
    }

    /**
     * Returns the microseconds per put for random puts and the commit that follows. Afterwards, outside the timed section,
     * compacts as many old versions and waits for the checkpoint.
     */
    double usPerPut(final long count)
    {
        committedNs = System.nanoTime();
        final long startNs = committedNs;
        for (long i = 0; i < count; i++)
        {
            put(workload.draw());
        }

        commit();
        final double us = PartRecorder.secondsSince(startNs) * 1e6 / count;
        final long limit = Hlc.of(putCount - (VERSIONS_PER_KEY - 1L) * workload.count(), 0);
        do
        {
            apply(upkeep.wrapAndApplyHeader(frame, 0, header).number(limit).kind(UpkeepKind.COMPACT).limit());
        }
        while (changedCount > 0);

        commit();
        file.awaitCheckpoint();

        return us;
    }

    private void put(final int number)
    {
        putCount++;
        System.arraycopy(Workload.key(number), 0, keyAndValue, 0, Workload.KEY_BYTES);
        command.wrapAndApplyHeader(frame, 0, header).session(1).ticket(putCount).client(1).sequence(putCount)
            .start(store.state().clock()).sent(Hlc.of(putCount, 0)).previousStart(0).previousSequence(0).attempt(1)
            .opsCount(1).next().number(0).valueLength(Workload.VALUE_BYTES).keyLength(Workload.KEY_BYTES).kind(Operation.PUT);
        apply(command.putBytes(keyAndValue, 0, keyAndValue.length).limit());
    }

    /**
     * Applies a frame. The log's clock advances one millisecond per put, so a compaction limit corresponds to a number of
     * versions.
     */
    private void apply(final int length)
    {
        final long txid = store.state().txid() + 1;
        if (!file.hasTransactionSpace() ||
            (0 == txid % FRAMES_PER_CLOCK_READ && System.nanoTime() - committedNs >= LmdbStore.COMMIT_NS && file.mayCommit()))
        {
            commit();
        }

        applier.apply(1, txid, txid, Hlc.of(putCount, 0), frame, 0, length);
    }

    private void onResult(final CommandResult verdict)
    {
        if (ResultCode.DONE != verdict.code())
        {
            throw new LoadException("the replica returned " + verdict.code());
        }

        changedCount = verdict.count();
    }

    private void commit()
    {
        store.commit();
        committedNs = System.nanoTime();
    }

    /** Reads the latest values of some random keys. Returns the number of keys read, as do {@link #scan} and {@link #walk}. */
    long get()
    {
        touchedCount = 0;
        for (int i = 0; i < GETS; i++)
        {
            key.wrap(Workload.key(workload.draw()));
            onKey(key, store.get(key, store.state().clock()));
        }

        return touched(GETS);
    }

    long scan()
    {
        touchedCount = 0;
        store.scan(noBound, noBound, false, store.state().clock(), onKey);

        return touched(workload.count());
    }

    /** Iterates over the table of latest values with a raw cursor, as the baseline for {@link #scan}. */
    long walk()
    {
        touchedCount = 0;
        final Tables.Cursor cursor = file.cursor(Table.CURRENT);
        for (boolean isAtKey = cursor.first(); isAtKey; isAtKey = cursor.next())
        {
            touch(cursor.key(), cursor.value());
        }

        return touched(workload.count());
    }

    private boolean onKey(final DirectBuffer found, final DirectBuffer version)
    {
        if (store.isAlive(version, store.state().clock()))
        {
            touch(found, version);
        }

        return true;
    }

    /** Counts an entry based on its contents, so that the JIT compiler cannot eliminate the reads. */
    private void touch(final DirectBuffer found, final DirectBuffer version)
    {
        if ('0' == found.getByte(0) && keyAndValue[keyAndValue.length - 1] == version.getByte(version.capacity() - 1))
        {
            touchedCount++;
        }
    }

    private long touched(final long expected)
    {
        if (expected != touchedCount)
        {
            throw new LoadException("the replica returned " + touchedCount + " of " + expected + " keys with their values");
        }

        return touchedCount;
    }
}
