package io.belay.cli.status;

import io.belay.cli.common.CompactNumbers;
import io.belay.cli.common.Terminal;
import io.belay.cli.watch.BackupProblem;
import io.belay.cli.watch.MarketLifecycle;
import io.belay.cli.watch.NodeTasks;
import io.belay.node.MarketBackup;
import io.belay.node.MarketField;
import io.belay.node.MayGoAlone;
import io.belay.node.MetricDefinition;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.SeenCoordinators;
import io.belay.node.runtime.BatchStorage;
import io.belay.node.status.LinkStatus;
import io.belay.node.status.ObservedReplica;
import io.belay.node.status.PublishedMarkets;
import io.belay.support.text.Paragraph;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;
import io.belay.wire.Epoch;
import org.agrona.SystemUtil;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats a node's status as human-readable text, with numbers in full. Used when {@code --watch} is not given.
 */
public final class StatusText
{
    private static final long RECENT_MS = TimeUnit.MINUTES.toMillis(10);

    private StatusText()
    {
    }

    /** Prints the status without wrapping, for a file or pipe, where scripts expect one line per row. */
    static void print(
        final NodeStatus status,
        final List<NodeStatus.Market> markets,
        final boolean isHealthy,
        final boolean includesOldErrors,
        final PrintWriter out)
    {
        print(status, markets, List.of(), isHealthy, includesOldErrors, Terminal.NONE.columns(), out);
    }

    /** Prints the status in lines of at most the given width. */
    static void print(
        final NodeStatus status,
        final List<NodeStatus.Market> markets,
        final List<ObservedReplica> replicas,
        final boolean isHealthy,
        final boolean includesOldErrors,
        final int width,
        final PrintWriter out)
    {
        final StringWriter text = new StringWriter();
        printUnwrapped(status, markets, replicas, isHealthy, includesOldErrors, width, new PrintWriter(text));
        text.toString().lines().flatMap((line) -> Paragraph.fold(line, width).stream()).forEach(out::println);
    }

    private static void printUnwrapped(
        final NodeStatus status,
        final List<NodeStatus.Market> markets,
        final List<ObservedReplica> replicas,
        final boolean isHealthy,
        final boolean includesOldErrors,
        final int width,
        final PrintWriter out)
    {
        out.printf(Locale.ROOT, "node %s  pid %d %s  since %s  aeron.dir %s%n",
            status.nodeName(), status.pid(), state(status),
            Instant.ofEpochMilli(status.startMs()), status.aeronDirectory());
        if (status.values().isEmpty())
        {
            out.println("the node is not publishing metrics" + (markets.isEmpty() ? "" : "; these markets were read from its " +
                "journal") +
                ". 'belay verify' and 'belay dump' can still read the journal");
        }
        else
        {
            out.printf(Locale.ROOT,
                "journal entries %,d  durable %,d%s  clients %d  refused tries %,d  unreadable %,d  errors %,d%n",
                status.journalSequence(), status.journalDurableSequence(), journalState(status),
                status.clients(), status.refused(), status.defects(), status.errorCount());
        }

        if (status.alive())
        {
            out.printf(Locale.ROOT, "%s  in the last second: acks p50 %s p99 %s  forces p50 %s p99 %s%n",
                metrics(status, NodeField.APPENDS, NodeField.ACKS, NodeField.UNKNOWN, NodeField.FORCES),
                time(status, NodeField.ACK_P50_NS), time(status, NodeField.ACK_P99_NS),
                time(status, NodeField.FORCE_P50_NS), time(status, NodeField.FORCE_P99_NS));
        }

        if (status.alive() && BatchStorage.UNKNOWN != BatchStorage.of(status))
        {
            out.println(BatchStorage.of(status).line());
        }

        if (status.alive() && null != LinkStatus.of(status))
        {
            out.println("links " + link(status) + "  " + rejectedDatagrams(status));
        }

        if (status.alive() && status.value(NodeField.LINK_NAKS) + status.value(NodeField.LINK_RETRANSMITS) > 0)
        {
            out.printf(Locale.ROOT, "packet loss: retransmissions requested %,d  sent %,d%n",
                status.value(NodeField.LINK_NAKS), status.value(NodeField.LINK_RETRANSMITS));
        }

        if (status.alive() && !status.coordinators().names().isEmpty())
        {
            out.println(coordinators(status.coordinators()));
        }

        NodeTasks.of(status).forEach((task) -> out.println(oneLine(task.message())));
        if (status.alive() && !status.starting() && status.markets().isEmpty())
        {
            out.println(PublishedMarkets.isTableMissing(status) ?
                "the markets are UNKNOWN, because their table is missing from aeron.dir: restart the node" :
                "the node has no markets; see 'belay market create'");
        }
        markets(status, markets, width, out);
        followers(status.alive() ? markets : List.of(), width, out);
        backups(status.backups().select(markets), width, out);
        readers(status, width, out);
        ReplicaTable.of(replicas).print(width, out);
        errors(status, isHealthy, includesOldErrors || !status.alive() ? 0 : System.currentTimeMillis() - RECENT_MS, out);
    }

