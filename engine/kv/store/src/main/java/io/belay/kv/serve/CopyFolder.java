package io.belay.kv.serve;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;
import io.belay.kv.lmdb.FrozenTables;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.lmdb.NativeCode;
import io.belay.kv.lmdb.StoreFullException;
import io.belay.kv.state.DamagedStoreException;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.Table;
import io.belay.kv.state.VersionedStore;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/**
 * The folder of one copy. All in it follows from the newest snapshot and the log, so what cannot be used is made anew. Of the
 * store's thread.
 */
final class CopyFolder
{
    /** Counts the attempts to read the whole file that did not end: damage may crash LMDB, and with it the process. */
    private static final String ATTEMPTS_FILE = "opening";
    private static final int ATTEMPTS_MAX = 2;

    private final Path folder;
    private final StoreConfig config;
    private final long marketId;
    private final SnapshotFiles snapshots;
    private final Executor executor;
    private final Consumer<String> words;
    private StoredSnapshot unusable;
    private String said = "";

    CopyFolder(final ProcessConfig process, final StoreConfig config, final Executor executor, final Consumer<String> words)
    {
        this.config = config;
        this.executor = executor;
        this.words = words;
        folder = process.folder().resolve(config.name());
        marketId = MarketId.of(config.market());
        snapshots = new SnapshotFiles(process.nodeDirectory().resolve(SnapshotFiles.FOLDER));
    }

    /** Where the store is written as a stream. */
    Path streamFile()
    {
        return folder.resolve("snapshot.tmp");
    }

    /** At its checkpoint, once all of it was read and found whole; else at the newest snapshot, or empty. */
    LmdbStore open() throws IOException
    {
        Files.deleteIfExists(streamFile());
        LmdbStore store;
        try
        {
            store = openVerified();
        }
        catch (final DamagedStoreException ex)
        {
            setAside("is damaged: " + ex.getMessage());
            store = openVerified();
        }

        final StoredSnapshot newest = store.cursor(Table.STATE).first() ? null : newestSnapshot();
        if (null == newest)
        {
            return store;
        }

        store.close();

        return restore(newest);
    }

    private LmdbStore openVerified() throws IOException
    {
        final Path attempts = Files.createDirectories(folder).resolve(ATTEMPTS_FILE);
        if (attempts.toFile().length() >= ATTEMPTS_MAX)
        {
            throw new DamagedStoreException("the last " + ATTEMPTS_MAX + " processes have ended while they read it");
        }

        NativeCode.load(folder);
        Files.write(attempts, new byte[1], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        LmdbStore store = null;
        try
        {
            store = LmdbStore.open(folder, config.sizeBytes(), executor);
            if (store.cursor(Table.STATE).first())
            {
                new VersionedStore(store, marketId).commit(); // Only a write reads LMDB's list of free pages.
            }

            StoreStream.verify(store, marketId);

            return store;
        }
        catch (final RuntimeException | InternalError ex)
        {
            CloseHelper.quietClose(store);
            throw new DamagedStoreException(String.valueOf(ex.getMessage()));
        }
        finally
        {
            Files.deleteIfExists(attempts);
        }
    }

    /** Null when there is none that may be of use. */
    StoredSnapshot newestSnapshot() throws IOException
    {
        try
        {
            final StoredSnapshot newest = snapshots.newest(marketId);

            return Objects.equals(newest, unusable) ? null : newest;
        }
        catch (final SnapshotException ex)
        {
            if (!ex.getMessage().equals(said))
            {
                words.accept(ex.getMessage());
            }

            said = ex.getMessage();
            return null;
        }
    }

    private LmdbStore restore(final StoredSnapshot snapshot) throws IOException
    {
        try (FileChannel channel = snapshots.open(snapshot))
        {
            snapshots.verify(snapshot);
            final LmdbStore store = load(java.nio.channels.Channels.newInputStream(channel.position(snapshot.headLength())));
            words.accept("begins with the snapshot as of txid " + snapshot.txid());

            return store;
        }
        catch (final SnapshotException | DamagedStoreException | NoSuchFileException ex)
        {
            unusable = snapshot;
            words.accept("cannot use the snapshot as of txid " + snapshot.txid() + ", and tries the log: " + ex.getMessage());

            return LmdbStore.open(folder, config.sizeBytes(), executor);
        }
    }

    private LmdbStore load(final InputStream stream) throws IOException
    {
        LmdbStore.discard(folder);
        final LmdbStore store = LmdbStore.open(folder, config.sizeBytes(), executor);
        try
        {
            store.expectKeysInOrder();
            StoreStream.load(stream, marketId, store);
            store.commit();

            return store;
        }
        catch (final IOException | RuntimeException ex)
        {
            store.close();
            if (ex instanceof StoreFullException)
            {
                throw tooSmall();
            }

            throw ex;
        }
    }

    IOException tooSmall()
    {
        return new IOException("store '" + config.name() + "' does not fit into its file of " + (config.sizeBytes() >> 20) +
            " MiB: raise belay.kv." + config.name() + ".size, to the same value at all nodes. Nothing is lost");
    }

    /** Writes frozen tables into {@link #streamFile}, and closes them. Any thread may. */
    ShardState writeStream(final FrozenTables tables, final long usedBytes) throws IOException
    {
        try (tables; OutputStream out = Files.newOutputStream(streamFile()))
        {
            LmdbStore.requireRoom(folder, usedBytes);

            return StoreStream.write(tables, marketId, out);
        }
    }

    /** Closes a store whose free pages are too scattered, and makes it anew from its last commit. */
    LmdbStore repack(final LmdbStore store, final long usedBytes) throws IOException
    {
        try (store)
        {
            writeStream(store.freeze(), usedBytes);
        }

        try (InputStream in = Files.newInputStream(streamFile()))
        {
            return load(in);
        }
        finally
        {
            Files.delete(streamFile());
        }
    }

    void discard() throws IOException
    {
        LmdbStore.discard(folder);
    }

    /** Keeps the last folder that could not be used, since it may hold what nothing else does. The store is closed. */
    void setAside(final String why) throws IOException
    {
        final Path aside = folder.resolveSibling(config.name() + ".aside");
        IoUtil.delete(aside.toFile(), true);
        Files.move(folder, aside);
        words.accept("the copy in " + folder + " " + why + ". It is made anew from the newest snapshot and the log. The old " +
            "one is in " + aside + ": delete that once 'belay kv status' shows this copy as owner or follower");
    }
}
