package io.belay.files.internal.retention;

/** What the cold tier keeps of one market. */
public record MarketRetention(int snapshotsKept, long keepMs, boolean isPlainStream)
{
}
