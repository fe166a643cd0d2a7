package io.belay.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.belay.journal.Sha256;
import io.belay.sbe.group.FileFate;
import io.belay.sbe.group.FileReportDecoder;
import io.belay.sbe.group.GroupFilesDecoder;
import io.belay.sbe.group.GroupFilesEncoder;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The files that each node has reported for each market. Part of {@link CoordinationState}. */
public final class FileManifest
{
    /** The number of reports and files after which a page ends, so that a page fits into one Aeron message. */
    private static final int PAGE_ROWS = 4_000;

    private final TreeMap<Key, NodeFiles> reports = new TreeMap<>();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();

    private record Key(long marketId, int nodeId) implements Comparable<Key>
    {
        private static final Comparator<Key> ORDER =
            Comparator.comparing(Key::marketId, Long::compareUnsigned).thenComparingInt(Key::nodeId);

        @Override
        public int compareTo(final Key other)
        {
            return ORDER.compare(this, other);
        }
    }

    /** Applies a report unless its version is stale. Returns the resulting record for that node and market. */
    NodeFiles apply(final FileReportDecoder report, final List<KnownFile> presentFiles, final RaftPosition commandPosition)
    {
        final Key key = new Key(report.marketId(), report.nodeId());
        final NodeFiles known = reports.getOrDefault(key, NodeFiles.none(report.marketName(), key.nodeId()));
        if (report.version() != known.version())
        {
            return known;
        }

        final NodeFiles next = known.withReport(presentFiles, report.cause(), commandPosition);
        reports.put(key, next);

        return next;
    }

    /** Clears the files of a node that has been removed permanently. Returns the position of the last change to its records. */
    RaftPosition removeNode(final int nodeId, final RaftPosition commandPosition)
    {
        reports.replaceAll((key, report) -> nodeId == key.nodeId() ? report.cleared(commandPosition) : report);

        return reports.values().stream()
            .filter((report) -> nodeId == report.nodeId()).map(NodeFiles::changedAt)
            .reduce(RaftPosition.BEGINNING, RaftPosition::later);
    }

    void removeMarket(final long marketId)
    {
        reports.subMap(new Key(marketId, 0), new Key(marketId, Integer.MAX_VALUE)).clear();
    }

    /** Returns whether the node has ever reported its files. */
    boolean isKnown(final int nodeId)
    {
        return reports.keySet().stream().anyMatch((key) -> nodeId == key.nodeId());
    }

    static List<KnownFile> presentFiles(final FileReportDecoder report)
    {
        final List<KnownFile> files = new ArrayList<>();
        final byte[] sha256 = new byte[Sha256.LENGTH];
        report.files().forEach((file) ->
        {
            file.getSha256(sha256, 0, Sha256.LENGTH);
            files.add(new KnownFile(file.kind(), file.txid(), file.bytesLength(), Sha256.of(sha256), FileFate.HELD));
        });

        return files;
    }

    /** Returns the log position of the last change. */
    RaftPosition lastChange()
    {
        return reports.values().stream().map(NodeFiles::changedAt).reduce(RaftPosition.BEGINNING, RaftPosition::later);
    }

    /** Writes one page, beginning at the given market. Returns its length. */
    private int write(final MutableDirectBuffer buffer, final int offset, final long fromMarketId)
    {
        final Map<Key, NodeFiles> page = new TreeMap<>();
        long nextMarketId = 0;
        long lastMarketId = fromMarketId;
        int rows = 0;
        for (final Map.Entry<Key, NodeFiles> report : reports.tailMap(new Key(fromMarketId, 0)).entrySet())
        {
            if (rows >= PAGE_ROWS && report.getKey().marketId() != lastMarketId)
            {
                nextMarketId = report.getKey().marketId();
                break;
            }

            page.put(report.getKey(), report.getValue());
            lastMarketId = report.getKey().marketId();
            rows += 1 + report.getValue().files().size();
        }

        return write(buffer, offset, nextMarketId, page);
    }

