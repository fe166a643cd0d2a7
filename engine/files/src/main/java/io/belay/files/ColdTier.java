package io.belay.files;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import io.belay.fanout.Archive;
import io.belay.fanout.BelayReader;
import io.belay.files.cold.ColdArchive;
import io.belay.files.store.DirectoryObjectStore;
import io.belay.files.store.SegmentStore;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;

/**
 * The location of a cold tier: the object store, either an S3 prefix or a directory, to which {@code belay files run} backs up
 * the committed entries of markets.
 * <p>
 * Applications use this class to let a {@link BelayReader} read entries that the node's retention has already deleted:
 * <pre>{@code
 * final BelayReader.Context context = new BelayReader.Context()
 *     .markets("BTC-USD")
 *     .archive(ColdTier.archive("s3://my-bucket/belay"));
 *
 * try (BelayReader reader = BelayReader.connect(context))
 * {
 *     while (reader.isOpen())
 *     {
 *         reader.await((frame) -> System.out.println(frame.txid()), 100, TimeUnit.SECONDS.toNanos(1));
 *     }
 * }
 * }</pre>
 * <p>
 * S3 requires the AWS SDK, either on the class path or in a directory named {@code aws} next to the belay-files jar. Maven adds
 * the SDK as a dependency of belay-files.
 * <p>
 * Instances are immutable and thread-safe. The archives and object stores that they create are not thread-safe.
 */
@PublicApi
public final class ColdTier
{
    private final String location;
    private final Supplier<SegmentStore> s3;

    private ColdTier(final String location, final Supplier<SegmentStore> s3)
    {
        this.location = location;
        this.s3 = s3;
    }

    /**
     * Creates a cold tier location with the three most common S3 settings. Behaves like {@link #of(String, Map, Map)} otherwise.
     *
     * @param location       {@code s3://bucket/prefix}, or the path of a directory.
     * @param endpoint    the URL of the S3 server. If empty or null, the endpoint from the environment is used, or else AWS.
     * @param region      the S3 region. If empty or null, the region from the environment is used, or else {@code us-east-1}.
     * @param keysFile    a file with the S3 access keys. If null, the credentials from the environment are used.
     * @param environment the environment variables, normally {@link System#getenv()}.
     * @return the cold tier location.
     * @throws IllegalArgumentException if the location or the S3 configuration is invalid, no credentials are configured, or the
     *         AWS SDK cannot be loaded. The message states the remedy.
     */
    public static ColdTier of(
        final String location,
        final String endpoint,
        final String region,
        final Path keysFile,
        final Map<String, String> environment)
    {
        return of(location, Map.of(
            "belay.files.s3.endpoint", Objects.toString(endpoint, ""),
            "belay.files.s3.region", Objects.toString(region, ""),
            "belay.files.s3.keys.file", Objects.toString(keysFile, "")), environment);
    }

    /**
     * Creates a cold tier location. For S3, this method validates the configuration and may read local files such as the AWS
     * profiles, but it sends no request. For a directory, the settings and the environment are ignored.
     * <pre>{@code
     * final ColdTier coldTier = ColdTier.of(
     *     "s3://my-bucket/belay",
     *     Map.of("belay.files.s3.region", "eu-central-1", "belay.files.s3.role", "instance"),
     *     System.getenv());
     * }</pre>
     *
     * @param location       {@code s3://bucket/prefix}, or the path of a directory.
     * @param settings    the values of the {@code belay.files.s3.*} settings, by their full keys. A setting takes precedence over
     *                    the environment, which takes precedence over the AWS profile. The role of an EC2 instance or a container
     *                    is used only if {@code belay.files.s3.role} is set.
     * @param environment the environment variables, normally {@link System#getenv()}. The {@code AWS_*} variables, the proxy
     *                    variables and {@code HOME} are used.
     * @return the cold tier location.
     * @throws IllegalArgumentException if the location or the S3 configuration is invalid, no credentials are configured, or the
     *         AWS SDK cannot be loaded. The message states the remedy.
     */
    public static ColdTier of(final String location, final Map<String, String> settings, final Map<String, String> environment)
    {
        if (location.startsWith("s3:"))
        {
            return new ColdTier(location, S3Loader.stores(location, settings, environment));
        }

        if (location.isBlank() || location.contains("://"))
        {
            throw new IllegalArgumentException("a cold tier must be a directory or s3://bucket/prefix");
        }

        return new ColdTier(location, null);
    }

    /**
     * Creates an archive to pass to {@link BelayReader.Context#archive}. S3 access is configured by the {@code AWS_*} environment
     * variables and the AWS profile. Sends no request.
     *
     * @param location {@code s3://bucket/prefix} or the path of a directory, as in the {@code belay.files.cold} setting.
     * @return a new archive for use by a single reader.
     * @throws IllegalArgumentException if the location or the S3 configuration is invalid, no credentials are configured, or the
     *         AWS SDK cannot be loaded.
     */
    public static Archive archive(final String location)
    {
        return of(location, Map.of(), System.getenv()).archive();
    }

    /**
     * Creates an archive to pass to {@link BelayReader.Context#archive}. Does not block: the cold tier is first accessed when the
     * reader needs it. The archive has no connection to S3 while the reader is not reading from it, and need not be closed.
     *
     * @return a new archive for use by a single reader.
     */
    public Archive archive()
    {
        JdkAccess.requireBuffers();
        return new ColdArchive(this::open);
    }

    /**
     * Creates a client for direct access to the objects of this cold tier. Does not block or access the cold tier; call
     * {@link SegmentStore#init()} to check that it is reachable.
     *
     * @return a new client, which is not thread-safe. The caller must close it.
     */
    public SegmentStore open()
    {
        return null == s3 ? directoryStore() : s3.get();
    }

    /** Returns a new object store on the directory, or null if the cold tier is in S3. */
    DirectoryObjectStore directoryStore()
    {
        return null == s3 ? new DirectoryObjectStore(Path.of(location)) : null;
    }

    /**
     * Returns the location as it was given: the S3 URL or the path of the directory.
     *
     * @return the location.
     */
    @Override
    public String toString()
    {
        return location;
    }
}
