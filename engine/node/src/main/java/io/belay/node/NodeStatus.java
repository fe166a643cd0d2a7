package io.belay.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.aeron.CncFileDescriptor;
import io.belay.journal.JournalFiles;
import io.belay.journal.Permission;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.status.ColdTierFile;
import io.belay.node.status.NodeMarkFile;
import io.belay.replication.log.Notice;
import io.belay.replication.log.OwnerState;
import org.agrona.concurrent.errors.ErrorLogReader;

/**
 * What can be seen of a node from another process: its mark file, its counters and its markets. Reading touches nothing.
 *
 * @param nodeName               of the node.
 * @param pid                    of its process.
 * @param alive                  whether that process and its counters are there.
 * @param starting               whether that process is there and does not show all its markets yet.
 * @param silentMs               how long ago that one of its agents was run which has not been for longest; about 100
 *                               when all is well, 0 when its process is not there.
 * @param startMs                when it was started, milliseconds since 1970.
 * @param aeronDirectory         of its media driver.
 * @param journalSequence        entries appended.
 * @param journalDurableSequence entries durable.
 * @param journalFailed          whether the journal refuses all.
 * @param clients                connected.
 * @param refused                appends refused.
 * @param defects                messages that could not be read.
 * @param errorCount             errors observed.
 * @param instance               random number of this run of the node.
 * @param values                 of the whole node, by field; a field that the node does not show is absent.
 * @param markets                by name.
 * @param errors                 distinct ones.
 * @param coordinators           that the node asks who goes on alone.
 * @param readers                that follow it on its machine, or did, under a name; those elsewhere by way of a server.
 * @param backups                of its markets in the cold tier.
 */