    private static void markets(
        final NodeStatus status, final List<NodeStatus.Market> markets, final int width, final PrintWriter out)
    {
        final TextTable<NodeStatus.Market> table = new TextTable<>(markets);
        table.left("MARKET", NodeStatus.Market::name);
        table.left("ROLE", NodeStatus.Market::role);
        table.left("STATE", NodeStatus.Market::state);
        table.left("EPOCH", (market) -> Epoch.toString(market.epoch()));
        table.right("W", (market) -> Integer.toString(market.w()));
        column(table, MarketField.TXID);
        table.right("COMMITTED", (market) -> status.values().isEmpty() ? "-" : number(market.committedTxid()));
        column(table, MarketField.POSITION);
        table.right("LAG", StatusText::lag);
        table.right("SNAPSHOT", (market) -> 0 == market.snapshotTxid() ? "-" : number(market.snapshotTxid()));
        Stream.of(MarketField.values())
            .filter((field) -> field.compareTo(MarketField.CONFIGURED_OWNER_NODE) > 0)
            .forEach((field) -> column(table, field));
        table.left("HEIR", (market) -> market.heir().isEmpty() ? "-" : market.heir());
        table.left("AFTER", (market) -> market.heir().isEmpty() ? "-" : failoverTimeout(market));
        table.left("ALONE", (market) -> market.mayGoAlone().toString());
        table.left("", (market) -> note(status, market));
        table.print(width, out);
    }

    private static void column(final TextTable<NodeStatus.Market> table, final MarketField field)
    {
        table.right(label(MetricDefinition.of(field)).toUpperCase(Locale.ROOT),
            (market) -> value(MetricDefinition.of(field), market));
    }

    /**
     * Formats the given fields, followed by all fields that are declared after {@code COORDINATORS_AWAY}, which have no fixed
     * position in the output.
     */
    static String metrics(final NodeStatus status, final NodeField... named)
    {
        final Stream<NodeField> others =
            Stream.of(NodeField.values()).filter((field) -> field.compareTo(NodeField.COORDINATORS_AWAY) > 0);

        return Stream.concat(Stream.of(named), others)
            .map((field) -> label(MetricDefinition.of(field)) + " " + value(MetricDefinition.of(field), status))
            .collect(Collectors.joining("  "));
    }

    /** Returns the label of a metric: its name in lower-case words, without the JSON object prefix and the {@code Ns} suffix. */
    private static String label(final MetricDefinition<?> metric)
    {
        return metric.name().replaceAll("^.*\\.|Ns$", "").replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    }

    private static <T> String value(final MetricDefinition<T> metric, final T source)
    {
        final Object value = metric.value().apply(source);

        return value instanceof Long number ?
            MetricDefinition.Unit.NS == metric.unit() ? CompactNumbers.time(number) : number(number) : String.valueOf(value);
    }

    public static String number(final long value)
    {
        return String.format(Locale.ROOT, "%,d", value);
    }

