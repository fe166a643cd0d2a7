package io.belay.kv.lmdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.belay.kv.state.DamagedStoreException;
import io.belay.kv.state.OrderedStore;
import io.belay.kv.state.Table;
import io.belay.kv.state.Tables;
import io.belay.support.file.DurableFiles;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.DirectBufferProxy;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/**
 * Tables in one file of LMDB, whose blocks are reserved. Each commit becomes a {@link Checkpoint}, on another thread and one at a
 * time, and the store opens at the last one that was stored.
 * <p>
 * So commits are rare, and the log holds what lies between them. A commit for each frame would copy the pages from the root of
 * each table down, into pages that the checkpoint keeps from reuse. Of the thread that has opened it.
 */
public final class LmdbStore implements OrderedStore, AutoCloseable
{
    /** Name of the data in the store's folder. */
    public static final String DATA_FILE = "data.mdb";
    /** Between two commits. So much of the log is applied again after a kill, and a page in use is copied and written once. */
    public static final long COMMIT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final String LOCK_FILE = "lock.mdb";
    /** Two checkpoints and a snapshot read at once. */
    private static final int READERS_MAX = 8;
    private static final long FREE_BYTES_MIN = 1L << 30;
    /** The pages of the two checkpoints stay beside those of the open transaction, and what it touches is only estimated. */
    private static final int SHARES = 6;
    private static final PutFlags[] NO_FLAGS = {};
    private static final PutFlags[] AT_THE_END = { PutFlags.MDB_APPEND };

    private final Path folder;
    private final long sizeBytes;
    private final Executor syncer;
    private final Env<DirectBuffer> env;
    private final FileChannel data;
    private final int pageBytes;
    private final Map<Table, Dbi<DirectBuffer>> tables = new EnumMap<>(Table.class);
    private final Map<Table, LmdbCursor> cursors = new EnumMap<>(Table.class);
    /** For gets and puts: a cursor looks on its page first, so a key that is read and then written is searched once. */
    private final Map<Table, org.lmdbjava.Cursor<DirectBuffer>> fingers = new EnumMap<>(Table.class);
    private Txn<DirectBuffer> transaction;
    private Txn<DirectBuffer> storedPin;
    private Txn<DirectBuffer> nextPin;
    private CompletableFuture<Void> checkpoint = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> frozen = checkpoint;
    private PutFlags[] putFlags = NO_FLAGS;
    private long usedBytes;
    private long scatteredCount;
    private long writtenBytes;

    private LmdbStore(final Path folder, final long sizeBytes, final Executor syncer) throws IOException
    {
        this.folder = folder;
        this.sizeBytes = sizeBytes;
        this.syncer = syncer;
        env = Env.create(DirectBufferProxy.PROXY_DB).setMapSize(sizeBytes).setMaxDbs(Table.values().length)
            .setMaxReaders(READERS_MAX)
            .open(folder.toFile(), EnvFlags.MDB_NOSYNC, EnvFlags.MDB_WRITEMAP, EnvFlags.MDB_NOTLS, EnvFlags.MDB_NORDAHEAD);
        try
        {
            pageBytes = env.stat().pageSize;
            storedPin = env.txnRead();
            final Txn<DirectBuffer> first = transaction();
            for (final Table table : Table.values())
            {
                // The C library reads the name up to a zero.
                tables.put(table, env.openDbi(first, (table + "\0").getBytes(US_ASCII), null, false, DbiFlags.MDB_CREATE));
            }

            measure();
            data = FileChannel.open(folder.resolve(DATA_FILE), StandardOpenOption.READ);
        }
        catch (final IOException | RuntimeException ex)
        {
            CloseHelper.quietCloseAll(transaction, storedPin, env);
            throw ex;
        }
    }

