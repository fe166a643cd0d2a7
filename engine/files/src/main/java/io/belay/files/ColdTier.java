package io.belay.files;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import io.belay.fanout.Archive;
import io.belay.fanout.BelayReader;
import io.belay.files.cold.ColdArchive;
import io.belay.files.store.FolderStore;
import io.belay.files.store.SegmentStore;

/** Where a cold tier is: in S3, or in a folder. */
public final class ColdTier
{
    private final String place;
    private final Supplier<SegmentStore> s3;

    private ColdTier(final String place, final Supplier<SegmentStore> s3)
    {
        this.place = place;
        this.s3 = s3;
    }

    /**
     * @param place       {@code s3://bucket/prefix}, or a folder.
     * @param endpoint    of an S3 server; empty for that of the environment, or else AWS.
     * @param region      of S3; empty for that of the environment.
     * @param keysFile    with the keys for S3; null for those of the environment.
     * @param environment of the process.
     * @throws IllegalArgumentException that says what is wrong, and what to do.
     */
    public static ColdTier of(
        final String place,
        final String endpoint,
        final String region,
        final Path keysFile,
        final Map<String, String> environment)
    {
        return of(place, Map.of(
            "belay.files.s3.endpoint", Objects.toString(endpoint, ""),
            "belay.files.s3.region", Objects.toString(region, ""),
            "belay.files.s3.keys.file", Objects.toString(keysFile, "")), environment);
    }

    /**
     * @param place       {@code s3://bucket/prefix}, or a folder.
     * @param settings    values of the settings {@code belay.files.s3.*}, by their full keys.
     * @param environment of the process, for the variables {@code AWS_*} and those of proxies.
     * @throws IllegalArgumentException that says what is wrong, and what to do.
     */
    public static ColdTier of(final String place, final Map<String, String> settings, final Map<String, String> environment)
    {
        if (place.startsWith("s3:"))
        {
            return new ColdTier(place, S3Loader.stores(place, settings, environment));
        }

        if (place.isBlank() || place.contains("://"))
        {
            throw new IllegalArgumentException("a cold tier is a folder, or s3://bucket/prefix");
        }

        return new ColdTier(place, null);
    }

    /**
     * For {@link BelayReader.Context#archive}.
     *
     * @param place as {@code belay.files.cold}. S3 is configured by the variables {@code AWS_*} and the AWS profile.
     * @return the archive, for one reader.
     */
    public static Archive archive(final String place)
    {
        return of(place, Map.of(), System.getenv()).archive();
    }

    /** For one reader. */
    public Archive archive()
    {
        return new ColdArchive(open());
    }

    /** For one thread, which closes it. Nothing is asked of it yet. */
    public SegmentStore open()
    {
        return null == s3 ? folder() : s3.get();
    }

    /** Null when it is in S3. */
    FolderStore folder()
    {
        return null == s3 ? new FolderStore(Path.of(place)) : null;
    }

    @Override
    public String toString()
    {
        return place;
    }
}
