package io.belay.cli.doctor;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.belay.driver.Check;

/** Checks the JVM that runs this command. The results also apply to a node that is started in the same way. */
final class JavaChecks
{
    private static final List<String> OPENED = List.of("jdk.internal.misc", "java.util.zip", "sun.nio.ch", "java.lang.reflect");
    private static final String EXPORTED = "jdk.internal.ref";

    private JavaChecks()
    {
    }

    /** Reports the Java version. The check always passes, because an older JVM cannot load this class. */
    static Check version()
    {
        return Check.of("java", System.getProperty("java.version"), "25 or later");
    }

    static Check opens()
    {
        final Module base = Object.class.getModule();
        final Module own = JavaChecks.class.getModule();

        return opens((name) -> EXPORTED.equals(name) ? base.isExported(name, own) : base.isOpen(name, own));
    }

    static Check opens(final Predicate<String> isAccessible)
    {
        final String flags = OPENED.stream().filter(isAccessible.negate())
            .map((name) -> " --add-opens=java.base/" + name + "=ALL-UNNAMED").collect(Collectors.joining()) +
            (isAccessible.test(EXPORTED) ? "" : " --add-exports=java.base/" + EXPORTED + "=ALL-UNNAMED");

        return flags.isEmpty() ? Check.of("java opens", "all", "all") : Check.of("java opens", "some missing", "all").failure(
            "the media driver and the journal cannot work without these JVM options, so the other checks were skipped",
            "use the 'belay' launcher script, or start java with" + flags);
    }
}
