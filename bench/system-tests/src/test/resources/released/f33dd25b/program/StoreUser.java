import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;

import java.time.Duration;

/** Uses a key-value store: writes, a transaction, a conflict, pipelined writes, and reads of the past. */
public final class StoreUser
{
    private static final long TIMEOUT_NS = 60_000_000_000L;

    public static void main(final String[] args)
    {
        try (BelayStore store = BelayStore.connect(new BelayStore.Context(args[1])
            .aeronDirectoryName(args[0]).connectTimeoutNs(TIMEOUT_NS).timeoutNs(TIMEOUT_NS)
            .answerHandler((answer) -> System.out.println("submitted: " + answer.result()))))
        {
            final long before = store.put("limit/anna", "100");
            store.transaction((t) ->
            {
                t.put("limit/anna", Long.toString(Long.parseLong(t.get("limit/anna").text()) - 30));
                t.put("limit/ben", "30");
            });
            System.out.println("before: " + store.at(before).get("limit/anna").text());
            System.out.println("stale write: " +
                store.commit(new Batch().expect("limit/anna".getBytes(UTF_8), before).put("limit/anna", "0")).result());

            store.put("session".getBytes(UTF_8), new byte[1], Duration.ofHours(1));
            System.out.println("expires: " + (store.get("session").expiry() > before) + ", deleted: " + store.delete("session"));
            for (int i = 0; i < 3; i++)
            {
                store.submit(new Batch().put("position/" + i, "flat"));
            }

            while (store.inFlight() > 0)
            {
                store.await(1_000_000);
            }

            store.applied().scan(Range.all()).forEach((item) -> System.out.println(item.keyText() + "=" + item.text()));
        }
    }
}
