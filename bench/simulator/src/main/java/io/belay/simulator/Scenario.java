package io.belay.simulator;

import java.util.function.Consumer;

/**
 * Counterexamples of the rules of replication that random worlds hardly meet, step by step. Each holds every property
 * as long as its rule is kept.
 */
enum Scenario
{
    /** R1: an owner that was alone has given that right to its standby, and no longer knows it when it starts again. */
    ALONE_WITHOUT_THE_RIGHT(SimScript::goAloneWithoutTheRight),
    /** R1: the owner dies, and no operator is there. */
    OWNER_DIES_UNATTENDED(Mix.HEIRS, SimScript::dieUnattended),
    /** R20: the owner is told to stop, later the standby, and so on; whoever is left goes on before the other one has ended. */
    TOLD_TO_STOP_IN_TURN(Mix.RESTARTS, SimScript::leaveInTurn),
    /** R1: the owner dies, later the standby, and so on; whichever is left goes on alone. */
    EITHER_DIES_UNATTENDED(Mix.ARBITER, SimScript::dieInTurn),
    /** R1: a node comes back to one that is alone, and dies before they have begun an epoch with two disks. */
    DIES_WHILE_IT_COMES_BACK(Mix.ARBITER, SimScript::dieWhileItComesBack),
    /** R1: the standby dies for good, a third node takes its place, and then the owner dies, too. */
    ALL_BUT_ONE_DIE_UNATTENDED(Mix.SPARES, SimScript::dieOneAfterTheOther),
    /** R5: the standby's disk was replaced and is half filled again when the owner dies; the standby is promoted. */
    PROMOTED_HALF_FILLED(SimScript::promoteHalfFilled),
    /** R5: the standby is still being filled again when the owner's disk is lost. */
    LOST_BEFORE_IT_WAS_FILLED(Mix.THREE_NODES, SimScript::loseBeforeItWasFilled),
    /** R5: two disks are lost one after the other; both nodes come back at once, and the third one holds the market. */
    BOTH_EMPTIED_BESIDE_A_HOLDER(Mix.THREE_NODES, SimScript::emptyBothBesideAHolder),
    /** R5: the disk of a node is replaced that owns a market only since it was promoted. */
    EMPTIED_WHERE_IT_WAS_PROMOTED(Mix.THREE_NODES, SimScript::emptyWhereItWasPromoted),
    /** R5: a market is passed on, and the disk of the node that takes it is replaced before it does. */
    HANDED_TO_AN_EMPTY_DISK(SimScript::handToAnEmptyDisk),
    /** R6: a standby goes on alone; the old owner, which knows nothing of it, is promoted by force; both live again. */
    PROMOTED_BESIDE_A_SURVIVOR(SimScript::promoteBesideASurvivor),
    /** R9: the standby acknowledges before the owner's own disk does, and comes back with an empty one. */
    EMPTIED_AFTER_ITS_ACK(SimScript::countAnEmptiedDisk),
    /** R9: the standby's disk loses what it has acknowledged; that ack arrives in the owner's next epoch. */
    SHORTENED_AFTER_ITS_ACK(SimScript::countALateAck),
    /** R9: the standby's disk is a copy of the owner's. */
    COPIED_DISK(SimScript::copyDisk),
    /** R11: of a market that is alone the other disk is brought up, and has an entry before the owner's own disk does. */
    CAUGHT_UP_BEFORE_THE_OWNER(SimScript::catchUpBeforeTheOwner),
    /** R12: the old owner holds a frame that was never committed, and hears that another one under its txid was. */
    COMMITTED_ELSEWHERE(SimScript::commitElsewhere),
    /** R15: a client ends, comes again and repeats an append that is on one disk so far. */
    REPEATED_TOO_EARLY(SimScript::repeatTooEarly),
    /** R15: an append dies with its owner's tail; the same owner is asked for it later. */
    REPEATED_AFTER_ITS_DEATH(SimScript::repeatAfterItsDeath),
    /** R15: an append dies with its owner, a later one reaches the next owner, and then the first one comes again. */
    REPEATED_BEHIND_A_LATER_ONE(SimScript::repeatBehindALaterOne),
    /** R16: an append dies with its node, and the process that its own one was to replace uses the sequence first. */
    SEQUENCE_TAKEN_BY_ANOTHER_PROCESS(SimScript::takeTheSequenceOfAnother),
    /** R17: the standby, which holds an append already, refuses it when it comes again, and is promoted then. */
    REFUSED_AND_COMMITTED(SimScript::refuseAndCommit),
    /** R19: a market is handed over while appends are in flight: nothing is lost, and each is acknowledged. */
    HANDED_OVER_IN_FLIGHT(SimScript::handOverInFlight),
    /** R20: another standby is assigned while the old one, which may go on alone, hears nothing of it. */
    ASSIGNED_BEHIND_ITS_BACK(Mix.THREE_NODES, SimScript::assignBehindItsBack);

    private final Mix mix;
    @SuppressWarnings("ImmutableEnumChecker") // A method of SimScript.
    private final Consumer<SimScript> play;

    /** With two nodes: where a third one lives, it takes the place of a dead owner. */
    Scenario(final Consumer<SimScript> play)
    {
        this(Mix.CHANGES, play);
    }

    Scenario(final Mix mix, final Consumer<SimScript> play)
    {
        this.mix = mix;
        this.play = play;
    }

    /** In a world in which the standby of the first market may go on alone. */
    void play(final Trace trace)
    {
        long seed = 1;
        SimWorld world = new SimWorld(seed, mix, trace);
        while (world.markets().get(0).degrades() && !mix.isArbitrated())
        {
            world = new SimWorld(++seed, mix, trace);
        }

        new SimScript(world).play(play);
    }
}