    private int write(
        final MutableDirectBuffer buffer,
        final int offset,
        final long nextMarketId,
        final Map<Key, NodeFiles> page)
    {
        final GroupFilesEncoder encoder = new GroupFilesEncoder().wrapAndApplyHeader(buffer, offset, headerEncoder);
        encoder.nextMarketId(nextMarketId);
        final GroupFilesEncoder.ReportsEncoder rows = encoder.reportsCount(page.size());
        page.forEach((key, report) -> rows.next()
            .marketId(key.marketId())
            .term(report.changedAt().term()).position(report.changedAt().position())
            .nodeId(key.nodeId()).fileCount(report.files().size()));
        final List<KnownFile> all = page.values().stream().flatMap((report) -> report.files().stream()).toList();
        final GroupFilesEncoder.FilesEncoder files = encoder.filesCount(all.size());
        all.forEach((file) -> files.next().txid(file.txid()).bytesLength(file.bytesLength())
            .kind(file.kind()).fate(file.fate()).putSha256(file.sha256().bytes(), 0, Sha256.LENGTH));
        final byte[] names =
            page.values().stream().map(NodeFiles::marketName).collect(Collectors.joining("\n")).getBytes(UTF_8);
        encoder.putNames(names, 0, names.length);

        return MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength();
    }

    /** Writes all pages consecutively. Returns their total length. */
    int writeAll(final MutableDirectBuffer buffer)
    {
        final GroupFilesDecoder page = new GroupFilesDecoder();
        long marketId = 0;
        int length = 0;
        do
        {
            final int pageLength = write(buffer, length, marketId);
            marketId = page.wrapAndApplyHeader(buffer, length, headerDecoder).nextMarketId();
            length += pageLength;
        }
        while (0 != marketId);

        return length;
    }

    /** Replaces the manifest with the pages that {@link #writeAll} has written. */
    void readAll(final DirectBuffer buffer, final int length)
    {
        reports.clear();
        int offset = 0;
        while (offset < length)
        {
            offset += read(buffer, offset);
        }
    }

    /** Adds the reports of one page, which the caller has validated. Returns the length of the page. */
    private int read(final DirectBuffer buffer, final int offset)
    {
        final GroupFilesDecoder page = new GroupFilesDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder);
        final Map<Key, NodeFiles> unnamed = new TreeMap<>();
        final List<Integer> counts = new ArrayList<>();
        page.reports().forEach((report) ->
        {
            unnamed.put(new Key(report.marketId(), report.nodeId()), new NodeFiles(
                "", report.nodeId(), new RaftPosition(report.term(), report.position()), List.of()));
            counts.add(report.fileCount());
        });
        final List<KnownFile> files = new ArrayList<>();
        final byte[] sha256 = new byte[Sha256.LENGTH];
        page.files().forEach((file) ->
        {
            file.getSha256(sha256, 0, Sha256.LENGTH);
            files.add(new KnownFile(file.kind(), file.txid(), file.bytesLength(), Sha256.of(sha256), file.fate()));
        });
        final byte[] bytes = new byte[page.namesLength()];
        page.getNames(bytes, 0, bytes.length);
        final List<String> names = List.of(new String(bytes, UTF_8).split("\n", -1));
        int i = 0;
        int first = 0;
        for (final Map.Entry<Key, NodeFiles> report : unnamed.entrySet())
        {
            final int end = Math.min(files.size(), first + counts.get(i));
            reports.put(report.getKey(), report.getValue().with(
                i < names.size() ? names.get(i) : "", List.copyOf(files.subList(first, end))));
            first = end;
            i++;
        }

        return MessageHeaderEncoder.ENCODED_LENGTH + page.encodedLength();
    }

    /**
     * Returns all reports, sorted by market id and node id.
     */
    public List<NodeFiles> all()
    {
        return List.copyOf(reports.values());
    }
}
