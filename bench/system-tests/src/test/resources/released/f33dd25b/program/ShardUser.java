import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Change;
import io.belay.kv.Pin;
import io.belay.kv.Range;
import io.belay.kv.Shards;
import io.belay.kv.Watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Splits a store, and uses what format 4 adds: a transaction and a watch across shards, bounded adds, and a pin. */
public final class ShardUser
{
    private static final long TIMEOUT_NS = 60_000_000_000L;
    private static final byte[] ANNA = "cash/anna".getBytes(UTF_8);
    private static final byte[] ZOE = "cash/zoe".getBytes(UTF_8);

    public static void main(final String[] args)
    {
        try (BelayStore store = BelayStore.connect(
            new BelayStore.Context(args[1]).aeronDirectoryName(args[0]).connectTimeoutNs(TIMEOUT_NS).timeoutNs(TIMEOUT_NS)))
        {
            System.out.println("format " + store.format() + ", sums " + store.add(ANNA, 100) + " " + store.add(ZOE, 5));
            final Shards shards = store.shards();
            System.out.println("shards " + shards.execute(shards.planner().split(ZOE, null), (map) -> { }).shards());

            try (Watch watch = store.watch(Range.prefix("cash/")); Pin pin = store.current().pin(Duration.ofMinutes(5)))
            {
                for (final long amount : new long[] {500, 30})
                {
                    System.out.println("transfer of " + amount + ": " +
                        store.commit(new Batch().add(ANNA, -amount, 0, Long.MAX_VALUE).add(ZOE, amount)).result());
                }

                final List<Change> changes = new ArrayList<>();
                while (changes.size() < 2)
                {
                    changes.addAll(watch.poll(TIMEOUT_NS));
                }

                changes.forEach((change) -> System.out.println(change.kind() + " " + change.item().keyText() + "=" +
                    change.item().text() + " in " + store.ownerOf(change.item().key()).shard()));
                System.out.println("pinned: " + store.at(pin.timestamp()).get(ZOE).text());
            }
        }
    }
}
