package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

class ReadRequestsTest
{
    private static final byte[] NONE = {};

    private final StubStore store = new StubStore();
    private final StubStore.Replica alpha = store.alpha;
    private final StubStore.Replica beta = store.beta;
    private final PageReader reader = store.pageReader;

    private void read(final String key)
    {
        reader.begin(ReadKind.GET, 1, false, 0);
        reader.request(ReadMode.APPLIED, 0, key.getBytes(UTF_8), NONE);
        store.run(0);
    }

    private void watch(final int waitMs)
    {
        reader.requestChanges(Range.all(), StubStore.CLOCK, NONE, waitMs);
        store.run(0);
    }

    @Test
    void shouldRepeatAReadUntilItsPageArrives()
    {
        alpha.isStopped = true;
        store.beta.isStopped = true;
        read("a");
        alpha.isStopped = false;
        store.beta.isStopped = false;
        assertEquals(List.of(), alpha.keys());
        store.probe();
        store.run(150);
        assertEquals(List.of("a"), alpha.keys());
        store.run(50);
        assertEquals(List.of(alpha.requests.get(0), alpha.requests.get(0)), alpha.requests);

        alpha.respond(alpha.requests.get(0), "1", 1);
        store.run(1_000);

        assertTrue(reader.hasArrived());
        assertEquals(2, alpha.requests.size());
    }

    @Test
    void shouldLeaveAReplicaWhoseStreamAcceptsNoRequestAlthoughNoCallIsWaiting()
    {
        assertEquals("alpha", store.probe());
        alpha.die();

        read("a");
        IntStream.range(0, 20).forEach((i) -> store.run(50));

        assertEquals("a", beta.keys().get(0));
    }

    @Test
    void shouldNotCountTheClientsOwnPauseAgainstAReplica()
    {
        store.probe();
        alpha.isStopped = true;
        store.probe();

        store.run(2_000);
        assertEquals("alpha", store.cycle.first.replicas.selected().status().node());
        store.run(300);
        assertEquals("beta", store.cycle.first.replicas.selected().status().node());
    }

    @Test
    void shouldLeaveADeadReplicaAlsoIfTheClientPollsRarely()
    {
        store.probe();
        alpha.isStopped = true;
        store.probe();

        store.run(1_000);
        store.run(1_000);

        assertEquals("beta", store.cycle.first.replicas.selected().status().node());
    }

    @Test
    void shouldNotRepeatAWatchWhileTheReplicaMayHoldIt()
    {
        store.probe();
        watch(500);
        store.run(650);
        assertEquals(1, alpha.requests.size());

        store.run(50);
        assertEquals(2, alpha.requests.size());
    }

    @Test
    void shouldRepeatAWatchAtOnceForAReplicaThatHasRestartedOrIsNewlySelected()
    {
        store.probe();
        watch(4_000);

        alpha.instance++;
        store.probe();
        assertEquals(2, alpha.requests.size());

        alpha.isOwner = false;
        beta.isOwner = true;
        assertEquals("beta", store.probe());
        assertEquals(alpha.requests.subList(0, 1), beta.requests);
    }

    @Test
    void shouldIgnorePagesThatAreInvalidOrBelongToAnEarlierRequest()
    {
        store.probe();
        read("a");
        read("b");
        alpha.respond(alpha.requests.get(0), "1", 1);
        alpha.respond(alpha.requests.get(1), "longer than the value", 1);
        store.run(0);
        assertFalse(reader.hasArrived());

        reader.cancel();
        alpha.respond(alpha.requests.get(1), "2", 1);
        store.run(1_000);

        assertFalse(reader.hasArrived());
        assertEquals(List.of("a", "b"), alpha.keys());
    }

    @Test
    void shouldNeverUseAnOldReplicaAfterTheUpgrade()
    {
        alpha.isOld = true;
        assertEquals("alpha", store.probe());
        read("a");

        beta.format = StoreFormat.NEWEST;
        assertEquals("beta", store.probe());
        alpha.respond(alpha.requests.get(0), KvCode.DONE);
        store.run(0);
        assertFalse(reader.hasArrived(), "the old replica may have skipped the write of the key");

        beta.isOld = true;
        assertNull(store.probe());
        assertTrue(store.cycle.first.replicas.describeUnavailability(0).contains("does not support the store's format"));

        alpha.isOld = false;
        assertEquals("alpha", store.probe(), "a current replica may be used before it has applied the upgrade");
    }

    @Test
    void shouldNotCountALongPauseOfTheApplicationAsTimeWaited()
    {
        store.run(100);
        store.run(60_000);

        assertEquals(600_000_000, store.cycle.runningNs());
    }
}
