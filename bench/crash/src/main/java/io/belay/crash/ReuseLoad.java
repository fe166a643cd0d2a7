package io.belay.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.bench.audit.Frame;
import io.belay.bench.audit.History;
import io.belay.wire.MarketId;

/**
 * Makes both nodes of a pair overwrite retired files. Retention keeps all frames after a snapshot, so snapshots of the checked
 * prefix let it retire files without hiding a frame from the checks.
 */
final class ReuseLoad
{
    /** Hurried appends have 8 KiB, so these fill about six files. */
    private static final int APPENDS = 3_000;
    private static final int RETAINED_FILES_MAX = 3;
    private static final long TIMEOUT_MS = 60_000;

    private final Pair pair;

    ReuseLoad(final Pair pair)
    {
        this.pair = pair;
    }

    /** Writes the files that will be retired. */
    void fillFiles() throws InterruptedException
    {
        pair.wish(History.Instruction.HURRY);
        pair.awaitProgress(APPENDS, TIMEOUT_MS);
    }

    /** Stores a snapshot of each market at the end of the checked prefix. Trading must be paused. */
    void retireChecked() throws IOException, InterruptedException, StuckException
    {
        final Path state = Files.writeString(pair.directory().resolve("snapshot"), "checked");
        pair.retireChecked();
        for (int market = 0; market < Layout.MARKETS.size(); market++)
        {
            final String name = Layout.MARKETS.get(market);
            final Frame head = pair.checked().heads().get(MarketId.of(name));
            if (null != head && !isStored(name, head.txid()))
            {
                final BelayInvocation order = BelayInvocation.sendWithRetries(pair, pair.machine(pair.owner(market)),
                    "snapshot", "--market", name, "--txid", Long.toString(head.txid()), state.toString());
                if (!order.isDone())
                {
                    pair.note("no snapshot: " + order.output()); // The owner may have changed. The last snapshot still applies.
                }
                else if (!Pair.await(TIMEOUT_MS, () -> isStored(name, head.txid())))
                {
                    throw pair.stuck("the snapshot of " + name + " does not reach both nodes");
                }
            }
        }
    }

    /** Returns whether retention keeps every frame that has not been checked. */
    boolean hasSnapshots()
    {
        return Layout.MARKETS.stream().allMatch((name) -> isStored(name, 1));
    }

    private boolean isStored(final String name, final long txid)
    {
        return pair.machines().stream().allMatch((machine) -> machine.status().stream()
            .flatMap((status) -> status.markets().stream())
            .anyMatch((market) -> market.name().equals(name) && market.snapshotTxid() >= txid));
    }

    /** Starts trading at full speed, and waits until it has reached the retired files. Gives up if they are not reused. */
    void hurryIntoReusedFiles() throws InterruptedException
    {
        Pair.await(TIMEOUT_MS, () -> pair.machines().stream().allMatch(ReuseLoad::hasRetired)); // Sealing may lag.
        final long countMax = pair.durableCount() + APPENDS;
        pair.wish(History.Instruction.HURRY);
        Pair.await(TIMEOUT_MS, () -> pair.isInReusedFiles() || pair.durableCount() > countMax);
    }

    private static boolean hasRetired(final Machine machine)
    {
        final String[] names = machine.journal().resolve("queue").toFile().list((directory, name) -> name.endsWith(".cq4"));

        return null != names && names.length <= RETAINED_FILES_MAX;
    }
}
