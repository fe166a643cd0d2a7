package io.belay.kv;

import java.util.List;

import io.belay.support.api.PublicApi;

/**
 * A change of a store's shards that has been checked but not made. Create it with a {@link ShardPlanner}, and pass it to
 * {@link Shards#execute}. Immutable.
 */
@PublicApi
public final class ShardPlan
{
    /** The map that the plan was made for. */
    final ShardMap basis;
    /** Null if the rules stay as they are. */
    final ShardOperation.RuleChange ruleChange;
    final boolean isConfirmed;
    private final List<RangeMove> moves;
    private final long releasedClients;

    ShardPlan(
        final ShardMap basis,
        final List<RangeMove> moves,
        final ShardOperation.RuleChange ruleChange,
        final long releasedClients,
        final boolean isConfirmed)
    {
        this.basis = basis;
        this.moves = moves;
        this.ruleChange = ruleChange;
        this.releasedClients = releasedClients;
        this.isConfirmed = isConfirmed;
    }

    /**
     * Returns the ranges that will move, one after the other.
     *
     * @return the moves; empty if only partition rules change.
     */
    public List<RangeMove> moves()
    {
        return moves;
    }

    /**
     * Returns the partition rules that the store will have.
     *
     * @return all rules, including those that do not change.
     */
    public List<PartitionRule> rules()
    {
        return null == ruleChange ? basis.rules() : ruleChange.rules();
    }

    /**
     * Returns whether the plan makes the store a sharded one. Clients of version 0.2 cannot use it afterwards.
     *
     * @return true if the store has a single shard and no partition rules so far.
     */
    public boolean isFirstChange()
    {
        return 1 == basis.shardsByRange.size() && basis.rules().isEmpty();
    }

    /**
     * Returns the number of clients of version 0.2 that were connected when the plan was made, and that it will shut out.
     *
     * @return the highest number that any replica has reported.
     */
    public long releasedClients()
    {
        return releasedClients;
    }

    /**
     * Allows the plan to be carried out although clients of version 0.2 are connected.
     *
     * @return a new plan.
     */
    public ShardPlan confirmed()
    {
        return new ShardPlan(basis, moves, ruleChange, releasedClients, true);
    }

    @Override
    public String toString()
    {
        return "moves " + moves + ", partition rules " + rules();
    }
}
