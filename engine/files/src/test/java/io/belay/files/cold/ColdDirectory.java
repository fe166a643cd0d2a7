package io.belay.files.cold;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.files.segment.ObjectName;
import io.belay.files.segment.PackedSegment;
import io.belay.files.store.Content;
import io.belay.files.store.DirectoryObjectStore;
import io.belay.journal.StoredSnapshot;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;

/** A cold tier in a directory, which a test fills object by object. Each method returns the file that it wrote. */
public final class ColdDirectory
{
    private final Path directory;

    public ColdDirectory(final Path directory) throws IOException
    {
        this.directory = Files.createDirectories(directory);
    }

    public Path origin(final String market) throws IOException
    {
        final long journalId = Entry.firstWord(MarketHistoryFixture.of(market, 2).entry(1), 0);

        return put(new ObjectName(ObjectName.Kind.ORIGIN, MarketId.of(market), 0, 0, journalId),
            Content.of(market.getBytes(UTF_8)));
    }

    public Path segment(final MarketHistoryFixture source, final long first, final long last) throws IOException
    {
        final PackedSegment segment = source.pack(first, last);

        return put(segment.head().name(ObjectName.Kind.SEGMENT), segment);
    }

    public Path partialSegment(final MarketHistoryFixture source, final long first, final long last) throws IOException
    {
        final PackedSegment segment = source.pack(first, last);

        return put(segment.head().name(ObjectName.Kind.REST), segment);
    }

    /** Writes a snapshot with the content "state POSITION". */
    public Path snapshot(final MarketHistoryFixture source, final long position) throws IOException
    {
        final StoredSnapshot stored = source.store(position)
            .snapshots.newest(source.history.marketId());
        try (NodeSnapshots.OpenSnapshot file = source.snapshots.open(stored))
        {
            return put(new ObjectName(ObjectName.Kind.SNAPSHOT, stored.marketId(), position, position, stored.epoch()), file);
        }
    }

    private Path put(final ObjectName name, final Content content) throws IOException
    {
        new DirectoryObjectStore(directory).write(name.toString(), content);

        return directory.resolve(name.toString());
    }

    /** Alters a byte near the end, so that the head stays readable. Returns the former content. */
    public static byte[] corrupt(final Path file) throws IOException
    {
        final byte[] good = Files.readAllBytes(file);
        final byte[] bad = good.clone();
        bad[bad.length - 5] ^= 0x55;
        Files.write(file, bad);

        return good;
    }

    @Override
    public String toString()
    {
        return directory.toString();
    }
}