    /** Describes whether the node's links are encrypted, and if plaintext is accepted, which network they are exposed to. */
    static String link(final NodeStatus status)
    {
        final LinkStatus link = LinkStatus.of(status);
        final long secrets = status.value(NodeField.LINK_SECRETS);
        final boolean acceptsPlaintext = 0 != status.value(NodeField.LINK_TAKES_PLAIN);
        final StringJoiner label = new StringJoiner(", ");
        if (0 != status.value(NodeField.LINK_FILE_REFUSED))
        {
            label.add("SECRET FILE REFUSED (see the driver's log)");
        }

        label.add(link.isEncrypting() ? "encrypted with " + link.secret() : "plaintext");
        if (secrets > (link.isEncrypting() ? 1 : 0))
        {
            label.add(secrets + (1 == secrets ? " secret accepted" : " secrets accepted"));
        }

        if (link.isEncrypting() && acceptsPlaintext)
        {
            label.add("plaintext accepted");
        }

        return label + (!acceptsPlaintext ? "" : switch (link.network())
        {
            case LOOPBACK -> ", on this machine only";
            case TRUSTED -> ", on a trusted network";
            case OPEN -> ": OPEN TO WHOEVER REACHES THE PORTS";
        });
    }

    private static String rejectedDatagrams(final NodeStatus status)
    {
        final long forbidden = status.value(NodeField.LINK_FORBIDDEN);

        return String.format(Locale.ROOT, "refused: plain %,d  foreign %,d  repeated %,d  stale %,d",
            status.value(NodeField.LINK_PLAIN), status.value(NodeField.LINK_FOREIGN), status.value(NodeField.LINK_REPEATED),
            status.value(NodeField.LINK_STALE)) +
            (0 == forbidden ? "" : String.format(Locale.ROOT, "  forbidden %,d", forbidden));
    }

    /** Describes the coordinators: their names, their leader, and the consequences if some are unavailable. */
    static String coordinators(final SeenCoordinators coordinators)
    {
        return "coordinators " + String.join(", ", coordinators.names()) + ": " + (coordinators.isSilent() ?
            "NO LEADER ANSWERS. No further market can switch to W=1 until a majority of the coordinators is running" :
            (coordinators.leader().isEmpty() ? "looking for the leader" : coordinators.leader() + " is the leader") +
                QuorumMargin.describe(coordinators.away(), coordinators.names().size()));
    }

    /** Formats how long the owner may be unresponsive before the failover candidate takes over. */
    static String failoverTimeout(final NodeStatus.Market market)
    {
        return SystemUtil.formatDuration(market.failoverAfterNs());
    }

    private static void followers(final List<NodeStatus.Market> markets, final int width, final PrintWriter out)
    {
        final FollowerTable followers = FollowerTable.of(markets);
        followers.table(StatusText::oneLine).print(width, out);
        followers.problems().forEach((problem) -> out.println("- " + oneLine(problem)));
    }

    private static void backups(final Map<String, MarketBackup> backups, final int width, final PrintWriter out)
    {
        BackupTable.print(backups, false, (name) -> name, width, out);
        BackupProblem.messages(backups).forEach((sentence) -> out.println("- " + sentence));
    }

    private static void readers(final NodeStatus status, final int width, final PrintWriter out)
    {
        final TextTable<NodeStatus.Reader> table = new TextTable<>(status.readers());
        table.left("READER", (reader) -> oneLine(reader.name()));
        table.left("STATE", (reader) -> reader.state().toString());
        table.right("LAG", (reader) -> number(reader.lagFrames()));
        table.right("TIME", (reader) -> CompactNumbers.time(reader.lagNs()));
        table.right("FRAMES/S", (reader) -> number(reader.framesPerSecond()));
        table.right("RECONNECTS", (reader) -> number(reader.reconnectCount()));
        table.right("KEPT", StatusText::retainedBytes);
        table.left("", (reader) -> oneLine(reader.error()));
        table.print(width, out);
    }

    public static String retainedBytes(final NodeStatus.Reader reader)
    {
        return 0 == reader.keptBytes() ? "-" : CompactNumbers.count(reader.keptBytes());
    }

    /** Makes text from another process safe to print on one line, so that it cannot be mistaken for a separate row. */
    public static String oneLine(final String text)
    {
        return TerminalText.of(text).replace('\n', ' ').replace('\t', ' ');
    }

