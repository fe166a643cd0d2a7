package io.belay.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.StoreFormat;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

class ShardRouterTest
{
    private final StubStore store = new StubStore();

    private void runWithMove(final long copiedKeys)
    {
        final RangeMove move = new RangeMove(Range.of("m", "z"), "stock", "spare");
        store.map = (null == store.map ? ShardMap.original("stock") : store.map)
            .with(new ShardOperation(1, List.of(move), null, new ShardOperation.Progress(1, 2, 1, copiedKeys)));
        store.probe();
        IntStream.range(0, 3).forEach((second) -> store.run(1_000));
    }

    @Test
    void shouldConnectToTheDestinationOfAMoveOnceKeysAreBeingCopiedAndStillUseTheSource()
    {
        runWithMove(0);
        assertEquals(Set.of(), store.dialledShards);

        runWithMove(1);
        assertEquals(Set.of("spare"), store.dialledShards);
        assertEquals(RangeMap.of(StoreFormat.FIRST_SHARD), store.cycle.router.routes());
        assertFalse(store.cycle.router.isSharded());
    }
}
