package io.belay.cli;

import io.belay.client.BelayClient;
import io.belay.files.ColdTier;
import io.belay.kv.BelayStore;
import io.belay.node.cli.ExitCodes;
import io.belay.runner.Replica;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Collectors;

/** Prints the class path of Belay's libraries, using the jars that are installed with this command. */
@Command(
    name = "classpath",
    header = "Prints the class path for programs that use Belay.",
    description = {
        "Prints the class path of the installed Belay libraries and their dependencies. Use it to compile and run a program " +
            "without a build tool:",
        "  java --add-opens java.base/jdk.internal.misc=ALL-UNNAMED \\",
        "      -cp \"$(belay classpath client)\" MyProgram.java"},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the class path was printed",
        "2:invalid command line",
        "6:a jar cannot be read"},
    mixinStandardHelpOptions = true)
final class ClassPathCommand implements Callable<Integer>
{
    @Parameters(arity = "1..*", paramLabel = "LIBRARY",
        description = "One or more of: client, to append; reader, to read markets and cold tiers; store, to use the key-value " +
            "store; runner, for replicated state machines and their gateways.")
    private List<Library> libraries;

    @Spec
    private CommandSpec spec;

    /** The constants are lower case, because users type them and error messages list them. */
    enum Library
    {
        client, reader, store, runner
    }

    @Override
    public Integer call() throws IOException, URISyntaxException
    {
        final Set<Path> jars = new LinkedHashSet<>();
        for (final Library library : libraries)
        {
            final Class<?> type = switch (library)
            {
                case client -> BelayClient.class;
                case reader -> ColdTier.class;
                case store -> BelayStore.class;
                case runner -> Replica.class;
            };
            addWithDependencies(Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()), jars);
        }

        // No library uses picocli. Manifests list it only for applications of 0.2.0, which did not have this command.
        jars.removeIf((jar) -> jar.getFileName().toString().startsWith("picocli-"));
        spec.commandLine().getOut().println(jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
        spec.commandLine().getOut().flush();

        return ExitCodes.OK;
    }

    /**
     * Adds a jar and, recursively, the jars in its manifest's class path. Missing jars are skipped: a manifest also lists jars
     * that an installation bundles in aeron-all or loads on demand from lib/aws.
     */
    private static void addWithDependencies(final Path jar, final Set<Path> jars) throws IOException
    {
        if (!Files.exists(jar) || !jars.add(jar))
        {
            return;
        }

        try (JarFile file = new JarFile(jar.toFile()))
        {
            final String names =
                null == file.getManifest() ? null : file.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            for (final String name : null == names ? new String[0] : names.strip().split(" +", -1))
            {
                addWithDependencies(jar.resolveSibling(name), jars);
            }
        }
    }
}
