package io.belay.coordination;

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

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reports the node's files to the coordinators after each change, and retries until a majority has applied the report.
 * <p>
 * {@link #onChange} lists the files, so it must be called on a thread that may block on the disk. All other methods run on the
 * thread that communicates with the coordinators.
 * <p>
 * A report is applied, and changes the version, even if its content is already known. This invalidates any report that is still
 * in flight from an earlier incarnation of the node.
 */
public final class FileReporter
{
    private static final long RETRY_NS = 100_000_000;
    /** The limit of the back-off. Every report takes space in the coordinators' log. */
    private static final long RETRY_NS_MAX = 5_000_000_000L;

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
        final List<StoredSnapshot> presentSnapshots;
        final FileFate cause;
        long correlationId;
        /** The version that resulted from applying this report, or 0 if it has not been applied. */
        long acceptedVersion;
        long sentNs;
        long retryNs;

        Report(final List<StoredSnapshot> presentSnapshots, final FileFate cause)
        {
            this.presentSnapshots = presentSnapshots;
            this.cause = cause;
        }
    }

    FileReporter(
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

    void forgetMarket(final long marketId)
    {
        changes.remove(marketId);
        reports.remove(marketId);
        versions.remove(marketId);
    }

    boolean isIdle()
    {
        return changes.isEmpty() && reports.isEmpty();
    }

    int send(final ReplicatedLog log, final long nowNs)
    {
        if (isIdle())
        {
            return 0; // Even an empty map is slow to iterate, once it has held all markets.
        }

        for (final Long marketId : List.copyOf(changes.keySet()))
        {
            final Report report = changes.remove(marketId);
            correlationId++;
            report.correlationId = correlationId;
            reports.put(marketId, report);
        }

        int work = 0;
        final Iterator<Map.Entry<Long, Report>> pending = reports.entrySet().iterator();
        while (pending.hasNext())
        {
            final Map.Entry<Long, Report> each = pending.next();
            final Report report = each.getValue();
            if (0 == report.retryNs || nowNs - report.sentNs >= report.retryNs)
            {
                final String marketName = marketNames.apply(each.getKey());
                if (null == marketName)
                {
                    pending.remove(); // The market is deleted.
                    continue;
                }

                if (!send(log, each.getKey(), marketName, report))
                {
                    return work; // The log would not accept the remaining reports either.
                }

                report.sentNs = nowNs;
                report.retryNs = Math.min(Math.max(RETRY_NS, 2 * report.retryNs), RETRY_NS_MAX);
                work++;
            }
        }

        return work;
    }

    private boolean send(final ReplicatedLog log, final long marketId, final String marketName, final Report report)
    {
        encoder.wrapAndApplyHeader(buffer, 0, headerEncoder)
            .correlationId(report.correlationId)
            .marketId(marketId)
            .version(0 == report.acceptedVersion ? versions.get(marketId) : 0)
            .nodeId(nodeId)
            .cause(report.cause);
        final FileReportEncoder.FilesEncoder files = encoder.filesCount(report.presentSnapshots.size());
        report.presentSnapshots.forEach((snapshot) -> files.next()
            .txid(snapshot.txid()).bytesLength(snapshot.bytesLength()).kind(FileKind.SNAPSHOT)
            .putSha256(snapshot.sha256().bytes(), 0, Sha256.LENGTH));
        final byte[] name = marketName.getBytes(UTF_8);
        encoder.putMarketName(name, 0, name.length);

        return log.propose(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength());
    }

    void onResponse(final FileAnswerDecoder response)
    {
        if (!reports.containsKey(response.marketId()) && !versions.containsKey(response.marketId()))
        {
            return; // The market is deleted.
        }

        versions.put(response.marketId(), response.version());
        final Report report = reports.get(response.marketId());
        if (null != report && report.correlationId == response.correlationId())
        {
            final boolean isAccepted = BooleanType.T == response.held() &&
                (BooleanType.T == response.taken() || report.acceptedVersion == response.version());
            report.acceptedVersion = isAccepted ? response.version() : 0;
            if (!isAccepted)
            {
                report.retryNs = 0; // Retry at once with the version from this response.
            }
            else if (BooleanType.T == response.kept())
            {
                reports.remove(response.marketId());
            }
        }
    }
}
