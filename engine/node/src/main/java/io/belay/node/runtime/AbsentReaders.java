package io.belay.node.runtime;

import io.belay.fanout.ObservedReader;
import io.belay.journal.OutputFile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers the markets whose readers have disappeared, and may return. An anonymous reader leaves no status file, and none
 * survives a restart of the media driver. Each new snapshot of such a market retains its control entries for an hour. After
 * that, only the last one does; see {@link ReaderSnapshots}. Not thread-safe.
 */
final class AbsentReaders
{
    static final String FILE = "reader-markets";
    static final long RETURN_NS = TimeUnit.HOURS.toNanos(1);

    private final Path file;
    private final LongPredicate isHosted;
    private final Map<Long, Long> seenNs = new HashMap<>();
    private final ReaderSnapshots snapshots;
    private boolean isLoaded;
    private Set<Long> saved;

    AbsentReaders(final Path nodeDirectory)
    {
        this(nodeDirectory, (marketId) -> true);
    }

    /** @param isHosted tests whether the node currently has a market. All others are forgotten. */
    AbsentReaders(final Path nodeDirectory, final LongPredicate isHosted)
    {
        this.isHosted = isHosted;
        file = nodeDirectory.resolve(FILE);
        snapshots = new ReaderSnapshots(nodeDirectory);
    }

    /** Without the file, as after an upgrade, the readers are unknown, so that any existing snapshot may have one. */
    void onStart(final Map<Long, Long> snapshotTxids)
    {
        if (Files.notExists(file))
        {
            snapshotTxids.forEach(snapshots::add);
            save(Set.of());
        }
    }

    /**
     * Returns the ids of the markets that are waiting for a reader other than the present ones.
     *
     * @param snapshotTxids the txid of each market's newest snapshot.
     */
    Set<Long> update(final List<ObservedReader> present, final Map<Long, Long> snapshotTxids, final long nowNs) throws IOException
    {
        if (!isLoaded && !Files.notExists(file))
        {
            snapshots.load();
            saved = Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                .filter((line) -> line.matches("[0-9a-f]{1,16}")).map((line) -> Long.parseUnsignedLong(line, 16))
                .collect(Collectors.toSet());
            saved.forEach((marketId) -> seenNs.put(marketId, nowNs));
        }

        isLoaded = true;
        if (snapshots.clearIfDeleted())
        {
            seenNs.clear();
        }

        snapshots.retainMarkets(isHosted);
        seenNs.keySet().removeIf((id) -> !isHosted.test(id));
        final Set<Long> read = marketsOf(present.stream());
        seenNs.keySet().removeAll(read);
        final List<Long> late = seenNs.keySet().stream().filter((id) -> nowNs - seenNs.get(id) >= RETURN_NS).toList();
        late.stream().filter(snapshotTxids::containsKey).forEach((id) -> snapshots.add(id, snapshotTxids.get(id)));
        late.forEach(seenNs::remove);
        final Set<Long> retained = snapshots.update(snapshotTxids);
        final Set<Long> awaited = Set.copyOf(seenNs.keySet());
        marketsOf(present.stream().filter((reader) -> reader.name().isEmpty())).forEach((id) -> seenNs.put(id, nowNs));
        save(Stream.concat(read.stream(), awaited.stream()).collect(Collectors.toSet()));

        return Stream.concat(awaited.stream(), retained.stream()).collect(Collectors.toSet());
    }

    /** Returns whether a market is still within the hour that follows the disappearance of a reader. */
    boolean isRecent(final long marketId)
    {
        return seenNs.containsKey(marketId);
    }

    private Set<Long> marketsOf(final Stream<ObservedReader> readers)
    {
        return readers.flatMap((reader) -> reader.markets().stream()).map(ObservedReader.Market::id).filter(isHosted::test)
            .collect(Collectors.toSet());
    }

    private void save(final Set<Long> marketIds)
    {
        try
        {
            snapshots.save(); // First, because the other file shows that the existing snapshots have been recorded.
            if (!marketIds.equals(saved))
            {
                final String text = marketIds.stream().map((id) -> Long.toHexString(id) + "\n").collect(Collectors.joining());
                OutputFile.of(file).write((out) -> out.write(text.getBytes(StandardCharsets.ISO_8859_1)), "node");
                saved = marketIds;
            }
        }
        catch (final IOException ignore)
        {
            // A full disk must not stop retention. The next update retries.
        }
    }
}
