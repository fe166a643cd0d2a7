package io.belay.runner;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RoleCode;
import io.belay.sbe.runner.RunnerReplicaDecoder;
import io.belay.sbe.runner.RunnerReplicaEncoder;
import io.belay.support.lock.LivenessLocks;
import io.belay.transport.SharedFile;
import io.belay.wake.SharedAccess;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Publishes a replica's status in the media driver's directory, next to a lock that the replica holds while it runs. The file has
 * the length of a RunnerReplica message, its CRC32C, and the message. It remains after the replica has stopped.
 */
final class ReplicaStatusFile implements AutoCloseable
{
    private static final LivenessLocks LOCKS = new LivenessLocks(SharedAccess::grant);
    private static final String PREFIX = "belay-runner-";
    private static final String SUFFIX = ".status";
    private static final String LOCK_SUFFIX = ".lock";
    private static final int MESSAGE_OFFSET = 2 * Integer.BYTES;
    private static final int LENGTH = 4096;
    /** At three bytes per character, this leaves space for the other fields. */
    private static final int PROBLEM_CHARS_MAX = 1024;
    private static final int READ_ATTEMPTS_MAX = 5;
    private static final long READ_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** Long enough for an observer to release the lock, and for a process that was just killed to exit. */
    private static final long LOCK_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final String name;
    private final byte[] marketBytes;
    private final byte[] nameBytes;
    private final byte[] nodeBytes;
    private final long pid = ProcessHandle.current().pid();
    private final UnsafeBuffer content = new UnsafeBuffer(new byte[LENGTH]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RunnerReplicaEncoder encoder = new RunnerReplicaEncoder();
    private final Crc32c crc = new Crc32c();
    private String problem = "";
    private byte[] problemBytes = new byte[0];
    private LivenessLocks.LockedFile lock;
    private Path lockPath;
    private UnsafeBuffer mapping;

    ReplicaStatusFile(final String market, final String name, final String node)
    {
        this.name = name;
        marketBytes = market.getBytes(UTF_8);
        nameBytes = name.getBytes(UTF_8);
        nodeBytes = node.getBytes(UTF_8);
        write(null, "", System.nanoTime(), 0);
    }

    /**
     * Takes the replica's lock and creates its file, unless both are still in place. A restarted driver has deleted them.
     *
     * @throws StateMachineException if another replica with this name is running.
     */
    synchronized void publishIn(final Path driverDirectory) throws IOException
    {
        if (null != lock && lock.isAt(lockPath))
        {
            return;
        }

        close();
        final String file = baseNameOf(name);
        lockPath = driverDirectory.resolve(file + LOCK_SUFFIX);
        lock = LOCKS.tryLock(lockPath, LOCK_TIMEOUT_NS);
        if (null == lock)
        {
            throw new StateMachineException(StateMachineException.Code.NAME_IN_USE, "replica '" + name + "' is already running " +
                "on this machine: stop it first. Only one replica of a market runs beside each node; any others must be " +
                "read-only, each with a name of its own");
        }

        try
        {
            mapping = new UnsafeBuffer(SharedFile.createMapped(driverDirectory.resolve(file + SUFFIX), LENGTH));
        }
        catch (final IOException ex)
        {
            close();
            throw ex;
        }

        mapping.putBytes(0, content, 0, LENGTH);
    }

    /**
     * Updates the status. Allocates only if the problem has changed.
     *
     * @param cycle null while the replica is loading its snapshot.
     */
    synchronized void write(final RunnerCycle cycle, final String currentProblem, final long nowNs, final long nowMs)
    {
        if (!problem.equals(currentProblem))
        {
            problem = currentProblem;
            problemBytes = problem.substring(0, Math.min(problem.length(), PROBLEM_CHARS_MAX)).getBytes(UTF_8);
        }

        encoder.wrapAndApplyHeader(content, MESSAGE_OFFSET, header).pid(pid).writtenNs(nowNs);
        if (null == cycle)
        {
            encoder.role(problem.isEmpty() ? RoleCode.RECOVERING : RoleCode.STOPPED);
        }
        else
        {
            cycle.describe(encoder, nowNs, nowMs);
        }

        final int length = encoder.putMarket(marketBytes, 0, marketBytes.length).putName(nameBytes, 0, nameBytes.length)
            .putNode(nodeBytes, 0, nodeBytes.length).putProblem(problemBytes, 0, problemBytes.length).limit() - MESSAGE_OFFSET;
        content.putInt(0, length, LITTLE_ENDIAN);
        content.putInt(Integer.BYTES, crc.compute(content, MESSAGE_OFFSET, length), LITTLE_ENDIAN);
        if (null != mapping)
        {
            mapping.putBytes(0, content, 0, MESSAGE_OFFSET + length);
        }
    }

    /** Returns the status that was written last. */
    synchronized ReplicaStatus read()
    {
        return ReplicaStatus.decode(content, MESSAGE_OFFSET, true);
    }

    private static String baseNameOf(final String replica)
    {
        return PREFIX + replica.replace('/', '+');
    }

    /** Deletes a replica's files. Returns false, and deletes nothing, if the replica is running. */
    static boolean forget(final Path driverDirectory, final String replica) throws IOException
    {
        final Path lockFile = driverDirectory.resolve(baseNameOf(replica) + LOCK_SUFFIX);
        try (LivenessLocks.LockedFile held = LOCKS.tryLock(lockFile, LOCK_TIMEOUT_NS))
        {
            if (null != held)
            {
                Files.deleteIfExists(driverDirectory.resolve(baseNameOf(replica) + SUFFIX));
                Files.deleteIfExists(lockFile);
            }

            return null != held;
        }
    }

    static List<ReplicaStatus> readAll(final Path driverDirectory) throws IOException
    {
        try (Stream<Path> files = Files.list(driverDirectory))
        {
            return files.map((file) -> file.getFileName().toString())
                .filter((file) -> file.startsWith(PREFIX) && file.endsWith(SUFFIX)).sorted()
                .map((file) -> read(driverDirectory, file.substring(0, file.length() - SUFFIX.length())))
                .filter(Objects::nonNull).toList();
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause(); // The driver is deleting its directory.
        }
    }

    /** Reads and does not map the file, so that a truncated one cannot crash the observer. Returns null if it is gone. */
    private static ReplicaStatus read(final Path directory, final String baseName)
    {
        final Path file = directory.resolve(baseName + SUFFIX);
        final String replica = baseName.substring(PREFIX.length()).replace('+', '/');
        boolean isAlive = true;
        try
        {
            isAlive = LOCKS.isLocked(directory.resolve(baseName + LOCK_SUFFIX));
            for (int i = 0; i < READ_ATTEMPTS_MAX; i++)
            {
                final UnsafeBuffer bytes = new UnsafeBuffer(readBytes(file));
                if (isIntact(bytes))
                {
                    return ReplicaStatus.decode(bytes, MESSAGE_OFFSET, isAlive);
                }

                LockSupport.parkNanos(READ_RETRY_NS); // The replica may be in the middle of a write.
            }

            return ReplicaStatus.unreadable(replica, isAlive, "has a corrupt status file, " + file);
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }
        catch (final IOException | IllegalArgumentException ex) // The decoder throws the latter for an unknown role.
        {
            return ReplicaStatus.unreadable(replica, isAlive, "has a status file that cannot be read: " + ex);
        }
    }

    private static byte[] readBytes(final Path file) throws IOException
    {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
        {
            throw new NoSuchFileException(file.toString()); // Opening a pipe would block until it has a writer.
        }

        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS))
        {
            return in.readNBytes(LENGTH);
        }
    }

    private static boolean isIntact(final UnsafeBuffer bytes)
    {
        final int length = bytes.capacity() < MESSAGE_OFFSET ? 0 : bytes.getInt(0, LITTLE_ENDIAN);

        return length > 0 && length <= bytes.capacity() - MESSAGE_OFFSET &&
            bytes.getInt(Integer.BYTES, LITTLE_ENDIAN) == new Crc32c().compute(bytes, MESSAGE_OFFSET, length) &&
            Defect.NONE == MessageGuard.check(bytes, MESSAGE_OFFSET, length) &&
            RunnerReplicaDecoder.TEMPLATE_ID == Entry.templateId(bytes, MESSAGE_OFFSET);
    }

    @Override
    public synchronized void close()
    {
        if (null != mapping)
        {
            IoUtil.unmap(mapping.byteBuffer());
        }

        CloseHelper.quietClose(lock);
        mapping = null;
        lock = null;
    }
}
