package io.belay.kv.serve;

import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;
import io.belay.kv.lmdb.FrozenTables;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.lmdb.NativeCode;
import io.belay.kv.lmdb.StoreFullException;
import io.belay.kv.state.CorruptStoreException;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.Table;
import io.belay.kv.state.UnknownFormatException;
import io.belay.kv.state.VersionedStore;
import io.belay.support.file.DurableFiles;
import io.belay.support.internal.log.Loggers;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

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
import java.util.stream.Stream;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * Manages the directory of one replica. Its contents can be derived from the newest snapshot and the log, so a replica that is
 * unusable is rebuilt. Used by the store's thread.
 */
final class StoreReplicaDirectory
{
    /**
     * Has one byte for each verification of the data file that did not finish. Either corruption has crashed LMDB, and the
     * process with it, or the process was killed.
     */
    static final String ATTEMPTS_FILE = "opening";
    /** The temporary file of release 4599dc31. */
    private static final String OLD_STREAM_FILE = "snapshot.tmp";
    /** Not the same as {@link #streamFile}, which another thread may be uploading while the store is defragmented. */
    private static final String DEFRAGMENT_FILE = "defragment.tmp";

    private final Path directory;
    private final StoreConfig config;
    private final long marketId;
    private final SnapshotFiles snapshots;
    private final Executor executor;
    private final System.Logger logger;
    private StoredSnapshot unusable;
    private String lastLogged = "";

    StoreReplicaDirectory(final ProcessConfig process, final StoreConfig config, final Executor executor,
        final System.Logger logger)
    {
        this.config = config;
        this.executor = executor;
        this.logger = logger;
        directory = process.directory().resolve(config.shardName());
        marketId = MarketId.of(config.market());
        snapshots = new SnapshotFiles(process.nodeDirectory().resolve(SnapshotFiles.FOLDER));
    }

    /** Returns whether a replica has been opened here before. */
    boolean isInUse()
    {
        return LmdbStore.existsIn(directory);
    }

    /** Returns the temporary file to which a snapshot is written. */
    Path streamFile()
    {
        return directory.resolve("snapshot.next");
    }

    /**
     * Keeps release 4599dc31 from opening the replica. That release would take a newer format for corruption, rebuild the replica
     * from the log while skipping the frames that it does not know, and then serve wrong data. The first thing that it does is to
     * delete its temporary file, so it exits if that is a directory with something in it.
     */
    void lockOutOldRelease() throws IOException
    {
        final Path obstacle = directory.resolve(OLD_STREAM_FILE);
        if (!Files.exists(obstacle.resolve("README")))
        {
            Files.writeString(Files.createDirectories(obstacle).resolve("README"), "This store has a format that Belay 0.2 " +
                "cannot serve. This directory makes that version exit. Do not delete it; install version 0.3 or later.\n");
            DurableFiles.fsync(obstacle);
            DurableFiles.fsync(directory);
        }
    }

    /**
     * Opens the replica at its checkpoint, after verifying the whole file. A new or corrupt replica is restored from the newest
     * snapshot, or starts empty if there is none.
     */
    LmdbStore open() throws IOException
    {
        Files.deleteIfExists(streamFile());
        Files.deleteIfExists(directory.resolve(DEFRAGMENT_FILE));
        if (Files.isRegularFile(directory.resolve(OLD_STREAM_FILE)))
        {
            Files.delete(directory.resolve(OLD_STREAM_FILE));
        }

        LmdbStore store;
        try
        {
            store = openVerified();
        }
        catch (final CorruptStoreException ex)
        {
            setAside("is corrupt: " + ex.getMessage());
            Loggers.flush(); // Another corrupt replica can crash this process, and the message would not be repeated.
            store = openVerified();
        }

        try
        {
            final StoredSnapshot newest = store.cursor(Table.STATE).first() ? null : newestSnapshot();
            if (null != newest)
            {
                final LmdbStore empty = store;
                store = null;
                empty.close();
                store = restore(newest);
            }

            if (StoreStream.stateOf(store, marketId).isUpgraded())
            {
                lockOutOldRelease();
            }

            return store;
        }
        catch (final IOException | RuntimeException ex)
        {
            CloseHelper.quietClose(store);
            throw ex;
        }
    }

