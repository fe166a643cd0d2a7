package io.belay.kv.lmdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.belay.kv.state.CorruptStoreException;
import io.belay.kv.state.OrderedStore;
import io.belay.kv.state.Table;
import io.belay.kv.state.Tables;
import io.belay.kv.wire.Keys;
import io.belay.support.file.DurableFiles;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.DirectBufferProxy;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.PutFlagSet;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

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

/**
 * Stores the tables in one preallocated LMDB file. Each commit becomes a {@link Checkpoint}, which another thread fsyncs and
 * stores, one at a time. The store always opens at the last stored checkpoint.
 * <p>
 * Commits are infrequent, and the changes since the last one are recovered from the log. Committing each frame would copy the
 * path from the root of each table to a leaf every time, while the checkpoint prevents the old pages from being reused.
 * <p>
 * Only one thread may use the store. Another one may continue after {@link #handOver}, {@link #commit} or {@link #abort}, and
 * may wait for a checkpoint while the store is not in use.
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
    private static final int FREE_SPACE_DIVISOR = 6;
    private static final PutFlagSet NO_FLAGS = PutFlagSet.empty();
    private static final PutFlagSet APPEND_FLAGS = PutFlagSet.of(PutFlags.MDB_APPEND);

    private final Path directory;
    private final long sizeBytes;
    private final Executor fsyncExecutor;
    private final Env<DirectBuffer> env;
    private final FileChannel data;
    private final int pageBytes;
    private final Map<Table, Dbi<DirectBuffer>> tables = new EnumMap<>(Table.class);
    private final Map<Table, LmdbCursor> cursors = new EnumMap<>(Table.class);
    /**
     * Cursors for gets and puts. An LMDB cursor checks its current page first, so reading and then writing a key takes one
     * search.
     */
    private final Map<Table, org.lmdbjava.Cursor<DirectBuffer>> pointCursors = new EnumMap<>(Table.class);
    /** For each table that grows at its end, a key that no key in it exceeds. */
    private final Map<Table, UnsafeBuffer> highestKeys = new EnumMap<>(Table.class);
    private Txn<DirectBuffer> transaction;
    private Txn<DirectBuffer> storedPin;
    private Txn<DirectBuffer> nextPin;
    private CompletableFuture<Void> checkpoint = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> frozen = checkpoint;
    private PutFlagSet putFlags = NO_FLAGS;
    private long usedBytes;
    private long randomWriteCount;
    private long writtenBytes;

    private LmdbStore(final Path directory, final long sizeBytes, final Executor fsyncExecutor) throws IOException
    {
        this.directory = directory;
        this.sizeBytes = sizeBytes;
        this.fsyncExecutor = fsyncExecutor;
        env = Env.builder(DirectBufferProxy.PROXY_DB).mapSize(sizeBytes).maxDbs(Table.values().length).maxReaders(READERS_MAX)
            .flags(EnvFlags.MDB_NOSYNC, EnvFlags.MDB_WRITEMAP, EnvFlags.MDB_NOTLS, EnvFlags.MDB_NORDAHEAD).open(directory);
        try
        {
            pageBytes = env.stat().pageSize;
            storedPin = env.txnRead();
            final Txn<DirectBuffer> first = transaction();
            for (final Table table : Table.values())
            {
                tables.put(table, env.dbiBuilder().name(table.toString().getBytes(US_ASCII)).nativeComparator()
                    .flags(DbiFlags.MDB_CREATE).txn(first).open());
            }

            measure();
            data = FileChannel.open(directory.resolve(DATA_FILE), StandardOpenOption.READ);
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
     * @param fsyncExecutor    runs the fsyncs.
     * @throws CorruptStoreException if the files are corrupt.
     */
    public static LmdbStore open(final Path directory, final long sizeBytes, final Executor fsyncExecutor) throws IOException
    {
        Files.createDirectories(directory);
        NativeCode.load(directory);
        final Path file = directory.resolve(DATA_FILE);
        final boolean isNew = !Checkpoint.existsIn(directory);
        Files.deleteIfExists(directory.resolve(LOCK_FILE));
        try
        {
            if (isNew)
            {
                Files.deleteIfExists(file);
                requireFreeSpace(directory, sizeBytes);
                Env.builder(DirectBufferProxy.PROXY_DB).flags(EnvFlags.MDB_NOSYNC).open(directory).close();
                DurableFiles.fsync(directory.toAbsolutePath().getParent());
            }
            else
            {
                Checkpoint.restore(directory, file);
                requireFreeSpace(directory, sizeBytes - Files.size(file));
            }

            final long size = Math.max(Files.size(file), BitUtil.align(sizeBytes, 1L << 20));
            NativeCode.preallocate(file, size);

            return new LmdbStore(directory, size, fsyncExecutor);
        }
        catch (final LmdbException ex)
        {
            // LMDB's own error codes are negative; operating system errors are positive.
            if (isNew || (ex instanceof LmdbNativeException failure && failure.resultCode() > 0))
            {
                throw new IOException(file + " cannot be opened: " + ex.getMessage(), ex);
            }

            throw new CorruptStoreException(ex.getMessage());
        }
    }

    /**
     * Checks that the bytes can be allocated while 1 GiB, or a twentieth of a smaller disk, stays free. The disk may be shared
     * with a node, which rejects appends when it is full.
     */
    public static void requireFreeSpace(final Path directory, final long bytes) throws IOException
    {
        final long total = directory.toFile().getTotalSpace(); // Some file systems report no size.
        final long reserve = Math.min(FREE_BYTES_MIN, total / 20);
        final long free = directory.toFile().getUsableSpace();
        if (bytes > 0 && total > 0 && free - bytes < reserve)
        {
            throw new IOException("the disk of " + directory + " has " + (free >> 20) + " MiB free, but " + (bytes >> 20) +
                " MiB are needed in addition to a reserve of " + (reserve >> 20) +
                " MiB: free disk space, or change belay.kv.dir " +
                "or the store's size");
        }
    }

    /** Returns whether the directory has data, which the next store opened there will read. */
    public static boolean existsIn(final Path directory)
    {
        return Checkpoint.existsIn(directory);
    }

    /** Deletes the data, so that the next store opened in the directory is empty. */
    public static void discard(final Path directory) throws IOException
    {
        Checkpoint.remove(directory);
        Files.deleteIfExists(directory.resolve(DATA_FILE));
    }

    /** Returns whether an exception indicates that the data file is corrupt. */
    public static boolean isCorruption(final Throwable failure)
    {
        return failure instanceof CorruptStoreException ||
            (failure instanceof LmdbNativeException nativeError && nativeError.resultCode() < 0);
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

    /** Returns a view of the open transaction for one pass over all entries. It shares its cursors with {@link #cursor}. */
    public Tables withReadAhead()
    {
        final LongHashSet requestedChunks = new LongHashSet();

        return (table) -> new ReadAheadCursor(cursor(table), requestedChunks);
    }

    @Override
    public DirectBuffer get(final Table table, final DirectBuffer key)
    {
        final org.lmdbjava.Cursor<DirectBuffer> pointCursor = pointCursor(table);

        return pointCursor.get(key, GetOp.MDB_SET_KEY) ? pointCursor.val() : null;
    }

    private org.lmdbjava.Cursor<DirectBuffer> pointCursor(final Table table)
    {
        org.lmdbjava.Cursor<DirectBuffer> pointCursor = pointCursors.get(table);
        if (null == pointCursor)
        {
            pointCursor = tables.get(table).openCursor(transaction());
            pointCursors.put(table, pointCursor);
        }

        return pointCursor;
    }

    @Override
    public void put(final Table table, final DirectBuffer key, final DirectBuffer value)
    {
        recordWrite(table, key.capacity() + value.capacity());
        try
        {
            pointCursor(table).put(key, value, isAfterLast(table, key) ? APPEND_FLAGS : putFlags);
        }
        catch (final Env.MapFullException ex)
        {
            throw new StoreFullException(ex);
        }
    }

    /** Returns whether a key extends a table that grows at its end. LMDB then needs no search, and copies no page to split it. */
    private boolean isAfterLast(final Table table, final DirectBuffer key)
    {
        if (!growsAtEnd(table))
        {
            return false;
        }

        UnsafeBuffer highest = highestKeys.get(table);
        if (null == highest)
        {
            highest = new UnsafeBuffer(new byte[env.maxKeySize()]);
            highestKeys.put(table, highest);
            copyKey(pointCursor(table).last() ? pointCursor(table).key() : key, highest);
        }

        final boolean isAfterLast = Keys.compare(key, highest) > 0;
        if (isAfterLast)
        {
            copyKey(key, highest);
        }

        return isAfterLast;
    }

    private static void copyKey(final DirectBuffer key, final UnsafeBuffer target)
    {
        key.getBytes(0, target.byteArray(), 0, key.capacity());
        target.wrap(target.byteArray(), 0, key.capacity());
    }

    private static boolean growsAtEnd(final Table table)
    {
        return Table.ANSWERS == table || Table.HISTORY == table;
    }

    @Override
    public void delete(final Table table, final DirectBuffer key)
    {
        recordWrite(table, key.capacity());
        try
        {
            tables.get(table).delete(transaction(), key);
        }
        catch (final Env.MapFullException ex)
        {
            throw new StoreFullException(ex);
        }
    }

    private void recordWrite(final Table table, final int length)
    {
        randomWriteCount += growsAtEnd(table) ? 0 : 1;
        writtenBytes += length + Long.BYTES;
    }

    /**
     * Enables append mode, which fills pages completely. Until the next commit, each table's keys must be put in ascending order.
     */
    public void expectKeysInOrder()
    {
        putFlags = APPEND_FLAGS;
    }

    /** Returns whether the open transaction may grow further. The estimate assumes that each page is copied at most once. */
    public boolean hasTransactionSpace()
    {
        return Math.min(usedBytes, 3 * randomWriteCount * pageBytes / 2) +
            2 * writtenBytes < (sizeBytes - usedBytes) / FREE_SPACE_DIVISOR;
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
        awaitMayCommit();
        transaction();
        measure();
        commitTransaction();
        putFlags = NO_FLAGS;
        nextPin = env.txnRead();
        try
        {
            final byte[] taken = Checkpoint.take(data, nextPin.id(), pageBytes);
            checkpoint = CompletableFuture.runAsync(() -> fsyncAndStoreCheckpoint(taken), fsyncExecutor);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Waits until {@link #commit} can proceed without blocking. */
    public void awaitMayCommit()
    {
        awaitCheckpoint();
        frozen.join();
    }

    private void commitTransaction()
    {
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
    }

    /**
     * Ends a transaction that has only read, because LMDB's write lock belongs to the thread that has begun it. It is committed
     * without a checkpoint, since it may have created the tables.
     */
    public void handOver()
    {
        if (0 != writtenBytes)
        {
            throw new IllegalStateException("the open transaction has writes");
        }

        if (null != transaction)
        {
            commitTransaction();
        }
    }

    /** Discards the uncommitted writes. Afterwards the store may only be frozen or closed. */
    public void abort()
    {
        closeCursors();
        CloseHelper.quietClose(transaction);
        transaction = null;
    }

    private void measure()
    {
        usedBytes = 0;
        randomWriteCount = 0;
        writtenBytes = 0;
        for (final Dbi<DirectBuffer> table : tables.values())
        {
            final Stat stat = table.stat(transaction);
            usedBytes += (stat.branchPages + stat.leafPages + stat.overflowPages) * pageBytes;
        }
    }

    private void fsyncAndStoreCheckpoint(final byte[] taken)
    {
        try
        {
            NativeCode.writeBackGradually(directory.resolve(DATA_FILE), (env.info().lastPageNumber + 1) * pageBytes);
            env.sync(true);
            Checkpoint.store(directory, taken);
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
            final String what = Files.exists(directory) ? "fsync failed in " + directory : directory + " was deleted";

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
        CloseHelper.quietCloseAll(pointCursors.values());
        pointCursors.clear();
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
        abort();
        CloseHelper.quietCloseAll(nextPin, storedPin, env, data);
    }
}
