package io.belay.kv;

import io.belay.kv.wire.Holding;
import io.belay.support.api.PublicApi;

/** A problem that {@link Shards#check} has found, and what {@link Shards#repair} does about it. Immutable. */
@PublicApi
public final class ShardFinding
{
    final Subject subject;
    private final Range range;

    /** The kinds of problems. A repair deals with them in this order. */
    public enum Kind
    {
        /** A market's state is unknown, so the ranges were not checked. */
        UNREACHABLE,
        /** A split, a merge or a change of partitions is running, so the ranges were not checked. */
        CHANGE_IN_PROGRESS,
        /** A market has keys but was never made a shard of this store, so the ranges were not checked. */
        FOREIGN_DATA,
        /** The nodes list different markets for the store. */
        DIFFERENT_MARKETS,
        /** The change that is recorded in the shard map can never finish. */
        STUCK_CHANGE,
        /** The shard map is older than a move that a shard has taken part in, so that shard rejects new moves. */
        OLD_MAP,
        /** The lock resolver has not finished a transaction. */
        ORPHANED_LOCK,
        /** The shard that last received a range no longer has it. */
        NO_HOLDER,
        /** A shard blocks the writes to a range for a move that is not running. */
        ORPHANED_FENCE,
        /** A shard serves a range of which another shard has a newer copy. */
        TWO_HOLDERS,
        /** A shard expects the keys of a move that is not running. */
        ORPHANED_IMPORT,
        /** The shard map assigns a range to a shard that does not hold it. */
        WRONG_MAP,
        /** A shard redirects clients in a way that never leads them to the holder of a range. */
        WRONG_SUCCESSOR,
        /** A shard does not enforce the partition rules of the shard map. */
        WRONG_RULES;

        /**
         * Returns whether a finding of this kind leaves the state of the store unknown. A repair then changes nothing.
         *
         * @return true for the first three kinds.
         */
        public boolean preventsCheck()
        {
            return compareTo(FOREIGN_DATA) <= 0;
        }
    }

    /**
     * A finding without its range.
     *
     * @param detail  the market of another shard, or for the kinds without one a text; may be empty.
     * @param holding what the repair depends on: the shard's own record of the range, or for TWO_HOLDERS the newer one; or null.
     * @param lock    the lock of an ORPHANED_LOCK, otherwise null.
     */
    record Subject(Kind kind, String shard, String detail, Holding holding, StoreLock lock)
    {
        Subject(final Kind kind, final String shard, final String detail, final Holding holding)
        {
            this(kind, shard, detail, holding, null);
        }
    }

    ShardFinding(final Subject subject, final Range range)
    {
        this.subject = subject;
        this.range = range;
    }

    /**
     * Returns the kind of the problem.
     *
     * @return the kind.
     */
    public Kind kind()
    {
        return subject.kind;
    }

    /**
     * Returns the shard that has the problem, or for {@link Kind#NO_HOLDER} and {@link Kind#WRONG_MAP} the one that gets the
     * range.
     *
     * @return the name of its market.
     */
    public String shard()
    {
        return subject.shard;
    }

    /**
     * Returns the keys that are affected.
     *
     * @return the range, which has all keys if the problem is not one of a range.
     */
    public Range range()
    {
        return range;
    }

