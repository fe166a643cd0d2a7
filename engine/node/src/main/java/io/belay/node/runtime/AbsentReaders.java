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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers the markets whose readers have disappeared, and may return. An anonymous reader leaves no status file, and none
 * survives a restart of the media driver. Not thread-safe.
 */
final class AbsentReaders
{
    static final String FILE = "reader-markets";
    static final long RETURN_NS = TimeUnit.HOURS.toNanos(1);

    private final Path file;
    private final Map<Long, Long> seenNs = new HashMap<>();
    private Set<Long> saved;

    AbsentReaders(final Path nodeDirectory)
    {
        file = nodeDirectory.resolve(FILE);
    }

    /** Returns the ids of the markets that are waiting for a reader other than the present ones. */
    Set<Long> update(final List<ObservedReader> present, final long nowNs) throws IOException
    {
        if (null == saved)
        {
            saved = Files.notExists(file) ? Set.of() : Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                .filter((line) -> line.matches("[0-9a-f]{1,16}")).map((line) -> Long.parseUnsignedLong(line, 16))
                .collect(Collectors.toSet());
            saved.forEach((marketId) -> seenNs.put(marketId, nowNs));
        }

        final Set<Long> read = marketsOf(present.stream());
        seenNs.entrySet().removeIf((seen) -> read.contains(seen.getKey()) || nowNs - seen.getValue() >= RETURN_NS);
        final Set<Long> awaited = Set.copyOf(seenNs.keySet());
        marketsOf(present.stream().filter((reader) -> reader.name().isEmpty())).forEach((id) -> seenNs.put(id, nowNs));
        save(Stream.concat(read.stream(), awaited.stream()).collect(Collectors.toSet()));

        return awaited;
    }

    private static Set<Long> marketsOf(final Stream<ObservedReader> readers)
    {
        return readers.flatMap((reader) -> reader.markets().stream()).map(ObservedReader.Market::id).collect(Collectors.toSet());
    }

    private void save(final Set<Long> marketIds)
    {
        try
        {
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
