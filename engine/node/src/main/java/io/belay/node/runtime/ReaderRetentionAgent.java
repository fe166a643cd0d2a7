package io.belay.node.runtime;

import io.belay.fanout.LiveLogWriter;
import io.belay.fanout.ObservedReader;
import io.belay.fanout.internal.NamedReader;
import io.belay.files.FilesConfig;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.Cycle;
import io.belay.journal.EntryHolder;
import io.belay.node.NodeConfig;
import io.belay.node.status.ReaderRetentionFile;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Prevents retention from deleting journal files that named readers still need, up to {@code belay.readers.keep.bytes}. Reads the
 * readers' progress files once a second. Whatever those files contain, the retained size cannot exceed the limit. Runs on a
 * thread that may block.
 */
final class ReaderRetentionAgent implements Agent
{
    static final long CHECK_INTERVAL_NS = 1_000_000_000L;
    /** The time that readers have to reconnect after a restart. A restarted driver has no progress files until they do. */
    static final long RECONNECT_NS = 5_000_000_000L;

    private final Path driverDirectory;
    private final ReaderRetentionFile retentionFile;
    private final Set<Long> marketIds;
    private final LongPredicate isOwned;
    private final String coldReader;
    private final int nodeId;
    private final boolean hasColdTier;
    private final ChronicleJournal journal;
    private final EntryHolder holder;
    private final NanoClock clock;
    private final System.Logger log;
    private final long startNs;
    private Set<String> unreadable = Set.of();
    private long checkedNs;
    private volatile Map<String, Long> neededSequences = Map.of();

    /**
     * Creates the agent, which retains all files up to the limit until its first check.
     *
     * @param driverDirectory the directory that contains the readers' progress files.
     * @param retentionFile           publishes the size retained for each reader.
     * @param marketIds       the ids of the node's markets. A live view must be readable on this agent's thread.
     * @param isOwned         tests whether the node owns a market.
     * @param journal         the node's journal.
     * @param config          the node's configuration.
     * @param clock           a monotonic clock.
     * @param log             receives log messages.
     */
    ReaderRetentionAgent(
        final Path driverDirectory,
        final ReaderRetentionFile retentionFile,
        final Set<Long> marketIds,
        final LongPredicate isOwned,
        final ChronicleJournal journal,
        final NodeConfig config,
        final NanoClock clock,
        final System.Logger log)
    {
        this.driverDirectory = driverDirectory;
        this.retentionFile = retentionFile;
        this.marketIds = marketIds;
        this.isOwned = isOwned;
        this.journal = journal;
        this.clock = clock;
        this.log = log;
        coldReader = FilesConfig.readerName(config.self().name());
        nodeId = config.self().id();
        hasColdTier = config.hasColdTier();
        holder = journal.newHolder("readers", config.readersKeepBytes());
        holder.holdFrom(1);
        startNs = clock.nanoTime();
        checkedNs = startNs;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        if (nowNs - checkedNs >= CHECK_INTERVAL_NS)
        {
            checkedNs = nowNs;
            check(nowNs - startNs < RECONNECT_NS);
        }

        return 0; // This work is never urgent.
    }

    private void check(final boolean mayReconnect)
    {
        final TreeMap<String, Long> keptBytes = new TreeMap<>();
        final Map<String, Long> sequences = new TreeMap<>();
        long from = mayReconnect ? 1 : Long.MAX_VALUE;
        try
        {
            final List<ObservedReader> named = ObservedReader.in(driverDirectory).stream().filter((r) -> !r.name().isEmpty())
                .toList();
            reportUnreadable(named);
            final Map<String, ObservedReader> ofEntries = new TreeMap<>();
            ObservedReader.needingControlEntries(driverDirectory).forEach((reader) -> ofEntries.put(reader.name(), reader));
            for (final ObservedReader reader : named)
            {
                if (reader.nodeId() > 0 || reader.isUnreadable()) // A reader of another reader's journal needs no files here.
                {
                    // The uploader publishes the first position that it needs, instead of the last that it has read.
                    final ObservedReader needs =
                        coldReader.equals(reader.name()) ? reader : ofEntries.getOrDefault(reader.name(), reader);
                    final long needed = reader.isUnreadable() ? 1 : neededFrom(needs, ofEntries.containsKey(reader.name()));
                    from = Math.min(from, needed);
                    sequences.put(reader.name(), needed);
                }
            }

            for (final NamedReader reader : LiveLogWriter.namedReaders(driverDirectory))
            {
                if (nodeId == reader.nodeId() && null != reader.permitted() && !reader.permitted().isLimited())
                {
                    from = Math.min(from, sequences.merge(reader.name(), unseenFrom(reader), Math::min));
                }
            }

            if (hasColdTier && !sequences.containsKey(coldReader))
            {
                // The uploader has not read since the driver started, so nothing is known to be in the cold tier.
                from = 1;
                sequences.put(coldReader, from);
            }

            holder.holdFrom(from);
            neededSequences = sequences;
            sequences.forEach((name, sequence) -> keptBytes.put(name, journal.heldBytes(sequence)));
            retentionFile.publish(keptBytes);
        }
        catch (final IOException ignore)
        {
            // The driver and its directory are gone, which the node will detect. Until then the same files are retained.
        }
    }

