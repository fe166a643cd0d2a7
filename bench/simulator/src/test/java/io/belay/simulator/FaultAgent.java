package io.belay.simulator;

import java.lang.instrument.Instrumentation;

/** The Java agent through which {@link FaultPlanter} redefines classes. The POM packages it, and adds it to the tests' JVM. */
public final class FaultAgent
{
    private static volatile Instrumentation instrumentation;

    private FaultAgent()
    {
    }

    /** Called by the JVM before the main method. */
    public static void premain(final String options, final Instrumentation given)
    {
        instrumentation = given;
    }

    /** Returns null if the JVM has been started without the agent, for example by an IDE. */
    static Instrumentation instrumentation()
    {
        return instrumentation;
    }
}
