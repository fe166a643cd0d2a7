package io.belay.runner;

/**
 * Compares this replica with the primary. At a tick, every replica notes its digest and, if the tick requests it, its state hash.
 * The primary's next tick carries its own values. This state is local, and not stored in snapshots.
 */
final class DivergenceCheck
{
    final Checkpoint digest;
    final Checkpoint hash;
    private long fromTxid;
    private long toTxid;
    private String problem = "";

    /** The last value of one kind that this replica has computed. */
    final class Checkpoint
    {
        private final String subject;
        long txid;
        long value;
        private long matchedTxid;

        private Checkpoint(final String subject, final long startTxid)
        {
            this.subject = subject;
            matchedTxid = startTxid;
        }

        /** Returns the last txid at which the primary's value was found to be the same, or the txid of the start. */
        long matchedTxid()
        {
            return matchedTxid;
        }

        void set(final long atTxid, final long computed)
        {
            txid = atTxid;
            value = computed;
        }

        /** Compares the primary's value, unless it is for another position. */
        void compare(final long atTxid, final long primaryValue)
        {
            if (0 == atTxid || atTxid != txid)
            {
                return;
            }

            if (primaryValue == value)
            {
                matchedTxid = txid;
            }
            else if (!hasDiverged())
            {
                fromTxid = matchedTxid + 1;
                toTxid = txid;
                problem = "has diverged from the primary between txid " + fromTxid + " and txid " + toTxid + ": " + subject +
                    ". The state machine is not deterministic, or its snapshots are incomplete";
            }
        }
    }

    /** @param startTxid the txid of the snapshot from which the replica has started, or 0. */
    DivergenceCheck(final long startTxid)
    {
        digest = new Checkpoint("their replies, outputs or timers differ", startTxid);
        hash = new Checkpoint("their state hashes differ", startTxid);
    }

    boolean hasDiverged()
    {
        return 0 != toTxid;
    }

    /** Returns the first txid at which the replicas may have diverged, or 0. */
    long fromTxid()
    {
        return fromTxid;
    }

    /** Returns the txid at which they were first found to differ, or 0. */
    long toTxid()
    {
        return toTxid;
    }

    /** Describes the divergence, or returns an empty string. */
    String problem()
    {
        return problem;
    }

    /** Forgets a divergence, because this replica's state has been stored as the newest snapshot. */
    void clear()
    {
        fromTxid = 0;
        toTxid = 0;
        problem = "";
    }
}
