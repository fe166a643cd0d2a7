package io.belay.files.s3;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Clock;
import java.util.List;
import java.util.Map;

import io.belay.files.store.Content;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;

/**
 * Objects below a prefix of a bucket, which is never made here. The server must honour {@code If-None-Match}. A call of a thread
 * that is interrupted ends with an {@link java.io.InterruptedIOException}, and the thread stays interrupted.
 */
public final class S3Store implements SegmentStore
{
    private final S3Config config;
    private final Limits limits;
    private final S3Client client;

    /**
     * @param config of the bucket, which is not yet asked anything.
     */
    public S3Store(final S3Config config)
    {
        this(config, Limits.USUAL, Clock.systemUTC());
    }

    S3Store(final S3Config config, final Limits limits, final Clock clock)
    {
        this.config = config;
        this.limits = limits;
        client = new S3Client(config, limits, clock);
    }

    @Override
    public String type()
    {
        return "s3";
    }

    /** Lists one key. The right to write is not tried, since who restores need not have it. */
    @Override
    public void init() throws IOException
    {
        new Listing(client, config, "", 1).page(Map.of());
    }

    @Override
    public List<StoredObject> list(final String prefix, final String after) throws IOException
    {
        return new Listing(client, config, prefix, limits.pageKeys()).behind(after);
    }

    @Override
    public InputStream open(final String name, final long offset, final long length) throws IOException
    {
        if (offset < 0 || length < 0)
        {
            throw new IllegalArgumentException("offset " + offset + " and length " + length + " may not be negative");
        }

        return new Download(client, key(name), offset, length);
    }

    @Override
    public boolean write(final String name, final Content content) throws IOException
    {
        return new Upload(client, key(name), content).run(limits.partBytes());
    }

    @Override
    public void delete(final String name) throws IOException
    {
        client.call(Request.of("DELETE", key(name), Map.of()), Answer::isMissing);
    }

    private String key(final String name) throws IOException
    {
        client.refuseIfClosed();
        if (!SegmentStore.isName(name))
        {
            throw new NoSuchFileException(name, null, "is no name of an object");
        }

        return config.key(name);
    }

    @Override
    public void close()
    {
        client.close();
    }

    @Override
    public String toString()
    {
        return config.url();
    }
}
