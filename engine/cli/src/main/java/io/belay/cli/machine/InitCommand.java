package io.belay.cli.machine;

import io.belay.cli.common.FilesAction;
import io.belay.cli.common.ShellWords;
import io.belay.driver.SecretFile;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.runtime.ConfiguredNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** {@code belay init}: writes the configuration and the secret of a new cluster. */
@Command(
    name = "init",
    header = "Writes the configuration and the secret of a new cluster.",
    description = {
        "Writes the files belay.properties and secret, for encryption and automatic failover, and prints firewall rules. Run " +
            "it once, copy both files to every machine, and run 'belay up' there. No file is ever overwritten.",
        "",
        "The first node owns the markets, and the second is their standby. Further nodes are followers, with which every " +
            "acknowledged append is on two disks, even after a failure (w.min=2). With three or more machines, three of them " +
            "run coordinators, so that the markets survive the loss of any one machine.",
        "",
        "Example: belay init alpha=10.0.0.7 beta=10.0.0.8 gamma=10.0.0.9"},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the files were written",
        "2:invalid command line",
        "6:one of the files exists, or cannot be written"},
    abbreviateSynopsis = true,
    sortOptions = false,
    mixinStandardHelpOptions = true)
public final class InitCommand implements Callable<Integer>
{
    private static final String CONFIGURATION = "belay.properties";
    private static final String SECRET = SiteFeatures.SECRET;

    @Parameters(arity = "1..*", paramLabel = "MACHINE",
        description = "A node, as NAME=HOST or NAME=HOST:PORT. All its ports follow from PORT (default: " +
            SiteMachine.DEFAULT_PORT + ").")
    private List<String> nodes;

    @Option(names = "--coordinator", paramLabel = "MACHINE",
        description = "A machine that runs only a coordinator, and stores no market.")
    private List<String> coordinators = new ArrayList<>();

    @Mixin
    private SiteFeatures features;

    @Option(names = "--out", paramLabel = "DIR", description = "Directory for the files (default: the working directory).")
    private Path directory = Path.of("");

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException
    {
        final Site site =
            new Site(nodes.stream().map(SiteMachine::parse).toList(), coordinators.stream().map(SiteMachine::parse).toList());
        site.check();
        features.check();
        final ConfigText text = features.textOf(site, (warning) -> FilesAction.warn(spec.commandLine().getErr(), warning));
        final Settings settings = text.settings(directory.toAbsolutePath(), "belay init");
        ConfiguredNode.allOf(settings).get(0).warnings()
            .forEach((warning) -> FilesAction.warn(spec.commandLine().getErr(), "WARNING " + warning));
        final List<String> rules = FirewallRules.of(site, directory.resolve(CONFIGURATION), settings);

        write(text.text());
        printNextSteps(site, rules);

        return ExitCodes.OK;
    }

    private void write(final String configuration) throws IOException
    {
        for (final String name : List.of(CONFIGURATION, SECRET))
        {
            if (Files.exists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS))
            {
                throw new IOException(directory.resolve(name) + " already exists, and nothing was written: edit the existing " +
                    "configuration, or choose another directory with --out");
            }
        }

        StartChecks.requireWritable(directory.toAbsolutePath(), "choose another directory with --out");
        NewFiles.create(directory.resolve(SECRET), SecretFile.newSecret() + '\n', "rw-------");
        try
        {
            NewFiles.create(directory.resolve(CONFIGURATION), configuration, "rw-r--r--");
        }
        catch (final IOException ex)
        {
            Files.delete(directory.resolve(SECRET));
            throw ex;
        }
    }

    private void printNextSteps(final Site site, final List<String> rules)
    {
        final PrintWriter out = spec.commandLine().getOut();
        final String file = ShellWords.quoted(directory.resolve(CONFIGURATION).toString());
        out.println("Wrote " + file + " and " + ShellWords.quoted(directory.resolve(SECRET).toString()) + ".");
        features.backupDirectory().ifPresent((backup) -> out.println(
            "The backup directory " + ShellWords.quoted(backup) + " must exist, and be writable, on each node's machine.\n" +
            "Mount the same shared file system there, from storage that survives the loss of these machines."));

        if (site.isOnOneHost())
        {
            out.println("All machines are on one host, so run each in its own terminal:");
            site.machines().forEach((machine) -> out.println("  " + ServiceLauncher.displayName() + " up " + file +
                " --name " + machine.name() + " --dir data/" + machine.name()));
        }
        else
        {
            out.println("1. Copy both files to /etc/belay on every machine.");
            out.println("2. Let each firewall admit the following (rules for nftables):");
            rules.forEach((rule) -> out.println("     " + rule));
            out.println("   For a machine with several addresses, also admit the 'src' that 'ip route get PEER' shows on it.");
            out.println("3. On every machine, run this as root: belay up --systemd");
            out.println("   Without systemd: belay up " + CONFIGURATION + " --dir DATA");
        }
        out.flush();
    }
}
