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
import io.belay.journal.ReadPermission;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.status.ColdTierFile;
import io.belay.node.status.NodeMarkFile;
import io.belay.replication.log.Notice;
import io.belay.replication.log.OwnerState;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import org.agrona.concurrent.errors.ErrorConsumer;
import org.agrona.concurrent.errors.ErrorLogReader;

/**
 * A point-in-time view of a node's status, read from its mark file, its Aeron counters and its market table. Any process on the
 * node's machine can read the status, and doing so does not affect the node.
 * <pre>{@code
 * NodeStatus status = NodeStatus.read(Path.of("/var/lib/belay/alpha"));
 * if (status.alive() && !status.isStalled())
 * {
 *     for (NodeStatus.Market market : status.markets())
 *     {
 *         System.out.println(market.name() + " " + market.state() + " committed=" + market.committedTxid());
 *     }
 * }
 * }</pre>
 * An instance is never updated, and can be shared between threads. A node refreshes its status up to ten times a second. The
 * values of one market are consistent with each other, but different markets and the node's counters may have been sampled at
 * different times.
 *
 * @param nodeName               the name of the node.
 * @param pid                    the process id of the node; that of its last run if it is not running.
 * @param alive                  whether the process is running and its counters exist.
 * @param starting               whether the process is running but has not yet published all its markets.
 * @param silentMs               the milliseconds since the less recently active of the owner agent and the journal agent last
 *                               ran; up to about 100 for a healthy node, and 0 if the process is not running.
 * @param startMs                the start time of the node, in milliseconds since the Unix epoch.
 * @param aeronDirectory         the directory of the node's media driver.
 * @param journalSequence        the number of entries appended to the journal.
 * @param journalDurableSequence the number of entries that the journal has fsynced.
 * @param journalFailed          whether the journal has failed and rejects all writes.
 * @param clients                the number of connected clients.
 * @param refused                the number of refused appends, counting every attempt.
 * @param defects                the number of malformed messages received.
 * @param errorCount             the number of errors observed.
 * @param instance               a random id of this run of the node.
 * @param values                 the node's counters, by field. A field that the node does not publish is absent.
 * @param markets                the markets, sorted by name.
 * @param errors                 the distinct errors of this run.
 * @param coordinators           the coordinators, as observed by the node.
 * @param readers                the node's local readers, including named readers that have stopped. Remote readers appear
 *                               through the read server on this machine.
 * @param backups                the status of the markets' backups in the cold tier.
 */
