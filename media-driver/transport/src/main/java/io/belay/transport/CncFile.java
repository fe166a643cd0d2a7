package io.belay.transport;

import java.nio.MappedByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;

import io.aeron.CncFileDescriptor;
import io.aeron.exceptions.AeronException;
import io.belay.support.internal.JdkAccess;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.status.CountersReader;

/** A read-only mapping of a driver's command and control (CnC) file, with its pid, heartbeat and counters. */
public final class CncFile implements AutoCloseable
{
    private final MappedByteBuffer mapped;
    private final UnsafeBuffer metaData;
    private final ManyToOneRingBuffer toDriver;

    private CncFile(final MappedByteBuffer mapped, final UnsafeBuffer metaData)
    {
        this.mapped = mapped;
        this.metaData = metaData;
        toDriver = new ManyToOneRingBuffer(CncFileDescriptor.createToDriverBuffer(mapped, metaData));
    }

    /**
     * Maps the CnC file of a driver.
     *
     * @param directory the driver's directory.
     * @return the file, or null if it is missing, incomplete or not readable by this user.
     * @throws AeronException if the file is from an incompatible version of Aeron.
     */
    public static CncFile open(final Path directory)
    {
        return of(SharedFile.map(
            directory.resolve(CncFileDescriptor.CNC_FILE), CncFileDescriptor.END_OF_METADATA_OFFSET));
    }

    /** Like {@link #open}, for a prospective client of the driver. Throws if this user lacks read or write permission. */
    static CncFile openAsClient(final Path directory) throws AccessDeniedException
    {
        return of(SharedFile.mapIfWritable(
            directory.resolve(CncFileDescriptor.CNC_FILE), CncFileDescriptor.END_OF_METADATA_OFFSET));
    }

    private static CncFile of(final MappedByteBuffer mapped)
    {
        if (null == mapped)
        {
            return null;
        }

        JdkAccess.requireAeron();
        CncFile file = null;
        try
        {
            final UnsafeBuffer metaData = CncFileDescriptor.createMetaDataBuffer(mapped);
            final int version = metaData.getIntVolatile(CncFileDescriptor.cncVersionOffset(0));
            if (0 != version && CncFileDescriptor.isCncFileLengthSufficient(metaData, mapped.capacity()))
            {
                CncFileDescriptor.checkVersion(version);
                file = new CncFile(mapped, metaData);
            }

            return file;
        }
        finally
        {
            if (null == file)
            {
                BufferUtil.free(mapped);
            }
        }
    }

    /**
     * Returns the driver's process id, as seen in the driver's own pid namespace.
     */
    public long pid()
    {
        return CncFileDescriptor.pid(metaData);
    }

    /**
     * Returns the driver's start time in epoch milliseconds.
     */
    public long startMs()
    {
        return CncFileDescriptor.startTimestampMs(metaData);
    }

    /**
     * Returns the driver's last heartbeat in epoch milliseconds: 0 before the first one, and negative after a clean shutdown.
     */
    public long heartbeatMs()
    {
        return toDriver.consumerHeartbeatTime();
    }

    /**
     * Returns the driver's counters, which are valid until this file is closed.
     */
    public CountersReader counters()
    {
        return new CountersReader(
            CncFileDescriptor.createCountersMetaDataBuffer(mapped, metaData),
            CncFileDescriptor.createCountersValuesBuffer(mapped, metaData));
    }

    @Override
    public void close()
    {
        BufferUtil.free(mapped);
    }
}
