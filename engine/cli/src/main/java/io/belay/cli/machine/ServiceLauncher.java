package io.belay.cli.machine;

import io.belay.cli.common.ShellWords;
import io.belay.node.internal.LogSettings;
import io.belay.support.child.Jvm;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Builds the process of a service. It goes through the script that launched this process, which chooses its JVM flags. */
final class ServiceLauncher implements Function<PlannedService, ProcessBuilder>
{
    /** The environment variable in which {@code launch.sh} names the script. */
    private static final String SCRIPT = "LAUNCHER_OF_BELAY";

    private final Map<String, String> environment;

    /** @param environment the services' environment, to which the media driver's directory and the log's settings are added. */
    ServiceLauncher(final Map<String, String> environment, final String driverDirectory, final LogSettings log)
    {
        this.environment = new HashMap<>(environment);
        this.environment.putAll(log.environment());
        this.environment.remove("NOTIFY_SOCKET"); // Only the supervisor reports readiness.
        this.environment.put("BELAY_AERON_DIR", driverDirectory); // This also keeps the services from reading saved defaults.
    }

    /** Returns the command with which the user runs {@code belay}. */
    static String displayName()
    {
        final Path script = Path.of(System.getenv().getOrDefault(SCRIPT, "belay"));
        final boolean isOnPath = List.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
            .contains(String.valueOf(script.getParent()));

        return ShellWords.quoted((isOnPath ? script.getFileName() : script).toString());
    }

    @Override
    public ProcessBuilder apply(final PlannedService service)
    {
        // In its own session, a service does not get the terminal's Ctrl-C, so that the supervisor can stop them in order.
        final List<String> command = new ArrayList<>(List.of("setsid"));
        command.addAll(environment.containsKey(SCRIPT) ? List.of("sh", environment.get(SCRIPT)) : thisJvm());
        command.addAll(service.arguments());

        final ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().retainAll(environment.keySet());
        builder.environment().putAll(environment);
        builder.environment().put(SupervisorWatch.VARIABLE, Integer.toString(PlannedService.LAST_STAGE - service.stage()));

        return builder;
    }

    private static List<String> thisJvm()
    {
        return Stream.of(List.of(Jvm.JAVA), ManagementFactory.getRuntimeMXBean().getInputArguments(),
            Jvm.mainArguments(System.getProperty("java.class.path"), "io.belay.cli.Belay", List.of()))
            .flatMap(List::stream).toList();
    }
}
