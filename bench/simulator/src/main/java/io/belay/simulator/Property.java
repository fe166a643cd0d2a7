package io.belay.simulator;

import java.util.Objects;
import java.util.function.Supplier;

/**
 * The invariants that must hold in every simulation run, whatever faults are injected. The numbers are those of the architecture
 * documentation.
 */
enum Property
{
    /** An acknowledged frame stays readable as long as one of the disks that stored it survives. */
    S1("acknowledged frames are never lost"),
    /** A frame that is reported as durable is on W disks at that moment, and a frame that is reported as committed has been. */
    S2("acknowledged frames are on W disks"),
    /** An epoch and a position identify the same entry on every disk, and the journals are equal once all faults are healed. */
    S3("journals agree"),
    /** Positions and txids have no gaps or duplicates, and each append is numbered once. */
    S4("frames are numbered once and in order"),
    /** Every acknowledged frame is in the history of every later established epoch. */
    S5("a deposed owner acknowledges nothing that is lost"),
    /** Each epoch has one owner and one start, and epochs increase. */
    S6("each epoch has one owner"),
    /** After a failed fsync, nothing is acknowledged until the node has restarted. */
    S7("nothing is acknowledged after a failed fsync"),
    /** Corrupt data is never stored or delivered. */
    S8("corrupt data is never delivered"),
    /** Each append gets exactly one outcome, DURABLE, REFUSED or UNKNOWN, and that outcome is correct. */
    S9("each append has one correct outcome"),
    /** Every snapshot that a node publishes equals, byte for byte, the application's state after the snapshot's txid. */
    S13("snapshots are complete and match the log"),
    /** Timestamps increase over the whole life of a market, and stay below its committed clock ceiling. */
    S16("timestamps increase"),
    /** Timestamps follow a far jump of their owner's wall clock if the other nodes share it, and otherwise they do not. */
    TIMELY("timestamps follow the clocks that agree"),
    /** A reader receives every committed frame once and in order, and no frame that is uncommitted or later superseded. */
    S17("readers receive exactly the committed frames"),
    /**
     * An append with an early acknowledgement is in both journals, and is lost only by crashes before the fsync; see
     * {@link SimEarlyAcks}.
     */
    HELD("an early-acknowledged append survives the crash of either node"),
    /** Once all faults are healed, the coordinators know the replica set of each market and the snapshots of each node. */
    TOLD("the coordinators know all replica sets and snapshots"),
    /** Reads from the coordinators are linearizable: they reflect every earlier decision. */
    CURRENT("coordinator reads are never stale"),
    /** A file under a published name equals, byte for byte, a version that was published. */
    SHOWN("a file becomes visible only after verification"),
    /** Once all faults are healed, every machine has the newest version of every file, and no file that was removed. */
    PULLED("every machine downloads every file"),
    /** At any time, a market can be rebuilt from the cold tier, from the first entry to the last one stored. */
    GAPLESS("the cold tier has no gaps"),
    /** Up to the last segment boundary, each entry is in exactly one object, whichever node wrote it. */
    ONCE("the cold tier stores each entry once"),
    /** A committed entry is uploaded within the configured interval, and every later rebuild contains it. */
    KEPT("the cold tier stores and retains committed entries"),
    /** If a recovery point reports txid N, a rebuild reaches N. */
    RESTORABLE("a rebuild reaches the recovery point"),
    /** A rebuild contains only entries of the surviving history. */
    LIVE("a rebuild skips discarded entries"),
    /** After a forced promotion or a rebuild, a returning node follows the new owner and adopts its history. */
    FOLLOWS("there is one owner after a forced promotion or rebuild"),
    /** A node that knows of a forced promotion acknowledges nothing in the replaced history, and keeps its extra entries. */
    FENCED("a forced promotion fences the nodes that it has bypassed"),
    /**
     * For each frame, all replicas of a store give the same response and reach the same digest, even after a crash or a restore
     * from a snapshot.
     */
    ALIKE("store replicas are identical"),
    /** A command takes effect at most once however often it is sent, and gets its first response as long as that is retained. */
    FIRST("a retried command gets its first response"),
    /** Responses, pages and keys equal those of a reference model that applies the committed frames. */
    MODEL("store responses match the committed log"),
    /** No read is older than an earlier response to the same client. */
    SEEN("reads reflect the client's own responses"),
    /** A linearizable read reflects every command that any replica had applied before it began, with or without a lease. */
    LINEARIZABLE("linearizable reads reflect acknowledged writes"),
    /** In format 4, a client's commands and gets take effect in the order of submission, unless their outcome is unknown. */
    ORDERED("a client's commands take effect in order"),
    /** A watch receives exactly the model's changes, in order, and fails only if compaction has passed a later change. */
    WATCHED("a watch misses no change"),
    /** Compaction stays below every pin that is in force, unless the store is short of space. */
    PINNED("compaction respects pins"),
    /** In format 4, a command is refused as FULL if, and only if, the keys with a value would exceed the capacity. */
    FILLED("only live data fills a store"),
    /** In format 4, a key lives for at least its TTL in true time, with the exceptions in {@link SimExpiry}. */
    LASTS("no key expires early"),
    /** In format 4, once all faults are healed, each key expires soon after its TTL has passed. */
    EXPIRES("keys expire once faults are healed"),
    /** In a sharded store, a command makes all of its writes once, at one timestamp, or none, as its result says. */
    ATOMIC("a transaction takes effect in all of its shards or in none"),
    /** In a sharded store, transactions and gets have the results of a serial order that agrees with real time. */
    SERIAL("transactions across shards are strictly serializable"),
    /** In a sharded store, a scan or a view has exactly the writes up to its timestamp. */
    SNAPSHOT("a read across shards is one snapshot"),
    /** Beside busy clients, a write waits about as long as any other, and a transaction needs only a few attempts. */
    FAIR("no client of a sharded store starves"),
    /** No key has two holders, a moved key keeps its value, and the shards agree with the map once faults are healed. */
    OWNED("each key is held by one shard"),
    /** Wherever the backups of its markets end, a rebuilt store has every transaction and move whole or not at all. */
    CUT("a sharded store is rebuilt to its newest consistent point"),
    /** Once all faults are healed, clients make progress, and no lock, decision, fence or change of the shards is left. */
    SETTLED("a sharded store finishes its work once faults are healed"),

