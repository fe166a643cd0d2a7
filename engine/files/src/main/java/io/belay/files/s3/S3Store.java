package io.belay.files.s3;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.belay.files.store.Content;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;

/**
 * Stores objects under a prefix of an existing S3 bucket. The server must honour {@code If-None-Match}.
 * <p>
 * A transient failure that persists through the retries causes a {@link io.belay.files.store.StoreUnavailableException}, and a
 * permanent rejection an {@link io.belay.files.store.AccessRefusedException}. An interrupted call throws
 * {@link java.io.InterruptedIOException} and leaves the thread's interrupt status set. While a response body is stalled, an
 * interrupt takes effect only after the read timeout.
 */
public final class S3Store implements SegmentStore
{
    private final S3Config config;
    private final Requests requests;

    S3Store(final S3Config config)
    {
        this.config = config;
        requests = new Requests(config);
    }

    /**
     * Creates a factory of S3 object stores, without sending a request. This method is the entry point of the package, and is
     * called by reflection.
     *
     * @param url         {@code s3://bucket} or {@code s3://bucket/prefix}.
     * @param settings    the values of {@code belay.files.s3.*}, by their full keys.
     * @param environment the environment variables of the process.
     * @return a factory of object stores that share their credentials.
     * @throws IllegalArgumentException if the configuration is invalid. The message states the remedy.
     */
    public static Supplier<SegmentStore> factory(
        final String url, final Map<String, String> settings, final Map<String, String> environment)
    {
        final S3Config config = S3Config.of(url, settings, environment, Limits.DEFAULT);

        return () -> new S3Store(config);
    }

    @Override
    public String type()
    {
        return "s3";
    }

    /** Checks access by listing one key. Write permission is not tested, because a user who only restores does not need it. */
    @Override
    public void init() throws IOException
    {
        new Listing(requests, "", 1).page(null, null);
    }

    @Override
    public List<StoredObject> list(final String prefix, final String after) throws IOException
    {
        return new Listing(requests, prefix, config.limits().pageKeys()).after(after);
    }

    @Override
    public void scan(final String prefix, final Consumer<StoredObject> consumer) throws IOException
    {
        new Listing(requests, prefix, config.limits().pageKeys()).scan("", consumer);
    }

    @Override
    public InputStream open(final String name, final long offset, final long length) throws IOException
    {
        if (offset < 0 || length < 0)
        {
            throw new IllegalArgumentException("offset " + offset + " and length " + length + " may not be negative");
        }

        return new Download(requests, key(name), offset, length);
    }

    @Override
    public boolean write(final String name, final Content content) throws IOException
    {
        return new Upload(requests, key(name), content).run();
    }

    @Override
    public void delete(final String name) throws IOException
    {
        final String key = key(name);
        requests.retries(Action.DELETE, key).run(() -> requests.attempt(Action.DELETE, key, S3ErrorResponse::isMissing,
            (s3) -> s3.deleteObject((request) -> request.bucket(config.bucket()).key(key))));
    }

    private String key(final String name) throws IOException
    {
        requests.throwIfClosed();
        if (!SegmentStore.isName(name))
        {
            throw new NoSuchFileException(name, null, "is not a valid object name");
        }

        return config.key(name);
    }

    @Override
    public void close()
    {
        requests.close();
    }

    @Override
    public String toString()
    {
        return config.url();
    }
}
