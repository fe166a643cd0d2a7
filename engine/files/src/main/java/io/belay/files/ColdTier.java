package io.belay.files;

import java.nio.file.Path;
import java.util.Map;

import io.belay.fanout.Archive;
import io.belay.fanout.BelayReader;
import io.belay.files.cold.ColdArchive;
import io.belay.files.s3.S3Config;
import io.belay.files.s3.S3Store;
import io.belay.files.store.FolderStore;
import io.belay.files.store.SegmentStore;

/** Where a cold tier is: in S3, or in a folder. */
public final class ColdTier
{
    private final String place;
    private final S3Config s3;

    private ColdTier(final String place, final S3Config s3)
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
        if (place.startsWith("s3:"))
        {
            return new ColdTier(place, S3Config.of(place, endpoint, region, keysFile, environment));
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
     * @param place as {@code belay.files.cold}. Server, region and keys of S3 are those of the variables {@code AWS_*}.
     * @return the archive, for one reader.
     */
    public static Archive archive(final String place)
    {
        return of(place, "", "", null, System.getenv()).archive();
    }

    /** For one reader. */
    public Archive archive()
    {
        return new ColdArchive(open());
    }

    /** For one thread, which closes it. Nothing is asked of it yet. */
    public SegmentStore open()
    {
        return null == s3 ? folder() : new S3Store(s3);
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