    /**
     * Describes the problem.
     *
     * @return a sentence without a full stop.
     */
    public String description()
    {
        final String shard = "shard '" + subject.shard + "'";
        final String other = "shard '" + subject.detail + "'";
        final String keys = "the keys " + range;

        return switch (subject.kind)
        {
            case UNREACHABLE -> "the state of market '" + subject.shard + "' is unknown: " + subject.detail;
            case CHANGE_IN_PROGRESS -> "the shards are being changed";
            case FOREIGN_DATA -> "market '" + subject.shard + "' has keys, but was never made a shard of this store";
            case DIFFERENT_MARKETS -> "the nodes list different markets for the store: " + subject.detail;
            case STUCK_CHANGE -> "the pending change of the shards can never finish, because " + shard + " has lost its part";
            case OLD_MAP -> shard + " has taken part in moves that the shard map has lost, and would reject new ones";
            case ORPHANED_LOCK -> subject.lock.toString();
            case NO_HOLDER -> "the shard that last received " + keys + " no longer has them";
            case ORPHANED_FENCE -> shard + " blocks writes to " + keys + " for a move that is not running";
            case TWO_HOLDERS -> shard + " serves " + keys + ", but " + other + " has a newer copy of them";
            case ORPHANED_IMPORT -> shard + " expects " + keys + " from a move that is not running";
            case WRONG_MAP -> "the shard map assigns " + keys + " to " + other + " instead of " + shard;
            case WRONG_SUCCESSOR -> shard + " does not lead clients to " + other + ", which holds " + keys;
            case WRONG_RULES -> "the partition rules of " + shard + " differ from those of the shard map for " + keys;
        };
    }

    /**
     * Describes what a repair does, or what the operator must do if {@link #isRepairable} is false.
     *
     * @return a sentence in the imperative, without a full stop.
     */
    public String remedy()
    {
        final String shard = "shard '" + subject.shard + "'";

        return switch (subject.kind)
        {
            case UNREACHABLE -> "start the market's owner and 'belay kv serve' on its machine, and check again";
            case CHANGE_IN_PROGRESS -> "check again once 'belay kv shards' no longer shows the change";
            case FOREIGN_DATA -> "remove the market from belay.kv.NAME.markets, or correct the order of that list";
            case DIFFERENT_MARKETS -> "give all nodes the same belay.kv.NAME.markets, and restart 'belay kv serve'";
            case STUCK_CHANGE -> "cancel the change";
            case OLD_MAP -> "raise the version of the shard map";
            case ORPHANED_LOCK -> "abort the transaction unless its primary has committed it, and release its locks";
            case NO_HOLDER -> "let " + shard + " hold the range, " + switch (subject.holding.status())
            {
                case RELEASED -> "with the keys that it had when the range moved away";
                case INCOMING -> "with the keys that were copied to it";
                default -> "without any keys";
            };
            case ORPHANED_FENCE -> "accept writes again";
            case TWO_HOLDERS -> "save the keys that were written only to " + shard + ", and delete its copy";
            case ORPHANED_IMPORT -> "delete the incomplete copy";
            case WRONG_MAP -> "correct the shard map";
            case WRONG_SUCCESSOR -> "redirect clients to the holder";
            case WRONG_RULES -> "enforce the rules of the shard map, unless they would reject a key that has a value";
        };
    }

    /**
     * Says which acknowledged writes the store may lack after the repair.
     *
     * @return a sentence without a full stop; empty if this problem indicates no loss.
     */
    public String loss()
    {
        return switch (subject.kind)
        {
            case ORPHANED_LOCK -> "if shard '" + subject.lock.primary() + "' has lost the commit, the transaction is lost";
            case NO_HOLDER -> switch (subject.holding.status())
            {
                case RELEASED -> "all writes to the range after " + Timestamps.text(subject.holding.until()) + " are lost";
                case INCOMING -> "the copy may be incomplete, so any key of the range may be missing, outdated or truncated";
                default -> "no shard has a copy, so all keys of the range are lost";
            };
            case TWO_HOLDERS -> "writes that shard '" + subject.shard + "' has accepted for the range since it lost frames " +
                "are undone. Their values are saved, but not their deletes";
            case WRONG_RULES -> "rules and partitions that the shard map has lost must be added again";
            default -> "";
        };
    }

    /**
     * Returns whether {@link Shards#repair} deals with the problem.
     *
     * @return false if the operator must act.
     */
    public boolean isRepairable()
    {
        return subject.kind.compareTo(Kind.DIFFERENT_MARKETS) > 0;
    }

    @Override
    public String toString()
    {
        return subject.kind + ": " + description();
    }
}
