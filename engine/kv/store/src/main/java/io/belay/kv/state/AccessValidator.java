package io.belay.kv.state;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeMap;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.ResultCode;

/** Checks that a command concerns only keys that this shard holds and that no prepared transaction has locked. */
final class AccessValidator
{
    private final ShardRouting routing;
    private final LockTable locks;
    private final CommandResult result;

    AccessValidator(final VersionedStore store, final CommandResult result)
    {
        this.result = result;
        routing = store.routing();
        locks = store.locks();
    }

    /** Leaves the result as DONE if the command may be validated, and otherwise sets the reason for rejecting it. */
    void validate(final CommandOps ops)
    {
        if (!routing.isSharded() && locks.isEmpty())
        {
            return;
        }

        // WRONG_SHARD takes precedence, because the other reasons cannot be judged without all keys.
        for (ops.rewind(); ResultCode.WRONG_SHARD != result.code && ops.next();)
        {
            checkRanges(ops);
            if (ResultCode.DONE == result.code && !ops.isRange() && routing.unroutable().contains(ops.key))
            {
                result.refuse(ResultCode.UNROUTABLE, ops.key);
            }

            if (ResultCode.DONE == result.code)
            {
                checkLocks(ops);
            }
        }
    }

    private void checkRanges(final CommandOps ops)
    {
        final RangeMap<Holding> holdings = routing.table().holdings();
        final int first = holdings.indexOf(ops.key);
        final int last = ops.isRange() ? Math.max(first, holdings.indexBefore(ops.value)) : first;
        for (int i = first; i <= last; i++)
        {
            final Holding holding = holdings.value(i);
            if (!holding.isHeld())
            {
                result.refuse(ResultCode.WRONG_SHARD, ops.key);
                result.lock = null;
            }
            else if (ResultCode.DONE == result.code && Holding.Status.FENCED == holding.status())
            {
                result.refuse(ResultCode.LOCKED, ops.key);
            }
            else if (ResultCode.DONE == result.code && Operation.READ_RANGE == ops.kind() && ops.start < holding.since())
            {
                // The tombstones that would show a change have stayed in the previous shard.
                result.refuse(ResultCode.CONFLICT, ops.key);
                result.isRangeConflict = true;
            }
        }
    }

    private void checkLocks(final CommandOps ops)
    {
        result.lock =
            ops.isRange() ? locks.oldestInRange(ops.key, ops.value, ops.isWrite()) : locks.oldestAtKey(ops.key, ops.isWrite());
        if (null != result.lock)
        {
            result.refuse(ResultCode.LOCKED, ops.key);
            result.wanted = Intent.lockOf(null, ops);
        }
    }
}
