package io.belay.simulator;

import java.util.Locale;

/**
 * The types of injected fault, as they are counted and reported.
 */
enum Fault
{
    PROCESS_DEATH,
    PLANNED_STOP,
    PROCESS_PAUSE,
    SLOW_DISK,
    FULL_DISK,
    FAILED_SYNC,
    LOST_UNSYNCED_TAIL,
    LOST_FORCED_TAIL,
    REPLACED_DISK,
    LATE_MESSAGES,
    LOST_MESSAGES,
    DAMAGED_MESSAGE,
    REPEATED_MESSAGE,
    CONNECTION_RESET,
    PARTITION,
    ONE_WAY_PARTITION,
    BACK_PRESSURE,
    CLOCK_JUMP,
    STOPPED_CLOCK,
    CLIENT_DEATH,
    GROUP_ELECTION,
    GROUP_PAUSE,
    GROUP_CUT_OFF,
    FAILING_STORE,
    OPERATOR,
    POWER_CUT,
    BIT_FLIP;

    String describe()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
