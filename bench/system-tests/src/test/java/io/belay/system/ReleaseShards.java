package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.StoreCalls.bytes;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.fixture.StoreCalls;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.ShardPlan;
import io.belay.node.RunningNode;
import io.belay.sbe.kv.KvCommitDecoder;
import io.belay.sbe.kv.KvImportDecoder;
import io.belay.sbe.kv.KvPrepareDecoder;
import io.belay.sbe.kv.KvRangeStepDecoder;
import io.belay.sbe.kv.KvResolveDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.transport.Await;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The cluster in a {@link Release}'s {@code shards.zip.xz}: a store with three shards, whose nodes have crashed during two
 * transactions and a move. Shard "second" begins at key "h", and shard "third" at "p".
 * <ul>
 * <li>A transfer of 30 from "ida" to "paul" is prepared in "third", and its commit is in the log of "second". It must commit.
 * <li>A transfer of 7 from "anna" to "karl" is prepared in "second", and was never committed. It must abort.
 * <li>The keys from "t" on are fenced in "third", and have been copied to the first shard. They must move there.
 * </ul>
 */
final class ReleaseShards
{
    static final String ARCHIVE = "shards.zip.xz";
    static final String SECOND = "second";
    static final String THIRD = "third";
    static final List<String> ACCOUNTS = List.of("anna", "ida", "karl", "paul");

    private ReleaseShards()
    {
    }

    /** Starts only the media driver. Gamma is the standby of "second", so that stopping it stalls just that shard. */
    static Cluster cluster(final Path directory)
    {
        final Cluster cluster = Cluster.withDriver(directory).withStore(STORE, SECOND, THIRD)
            .withGamma().with("belay.market.second.standby", GAMMA).with("belay.replica.timeout", "5m")
            .with("belay.kv.limits.history", "8784h").with("belay.kv.limits.snapshot.interval", "8784h");

        return cluster;
    }

    /** Returns a line for each key that the transfers do not write, with its value, version and expiry. */
    static List<String> otherKeys(final BelayStore store)
    {
        return Stream.of(ReleaseServices.content(store).split(" ", -1))
            .filter((item) -> !ACCOUNTS.contains(item.substring(0, item.indexOf('=')))).toList();
    }

    /** Returns the steps of transactions and moves in a shard's log, without repetitions. */
    static String steps(final Path directory, final String shard)
    {
        return JournalContent.of(directory.resolve(ALPHA)).frames(shard).stream().map((frame) -> new UnsafeBuffer(frame.bytes()))
            .map((frame) -> switch (Entry.templateId(frame, 0))
            {
                case KvPrepareDecoder.TEMPLATE_ID -> " PREPARE";
                case KvCommitDecoder.TEMPLATE_ID -> " COMMIT";
                case KvResolveDecoder.TEMPLATE_ID -> " RESOLVE";
                case KvImportDecoder.TEMPLATE_ID -> " IMPORT";
                case KvRangeStepDecoder.TEMPLATE_ID ->
                    " " + new KvRangeStepDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder()).step();
                default -> "";
            }).reduce("", (steps, step) -> steps.endsWith(step) ? steps : steps + step);
    }

    /** Checks that the logs end in the middle of the transactions and the move. */
    static void assertInterrupted(final Path directory)
    {
        assertLinesMatch(List.of(".* BEGIN IMPORT", ".* COMMIT PREPARE", ".* PREPARE FENCE"),
            Stream.of(STORE, SECOND, THIRD).map((shard) -> steps(directory, shard)).toList());
    }

    /** Fills the directory, and records {@link #otherKeys}. */
    static void record(final Release release, final Path directory) throws IOException
    {
        try (Cluster cluster = cluster(directory))
        {
            cluster.with("belay.kv.limits.snapshot.interval", "1s");
            final RunningNode gamma = cluster.start(GAMMA);
            final BelayStore store = cluster.startAll().stores().connect(STORE);
            fill(store);
            final BelayStore committing = connectToAllShards(cluster);
            final BelayStore aborting = connectToAllShards(cluster);
            Files.write(release.file("shards.txt"), otherKeys(store));
            final ShardPlan move = store.shards().planner().split(bytes("t"), STORE);
            // The condition locks a key of the moving range, which holds the move at its fence.
            final Batch transfer = transfer("ida", "paul", 30).expect(bytes("trade/1"), store.get("trade/1").timestamp());

            gamma.crash();
            runUntil(() -> committing.commit(transfer), directory, SECOND, "COMMIT");
            runUntil(() -> aborting.commit(transfer("anna", "karl", 7)), directory, SECOND, "PREPARE");
            final long prepared = JournalContent.of(directory.resolve(ALPHA)).frames(THIRD).size();
            Await.until("a snapshot has the locks", () -> Stream.ofNullable(store.shards().statistics(THIRD).get(BETA))
                .anyMatch((replica) -> replica.status().snapshotTxid() >= prepared));
            runUntil(() -> store.shards().execute(move, (map) -> { }), directory, THIRD, "FENCE");
            cluster.alpha().crash();
            cluster.beta().crash();
        }

        assertInterrupted(directory);
    }

    private static void fill(final BelayStore store)
    {
        ACCOUNTS.forEach((account) -> store.put(account, "100"));
        IntStream.range(0, 10).forEach((i) -> store.put("trade/" + i, "filled-" + i));
        StoreCalls.change(store, (planner) -> planner.split(bytes("p"), THIRD));
        StoreCalls.change(store, (planner) -> planner.split(bytes("h"), SECOND));
        StoreCalls.change(store, (planner) -> planner.addRule("book/", '/'));
        StoreCalls.change(store, (planner) -> planner.assignPartition("book/", "BTC", THIRD));
        store.put("book/BTC/1", "bid");
        store.put(bytes("session"), bytes("open"), Duration.ofDays(30 * 365));
        store.delete("trade/0");
    }

    private static BelayStore connectToAllShards(final Cluster cluster)
    {
        final BelayStore store = cluster.stores().connect(STORE);
        assertTrue(store.commit(transfer("anna", "ida", 0).add(bytes("paul"), 0)).isDone());
        ACCOUNTS.forEach(store::get); // Waits until the locks are released.

        return store;
    }

    static Batch transfer(final String from, final String to, final long amount)
    {
        return new Batch().add(bytes(from), -amount).add(bytes(to), amount);
    }

    /** Starts a call that blocks until its client is closed, and waits until a shard's log ends with a step. */
    private static void runUntil(final Runnable call, final Path directory, final String shard, final String step)
    {
        final FutureTask<Void> task = new FutureTask<>(call, null);
        new Thread(task).start();
        Await.until(step + " in " + shard, () -> steps(directory, shard).endsWith(step), () -> task + steps(directory, shard));
    }
}
