package io.belay.site;

import io.belay.bench.process.RunException;
import io.belay.node.cli.ExitCodes;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;

/** The kinds of events. */
enum Event
{
    RESTART_SERVICE, UPGRADE_APPLICATION, STOP_APPLICATION, ROLL_MACHINES, KILL_MACHINE, REPLACE_DISK, FILL_DISK, DAMAGE_FILE,
    PARTITION_LINK, SET_CLOCK, ROTATE_SECRET, MOVE_RANGE, STOP_S3, KILL_FOLLOWER, FREEZE_FOLLOWER, REPLACE_FOLLOWER,
    REPLACE_MACHINE;

    String word()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean needsFollower()
    {
        return KILL_FOLLOWER == this || FREEZE_FOLLOWER == this || REPLACE_FOLLOWER == this || REPLACE_MACHINE == this;
    }

    /** Returns the events that can occur in a run. */
    static List<Event> of(final boolean hasFollowers)
    {
        return Stream.of(values()).filter((event) -> hasFollowers || !event.needsFollower()).toList();
    }

    /** Returns the named events, or all that can occur if there are no names. */
    static List<Event> select(final List<String> words, final boolean hasFollowers) throws RunException
    {
        final List<String> known = Stream.of(values()).map(Event::word).toList();
        for (final String word : words)
        {
            if (!known.contains(word))
            {
                throw new RunException(
                    ExitCodes.USAGE, "--only: there is no event '" + word + "'; choose from " + String.join(", ", known));
            }

            if (!hasFollowers && values()[known.indexOf(word)].needsFollower())
            {
                throw new RunException(ExitCodes.USAGE, "--only: the event '" + word + "' needs --followers");
            }
        }

        return of(hasFollowers).stream().filter((event) -> words.isEmpty() || words.contains(event.word())).toList();
    }

    /** Returns an endless sequence in which every event occurs once before any is repeated. */
    static Iterator<Event> sequence(final List<Event> events, final long seed)
    {
        final Random random = new Random(seed);

        return Stream.generate(() ->
        {
            final List<Event> shuffled = new ArrayList<>(events);
            Collections.shuffle(shuffled, random);
            return shuffled;
        }).flatMap(List::stream).iterator();
    }
}
