package io.belay.crash.kv;

import static io.belay.crash.kv.Step.ABSENT;
import static io.belay.crash.kv.Step.add;
import static io.belay.crash.kv.Step.delete;
import static io.belay.crash.kv.Step.expect;
import static io.belay.crash.kv.Step.get;
import static io.belay.crash.kv.Step.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;

/** The checker and the model reject each anomaly, and accept a history that differs from it in only one operation. */
class StoreModelTest
{
    @Test
    void shouldRejectAStaleRead()
    {
        final List<Operation> writes = List.of(during(0, 1, put("a", "1")), during(2, 4, put("a", "2")));

        assertOnlyFirstIsValid(writes, during(3, 6, get("a", "1")), during(5, 6, get("a", "1")));
        assertOnlyFirstIsValid(writes, during(4, 6, scan("a=1")), during(5, 6, scan("a=1")));
    }

    @Test
    void shouldRejectAReadThatGoesBackDuringAWrite()
    {
        assertOnlyFirstIsValid(List.of(during(0, 9, put("a", "1")), during(1, 2, get("a", "1"))),
            during(3, 4, get("a", "1")), during(3, 4, get("a", ABSENT)));
    }

    @Test
    void shouldRejectALostUpdate()
    {
        final List<Operation> first = List.of(during(0, 1, put("a", "1")), during(2, 5, get("a", "1"), put("a", "2")));

        assertOnlyFirstIsValid(first, during(2, 5, get("a", "2"), put("a", "3")), during(2, 5, get("a", "1"), put("a", "3")));
        assertOnlyFirstIsValid(first, during(2, 5, expect("a", "1", false)), during(2, 5, expect("a", "1", true), put("a", "3")));
    }

    @Test
    void shouldRejectAConflictWithoutACause()
    {
        assertOnlyFirstIsValid(List.of(during(0, 1, put("a", "1"))),
            during(2, 3, expect("a", ABSENT, false)), during(2, 3, expect("a", "1", false)));
    }

    @Test
    void shouldRejectWriteSkew()
    {
        final List<Operation> first = List.of(during(0, 9, get("a", ABSENT), get("b", ABSENT), put("a", "1")));

        assertOnlyFirstIsValid(first, during(0, 9, get("a", "1"), put("b", "2")), during(0, 9, get("a", ABSENT), put("b", "2")));
        assertOnlyFirstIsValid(first, during(0, 9, scan("a=1"), put("c", "2")), during(0, 9, scan(), put("b", "2")));
    }

    /** The rejected history is serializable, but only in an order that contradicts real time. */
    @Test
    void shouldRejectARealTimeInversion()
    {
        assertOnlyFirstIsValid(List.of(during(1, 3, put("a", "1")), during(0, 9, get("a", ABSENT), get("b", "2"))),
            during(2, 5, put("b", "2")), during(4, 5, put("b", "2")));
    }

    @Test
    void shouldRejectHalfOfATransaction()
    {
        assertOnlyFirstIsValid(List.of(during(0, 9, put("a", "1"), put("b", "2"))),
            during(1, 2, scan("a=1", "b=2")), during(1, 2, scan("a=1")));
    }

    @Test
    void shouldRejectAnAddThatWasAppliedTwice()
    {
        final List<Operation> first = List.of(during(0, 9, add("n", 2, true, 2)));

        assertOnlyFirstIsValid(first, during(10, 11, get("n", "2")), during(10, 11, get("n", "4")));
        assertOnlyFirstIsValid(first, during(1, 2, add("n", 1, true, 3)), during(1, 2, add("n", 1, true, 5)));
    }

    @Test
    void shouldRejectAnAddThatIgnoresItsBounds()
    {
        final List<Operation> first = List.of(during(0, 1, add("n", Step.SUM_MAX, true, Step.SUM_MAX)));

        assertOnlyFirstIsValid(first,
            during(2, 3, add("n", 1, false, Step.SUM_MAX)), during(2, 3, add("n", 1, true, Step.SUM_MAX + 1)));
        assertOnlyFirstIsValid(first,
            during(2, 3, add("n", -Step.SUM_MAX, true, 0)), during(2, 3, add("n", -Step.SUM_MAX, false, Step.SUM_MAX)));
    }

    @Test
    void shouldRejectAPutThatWasAppliedAgainAfterADelete()
    {
        assertOnlyFirstIsValid(List.of(during(0, 9, put("a", "1")), during(1, 2, delete("a", true))),
            during(10, 11, delete("a", false)), during(10, 11, delete("a", true)));
    }

    @Test
    void shouldRejectASnapshotWithHalfOfATransaction()
    {
        final List<Operation> write = List.of(committed(0, 9, 100, put("a", "1"), put("b", "1")));

        assertOnlyFirstSnapshotIsValid(write, during(1, 2, snapshot("a=1", "b=1")), during(1, 2, snapshot("a=1")));
        assertOnlyFirstSnapshotIsValid(write, during(1, 2, snapshot()), during(1, 2, snapshot("b=1")));
    }

    @Test
    void shouldRejectASnapshotThatLacksAnAcknowledgedWriteOrHasALaterOne()
    {
        final List<Operation> writes = List.of(committed(2, 3, 100, put("a", "1")), committed(6, 7, 101, delete("a", true)));

        assertOnlyFirstSnapshotIsValid(writes, during(3, 4, snapshot()), during(4, 5, snapshot()));
        assertOnlyFirstSnapshotIsValid(writes, during(7, 9, snapshot("a=1")), during(8, 9, snapshot("a=1")));
        assertOnlyFirstSnapshotIsValid(writes, during(0, 2, snapshot("a=1")), during(0, 1, snapshot("a=1")));
    }

    /** The later write has the lower timestamp, because the clock of its shard is behind. */
    @Test
    void shouldAcceptASnapshotButNoTransactionThatHasOnlyTheLaterOfTwoWrites()
    {
        final List<Operation> writes = List.of(committed(1, 2, 200, put("a", "1")), committed(3, 4, 100, put("b", "2")));

        assertOnlyFirstSnapshotIsValid(writes, during(0, 9, snapshot("b=2")), during(3, 9, snapshot("b=2")));
        assertOnlyFirstIsValid(writes, during(0, 9, snapshot("b=2")), during(0, 9, scan("b=2")));
    }

    private static void assertOnlyFirstSnapshotIsValid(
        final List<Operation> writes, final Operation valid, final Operation invalid)
    {
        final List<Operation> operations = new ArrayList<>(writes);
        operations.addAll(List.of(valid, invalid));

        assertEquals(Optional.of(invalid), SnapshotCheck.findInvalid(operations));
    }

    private static void assertOnlyFirstIsValid(final List<Operation> common, final Operation valid, final Operation invalid)
    {
        final List<Operation> operations = new ArrayList<>(common);
        operations.add(valid);
        assertTrue(StoreModel.isLinearizable(operations), operations::toString);

        operations.set(common.size(), invalid);
        assertFalse(StoreModel.isLinearizable(operations), operations::toString);
    }

    private static Operation during(final long startNs, final long endNs, final Step... steps)
    {
        return committed(startNs, endNs, 0, steps);
    }

    private static Operation committed(final long startNs, final long endNs, final long timestamp, final Step... steps)
    {
        return new Operation("client", startNs, endNs, timestamp, List.of(steps));
    }

    private static Step snapshot(final String... items)
    {
        return Step.snapshot(List.of(items));
    }

    private static Step scan(final String... items)
    {
        return Step.scan(List.of(items));
    }
}
