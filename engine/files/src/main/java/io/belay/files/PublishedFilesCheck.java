package io.belay.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.belay.fanout.Archive;
import io.belay.files.cold.MarketCheck;
import io.belay.files.cold.MarketListing;
import io.belay.files.cold.MarketPlan;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.pull.Announcement;
import io.belay.files.pull.AnnouncementLog;
import io.belay.files.pull.Manifest;
import io.belay.files.pull.PublishedFileObjects;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;
import io.belay.support.api.Internal;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;

/** Checks that a cold tier contains the content of every published file that a recovery from it would need. */
@Internal
public final class PublishedFilesCheck
{
    private static final int ATTEMPTS_MAX = 5;

    private PublishedFilesCheck()
    {
    }

    /**
     * Returns the files that the files market would list as published after a rebuild, or null if that market cannot be rebuilt.
     */
    public static Manifest publishedIn(final SegmentStore store, final String market) throws IOException
    {
        final long marketId = MarketId.of(market);
        for (int attempt = 1; true; attempt++)
        {
            final MarketCheck check =
                MarketCheck.of(store, marketId, MarketListing.of(store, marketId), MarketCheck.ObjectVerifier.NONE);
            try
            {
                return RecoveryPoint.State.OK == check.recoveryPoint().state() ? publishedBy(check.plan()) : null;
            }
            catch (final NoSuchFileException ex)
            {
                if (ATTEMPTS_MAX == attempt) // Earlier attempts are retried: a writer may have merged or pruned the object.
                {
                    throw new IOException(ex.getFile() + " is listed in " + store + ", but does not exist", ex);
                }
            }
        }
    }

    /** Returns the files that the files market lists as published after a rebuild with the given plan. */
    public static Manifest publishedBy(final MarketPlan plan) throws IOException
    {
        final Manifest manifest = new Manifest();
        final Consumer<DirectBuffer> apply = (entry) -> Optional.ofNullable(Announcement.of(entry)).ifPresent(manifest::apply);
        try (InputStream state = plan.openState())
        {
            AnnouncementLog.read(state, apply);
        }

        try (Archive.Entries entries = plan.openEntries(plan.positionBefore() + 1, plan.last().position(), 1))
        {
            for (DirectBuffer entry = entries.next(); null != entry; entry = entries.next())
            {
                apply.accept(entry);
            }
        }

        return manifest;
    }

    /** Returns the published files for which the listing has no object of the expected length. An empty file needs no object. */
    public static List<Announcement> missing(final Manifest published, final List<StoredObject> listing)
    {
        final Map<String, Long> lengths = listing.stream().collect(Collectors.toMap(StoredObject::name, StoredObject::length));

        return published.all().stream().filter((file) -> file.length() > 0 && PublishedFileObjects.namesOf(file.sha256()).stream()
            .noneMatch((name) -> lengths.getOrDefault(name, -1L) == file.length())).toList();
    }
}
