package io.belay.simulator;

import java.util.function.Consumer;

/** Plays the steps of a test about followers, in a world whose first market has some frames. All invariants are checked. */
final class FollowerWorlds
{
    static final int DELTA = SimWorld.GAMMA + 1;

    private FollowerWorlds()
    {
    }

    /** Plays the steps with coordinators that lose no message. */
    static void play(final Mix mix, final Consumer<SimFollowerScript> steps)
    {
        play(mix, SimWorld::endFaults, steps);
    }

    /** @param setUp runs before the nodes start. */
    static void play(final Mix mix, final Consumer<SimWorld> setUp, final Consumer<SimFollowerScript> steps)
    {
        try (SimWorld world = Scenario.newWorld(mix, new Trace(false)))
        {
            setUp.accept(world);
            new SimScript(world).play((script) -> steps.accept(script.followers()));
        }
    }

    /** Plays the steps with four nodes at one site. */
    static void playWithTwoLocalFollowers(final Consumer<SimFollowerScript> steps)
    {
        play(Mix.FOLLOWERS_SITES, (world) -> world.node(DELTA).site = "", steps);
    }
}