public record NodeStatus(
    String nodeName,
    long pid,
    boolean alive,
    boolean starting,
    long silentMs,
    long startMs,
    String aeronDirectory,
    long journalSequence,
    long journalDurableSequence,
    boolean journalFailed,
    long clients,
    long refused,
    long defects,
    long errorCount,
    long instance,
    Map<NodeField, Long> values,
    List<Market> markets,
    List<ObservedError> errors,
    SeenCoordinators coordinators,
    List<Reader> readers,
    NodeBackups backups)
{
    private static final int OWNER = 1;
    private static final int NEITHER = 3;

    /** Ten times as long as agents take between two beats, and longer than a disk may be busy. */
    public static final long STALLED_MS = 2_000;

    /**
     * @return whether the process is there, but an agent of it is not run: it was stopped, it hangs, or its disk does.
     *         After a while its driver gives such a node up, and it no longer counts as alive.
     */
    public boolean isStalled()
    {
        return silentMs >= STALLED_MS;
    }

    /**
     * @return whether the process is there, but shows nothing: its driver is gone or has given it up.
     */
    public boolean isCutOff()
    {
        return !alive && !starting && silentMs > 0;
    }

    /**
     * @return whether the journal waits for its disk: there is no room for its next file, or that is refused. Once half of
     *         the present one is written too, appends are refused.
     */
    public boolean isJournalWaiting()
    {
        return 0 != value(NodeField.JOURNAL_WAITS);
    }

    /**
     * @param field of the whole node.
     * @return its value, 0 when the node does not show it.
     */
    public long value(final NodeField field)
    {
        return values.getOrDefault(field, 0L);
    }

    /**
     * One market at the node.
     *
     * @param name   of the market.
     * @param id     of the market.
     * @param values by field; a field that the node does not show is absent.
     * @param nodes  names of the nodes by their ids.
     */
    public record Market(String name, long id, Map<MarketField, Long> values, Map<Integer, String> nodes)
    {
        private static final String FOLLOWING = "FOLLOWING";
        private static final String OWNER_SILENT = "OWNER_SILENT";
        private static final String RELEASED = "RELEASED";
        private static final String WAITING = "WAITING";

        private long value(final MarketField field)
        {
            return values.getOrDefault(field, 0L);
        }

        /**
         * @return whether the node owns it.
         */
        public boolean isOwner()
        {
            return OWNER == value(MarketField.ROLE);
        }

        /**
         * @return owner or standby.
         */
        public String role()
        {
            return isOwner() ? "owner" : NEITHER == value(MarketField.ROLE) ? "-" : "standby";
        }

        /**
         * @return the state of the owner's term, or of the standby's session; "-" when the node shows none any more.
         */
        public String state()
        {
            if (!values.containsKey(MarketField.STATE))
            {
                return "-";
            }

            final int code = (int)value(MarketField.STATE);
            if (isOwner())
            {
                return ownerState(code);
            }

            return switch (code)
            {
                case 0 -> WAITING;
                case 1 -> "OPENED";
                case 2 -> FOLLOWING;
                case 3 -> "BROKEN";
                case 4 -> "DIVERGED";
                case 5 -> OWNER_SILENT;
                case 6 -> RELEASED;
                case 7 -> "BEHIND";
                default -> "STATE-" + code;
            };
        }

        /** A node of a newer version may have states that are unknown here. */
        private static String ownerState(final int code)
        {
            for (final OwnerState state : OwnerState.values())
            {
                if (state.code() == code)
                {
                    return state.name();
                }
            }

            return "STATE-" + code;
        }

        /**
         * @return whether the market's owner has confirmed, within the last seconds, that this node is neither its standby nor
         *         about to become it.
         */
        public boolean isConfirmedSpare()
        {
            return NEITHER == value(MarketField.ROLE) && 0 != value(MarketField.SPARE);
        }

        /**
         * @return whether this node takes no part in the market now. This includes a standby that its owner has not reached yet,
         *         so it does not imply health: see {@link #isConfirmedSpare()}.
         */
        public boolean isSpare()
        {
            return NEITHER == value(MarketField.ROLE) || (!isOwner() && (RELEASED.equals(state()) || WAITING.equals(state())));
        }

        /**
         * @return whether an owned market is live, or a standby follows its owner.
         */
        public boolean isWell()
        {
            return NEITHER == value(MarketField.ROLE) ||
                (isOwner() ? OwnerState.LIVE.name() : FOLLOWING).equals(state());
        }

        /**
         * @return whether this node stands by and does not hear the owner.
         */
        public boolean isOwnerSilent()
        {
            return OWNER_SILENT.equals(state());
        }

        /**
         * @return epoch of the term or session.
         */
        public long epoch()
        {
            return value(MarketField.EPOCH);
        }

        /**
         * @return W.
         */
        public int w()
        {
            return (int)value(MarketField.W);
        }

        /**
         * @return whether an owned market goes on with fewer disks than the configuration asks for.
         */
        public boolean isShortOfDisks()
        {
            return isOwner() && w() < value(MarketField.CONFIGURED_W);
        }

        /**
         * @return last txid.
         */
        public long txid()
        {
            return value(MarketField.TXID);
        }

        /**
         * @return highest txid known to be committed.
         */
        public long committedTxid()
        {
            return value(MarketField.COMMITTED_TXID);
        }

        /**
         * @return last position.
         */
        public long position()
        {
            return value(MarketField.POSITION);
        }

        /**
         * @return position durable in the own journal.
         */
        public long durablePosition()
        {
            return isOwner() ? value(MarketField.DURABLE_POSITION) : value(MarketField.POSITION);
        }

        /**
         * @return position durable at the standby, as the owner knows.
         */
        public long standbyPosition()
        {
            return value(MarketField.STANDBY_POSITION);
        }

        /**
         * @return whether the lag is that of now. While the standby is away, or is being matched and caught up, only
         *         what it had when it was last in step is known.
         */
        public boolean isLagKnown()
        {
            return isOwner() && 2 == w() && isWell();
        }

        /**
         * @return entries that the standby lacks, as the owner knows; of no meaning unless {@link #isLagKnown()}.
         */
        public long standbyLag()
        {
            return isOwner() && 2 == w() ? Math.max(0, position() - standbyPosition()) : 0;
        }

        /**
         * @return entries that the own journal has not acknowledged to the owner; 0 at a standby, which shows only what
         *         is durable.
         */
        public long ownLag()
        {
            return isOwner() ? Math.max(0, position() - durablePosition()) : 0;
        }

        /**
         * @return bytes of the frames among them, as clients sent them.
         */
        public long ownLagBytes()
        {
            return value(MarketField.OWN_LAG_BYTES);
        }

        /**
         * @return age in nanoseconds of the oldest of them, 0 when there is none.
         */
        public long ownLagNs()
        {
            return value(MarketField.OWN_LAG_NS);
        }

        /**
         * @return bytes of the frames that the standby has not acknowledged; of no meaning unless
         *         {@link #isLagKnown()}.
         */
        public long standbyLagBytes()
        {
            return value(MarketField.STANDBY_LAG_BYTES);
        }

        /**
         * @return age in nanoseconds of the oldest entry of this term that the standby has not acknowledged, 0 when
         *         there is none. It has a meaning also while the lag in entries has none.
         */
        public long standbyLagNs()
        {
            return value(MarketField.STANDBY_LAG_NS);
        }

        /**
         * @return time in nanoseconds within which half of the appends of the last second were answered by the owner, 0
         *         when none was.
         */
        public long ackP50Ns()
        {
            return value(MarketField.ACK_P50_NS);
        }

        /**
         * @return time in nanoseconds within which 99 in a hundred of them were.
         */
        public long ackP99Ns()
        {
            return value(MarketField.ACK_P99_NS);
        }

        /**
         * @return txid of the newest snapshot that the node has stored, 0 when there is none.
         */
        public long snapshotTxid()
        {
            return value(MarketField.SNAPSHOT_TXID);
        }

        /**
         * @return length of that snapshot in bytes.
         */
        public long snapshotBytes()
        {
            return value(MarketField.SNAPSHOT_BYTES);
        }

        /**
         * @return silence of an owner, in nanoseconds, after which this node goes on in its place by itself; 0 when that is left
         *         to an operator. Of the node's own configuration: that of the standby counts.
         */
        public long failoverAfterNs()
        {
            return value(MarketField.FAILOVER_AFTER_NS);
        }

        /**
         * @return name of the node that owns it, as far as this one knows; empty when it does not.
         */
        public String owner()
        {
            return node(MarketField.OWNER_NODE);
        }

        /**
         * @return name of the node that holds the second copy, or shall hold it again; empty when there is none.
         */
        public String standby()
        {
            return node(MarketField.STANDBY_NODE);
        }

        /**
         * @return name of the node that owns it as the configuration says.
         */
        public String configuredOwner()
        {
            return node(MarketField.CONFIGURED_OWNER_NODE);
        }

        private String node(final MarketField field)
        {
            final int nodeId = (int)value(field);

            return 0 == nodeId ? "" : nodes.getOrDefault(nodeId, "id-" + nodeId);
        }

        /**
         * @return who may go on alone now.
         */
        public MayGoAlone mayGoAlone()
        {
            return MayGoAlone.of(values.get(MarketField.ALONE));
        }

        /**
         * @return name of the node that goes on by itself once the owner has been silent for {@link #failoverAfterNs}; empty
         *         when that is left to an operator.
         */
        public String heir()
        {
            final MayGoAlone right = mayGoAlone();
            final boolean isStandbys = MayGoAlone.STANDBY == right || MayGoAlone.COORDINATORS == right;

            return isStandbys && failoverAfterNs() > 0 ? standby() : "";
        }

        /**
         * @return whether the configuration names other nodes than the journal.
         */
        public boolean configDiffers()
        {
            return 0 != value(MarketField.CONFIG_DIFFERS);
        }
    }

    /**
     * Who follows markets. A reader says itself where it stands, and the node does not know it.
     *
     * @param name            of the reader, or its pid when it has none.
     * @param pid             of its process; that of the server for a reader on another machine.
     * @param state           what it does.
     * @param lagFrames       committed frames of its markets that it has not taken.
     * @param lagNs           for how long it has lacked some at the most, in nanoseconds; 0 when it lacks none.
     * @param framesPerSecond that it took in its last whole second.
     * @param reconnectCount  how often it went on at another node, or at one that had begun anew.
     * @param keptBytes       of old files that retention leaves there because this reader still needs them.
     * @param error           that it was told last, or empty.
     */
    public record Reader(
        String name,
        long pid,
        ReaderState state,
        long lagFrames,
        long lagNs,
        long framesPerSecond,
        long reconnectCount,
        long keptBytes,
        String error)
    {
    }

    /** What a reader does. */
    public enum ReaderState
    {
        /** It has all, or will have it in a moment. */
        LIVE("live"),
        /** It has lacked frames for more than a second. */
        CATCHING_UP("catching up"),
        /** Its process has ended, or has closed it. */
        GONE("gone");

        private final String text;

        ReaderState(final String text)
        {
            this.text = text;
        }

        @Override
        public String toString()
        {
            return text;
        }
    }

    /**
     * One distinct error.
     *
     * @param count   how often.
     * @param firstMs when first, milliseconds since 1970.
     * @param lastMs  when last.
     * @param text    with its stack.
     */
    public record ObservedError(int count, long firstMs, long lastMs, String text)
    {
        /** As a Throwable prints itself, and Aeron's own errors their category after it. */
        private static final Pattern CLASS_NAME =
            Pattern.compile("^(?:[a-z_]\\w*\\.)+(?:\\w+\\$)*(\\w+)(?:: (?:(?:ERROR|WARN|FATAL) - )?|$)");

        /**
         * @return whether it belongs to a normal start or stop. Such an entry is not counted as an error, and is listed only
         *         while the node is waiting for a peer or for the coordinators.
         */
        public boolean isNotice()
        {
            return text.startsWith(Notice.class.getName());
        }

        /** The same from another place in the code, which nobody is told. */
        private ObservedError and(final ObservedError other)
        {
            return new ObservedError(count + other.count, Math.min(firstMs, other.firstMs), Math.max(lastMs, other.lastMs), text);
        }

        /**
         * @return what happened, without the stack and without the name of a class; where there are no other words,
         *         those of the class's name.
         */
        public String firstLine()
        {
            final int end = text.indexOf('\n');
            final String line = (end < 0 ? text : text.substring(0, end)).strip();
            final Matcher named = CLASS_NAME.matcher(line);
            if (!named.find())
            {
                return line;
            }

            final String words = line.substring(named.end()).strip();

            return words.isEmpty() ?
                named.group(1).replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT) : words;
        }
    }

    /**
     * Reads a node's mark file, and its counters and table of markets when its driver's are there; else what the journal of a
     * dead one has.
     *
     * @param directory of the node.
     * @return what was seen.
     */
    public static NodeStatus read(final Path directory)
    {
        return read(directory, true);
    }

    /**
     * As {@link #read}, for who looks often: a dead node has no markets here, since its journal is not read.
     *
     * @param directory of the node.
     * @return what was seen.
     */
    public static NodeStatus readShown(final Path directory)
    {
        return read(directory, false);
    }

    private static NodeStatus read(final Path directory, final boolean mayReadJournal)
    {
        try (NodeMarkFile mark = NodeMarkFile.open(directory))
        {
            final SeenCounters counters = SeenCounters.of(mark);
            final Map<String, ObservedError> errors = new LinkedHashMap<>();
            ErrorLogReader.read(mark.errors(), (count, firstMs, lastMs, text) ->
            {
                final ObservedError error = new ObservedError(count, firstMs, lastMs, text);
                errors.merge(error.isNotice() + error.firstLine(), error, ObservedError::and);
            });

            final long livePid = livePid(directory);
            final boolean isProcessAlive = livePid >= 0;
            // Whoever has only begun to open the journal has not yet replaced the mark of the one before.
            final boolean isMarked = isProcessAlive && livePid == mark.pid();
            final Path cnc = Path.of(mark.aeronDirectory(), CncFileDescriptor.CNC_FILE);
            if (isMarked && counters.isEmpty() && Permission.isMissing(cnc))
            {
                throw new UncheckedIOException("node " + mark.nodeName() + " runs with pid " + livePid +
                    ", but how it is cannot be seen: " + Permission.refusal(cnc), new AccessDeniedException(cnc.toString()));
            }

            final MarketTable.Contents table = counters.isEmpty() ?
                MarketTable.Contents.NOTHING : MarketTable.read(mark.aeronDirectory(), mark.nodeId(), mark.instance());
            final boolean isStored = mayReadJournal && !isProcessAlive && table.markets().isEmpty();
            final boolean isAlive = isMarked && !counters.isEmpty();
            final List<Market> markets = isStored ? StoredMarkets.read(directory, mark.nodeId()) : table.markets();
            final boolean isWaiting = SeenCoordinators.SILENT == counters.value(NodeField.COORDINATOR) ||
                markets.stream().anyMatch((market) -> !market.isWell() || market.isShortOfDisks());

            return new NodeStatus(
                mark.nodeName(),
                livePid > 0 ? livePid : mark.pid(),
                isAlive,
                isProcessAlive && (!isMarked || isStarting(mark, counters)),
                isMarked ? Math.max(1, mark.silentMs()) : 0,
                mark.startMs(),
                mark.aeronDirectory(),
                counters.value(NodeField.JOURNAL_SEQUENCE),
                counters.value(NodeField.JOURNAL_DURABLE_SEQUENCE),
                0 != counters.value(NodeField.JOURNAL_FAILED),
                counters.value(NodeField.CLIENTS),
                counters.value(NodeField.APPENDS_REFUSED),
                counters.value(NodeField.DEFECTS),
                counters.value(NodeField.ERRORS),
                mark.instance(),
                counters.node(),
                markets,
                errors.values().stream().filter((error) -> isWaiting || !error.isNotice()).toList(),
                SeenCoordinators.of(
                    table.names(), counters.value(NodeField.COORDINATOR), counters.value(NodeField.COORDINATORS_AWAY)),
                SeenReaders.of(mark.aeronDirectory(), mark.nodeId(), mark.instance(), table.markets()),
                NodeBackups.of(ColdTierFile.read(directory), 0 != counters.value(NodeField.COLD_TIER),
                    isAlive, markets, System.currentTimeMillis()));
        }
    }

    /**
     * Asks the lock of the journal, which a node holds for as long as its process lives, so neither a clock that was set nor a
     * pid that was given away can deceive.
     *
     * @return pid of the living process, 0 when it is not known yet, -1 when there is none.
     */
    private static long livePid(final Path directory)
    {
        try
        {
            return JournalFiles.writerPid(NodeConfig.journalIn(directory));
        }
        catch (final AccessDeniedException ex)
        {
            throw new UncheckedIOException(Permission.refusal(Path.of(ex.getFile())), ex);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("it cannot be seen whether a node runs in " + directory + ": " + ex, ex);
        }
    }

    /** Before a node has counters it has not moved on the time in its mark; one whose driver has dropped them has. */
    private static boolean isStarting(final NodeMarkFile mark, final SeenCounters counters)
    {
        return counters.isEmpty() ?
            mark.activityMs() == mark.startMs() : 0 == counters.value(NodeField.STARTED);
    }
}
