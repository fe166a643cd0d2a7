package io.belay.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

import io.belay.journal.Sha256;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.FileAnswerDecoder;
import io.belay.sbe.group.FileFate;
import io.belay.sbe.group.FileKind;
import io.belay.sbe.group.FileReportEncoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2LongHashMap;

/**
 * Reports the node's files to the coordinators after each change, and retries until a majority has applied the report.
 * <p>
 * {@link #onChange} lists the files, so it must be called on a thread that may block on the disk. All other methods run on the
 * thread that communicates with the coordinators.
 * <p>
 * A report is applied, and changes the version, even if its content is already known. This invalidates any report that is still
 * in flight from an earlier incarnation of the node.
 */
public final class FileReports
{
    private static final long REPEAT_NS = 100_000_000;
    /** The limit of the back-off. Every report takes space in the coordinators' log. */
    private static final long REPEAT_NS_MAX = 5_000_000_000L;

    private final int nodeId;
    private final LongFunction<String> marketNames;
    private final LongFunction<List<StoredSnapshot>> snapshots;
    private final Map<Long, Report> changes = new ConcurrentHashMap<>();
    private final Map<Long, Report> reports = new HashMap<>();
    private final Long2LongHashMap versions = new Long2LongHashMap(0);
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final FileReportEncoder encoder = new FileReportEncoder();
    private long correlationId;

    /** The report of one market, until a majority has applied it. */
    private static final class Report
    {
        final List<StoredSnapshot> held;
        final FileFate cause;
        long correlationId;
        /** The version that resulted from applying this report, or 0 if it has not been applied. */
        long takenVersion;
        long sentNs;
        long repeatNs;

        Report(final List<StoredSnapshot> held, final FileFate cause)
        {
            this.held = held;
            this.cause = cause;
        }
    }

    FileReports(
        final int nodeId, final LongFunction<String> marketNames, final LongFunction<List<StoredSnapshot>> snapshots)
    {
        this.nodeId = nodeId;
        this.marketNames = marketNames;
        this.snapshots = snapshots;
    }

    /**
     * Lists a market's files and queues a report. Called when the files have changed, or may have changed while the node was
     * down.
     *
     * @param marketId the id of the market.
     * @param cause    the reason to record for files that are missing from this report.
     */
    public void onChange(final long marketId, final FileFate cause)
    {
        changes.put(marketId, new Report(snapshots.apply(marketId), cause));
    }

    boolean areTold()
    {
        return changes.isEmpty() && reports.isEmpty();
    }

    int send(final ReplicatedLog log, final long nowNs)
    {
        for (final Long marketId : List.copyOf(changes.keySet()))
        {
            final Report report = changes.remove(marketId);
            correlationId++;
            report.correlationId = correlationId;
            reports.put(marketId, report);
        }

        int work = 0;
        for (final Map.Entry<Long, Report> each : reports.entrySet())
        {
            final Report report = each.getValue();
            if (0 == report.repeatNs || nowNs - report.sentNs >= report.repeatNs)
            {
                if (!send(log, each.getKey(), report))
                {
                    return work; // The log would not accept the remaining reports either.
                }

                report.sentNs = nowNs;
                report.repeatNs = Math.min(Math.max(REPEAT_NS, 2 * report.repeatNs), REPEAT_NS_MAX);
                work++;
            }
        }

        return work;
    }

    private boolean send(final ReplicatedLog log, final long marketId, final Report report)
    {
        encoder.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .correlationId(report.correlationId)
            .marketId(marketId)
            .version(0 == report.takenVersion ? versions.get(marketId) : 0)
            .nodeId(nodeId)
            .cause(report.cause);
        final FileReportEncoder.FilesEncoder files = encoder.filesCount(report.held.size());
        report.held.forEach((snapshot) -> files.next()
            .txid(snapshot.txid()).bytesLength(snapshot.bytesLength()).kind(FileKind.SNAPSHOT)
            .putSha256(snapshot.sha256().bytes(), 0, Sha256.LENGTH));
        final byte[] name = marketNames.apply(marketId).getBytes(UTF_8);
        encoder.putMarketName(name, 0, name.length);

        return log.propose(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength());
    }

    void onAnswer(final FileAnswerDecoder answer)
    {
        versions.put(answer.marketId(), answer.version());
        final Report report = reports.get(answer.marketId());
        if (null != report && report.correlationId == answer.correlationId())
        {
            final boolean isTaken = BooleanType.T == answer.held() &&
                (BooleanType.T == answer.taken() || report.takenVersion == answer.version());
            report.takenVersion = isTaken ? answer.version() : 0;
            if (!isTaken)
            {
                report.repeatNs = 0; // Retry at once with the version from this response.
            }
            else if (BooleanType.T == answer.kept())
            {
                reports.remove(answer.marketId());
            }
        }
    }
}
