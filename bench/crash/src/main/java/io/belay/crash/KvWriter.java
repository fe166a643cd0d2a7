package io.belay.crash;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

import io.belay.bench.process.ChildMain;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.state.Applier;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.VersionedStore;
import org.agrona.ExpandableArrayBuffer;

/**
 * The child process of {@code belay crash kv}. It verifies the store that the previous power cut left, then writes until the next
 * cut.
 */
public final class KvWriter
{
    /** Prefix of the line that reports the txid at which the store opened. */
    static final String OPENED = "OPENED ";
    /** Printed when all checks have passed. */
    static final String SOUND = "SOUND";
    /** Prefix of a line that reports a txid whose checkpoint is durable. */
    static final String STORED = "STORED ";
    /** Printed after a commit whose fsync will never start. */
    static final String STALLED = "STALLED";
    /** Number of frames applied before the second check. Pages that are wrongly marked as free cause errors only when reused. */
    static final int MORE_FRAMES = 300;

    private static final long MARKET_ID = 1;
    private static final long SIZE_BYTES = 64L << 20;
    private static final int COMMIT_FRAMES_MAX = 100;

    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final Executor syncer = Executors.newSingleThreadExecutor();
    private final KvScript script;
    private final Random random;
    private final KvModel past;
    private final KvModel present;
    private final LmdbStore file;
    private final VersionedStore store;
    private final Applier applier;
    private long committedTxid;
    private long storedTxid;
    private long dueTxid;
    private long stallTxid = Long.MAX_VALUE;

    private KvWriter(final Path directory, final KvScript script) throws IOException
    {
        this.script = script;
        past = new KvModel(script);
        present = new KvModel(script);
        file = LmdbStore.open(directory, SIZE_BYTES, this::sync);
        store = new VersionedStore(file, MARKET_ID);
        applier = new Applier(store, (verdict) -> { });
        committedTxid = store.state().txid();
        random = new Random(script.seed() + committedTxid);
    }

    /**
     * @param args the store's directory, the seed, the last txid known to be durable, and the number of frames after the checks
     *             at which fsyncs stall.
     */
    public static void main(final String[] args) throws InterruptedException
    {
        ChildMain.run((parent) -> new KvWriter(Path.of(args[0]), new KvScript(Long.parseLong(args[1])))
            .run(Long.parseLong(args[2]), Integer.parseInt(args[3])));
    }

    private void sync(final Runnable work)
    {
        if (store.state().txid() < stallTxid)
        {
            syncer.execute(work);
        }
        else
        {
            System.out.println(STALLED);
        }
    }

    private void run(final long knownTxid, final int stallFrames) throws IOException
    {
        final long openedTxid = store.state().txid();
        System.out.println(OPENED + openedTxid);
        if (openedTxid < knownTxid)
        {
            throw new IllegalStateException("the store opened at txid " + openedTxid + ", although txid " + knownTxid +
                " was durable");
        }

        check();
        writeUpTo(openedTxid + MORE_FRAMES);
        commit();
        check();
        System.out.println(SOUND);
        stallTxid = store.state().txid() + stallFrames;
        writeUpTo(Long.MAX_VALUE);
    }

    private void check() throws IOException
    {
        StoreStream.verify(file, MARKET_ID);
        past.advanceTo(store.state().txid() - KvScript.HISTORY).requireIn(store);
        present.advanceTo(store.state().txid()).requireIn(store);
    }

    /** Commits as {@code ReplicaCycle} does, but after a number of frames instead of a number of seconds. */
    private void writeUpTo(final long lastTxid)
    {
        for (long txid = store.state().txid() + 1; txid <= lastTxid; txid++)
        {
            if (!file.hasTransactionSpace())
            {
                commit();
            }

            applier.apply(1, txid, txid, KvScript.timestampOf(txid), frame, 0, script.encode(txid, frame));
            if (file.mayCommit())
            {
                onStored(committedTxid);
                if (txid >= dueTxid)
                {
                    commit();
                }
            }
        }
    }

    private void commit()
    {
        store.commit();
        onStored(committedTxid); // A commit waits for the previous checkpoint.
        committedTxid = store.state().txid();
        dueTxid = committedTxid + 1 + random.nextInt(COMMIT_FRAMES_MAX);
    }

    private void onStored(final long txid)
    {
        if (txid > storedTxid)
        {
            storedTxid = txid;
            System.out.println(STORED + txid);
        }
    }
}
