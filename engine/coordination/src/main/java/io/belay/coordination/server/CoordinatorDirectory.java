package io.belay.coordination.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;

import io.aeron.cluster.NodeStateFile;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.support.file.DurableFiles;
import io.belay.support.lock.LivenessLocks;

/**
 * The data directory of a coordinator, which contains the Raft log, the snapshots and its vote. Only one process may use the
 * directory at a time. It belongs permanently to one coordinator, because a coordinator that used another one's voting record
 * could vote twice in a term and elect a second leader.
 */
final class CoordinatorDirectory implements AutoCloseable
{
    private static final String LOCK = "member.lock";
    private static final String NAME = "member";
    private static final LivenessLocks LOCKS = new LivenessLocks();
    /** {@link #isInUse} takes the lock briefly, and may run in a process of the lowest priority. */
    private static final long LOCK_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Path path;
    private final LivenessLocks.LockedFile lock;

    private CoordinatorDirectory(final Path path, final LivenessLocks.LockedFile lock)
    {
        this.path = path;
        this.lock = lock;
    }

    static CoordinatorDirectory open(final Path path, final GroupMembers members, final GroupMembers.Member self)
    {
        LivenessLocks.LockedFile lock = null;
        try
        {
            Files.createDirectories(path);
            lock = LOCKS.tryLock(path.resolve(LOCK), LOCK_WAIT_NS);
            if (null == lock)
            {
                throw new CoordinatorRefusedException(path + " is in use by a running coordinator", null);
            }

            requireSameMember(path, self.name() + " of " + members.names());
            final CoordinatorDirectory directory = new CoordinatorDirectory(path, lock);
            deleteUnwritten(directory.archive().resolve("archive.catalog"));
            deleteUnwritten(directory.cluster().resolve(NodeStateFile.FILENAME));

            return directory;
        }
        catch (final IOException ex)
        {
            release(lock);
            throw new CoordinatorRefusedException(path + " cannot be used: " + ex, ex);
        }
        catch (final CoordinatorRefusedException ex)
        {
            release(lock);
            throw ex;
        }
    }

    static boolean exists(final Path path)
    {
        return Files.exists(path.resolve(NAME));
    }

    static boolean isInUse(final Path path) throws IOException
    {
        return LOCKS.isLocked(path.resolve(LOCK));
    }

    static String memberName(final Path path) throws IOException
    {
        return Files.readString(path.resolve(NAME)).strip().split(" ", 2)[0];
    }

    private static void release(final LivenessLocks.LockedFile lock)
    {
        if (null != lock)
        {
            lock.close();
        }
    }

    private static void requireSameMember(final Path path, final String name) throws IOException
    {
        final Path file = path.resolve(NAME);
        if (!Files.exists(file) || 0 == Files.size(file)) // A power loss may have emptied a file that an earlier release wrote.
        {
            DurableFiles.replace(file, ".tmp", name.getBytes(StandardCharsets.UTF_8));
        }

        final String storedName = Files.readString(file).strip();
        if (!storedName.equals(name))
        {
            throw new CoordinatorRefusedException(path + " belongs to coordinator " + storedName + ", not to " + name +
                ": the hosts and ports of coordinators may change, but not their names", null);
        }
    }

    /**
     * Deletes an Aeron file whose header is zero. A power loss can leave such a file; it has no content, and Aeron would reject
     * it.
     */
    private static void deleteUnwritten(final Path file) throws IOException
    {
        if (Files.exists(file))
        {
            final ByteBuffer version = ByteBuffer.allocate(Integer.BYTES);
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ))
            {
                channel.read(version);
            }

            if (0 == version.getInt(0))
            {
                Files.delete(file);
            }
        }
    }

    Path path()
    {
        return path;
    }

    Path archive()
    {
        return path.resolve("archive");
    }

    Path cluster()
    {
        return path.resolve("cluster");
    }

    @Override
    public void close()
    {
        lock.close();
    }
}
