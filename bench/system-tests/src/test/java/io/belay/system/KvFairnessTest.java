package io.belay.system;

import static io.belay.fixture.StoreCalls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.SharedCluster;
import io.belay.fixture.Stores;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Transactions that compete with writers in a store with one shard. The simulator covers sharded stores. */
class KvFairnessTest
{
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster();

    private final AtomicInteger attempts = new AtomicInteger();
    private Stores stores;
    private BelayStore store;
    private BelayStore other;

    @BeforeEach
    void connect()
    {
        stores = SHARED.cluster().stores();
        store = stores.connect(SHARED.store());
        other = stores.connect(SHARED.store());
    }

    @AfterEach
    void disconnect()
    {
        stores.closeClients();
    }

    @Test
    void shouldNotRetryAReadOnlyTransactionBecauseOfAWriter()
    {
        other.put("report/1", "old");

        assertEquals("old old", store.compute((transaction) ->
        {
            attempts.incrementAndGet();
            final String first = transaction.get("report/1").text();
            other.put("report/1", "new");

            return first + " " + transaction.scan(Range.prefix("report/")).get(0).text();
        }));
        assertEquals(1, attempts.get());
    }

    /** Each attempt lasts until the writer has changed the key, unless the key is reserved. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveATransactionItsTurnBesideABusyWriter(final boolean sharesClient)
    {
        final byte[] key = bytes("busy/" + sharesClient);
        final AtomicBoolean isBusy = new AtomicBoolean(true);
        final AtomicInteger writes = new AtomicInteger();
        final BelayStore busy = sharesClient ? store : stores.connect(SHARED.store());
        final CompletableFuture<Void> writer = CompletableFuture.runAsync(() ->
        {
            while (isBusy.get())
            {
                busy.add(key, 1);
                writes.incrementAndGet();
            }
        }, (task) -> new Thread(task).start());

        try
        {
            store.transaction((transaction) ->
            {
                assertTrue(attempts.incrementAndGet() <= 10, "too many attempts");
                final long value = transaction.exists(key) ? Long.parseLong(transaction.get(key).text()) : 0;
                transaction.put(key, bytes("" + (1_000_000 + value)));
                final int seen = writes.get();
                Await.until("the key is written or reserved", () -> writes.get() > seen + 1 || isReserved());
            });
        }
        finally
        {
            isBusy.set(false);
            writer.join();
        }

        assertEquals("" + (1_000_000 + writes.get()), store.get(key).text());
    }

    private boolean isReserved()
    {
        return !other.shards().locks(SHARED.store()).isEmpty();
    }

    @Test
    void shouldLetAWriterContinueIfTheBodyWaitsForIt()
    {
        store.transaction((transaction) ->
        {
            transaction.put("awaited/copy", "" + transaction.exists("awaited/key"));
            if (attempts.incrementAndGet() <= 3)
            {
                assertEquals(3 == attempts.get(), isReserved());
                other.put("awaited/key", "");
            }
        });

        assertEquals(4, attempts.get());
    }

    @Test
    void shouldReleaseAReservationIfTheBodyThrows()
    {
        final RuntimeException thrown = new IllegalStateException();

        assertSame(thrown, assertThrows(IllegalStateException.class, () -> store.transaction((transaction) ->
        {
            transaction.put("thrown/copy", "" + transaction.exists("thrown/key"));
            if (attempts.incrementAndGet() < 3)
            {
                other.put("thrown/key", "");
                return;
            }

            assertTrue(isReserved());
            throw thrown;
        })));

        store.put("thrown/other", ""); // Follows the release in the log.
        assertEquals(0, store.shards().locks(SHARED.store()).size());
    }

    @Test
    void shouldReserveARangeThatIsTooLargeToBeDeletedAtOnce()
    {
        final Range range = Range.prefix("large/").keysOnly();
        for (int i = 0; i < 40; i++)
        {
            store.put(bytes("large/" + i), new byte[250_000]);
        }

        assertEquals(Result.TOO_LARGE, assertThrows(StoreException.class,
            () -> store.transaction((transaction) -> transaction.deletePrefix(bytes("large/"), null))).result());
        store.transaction((transaction) ->
        {
            transaction.put("count", "" + transaction.scan(range).size());
            if (attempts.incrementAndGet() < 3)
            {
                other.put("large/new", "");
            }
            else
            {
                assertTrue(isReserved());
            }
        });

        assertEquals("41", store.get("count").text());
        transactBesideAWriterThatNeverRests(range);
    }

    /** The writer stops only for the third attempt, so the runner must not keep trying to reserve the range. */
    private void transactBesideAWriterThatNeverRests(final Range range)
    {
        attempts.set(0);
        final CompletableFuture<Void> writer = CompletableFuture.runAsync(() ->
        {
            while (attempts.get() < 3)
            {
                if (other.inFlight() >= 64 || BelayStore.TRY_LATER == other.submit(new Batch().put("large/new", "")))
                {
                    other.await(1_000_000);
                }
            }
        }, (task) -> new Thread(task).start());
        try
        {
            store.transaction((transaction) ->
            {
                transaction.put("second-count", "" + transaction.scan(range).size());
                if (attempts.incrementAndGet() < 3)
                {
                    store.put("large/new", "");
                }
            });
        }
        finally
        {
            attempts.set(3);
            writer.join();
        }

        assertEquals("41", store.get("second-count").text());
    }
}