@PublicApi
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

    /**
     * The threshold of {@link #isStalled()} in milliseconds: twenty agent heartbeats, and longer than a busy disk should block.
     */
    public static final long STALLED_MS = 2_000;

    /**
     * Returns whether the process exists but one of its agents is not running, because the process is suspended or hung, or its
     * disk has stalled. The media driver eventually times out a suspended node, which is then no longer {@link #alive()}.
     *
     * @return true if {@link #silentMs()} has reached {@link #STALLED_MS}.
     */
    public boolean isStalled()
    {
        return silentMs >= STALLED_MS;
    }

    /**
     * Returns whether the process exists but publishes no counters, because its media driver has stopped or has timed it out.
     *
     * @return true if the node is disconnected from its media driver.
     */
    public boolean isCutOff()
    {
        return !alive && !starting && silentMs > 0;
    }

    /**
     * Returns whether the journal is waiting for its disk, which is full or fails to create the next file. Once the current file
     * is half full as well, appends are refused.
     *
     * @return true while the journal is waiting.
     */
    public boolean isJournalWaiting()
    {
        return 0 != value(NodeField.JOURNAL_WAITS);
    }

    /**
     * Returns one of the node's counters.
     *
     * @param field the counter.
     * @return the value, or 0 if the node does not publish the field.
     */
    public long value(final NodeField field)
    {
        return values.getOrDefault(field, 0L);
    }

    /**
     * The status of one market, as observed by one node.
     *
     * @param name      the name of the market.
     * @param id        the id of the market.
     * @param values    the raw values, by field. A field that the node does not publish is absent.
     * @param nodes     the names of the nodes, by id.
     * @param followers on the owner, the market's followers; on a follower, that node itself; otherwise empty.
     */
    public record Market(
        String name, long id, Map<MarketField, Long> values, Map<Integer, String> nodes, List<MarketFollower> followers)
    {
        private static final String FOLLOWING = "FOLLOWING";
        private static final String OWNER_SILENT = "OWNER_SILENT";
        private static final String RELEASED = "RELEASED";
        private static final String WAITING = "WAITING";

        /**
         * Creates the status of a market without followers.
         *
         * @param name   the name of the market.
         * @param id     the id of the market.
         * @param values the raw values, by field.
         * @param nodes  the names of the nodes, by id.
         */
        public Market(final String name, final long id, final Map<MarketField, Long> values, final Map<Integer, String> nodes)
        {
            this(name, id, values, nodes, List.of());
        }

        private long value(final MarketField field)
        {
            return values.getOrDefault(field, 0L);
        }

        /**
         * Returns whether this node owns the market.
         *
         * @return true on the owner, even if the market is not live.
         */
        public boolean isOwner()
        {
            return OWNER == value(MarketField.ROLE);
        }

        /**
         * Returns whether this node is a follower of the market: a member that is neither its owner nor its standby.
         *
         * @return true on a follower, even if no owner sends it entries; see {@link #isWell()}.
         */
        public boolean isFollower()
        {
            return NEITHER == value(MarketField.ROLE) && value(MarketField.FOLLOWERS) >= MarketTable.IS_FOLLOWER;
        }

        /**
         * Returns whether this node's configuration gives the market followers.
         *
         * @return true if it does, whatever this node's role.
         */
        public boolean hasFollowers()
        {
            return 0 != value(MarketField.FOLLOWERS);
        }

        /**
         * Returns whether the market has been closed. It keeps its role and its state, and can be healthy.
         *
         * @return true if the market accepts no more appends.
         */
        public boolean isClosed()
        {
            return 0 != (value(MarketField.LIST_STATE) & MarketTable.CLOSED);
        }

        /**
         * Returns whether the market was closed because it was created twice, with different placements or names.
         *
         * @return true if an operator has to replace the market.
         */
        public boolean isConflicting()
        {
            return 0 != (value(MarketField.LIST_STATE) & MarketTable.CONFLICTING);
        }

        /**
         * Returns whether the market was created in the last few seconds, and has not failed. Its replicas, followers and backup
         * may not have reported yet.
         *
         * @return true if it is too early to judge the market's health.
         */
        public boolean isJustCreated()
        {
            return 0 != (value(MarketField.LIST_STATE) & MarketTable.JUST_CREATED) && !isConflicting() && !isShortOfDisks() &&
                (isWell() || state().matches("WAITING|OPEN.*|ESTABLISHING") || (isFollower() && "BEHIND".equals(state())));
        }

        /**
         * Returns this node's role in the market.
         *
         * @return "owner", "standby", "follower", or "-" for none of them.
         */
        public String role()
        {
            return isOwner() ? "owner" : isFollower() ? "follower" : NEITHER == value(MarketField.ROLE) ? "-" : "standby";
        }

        /**
         * Returns the state of the owner's term, or of the standby's replication session.
         *
         * @return a status word such as LIVE on an owner or FOLLOWING on a standby or a follower; "-" if there is no state.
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

            if (isFollower())
            {
                return MarketFollower.State.of(code).name();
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

        /** Returns the name of a state. A node of a newer version may publish a code that this version does not know. */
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
         * Returns whether the market's owner has confirmed, within the last few seconds, that this node is not its standby and is
         * not about to become it.
         *
         * @return true if this node is a confirmed spare.
         */
        public boolean isConfirmedSpare()
        {
            return NEITHER == value(MarketField.ROLE) && 0 != value(MarketField.SPARE);
        }

        /**
         * Returns whether this node currently takes no part in the market. This includes a standby that its owner has not yet
         * reached, so it does not imply that the market is healthy; see {@link #isConfirmedSpare()}.
         *
         * @return true if this node neither owns the market nor replicates it as the standby. That includes a follower.
         */
        public boolean isSpare()
        {
            return NEITHER == value(MarketField.ROLE) || (!isOwner() && (RELEASED.equals(state()) || WAITING.equals(state())));
        }

        /**
         * Returns whether the market is healthy on this node.
         *
         * @return true if this node is the owner and the market is LIVE, is the standby or a follower and is FOLLOWING, or
         *         has no role.
         */
        public boolean isWell()
        {
            return (NEITHER == value(MarketField.ROLE) && !isFollower()) ||
                (isOwner() ? OwnerState.LIVE.name() : FOLLOWING).equals(state());
        }

        /**
         * Returns whether this node is the standby or a follower, and the owner is unresponsive.
         *
         * @return true in the state OWNER_SILENT.
         */
        public boolean isOwnerSilent()
        {
            return OWNER_SILENT.equals(state());
        }

        /**
         * Returns the current epoch.
         *
         * @return the epoch of the owner's term, or of the standby's replication session.
         */
        public long epoch()
        {
            return value(MarketField.EPOCH);
        }

        /**
         * Returns W, the number of replicas that must fsync an append before it is acknowledged.
         *
         * @return 1 or 2.
         */
        public int w()
        {
            return (int)value(MarketField.W);
        }

        /**
         * Returns whether this node owns the market and runs it degraded.
         *
         * @return true if W is lower than configured, but not {@link #isBelowMinimumW() below its minimum}.
         */
        public boolean isShortOfDisks()
        {
            return isOwner() && w() < value(MarketField.CONFIGURED_W) && !isBelowMinimumW();
        }

        /**
         * Returns the lowest W at which this node, as the owner, accepts appends.
         *
         * @return 1 or 2.
         */
        public int minimumW()
        {
            return (int)Math.max(1, value(MarketField.MINIMUM_W));
        }

        /**
         * Returns whether this node owns the market, and accepts no appends until a standby has caught up.
         *
         * @return true if W is lower than {@link #minimumW()}.
         */
        public boolean isBelowMinimumW()
        {
            return isOwner() && w() < value(MarketField.MINIMUM_W);
        }

        /**
         * Returns whether a slow standby delays the market's appends, or keeps it degraded. Only the owner reports this.
         */
        public boolean isStandbySlow()
        {
            return 0 != value(MarketField.STANDBY_SLOW);
        }

        /**
         * Returns the last txid.
         *
         * @return on the owner, the last txid assigned; on a standby, the last txid fsynced.
         */
        public long txid()
        {
            return value(MarketField.TXID);
        }

        /**
         * Returns the commit point.
         *
         * @return the highest txid that this node knows to be committed.
         */
        public long committedTxid()
        {
            return value(MarketField.COMMITTED_TXID);
        }

        /**
         * Returns the position of the last entry.
         *
         * @return on the owner, the last position written; on a standby, the last position fsynced.
         */
        public long position()
        {
            return value(MarketField.POSITION);
        }

        /**
         * Returns how far the local journal has fsynced the market.
         *
         * @return the position of the last fsynced entry.
         */
        public long durablePosition()
        {
            return isOwner() ? value(MarketField.DURABLE_POSITION) : value(MarketField.POSITION);
        }

        /**
         * Returns how far the standby has fsynced the market, as known to the owner.
         *
         * @return the last position that the standby has acknowledged; 0 if this node is not the owner.
         */
        public long standbyPosition()
        {
            return value(MarketField.STANDBY_POSITION);
        }

        /**
         * Returns whether the standby's lag is current. While the standby is unavailable or catching up, the owner knows only the
         * position at which the standby was last in sync.
         *
         * @return true if this node is the owner and the market is live at W=2.
         */
        public boolean isLagKnown()
        {
            return isOwner() && 2 == w() && isWell();
        }

        /**
         * Returns the standby's replication lag in entries. Meaningful only if {@link #isLagKnown()}.
         *
         * @return the number of entries that the standby has not acknowledged.
         */
        public long standbyLag()
        {
            return isOwner() && 2 == w() ? Math.max(0, position() - standbyPosition()) : 0;
        }

        /**
         * Returns the local journal's lag in entries.
         *
         * @return the number of entries that the owner's journal has not acknowledged; 0 on a standby, which publishes only its
         *         fsynced position.
         */
        public long ownLag()
        {
            return isOwner() ? Math.max(0, position() - durablePosition()) : 0;
        }

        /**
         * Returns the local journal's lag in bytes.
         *
         * @return the payload bytes of the frames that the owner's journal has not acknowledged.
         */
        public long ownLagBytes()
        {
            return value(MarketField.OWN_LAG_BYTES);
        }

        /**
         * Returns the local journal's lag as a duration.
         *
         * @return the age in nanoseconds of the oldest entry that the owner's journal has not acknowledged; 0 if there is none.
         */
        public long ownLagNs()
        {
            return value(MarketField.OWN_LAG_NS);
        }

        /**
         * Returns the standby's replication lag in bytes. Meaningful only if {@link #isLagKnown()}.
         *
         * @return the payload bytes of the frames that the standby has not acknowledged.
         */
        public long standbyLagBytes()
        {
            return value(MarketField.STANDBY_LAG_BYTES);
        }

        /**
         * Returns the standby's replication lag as a duration. Meaningful even if {@link #isLagKnown()} is false.
         *
         * @return the age in nanoseconds of the oldest entry of this term that the standby has not acknowledged; 0 if there is
         *         none.
         */
        public long standbyLagNs()
        {
            return value(MarketField.STANDBY_LAG_NS);
        }

        /**
         * Returns the median acknowledgement latency in the last second, measured at the owner.
         *
         * @return the latency in nanoseconds; 0 if no append was acknowledged.
         */
        public long ackP50Ns()
        {
            return value(MarketField.ACK_P50_NS);
        }

        /**
         * Returns the 99th percentile of the acknowledgement latency in the last second, measured at the owner.
         *
         * @return the latency in nanoseconds; 0 if no append was acknowledged.
         */
        public long ackP99Ns()
        {
            return value(MarketField.ACK_P99_NS);
        }

        /**
         * Returns the txid of the newest snapshot stored on this node.
         *
         * @return the txid, or 0 if there is no snapshot.
         */
        public long snapshotTxid()
        {
            return value(MarketField.SNAPSHOT_TXID);
        }

        /**
         * Returns the size of the newest snapshot stored on this node.
         *
         * @return the size in bytes, or 0 if there is no snapshot.
         */
        public long snapshotBytes()
        {
            return value(MarketField.SNAPSHOT_BYTES);
        }

        /**
         * Returns how long the owner must be unresponsive before this node takes over automatically. The value comes from this
         * node's configuration; only the standby's value has an effect.
         *
         * @return the timeout in nanoseconds, or 0 if failover requires an operator.
         */
        public long failoverAfterNs()
        {
            return value(MarketField.FAILOVER_AFTER_NS);
        }

        /**
         * Returns the market's owner, as known to this node.
         *
         * @return the node name, or an empty string if the owner is unknown.
         */
        public String owner()
        {
            return node(MarketField.OWNER_NODE);
        }

        /**
         * Returns the market's standby, even if the standby is currently unavailable.
         *
         * @return the node name, or an empty string if there is no standby.
         */
        public String standby()
        {
            return node(MarketField.STANDBY_NODE);
        }

        /**
         * Returns the market's configured owner, which may differ from its current owner.
         *
         * @return the node name, or an empty string if it is unknown.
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
         * Returns which node currently has the permission to run the market degraded (at W=1).
         *
         * @return the holder of the permission; never null.
         */
        public MayGoAlone mayGoAlone()
        {
            return MayGoAlone.of(values.get(MarketField.ALONE));
        }

        /**
         * Returns the failover candidate: the node that takes over automatically once the owner has been unresponsive for
         * {@link #failoverAfterNs}.
         *
         * @return the node name, or an empty string if failover requires an operator.
         */
        public String heir()
        {
            final MayGoAlone permit = mayGoAlone();
            final boolean mayStandbyTakeOver = MayGoAlone.STANDBY == permit || MayGoAlone.COORDINATORS == permit;

            return mayStandbyTakeOver && failoverAfterNs() > 0 ? standby() : "";
        }

        /**
         * Returns whether the configured placement differs from the one recorded in the journal, which takes precedence.
         *
         * @return true if the two differ.
         */
        public boolean configDiffers()
        {
            return 0 != value(MarketField.CONFIG_DIFFERS);
        }
    }

    /**
     * The status of one reader. Each reader publishes its own position; the node does not track it.
     *
     * @param name            the name of the reader, or its process id if it has no name.
     * @param pid             the process id of the reader; for a remote reader, that of the read server.
     * @param state           the state of the reader.
     * @param lagFrames       the number of committed frames in the reader's markets that it has not yet consumed.
     * @param lagNs           an upper bound of the time for which the reader has been lagging, in nanoseconds; 0 if it has no
     *                        lag.
     * @param framesPerSecond the number of frames that the reader consumed in its last full second.
     * @param reconnectCount  the number of times that the reader switched to another node, or reconnected to a restarted node.
     * @param keptBytes       the size of the old journal files that are retained because this reader still needs them.
     * @param error           the last error reported to the reader, or an empty string.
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

    /** The state of a reader. */
    public enum ReaderState
    {
        /** The reader is up to date, or has been lagging for at most a second. */
        LIVE("live"),
        /** The reader has been lagging for more than a second. */
        CATCHING_UP("catching up"),
        /** The reader was closed, or its process has exited. */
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
     * One distinct error from the node's error log.
     *
     * @param count   the number of occurrences.
     * @param firstMs the time of the first occurrence, in milliseconds since the Unix epoch.
     * @param lastMs  the time of the last occurrence, in milliseconds since the Unix epoch.
     * @param text    the exception, including its stack trace.
     */
    public record ObservedError(int count, long firstMs, long lastMs, String text)
    {
        /** Matches the class name that a Throwable prints first, and the category that Aeron's exceptions add after it. */
        private static final Pattern CLASS_NAME =
            Pattern.compile("^(?:[a-z_]\\w*\\.)+(?:\\w+\\$)*(\\w+)(?:: (?:(?:ERROR|WARN|FATAL) - )?|$)");

        /**
         * Returns whether this entry belongs to a normal start or stop. Such an entry is not counted as an error, and is listed
         * only while the node is waiting for a peer or for the coordinators.
         *
         * @return true for a notice, and false for an error.
         */
        public boolean isNotice()
        {
            return text.startsWith(Notice.class.getName());
        }

        /** Merges an error that has the same message but a different stack trace. Users are not shown stack traces. */
        private ObservedError merge(final ObservedError other)
        {
            return new ObservedError(count + other.count, Math.min(firstMs, other.firstMs), Math.max(lastMs, other.lastMs), text);
        }

        /**
         * Returns the error message for display.
         *
         * @return the first line of the text without the exception's class name. If the exception has no message, its simple
         *         class name is returned as lower-case words.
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
     * Reads the status of a node. If the node is not running and its market table is gone, the markets are read from its journal,
     * which can be slow. Thread-safe; blocks on file I/O.
     *
     * @param directory the node directory ({@code belay.dir}).
     * @return the status.
     * @throws ConfigException if no node has run in the directory, or its mark file has an unsupported version.
     * @throws UncheckedIOException if the node's files cannot be read, for example for lack of permission.
     */
    public static NodeStatus read(final Path directory)
    {
        return read(directory, true);
    }

    /**
     * Reads the status as {@link #read(Path)} does, but never reads the journal, so it is suitable for frequent polling. A node
     * that is not running may therefore have no markets.
     *
     * @param directory the node directory ({@code belay.dir}).
     * @return the status.
     * @throws ConfigException if no node has run in the directory, or its mark file has an unsupported version.
     * @throws UncheckedIOException if the node's files cannot be read, for example for lack of permission.
     */
    public static NodeStatus readShown(final Path directory)
    {
        return read(directory, false);
    }

    private static Map<String, ObservedError> readErrors(final NodeMarkFile mark)
    {
        final Map<String, ObservedError> errors = new LinkedHashMap<>();
        final ErrorConsumer collector = (count, firstMs, lastMs, text) ->
        {
            final ObservedError error = new ObservedError(count, firstMs, lastMs, text);
            errors.merge(error.isNotice() + error.firstLine(), error, ObservedError::merge);
        };
        try
        {
            ErrorLogReader.read(mark.errors(), collector);
        }
        catch (final IndexOutOfBoundsException ex)
        {
            errors.clear(); // The node has emptied its full log meanwhile.
            ErrorLogReader.read(mark.errors(), collector);
        }

        return errors;
    }

    private static NodeStatus read(final Path directory, final boolean mayReadJournal)
    {
        JdkAccess.requireBuffers();
        try (NodeMarkFile mark = NodeMarkFile.open(directory))
        {
            final NodeCounterValues counters = NodeCounterValues.of(mark);
            final Map<String, ObservedError> errors = readErrors(mark);

            final long livePid = livePid(directory);
            final boolean isProcessAlive = livePid >= 0;
            // A process that is still opening the journal has not yet replaced the previous mark file.
            final boolean isMarkCurrent = isProcessAlive && livePid == mark.pid();
            final Path cnc = Path.of(mark.aeronDirectory(), CncFileDescriptor.CNC_FILE);
            if (isMarkCurrent && counters.isEmpty() && ReadPermission.isDenied(cnc))
            {
                throw new UncheckedIOException("node " + mark.nodeName() + " is running with pid " + livePid +
                    ", but its status cannot be read: " + ReadPermission.deniedMessage(cnc),
                    new AccessDeniedException(cnc.toString()));
            }

            final MarketTable.Contents table = counters.isEmpty() ?
                MarketTable.Contents.EMPTY : MarketTable.read(mark.aeronDirectory(), mark.nodeId(), mark.instance());
            final boolean isStored = mayReadJournal && !isProcessAlive && table.markets().isEmpty();
            final boolean isAlive = isMarkCurrent && !counters.isEmpty();
            final List<Market> markets = isStored ? StoredMarkets.read(directory, mark.nodeId()) : table.markets();
            final boolean isWaiting = SeenCoordinators.SILENT == counters.value(NodeField.COORDINATOR) ||
                markets.stream().anyMatch((market) -> !market.isWell() || market.isShortOfDisks());

            return new NodeStatus(
                mark.nodeName(),
                livePid > 0 ? livePid : mark.pid(),
                isAlive,
                isProcessAlive && (!isMarkCurrent || isStarting(mark, counters)),
                isMarkCurrent ? Math.max(1, mark.silentMs()) : 0,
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
                ReaderStatuses.of(mark.aeronDirectory(), mark.nodeId(), mark.instance(), table),
                NodeBackups.of(ColdTierFile.read(directory), 0 != counters.value(NodeField.COLD_TIER),
                    isAlive, markets, System.currentTimeMillis()));
        }
    }

    /**
     * Finds the node's process through the journal lock, which the process holds until it exits. Neither a clock change nor a
     * reused pid affects the result.
     *
     * @return the pid of the running process; 0 if the pid is not yet known; -1 if no process is running.
     */
    private static long livePid(final Path directory)
    {
        try
        {
            return JournalFiles.writerPid(NodeConfig.journalIn(directory));
        }
        catch (final AccessDeniedException ex)
        {
            throw new UncheckedIOException(ReadPermission.deniedMessage(Path.of(ex.getFile())), ex);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot determine whether a node is running in " + directory + ": " + ex, ex);
        }
    }

    /** A starting node without counters has not yet advanced its mark file's activity time. A timed-out node has. */
    private static boolean isStarting(final NodeMarkFile mark, final NodeCounterValues counters)
    {
        return counters.isEmpty() ?
            mark.activityMs() == mark.startMs() : 0 == counters.value(NodeField.STARTED);
    }
}
