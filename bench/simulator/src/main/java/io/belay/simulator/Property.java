package io.belay.simulator;

import java.util.Objects;
import java.util.function.Supplier;

/**
 * What must hold in every simulated world, whatever goes wrong there. The numbers are those that the project uses.
 */
enum Property
{
    /** An acknowledged frame stays readable while the disk of one of its holders survives. */
    S1("acknowledged frames stay"),
    /** What is said to be durable is on W disks at that moment, what is said to be committed was. */
    S2("acknowledged means on W disks"),
    /** A position of an epoch is one entry, on whatever disk; once all is healed the journals are equal. */
    S3("journals agree"),
    /** Positions and txids have no gap and no duplicate, and an append is numbered once. */
    S4("numbered once and in order"),
    /** No frame is acknowledged that is not in the history of every later established epoch. */
    S5("a deposed owner acknowledges nothing that is lost"),
    /** An epoch has one maker and one beginning, and epochs rise. */
    S6("one owner for each epoch"),
    /** After a failed force nothing is promised until the node has started again. */
    S7("a storage error is final"),
    /** Damaged bytes are never stored and never handed over. */
    S8("damage is never served"),
    /** Each append ends DURABLE, REFUSED or UNKNOWN, once, and that is true. */
    S9("one true outcome for each append"),
    /** Each snapshot that a node shows is, to the last byte, what an application knew after its txid. */
    S13("snapshots are whole and of the history"),
    /** Timestamps rise over the whole life of a market, and stay below its committed ceiling. */
    S16("timestamps rise"),
    /** A reader sees each committed frame once and in order, and none that is not or does not stay. */
    S17("readers see what is committed"),
    /** What a client is told to be held is in both journals, and is lost only by deaths before the sync: see SimHeld. */
    HELD("a held append outlives either node"),
    /** Once all faults have ended, the group knows who keeps each market, and which snapshots each node holds. */
    TOLD("the group knows who holds what"),
    /** Whoever asks the group is told all that was decided before. */
    CURRENT("an answer of the group is not old"),
    /** What stands in a folder of files under an announced name is, to the last byte, a version that was announced. */
    SHOWN("a file is shown only when it is verified"),
    /** Once all faults have ended, each machine has the newest version of each file, and none that was removed. */
    PULLED("each machine gets each file"),
    /** At any time a cold tier can be rebuilt from the first entry to the last one that it has. */
    GAPLESS("a cold tier has no gap"),
    /** Up to the last cut each entry stands in one object, whoever has written it. */
    ONCE("a cold tier has each entry once"),
    /** A committed entry is stored within its interval, and from then on each rebuild has it. */
    KEPT("a cold tier keeps what it is given"),
    /** If a recovery point says txid N, a rebuild reaches N. */
    RESTORABLE("a rebuild reaches the recovery point"),
    /** A rebuild has only entries of the history that goes on. */
    LIVE("a rebuild passes by what was given up"),
    /** Behind a forced promotion or a rebuild, a node that comes back follows the new owner and takes its history. */
    FOLLOWS("one owner after a loss"),
    /** For one frame all copies of a store give one answer and come to one digest, also behind a crash or a snapshot. */
    ALIKE("copies of a store are alike"),
    /** However often a command is sent, it takes effect once at most, and gets its first answer while that is kept. */
    FIRST("a command keeps its first answer"),
    /** Answers, pages and keys are those of a model that is given the committed frames. */
    MODEL("a store answers as its committed log says"),
    /** No read is older than what its client was told before; no current one than what any client was told. */
    SEEN("a client misses no write that it was answered for"),
    /** Once all faults have ended, each market takes appends again. */
    ALIVE("a healed market takes appends"),
    /** Without a node that can store nothing more, each market that may go on does so within a bound. */
    GOES_ON("a market that may go on does"),
    /** No agent finds itself in a state that cannot be. */
    SANE("no agent is confused"),
    /** No {@code assert} statement of the product fails. */
    ASSERTED("internal assertions hold");

    private final String words;

    Property(final String words)
    {
        this.words = words;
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
            throw new Violation(this, about.get() + ": " + actual + " in place of " + expected, null);
        }
    }

    @Override
    public String toString()
    {
        return name() + " (" + words + ")";
    }
}
