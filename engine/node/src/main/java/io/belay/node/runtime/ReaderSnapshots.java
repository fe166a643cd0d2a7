package io.belay.node.runtime;

import io.belay.journal.OutputFile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * The snapshots from which a reader that needs control entries may still start. They retain the journal as all snapshots did up
 * to version 0.3.0, until the market has one with a later txid, or an operator deletes the file. Not thread-safe.
 */
final class ReaderSnapshots
{
    static final String FILE = "reader-snapshots";

    private final Path file;
    private final Map<Long, Long> txidByMarket = new HashMap<>();
    private Map<Long, Long> saved = Map.of();

    ReaderSnapshots(final Path nodeDirectory)
    {
        file = nodeDirectory.resolve(FILE);
    }

    void load() throws IOException
    {
        if (!Files.notExists(file))
        {
            Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                .filter((line) -> line.matches("[0-9a-f]{1,16} [0-9]{1,18}")).map((line) -> line.split(" "))
                .forEach((words) -> add(Long.parseUnsignedLong(words[0], 16), Long.parseLong(words[1])));
            saved = Map.copyOf(txidByMarket);
        }
    }

    void add(final long marketId, final long txid)
    {
        txidByMarket.put(marketId, txid);
    }

    void retainMarkets(final LongPredicate isHosted)
    {
        txidByMarket.keySet().removeIf((id) -> !isHosted.test(id));
    }

    /** Forgets all snapshots, and returns true, if an operator has deleted the file. */
    boolean clearIfDeleted()
    {
        final boolean isDeleted = !saved.isEmpty() && Files.notExists(file);
        if (isDeleted)
        {
            txidByMarket.clear();
            saved = Map.of();
        }

        return isDeleted;
    }

    /** Forgets the snapshots that have been replaced, and returns the markets of the others. */
    Set<Long> update(final Map<Long, Long> newestTxids)
    {
        txidByMarket.entrySet().removeIf((each) -> newestTxids.getOrDefault(each.getKey(), 0L) > each.getValue());

        return txidByMarket.keySet();
    }

    void save() throws IOException
    {
        if (txidByMarket.isEmpty() && !saved.isEmpty())
        {
            Files.deleteIfExists(file);
        }
        else if (!txidByMarket.equals(saved))
        {
            final String text = txidByMarket.entrySet().stream()
                .map((each) -> Long.toHexString(each.getKey()) + " " + each.getValue() + "\n").collect(Collectors.joining());
            OutputFile.of(file).write((out) -> out.write(text.getBytes(StandardCharsets.ISO_8859_1)), "node");
        }

        saved = Map.copyOf(txidByMarket);
    }
}