    /** All replicas of a state machine apply the same steps at the same txids and reach the same state, also after a restore. */
    SAME_STEPS("state machine replicas are identical"),

    /** A sender's commands are applied in order and at most once. OK means applied, and a retry gets the first reply. */
    APPLIED_ONCE("a command is applied once and in order"),

    /** A replica becomes the primary at its own committed request, which its own node has numbered, and ends at the next term. */
    PRIMARY("a primary has applied everything before its term"),

    /** A primary's own command is applied only within its term, and never if it got NOT_PRIMARY. */
    DEPOSED("the commands of a deposed primary are not applied"),

    /** The output market has a prefix of the outputs, and all of them once all faults are healed. */
    OUTPUTS("outputs are stored once and in order"),

    /** A timer fires once, not before its deadline in the log's time, and at the latest once all faults are healed. */
    TIMERS("timers fire once and on time"),

    /** A replica reports a divergence only if there is one, and then with a range of txids that contains it. */
    DIVERGENCE("divergence is reported correctly"),

    /** A gateway ends as REPLACED or UNKNOWN_SEQUENCE only if that is true. */
    SESSION("a gateway keeps its session"),

    /** Once all faults are healed, there is one primary, every command gets its reply, and a standby replaces a dead primary. */
    RESPONDS("a state machine responds once faults are healed"),
    /** The position of a valid read lease covers every frame that anyone has observed as committed; see {@link SimLeases}. */
    LEASED("a read under a lease is never stale"),
    /** Once all faults are healed, an owner holds its read lease at least 95% of the time, and never if a replica disables it. */
    RENEWED("leases are held once faults are healed"),
    /** Once all faults are healed, every market accepts appends again. */
    ALIVE("markets accept appends once faults are healed"),
    /** When a node can no longer store anything, every market that may fail over or run degraded does so within a time limit. */
    GOES_ON("markets fail over in time where permitted"),
    /** A repaired file has exactly the entries that it had before the damage, in each market's order. */
    RESTORED("a repair restores what was lost"),
    /** Once all other faults are healed, a damaged file is repaired if the other node has its lost entries. */
    REPAIRED("damage is repaired from the other node"),
    /** An owner sends a follower only committed frames. */
    FED("followers receive only committed entries"),
    /** Once all faults are healed, every follower has the owner's frames, and shows them to its readers. */
    FOLLOWED("followers catch up once faults are healed"),
    /** With a minimum W of 2, a frame is acknowledged, reported as committed or delivered only once it has been on two disks. */
    TWO_DISKS("nothing depends on one disk"),
    /** Every replica of an epoch has stored the record of a created market, and a stored state only advances. */
    LISTED("replicas store a market's record before its epochs"),
    /** A created market begins at its recorded owner, whatever the settings say. Two placements close it. */
    PLACED("the record fixes a market's first placement"),
    /** The last txid that a close reports is committed, and no later one ever is. */
    FINAL("a closed market never grows"),
    /**
     * Only an operator deletes a market, after it is closed, if no service uses it and, unless forced, once no reader, follower
     * or backup needs it.
     */
    NEEDED("no market is deleted while it is needed"),
    /** A node that has stored a tombstone never starts that market, even if it is configured. Nor does a rebuild. */
    GONE("a deleted market stays deleted"),
    /** Once all faults are healed, all nodes have the same list and run its markets, and repeated commands succeed. */
    AGREED("market lists agree once faults are healed"),
    /** A reload applies a valid file, and nothing of any other. It never gives a node id to a second name. */
    RELOADED("only a valid file is reloaded"),
    /** No agent reaches an impossible state. */
    SANE("no agent reaches an impossible state"),
    /** No {@code assert} statement of the product fails. */
    ASSERTED("internal assertions hold");

    private final String text;

    Property(final String text)
    {
        this.text = text;
    }

    void check(final boolean holds, final Supplier<String> details)
    {
        if (!holds)
        {
            throw new Violation(this, details.get(), null);
        }
    }

    void checkEqual(final Object expected, final Object actual, final Supplier<String> about)
    {
        if (!Objects.equals(expected, actual))
        {
            throw new Violation(this, about.get() + ": " + actual + " instead of " + expected, null);
        }
    }

    @Override
    public String toString()
    {
        return name() + " (" + text + ")";
    }
}