    /**
     * Opens the store in a folder at its checkpoint, or an empty one where there is none. Nobody else uses the folder.
     *
     * @param sizeBytes of the file; one that is larger stays so.
     * @param syncer    runs the syncs.
     * @throws DamagedStoreException when the files are not what was written.
     */
    public static LmdbStore open(final Path folder, final long sizeBytes, final Executor syncer) throws IOException
    {
        Files.createDirectories(folder);
        NativeCode.load(folder);
        final Path file = folder.resolve(DATA_FILE);
        final boolean isNew = !Checkpoint.isIn(folder);
        Files.deleteIfExists(folder.resolve(LOCK_FILE));
        try
        {
            if (isNew)
            {
                Files.deleteIfExists(file);
                requireRoom(folder, sizeBytes);
                Env.create(DirectBufferProxy.PROXY_DB).open(folder.toFile(), EnvFlags.MDB_NOSYNC).close();
                DurableFiles.force(folder.toAbsolutePath().getParent());
            }
            else
            {
                Checkpoint.restore(folder, file);
                requireRoom(folder, sizeBytes - Files.size(file));
            }

            final long size = Math.max(Files.size(file), BitUtil.align(sizeBytes, 1L << 20));
            NativeCode.reserve(file, size);

            return new LmdbStore(folder, size, syncer);
        }
        catch (final LmdbException ex)
        {
            // Codes of LMDB's own are negative, those of the system are not.
            if (isNew || (ex instanceof LmdbNativeException failure && failure.getResultCode() > 0))
            {
                throw new IOException(file + " cannot be opened: " + ex.getMessage(), ex);
            }

            throw new DamagedStoreException(ex.getMessage());
        }
    }

    /**
     * The disk may be a node's, which refuses appends when that is full: so a gigabyte stays free, or a twentieth of a small one.
     */
    public static void requireRoom(final Path folder, final long bytes) throws IOException
    {
        final long kept = Math.min(FREE_BYTES_MIN, folder.toFile().getTotalSpace() / 20);
        final long free = folder.toFile().getUsableSpace();
        if (bytes > 0 && free - bytes < kept)
        {
            throw new IOException("the disk of " + folder + " has " + (free >> 20) + " MiB free, and " + (bytes >> 20) +
                " are needed beside " + (kept >> 20) + " that stay free: make room, or change belay.kv.dir or the store's size");
        }
    }

    /** The next store in that folder is an empty one. */
    public static void discard(final Path folder) throws IOException
    {
        Checkpoint.remove(folder);
        Files.deleteIfExists(folder.resolve(DATA_FILE));
    }

    /** Whether what a call has thrown says that the file is not what LMDB has written. */
    public static boolean isDamage(final Throwable failure)
    {
        return failure instanceof DamagedStoreException ||
            (failure instanceof LmdbNativeException refusal && refusal.getResultCode() < 0);
    }

    private Txn<DirectBuffer> transaction()
    {
        if (null == transaction)
        {
            transaction = env.txnWrite();
        }

        return transaction;
    }

    @Override
    public Tables.Cursor cursor(final Table table)
    {
        LmdbCursor cursor = cursors.get(table);
        if (null == cursor)
        {
            cursor = new LmdbCursor(tables.get(table).openCursor(transaction()));
            cursors.put(table, cursor);
        }

        return cursor;
    }

    @Override
    public DirectBuffer get(final Table table, final DirectBuffer key)
    {
        final org.lmdbjava.Cursor<DirectBuffer> finger = finger(table);

        return finger.get(key, GetOp.MDB_SET_KEY) ? finger.val() : null;
    }

    private org.lmdbjava.Cursor<DirectBuffer> finger(final Table table)
    {
        org.lmdbjava.Cursor<DirectBuffer> finger = fingers.get(table);
        if (null == finger)
        {
            finger = tables.get(table).openCursor(transaction());
            fingers.put(table, finger);
        }

        return finger;
    }

    @Override
    public void put(final Table table, final DirectBuffer key, final DirectBuffer value)
    {
        note(table, key.capacity() + value.capacity());
        try
        {
            finger(table).put(key, value, putFlags);
        }
        catch (final Env.MapFullException ex)
        {
            throw new StoreFullException(ex);
        }
    }

