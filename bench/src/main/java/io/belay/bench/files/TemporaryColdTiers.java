package io.belay.bench.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.files.ColdTier;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.FilesKeys;
import io.belay.wire.MarketId;
import org.agrona.IoUtil;

/** Creates cold tiers under unique prefixes, so that everything in them can be deleted safely. */
final class TemporaryColdTiers
{
    private final String base;

    /**
     * Creates cold tiers under the given S3 location or directory, or in the cluster's data directory if {@code base} is null.
     */
    TemporaryColdTiers(final String base)
    {
        this.base = base;
        if (null != base)
        {
            open(base).close(); // Reports missing credentials before anything is measured.
        }
    }

    private static SegmentStore open(final String place)
    {
        try
        {
            return ColdTier.of(place, "", "", null, System.getenv()).open();
        }
        catch (final IllegalArgumentException ex)
        {
            throw new LoadException("--cold: " + ex.getMessage(), ex);
        }
    }

    private boolean isS3()
    {
        return null != base && base.startsWith("s3:");
    }

    String kind()
    {
        return isS3() ? "S3" : "a folder";
    }

    /** Creates an empty cold tier, which the caller must close. */
    Tier next(final FilesFixture machines) throws RunException
    {
        final String below = null == base ? machines.scratch("cold").toString() : base;
        final String name = below + (below.endsWith("/") ? "" : "/") + "belay-bench-" + UUID.randomUUID();
        final Tier place = new Tier(name, open(name), isS3());
        try
        {
            if (!isS3())
            {
                Files.createDirectories(Path.of(name));
            }

            place.store.init();
        }
        catch (final IOException ex)
        {
            place.store.close();
            throw new RunException(ExitCodes.PRECONDITION, "the cold tier cannot be used: " + ex.getMessage(), ex);
        }

        return place;
    }

    /** A cold tier that is deleted when it is closed. */
    record Tier(String name, SegmentStore store, boolean isS3) implements AutoCloseable
    {
        /** Returns the command-line option that makes a process write to this cold tier. */
        String define()
        {
            return "-D" + FilesKeys.COLD + "=" + name;
        }

        /** Returns the last position of the orders market that this cold tier contains. */
        long lastPosition() throws IOException
        {
            return ObjectName.list(store, MarketId.of(FilesFixture.ORDERS), 0).stream()
                .filter(ObjectName::hasEntries).mapToLong(ObjectName::last).max().orElse(0);
        }

        @Override
        public void close() throws IOException
        {
            try (store)
            {
                for (final StoredObject object : store.list("", ""))
                {
                    store.delete(object.name());
                }
            }

            if (!isS3)
            {
                IoUtil.delete(Path.of(name).toFile(), true);
            }
        }
    }
}
