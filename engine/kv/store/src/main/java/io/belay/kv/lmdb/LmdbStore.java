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
 * Stores the tables in one preallocated LMDB file. Each commit becomes a {@link Checkpoint}, which another thread fsyncs and
 * stores, one at a time. The store always opens at the last stored checkpoint.
 * <p>
 * Commits are infrequent, and the changes since the last one are recovered from the log. Committing each frame would copy the
 * path from the root of each table to a leaf every time, while the checkpoint prevents the old pages from being reused.
 * <p>
 * Only the thread that opened the store may use it.
 */
public final class LmdbStore implements OrderedStore, AutoCloseable
{
    /** The name of the data file in the store's directory. */
    public static final String DATA_FILE = "data.mdb";
    /**
     * The interval between commits. It bounds how much of the log is replayed after a crash. A frequently modified page is copied
     * and written only once per interval.
     */
    public static final long COMMIT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final String LOCK_FILE = "lock.mdb";
    /** Two checkpoints and a snapshot may have read transactions open at the same time. */
    private static final int READERS_MAX = 8;
    private static final long FREE_BYTES_MIN = 1L << 30;
    /**
     * The open transaction may use one part in this many of the free space, because the pages of two checkpoints are retained as
     * well and the transaction's size is only an estimate.
     */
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
    /**
     * Cursors for gets and puts. An LMDB cursor checks its current page first, so reading and then writing a key takes one
     * search.
     */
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
                // The C library expects a null-terminated name.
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
     * Opens the store in a directory at its checkpoint, or creates an empty store if there is no checkpoint. The caller must have
     * exclusive use of the directory.
     *
     * @param sizeBytes the size of the data file. A larger existing file is not shrunk.
     * @param syncer    runs the fsyncs.
     * @throws DamagedStoreException if the files are corrupt.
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
            // LMDB's own error codes are negative; operating system errors are positive.
            if (isNew || (ex instanceof LmdbNativeException failure && failure.getResultCode() > 0))
            {
                throw new IOException(file + " cannot be opened: " + ex.getMessage(), ex);
            }

            throw new DamagedStoreException(ex.getMessage());
        }
    }

    /**
     * Checks that the bytes can be allocated while 1 GiB, or a twentieth of a smaller disk, stays free. The disk may be shared
     * with a node, which rejects appends when it is full.
     */
    public static void requireRoom(final Path folder, final long bytes) throws IOException
    {
        final long kept = Math.min(FREE_BYTES_MIN, folder.toFile().getTotalSpace() / 20);
        final long free = folder.toFile().getUsableSpace();
        if (bytes > 0 && free - bytes < kept)
        {
            throw new IOException("the disk of " + folder + " has " + (free >> 20) + " MiB free, but " + (bytes >> 20) +
                " MiB are needed in addition to a reserve of " + (kept >> 20) + " MiB: free disk space, or change belay.kv.dir " +
                "or the store's size");
        }
    }

    /** Deletes the data, so that the next store opened in the directory is empty. */
    public static void discard(final Path folder) throws IOException
    {
        Checkpoint.remove(folder);
        Files.deleteIfExists(folder.resolve(DATA_FILE));
    }

    /** Returns whether an exception indicates that the data file is corrupt. */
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

    /**
     * Enables append mode, which fills pages completely. Until the next commit, each table's keys must be put in ascending order.
     */
    public void expectKeysInOrder()
    {
        putFlags = AT_THE_END;
    }

    /** Returns whether the open transaction may grow further. The estimate assumes that each page is copied at most once. */
    public boolean hasRoom()
    {
        return Math.min(usedBytes, 3 * scatteredCount * pageBytes / 2) + 2 * writtenBytes < (sizeBytes - usedBytes) / SHARES;
    }

    /** Returns whether {@link #commit} can proceed without blocking. */
    public boolean mayCommit()
    {
        if (checkpoint.isDone())
        {
            awaitCheckpoint();
        }

        return checkpoint.isDone() && frozen.isDone();
    }

    /**
     * Commits, and starts a checkpoint in the background. First waits for the previous checkpoint and for frozen tables, because
     * the file would otherwise fill up with the pages that they retain.
     */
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

    /**
     * Waits until the last checkpoint is stored.
     *
     * @throws UncheckedIOException if it failed, and on every later call, because the page cache may differ from the disk.
     */
    public void awaitCheckpoint()
    {
        try
        {
            checkpoint.join();
        }
        catch (final CompletionException ex)
        {
            final String what = Files.exists(folder) ? "fsync failed in " + folder : folder + " was deleted";

            throw new UncheckedIOException(new IOException(what + ": " + ex.getCause().getMessage() +
                "; restart this process, and the replica will recover from the log", ex.getCause()));
        }

        if (null != nextPin)
        {
            storedPin.close();
            storedPin = nextPin;
            nextPin = null;
        }
    }

    /** Returns a view of the last commit, after waiting for the previous view to be closed. */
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

    /**
     * Closes the store and discards uncommitted writes. First waits for other threads that are reading or fsyncing, because
     * unmapping the file under them would crash the process.
     */
    @Override
    public void close()
    {
        checkpoint.exceptionally((failure) -> null).join();
        frozen.join();
        closeCursors();
        CloseHelper.quietCloseAll(transaction, nextPin, storedPin, env, data);
    }
}
