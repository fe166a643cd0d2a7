package io.belay.transport;

import java.nio.MappedByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;

import io.aeron.CncFileDescriptor;
import io.aeron.exceptions.AeronException;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.status.CountersReader;

/** A driver's command and control file, mapped to read: who wrote it, and its heartbeat. */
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
     * Opens the file of the driver in a directory.
     *
     * @param directory of the driver.
     * @return null when it is not there, was never finished, or is not for this user.
     * @throws AeronException when it is of an Aeron that this one does not understand.
     */
    public static CncFile open(final Path directory)
    {
        return of(SharedFile.map(
            directory.resolve(CncFileDescriptor.CNC_FILE), CncFileDescriptor.END_OF_METADATA_OFFSET));
    }

    /** The same for who wants to become a client of the driver, and must know when this user may not. */
    static CncFile openToJoin(final Path directory) throws AccessDeniedException
    {
        return of(SharedFile.mapToJoin(
            directory.resolve(CncFileDescriptor.CNC_FILE), CncFileDescriptor.END_OF_METADATA_OFFSET));
    }

    private static CncFile of(final MappedByteBuffer mapped)
    {
        if (null == mapped)
        {
            return null;
        }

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
     * @return id of the driver's process, where that runs.
     */
    public long pid()
    {
        return CncFileDescriptor.pid(metaData);
    }

    /**
     * @return when the driver started, in milliseconds since 1970.
     */
    public long startMs()
    {
        return CncFileDescriptor.startTimestampMs(metaData);
    }

    /**
     * @return when the driver last said that it lives, in milliseconds since 1970; 0 before it first did, and less once it
     *         has taken leave.
     */
    public long heartbeatMs()
    {
        return toDriver.consumerHeartbeatTime();
    }

    /**
     * @return the driver's counters, for as long as this is open.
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