    private LmdbStore openVerified() throws IOException
    {
        final Path attempts = Files.createDirectories(directory).resolve(ATTEMPTS_FILE);
        NativeCode.load(directory);
        if (attempts.toFile().length() > 0 && LmdbStore.existsIn(directory))
        {
            logger.log(WARNING,
                "the last process exited while verifying the data file; verifying it in a separate process first");
            TrialVerification.run(directory, config.sizeBytes(), marketId, logger);
            Files.delete(attempts);
        }

        Files.write(attempts, new byte[1], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        try
        {
            return openAndVerify(directory, config.sizeBytes(), marketId, executor);
        }
        finally
        {
            Files.deleteIfExists(attempts);
        }
    }

    /**
     * Opens a data file and reads all of it.
     *
     * @throws CorruptStoreException if the file is corrupt, unless that crashes the process.
     */
    static LmdbStore openAndVerify(final Path directory, final long sizeBytes, final long marketId, final Executor executor)
        throws IOException
    {
        LmdbStore store = null;
        try
        {
            store = LmdbStore.open(directory, sizeBytes, executor);
            if (store.cursor(Table.STATE).first())
            {
                new VersionedStore(store, marketId).commit(); // Only a write makes LMDB read its free list.
            }

            StoreStream.verify(store.withReadAhead(), marketId);

            return store;
        }
        catch (final UnknownFormatException ex)
        {
            CloseHelper.quietClose(store);
            throw new IOException(directory + " cannot be opened: " + ex.getMessage(), ex);
        }
        catch (final RuntimeException | InternalError ex)
        {
            CloseHelper.quietClose(store);
            throw new CorruptStoreException(String.valueOf(ex.getMessage()));
        }
    }

    /** Returns the newest snapshot, or null if there is none or it is known to be unusable. */
    StoredSnapshot newestSnapshot() throws IOException
    {
        try
        {
            final StoredSnapshot newest = snapshots.newest(marketId);

            return Objects.equals(newest, unusable) ? null : newest;
        }
        catch (final SnapshotException ex)
        {
            if (!ex.getMessage().equals(lastLogged))
            {
                logger.log(WARNING, ex.getMessage());
            }

            lastLogged = ex.getMessage();
            return null;
        }
    }

    private LmdbStore restore(final StoredSnapshot snapshot) throws IOException
    {
        try (FileChannel channel = snapshots.open(snapshot))
        {
            snapshots.verify(snapshot);
            final LmdbStore store = load(java.nio.channels.Channels.newInputStream(channel.position(snapshot.headLength())));
            logger.log(INFO, "restored the snapshot as of txid " + snapshot.txid());

            return store;
        }
        catch (final UnknownFormatException ex)
        {
            throw new IOException("the snapshot as of txid " + snapshot.txid() + " cannot be restored: " + ex.getMessage(), ex);
        }
        catch (final SnapshotException | CorruptStoreException | NoSuchFileException ex)
        {
            unusable = snapshot;
            logger.log(WARNING, "cannot use the snapshot as of txid " + snapshot.txid() + ", replaying the log instead: " +
                ex.getMessage());

            return LmdbStore.open(directory, config.sizeBytes(), executor);
        }
    }

    private LmdbStore load(final InputStream stream) throws IOException
    {
        LmdbStore.discard(directory);
        final LmdbStore store = LmdbStore.open(directory, config.sizeBytes(), executor);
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
            " MiB: raise belay.kv." + config.name() + ".size, to the same value on all nodes. No data is lost");
    }

    /** Serialises frozen tables to {@link #streamFile} and closes them. May be called from any thread. */
    ShardState writeStream(final FrozenTables tables, final long usedBytes) throws IOException
    {
        return write(tables, usedBytes, streamFile());
    }

    private ShardState write(final FrozenTables tables, final long usedBytes, final Path file) throws IOException
    {
        try (tables; OutputStream out = Files.newOutputStream(file))
        {
            LmdbStore.requireFreeSpace(directory, usedBytes);

            return StoreStream.write(tables, marketId, out);
        }
    }

    /** Closes a store whose free pages are too fragmented, and rewrites it from its last commit. */
    LmdbStore repack(final LmdbStore store, final long usedBytes) throws IOException
    {
        final Path file = directory.resolve(DEFRAGMENT_FILE);
        try (store)
        {
            write(store.freeze(), usedBytes, file);
        }

        try (InputStream in = Files.newInputStream(file))
        {
            return load(in);
        }
        finally
        {
            Files.delete(file);
        }
    }

    void discard() throws IOException
    {
        LmdbStore.discard(directory);
    }

    /**
     * Moves the directory aside instead of deleting it, because it may hold data that exists nowhere else. An earlier such
     * directory gets a number. The store must be closed.
     */
    void setAside(final String reason) throws IOException
    {
        final Path aside = directory.resolveSibling(config.shardName() + ".aside");
        if (Files.exists(aside))
        {
            Files.move(aside, Stream.iterate(1, (number) -> number + 1).map((number) -> Path.of(aside + "." + number))
                .filter((path) -> !Files.exists(path)).findFirst().orElseThrow());
        }

        Files.move(directory, aside);
        logger.log(WARNING, "the replica in " + directory + " " + reason +
            ". Rebuilding it from the newest snapshot and the log. The old " +
            "files are in " + aside + ": keep them until you have checked the rebuilt store, because they may be the only " +
            "copy of data that the log no longer has");
    }
}
