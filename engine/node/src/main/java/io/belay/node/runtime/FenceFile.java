package io.belay.node.runtime;

import io.belay.node.NodeFailure;
import io.belay.node.NodeRefusedException;
import io.belay.replication.internal.fencing.DurableFences;
import io.belay.replication.internal.fencing.HistoryFence;
import io.belay.support.file.DurableFiles;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Stores a node's fences, so that it stays fenced after a restart even if no other node is reachable. */
final class FenceFile implements Agent
{
    static final String FILE = "fenced-markets";

    private static final int FIELD_COUNT = 7;
    private static final int HEX = 16;
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final Path file;
    private final long journalId;
    private final NanoClock clock;
    private final ErrorHandler errorHandler;
    private final DurableFences fences;
    private int storedChangeCount;
    private boolean hasFailed;
    private long retryNs;

    /** Reads the file. The lines of another journal are ignored, because that journal has been replaced. */
    FenceFile(final Path directory, final long journalId, final NanoClock clock, final ErrorHandler errorHandler)
    {
        this.journalId = journalId;
        this.clock = clock;
        this.errorHandler = errorHandler;
        file = directory.resolve(FILE);
        fences = new DurableFences(read());
    }

    DurableFences fences()
    {
        return fences;
    }

    private Map<Long, HistoryFence> read()
    {
        final Map<Long, HistoryFence> stored = new HashMap<>();
        try
        {
            for (final String line : Files.readAllLines(file))
            {
                final long[] values =
                    Arrays.stream(line.split(" ", -1)).mapToLong((field) -> Long.parseUnsignedLong(field, HEX)).toArray();
                if (FIELD_COUNT != values.length)
                {
                    throw new IOException("malformed line '" + line + "'");
                }

                if (journalId == values[0])
                {
                    stored.put(values[1], new HistoryFence(values[2], values[3], values[4], values[5], values[6]));
                }
            }

            return stored;
        }
        catch (final NoSuchFileException ex)
        {
            return stored;
        }
        catch (final IOException | NumberFormatException ex)
        {
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, "cannot read " + file + ", which records forced " +
                "promotions at other nodes: " + ex + ". Delete the file, and start this node only while it can reach the " +
                "current owners of its markets", ex);
        }
    }

    @Override
    public int doWork()
    {
        return hasFailed && clock.nanoTime() - retryNs < 0 ? 0 : storeChanges();
    }

    private int storeChanges()
    {
        final int changeCount = fences.changeCount();
        if (changeCount == storedChangeCount)
        {
            return 0;
        }

        try
        {
            final String text = fences.copy().entrySet().stream().map(this::toLine).collect(Collectors.joining());
            DurableFiles.replace(file, ".new", text.getBytes(StandardCharsets.US_ASCII));
            storedChangeCount = changeCount;
            hasFailed = false;
        }
        catch (final IOException ex)
        {
            if (!hasFailed)
            {
                errorHandler.onError(new IllegalStateException("cannot write " + file + ", so this node would forget at a " +
                    "restart that it is fenced; check its disk. The write is retried", ex));
            }

            hasFailed = true;
            retryNs = clock.nanoTime() + RETRY_NS;
        }

        return 1;
    }

    private String toLine(final Map.Entry<Long, HistoryFence> entry)
    {
        final HistoryFence fence = entry.getValue();
        return LongStream.of(journalId, entry.getKey(), fence.epoch(), fence.originJournalId(), fence.forcedEpoch(),
            fence.previousEpoch(), fence.firstTxid()).mapToObj(Long::toHexString).collect(Collectors.joining(" ", "", "\n"));
    }

    @Override
    public void onClose()
    {
        storeChanges();
    }

    @Override
    public String roleName()
    {
        return "belay-fences";
    }
}