    /** Returns the first sequence that a reader of all markets needs for those that were created while it was away. */
    private long unseenFrom(final NamedReader reader)
    {
        return marketIds.stream().filter((id) -> reader.hasNotSeen(id) && journal.firstTxid(id) <= 1)
            .mapToLong((id) -> journal.sequenceAfterTxid(id, 0)).min().orElse(Long.MAX_VALUE);
    }

    /** Returns what each named reader needs. Thread-safe. */
    Stream<RetentionProbe.Hold> holds()
    {
        return neededSequences.entrySet().stream().map((reader) -> new RetentionProbe.Hold(
            "reader " + reader.getKey(), reader.getValue(), coldReader.equals(reader.getKey()) ?
            "check that 'belay files run' uploads them" : "let it catch up, or remove it with 'belay readers forget'"));
    }

    private void reportUnreadable(final List<ObservedReader> readers)
    {
        final Set<String> names = new HashSet<>();
        for (final ObservedReader reader : readers)
        {
            if (reader.isUnreadable() && names.add(reader.name()) && !unreadable.contains(reader.name()))
            {
                log.log(WARNING, "keeping all files up to belay.readers.keep.bytes for reader '" +
                    URLEncoder.encode(reader.name(), StandardCharsets.UTF_8) + "', because " + reader.error());
            }
        }

        unreadable = names;
    }

    /**
     * Returns the first journal sequence that a reader needs. A reader whose position has already been deleted needs a snapshot
     * instead of old files, except for the cold tier's reader, which uploads whatever remains.
     */
    private long neededFrom(final ObservedReader reader, final boolean needsControlEntries)
    {
        long from = Long.MAX_VALUE;
        for (final ObservedReader.Market market : reader.markets())
        {
            if (marketIds.contains(market.id()) && market.position() > 0)
            {
                final long first = journal.firstPosition(market.id());
                final boolean isCold = coldReader.equals(reader.name());
                if (!needsControlEntries || (isCold && reader.isAlive() && !isOwned.test(market.id())))
                {
                    // A standby may never learn that the last control entries are committed. The owner's uploader has them.
                    final boolean canContinue = isCold || market.txid() + 1 >= journal.firstTxid(market.id());
                    from = canContinue ? Math.min(from, journal.sequenceAfterTxid(market.id(), market.txid())) : from;
                }
                else if (market.position() >= first || isCold)
                {
                    from = Math.min(from, journal.sequenceNotAfter(market.id(), Math.max(first, market.position())));
                }
            }
        }

        return Long.MAX_VALUE == from ?
            from : fileBefore(journal.cycles().stream().mapToLong(Cycle::firstSequence).toArray(), from);
    }

    /**
     * Returns the start of the file before the one that has a sequence. That file is retained too, because a killed reader
     * resumes from its last saved position, which is slightly earlier.
     */
    static long fileBefore(final long[] firstSequences, final long sequence)
    {
        long before = sequence;
        for (int i = 0; i < firstSequences.length && firstSequences[i] <= sequence; i++)
        {
            before = firstSequences[Math.max(0, i - 1)];
        }

        return before;
    }

    @Override
    public String roleName()
    {
        return "reader-holds";
    }
}
