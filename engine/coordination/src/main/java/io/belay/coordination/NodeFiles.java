package io.belay.coordination;

import java.util.ArrayList;
import java.util.List;

import io.belay.sbe.group.FileFate;

/**
 * The files that a node has of one market, and those that it has recently removed.
 *
 * @param marketName the name of the market.
 * @param nodeId     the id of the node.
 * @param changedAt      the position in the coordinators' log at which this record last changed.
 * @param files      the present files, followed by the removed ones with the most recent removal first.
 */
public record NodeFiles(String marketName, int nodeId, RaftPosition changedAt, List<KnownFile> files)
{
    /** The maximum number of removed files that are remembered. */
    private static final int REMOVED_MAX = 4;

    static NodeFiles none(final String marketName, final int nodeId)
    {
        return new NodeFiles(marketName, nodeId, RaftPosition.BEGINNING, List.of());
    }

    NodeFiles with(final String name, final List<KnownFile> known)
    {
        return new NodeFiles(name, nodeId, changedAt, known);
    }

    /**
     * Returns the version, which changes with each applied report.
     */
    public long version()
    {
        return changedAt.version();
    }

    boolean matchesReport(final List<KnownFile> reported)
    {
        return files.stream().filter(KnownFile::isPresent).toList().equals(reported);
    }

    /** Returns the record of a removed node, without files. The version changes, so that reports still in flight are rejected. */
    NodeFiles cleared(final RaftPosition commandPosition)
    {
        return files.isEmpty() ? this : new NodeFiles(marketName, nodeId, commandPosition, List.of());
    }

    /** Returns the record after a report. Files that are missing from the report are marked as removed, with the given cause. */
    NodeFiles withReport(final List<KnownFile> reported, final FileFate cause, final RaftPosition commandPosition)
    {
        final List<KnownFile> next = new ArrayList<>(reported);
        files.stream()
            .filter((file) -> !file.isAmong(reported))
            .map((file) -> file.isPresent() ? file.asRemoved(cause) : file)
            .limit(REMOVED_MAX)
            .forEach(next::add);

        return new NodeFiles(marketName, nodeId, commandPosition, List.copyOf(next));
    }
}