    @Override
    public void delete(final Table table, final DirectBuffer key)
    {
        note(table, key.capacity());
        try
        {
            tables.get(table).delete(transaction(), key);
        }
        catch (final Env.MapFullException ex)
        {
            throw new StoreFullException(ex);
        }
    }

    private void note(final Table table, final int length)
    {
        scatteredCount += Table.ANSWERS == table || Table.HISTORY == table ? 0 : 1;
        writtenBytes += length + Long.BYTES;
    }

    /** Until the next commit the keys of each table come in their order, and so fill their pages. */
    public void expectKeysInOrder()
    {
        putFlags = AT_THE_END;
    }

    /** Whether the open transaction may grow. A page is copied when it is first touched, and only then. */
    public boolean hasRoom()
    {
        return Math.min(usedBytes, 3 * scatteredCount * pageBytes / 2) + 2 * writtenBytes < (sizeBytes - usedBytes) / SHARES;
    }

    /** Whether {@link #commit} would not have to wait. */
    public boolean mayCommit()
    {
        if (checkpoint.isDone())
        {
            awaitCheckpoint();
        }

        return checkpoint.isDone() && frozen.isDone();
    }

    /** Waits for the last checkpoint and for frozen tables first: else the file would fill with pages that they keep. */
    @Override
    public void commit()
    {
        awaitCheckpoint();
        frozen.join();
        transaction();
        measure();
        closeCursors();
        try
        {
            transaction.commit();
        }
        catch (final Env.MapFullException ex)
        {
            throw new StoreFullException(ex);
        }

        transaction.close();
        transaction = null;
        putFlags = NO_FLAGS;
        nextPin = env.txnRead();
        try
        {
            final byte[] taken = Checkpoint.take(data, nextPin.getId(), pageBytes);
            checkpoint = CompletableFuture.runAsync(() -> sync(taken), syncer);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void measure()
    {
        usedBytes = 0;
        scatteredCount = 0;
        writtenBytes = 0;
        for (final Dbi<DirectBuffer> table : tables.values())
        {
            final Stat stat = table.stat(transaction);
            usedBytes += (stat.branchPages + stat.leafPages + stat.overflowPages) * pageBytes;
        }
    }

    private void sync(final byte[] taken)
    {
        try
        {
            NativeCode.trickle(folder.resolve(DATA_FILE), (env.info().lastPageNumber + 1) * pageBytes);
            env.sync(true);
            Checkpoint.store(folder, taken);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** @throws UncheckedIOException from now on, when it has failed: the disk may lack what the cache shows. */
    public void awaitCheckpoint()
    {
        try
        {
            checkpoint.join();
        }
        catch (final CompletionException ex)
        {
            final String what = Files.exists(folder) ? "the disk of " + folder + " has refused a sync" : folder + " was deleted";

            throw new UncheckedIOException(new IOException(what + ": " + ex.getCause().getMessage() +
                "; start this process again, and the log fills the copy", ex.getCause()));
        }

        if (null != nextPin)
        {
            storedPin.close();
            storedPin = nextPin;
            nextPin = null;
        }
    }

    /** As of the last commit. One at a time. */
    public FrozenTables freeze()
    {
        frozen.join();
        final FrozenTables view = new FrozenTables(env.txnRead(), tables);
        frozen = view.closed();

        return view;
    }

    private void closeCursors()
    {
        CloseHelper.quietCloseAll(cursors.values());
        cursors.clear();
        CloseHelper.quietCloseAll(fingers.values());
        fingers.clear();
    }

    /** What was not committed is lost. Waits for who still reads or syncs: they would end the process otherwise. */
    @Override
    public void close()
    {
        checkpoint.exceptionally((failure) -> null).join();
        frozen.join();
        closeCursors();
        CloseHelper.quietCloseAll(transaction, nextPin, storedPin, env, data);
    }
}