    /** Prints the errors that last occurred at or after the given time, and only the number of older ones. */
    private static void errors(
        final NodeStatus status, final boolean isHealthy, final long fromMs, final PrintWriter out)
    {
        if (isHealthy && status.errors().stream().anyMatch((error) -> error.lastMs() >= fromMs))
        {
            out.println("the node is healthy now; reported earlier:");
        }

        int oldCount = 0;
        for (final NodeStatus.ObservedError error : status.errors())
        {
            if (error.lastMs() < fromMs)
            {
                oldCount++;
            }
            else
            {
                out.printf(Locale.ROOT, "%s %,d times, last %s: %s%n", error.isNotice() ? "notice" : "error",
                    error.count(), Instant.ofEpochMilli(error.lastMs()), TerminalText.of(error.firstLine()));
            }
        }

        if (oldCount > 0)
        {
            out.printf(
                Locale.ROOT, "errors older than ten minutes, listed with --all-errors: %,d%n", oldCount);
        }
    }

    private static String note(final NodeStatus status, final NodeStatus.Market market)
    {
        final List<String> notes = new ArrayList<>();
        if (!status.alive())
        {
            notes.add(status.values().isEmpty() ? "read from the journal" : "last known state");
        }

        if (market.isClosed())
        {
            notes.add(market.isConflicting() ? "CONFLICT: " + MarketLifecycle.CONFLICT_ADVICE : "closed");
        }
        else if (status.alive() && market.isJustCreated())
        {
            notes.add("just created");
        }

        if (status.alive() && market.isConfirmedSpare())
        {
            notes.add(market.isFollower() ? "owner " + market.owner() + " runs version 0.3, or does not list this follower" :
                "spare: " + market.owner() + " owns it and does not need this node");
        }

        if (market.isShortOfDisks())
        {
            notes.add("on one disk only");
        }

        if (market.isBelowMinimumW())
        {
            notes.add("BELOW w.min: accepts no appends until a standby has caught up");
        }

        if (market.isStandbySlow())
        {
            notes.add("SLOW STANDBY: check its disk and network");
        }

        if (status.alive() && market.isOwnerSilent() && !market.isFollower())
        {
            notes.add((status.value(NodeField.LINK_FOREIGN) + status.value(NodeField.LINK_PLAIN) > 0 ?
                "datagrams were rejected, so the owner may be running with a different secret: check that first. Otherwise " :
                "") +
                unresponsiveOwnerAdvice(status.nodeName(), market));
        }

        if (market.configDiffers())
        {
            notes.add("not as configured: changed by an operator, a failover or the outage of a replica");
        }

        return String.join("; ", notes);
    }

    /**
     * Describes what happens when the owner is unresponsive: either this standby takes over automatically, or an operator must
     * act.
     */
    private static String unresponsiveOwnerAdvice(final String self, final NodeStatus.Market market)
    {
        final MayGoAlone permitHolder = market.mayGoAlone();
        if (self.equals(market.heir()))
        {
            return "this node takes over automatically once the owner has been unresponsive for " + failoverTimeout(market) +
                (MayGoAlone.COORDINATORS == permitHolder ? ", if the coordinators permit it" : "");
        }

        final boolean mayStandbyTakeOver = MayGoAlone.STANDBY == permitHolder || MayGoAlone.COORDINATORS == permitHolder;

        return "start node " + market.owner() + (mayStandbyTakeOver && self.equals(market.standby()) ?
            ", or take over on this node: 'belay promote --node " + self + " --market " + market.name() + "'" :
            ": this node is not permitted to run the market at W=1");
    }

    /** Describes the state of the node's process. */
    static String state(final NodeStatus status)
    {
        if (status.starting())
        {
            return status.values().isEmpty() && status.silentMs() > 0 ? "waits for its media driver" : "starting";
        }

        if (status.isStalled())
        {
            return "STALLED: no progress for " + status.silentMs() / 1000 + " s";
        }

        return status.alive() ? "alive" : status.isCutOff() ? "runs WITHOUT ITS MEDIA DRIVER" : "NOT RUNNING";
    }

    /** Returns the warning to append to the journal's metrics, or an empty string if the journal is healthy. */
    static String journalState(final NodeStatus status)
    {
        return status.journalFailed() ? "  FAILED" : status.isJournalWaiting() ? "  WAITS FOR ITS DISK" : "";
    }

    private static String time(final NodeStatus status, final NodeField field)
    {
        return CompactNumbers.time(status.value(field));
    }

    private static String lag(final NodeStatus.Market market)
    {
        if (!market.isOwner() || 2 != market.w())
        {
            return "-";
        }

        return market.isLagKnown() ? number(market.standbyLag()) : "unknown";
    }
}
