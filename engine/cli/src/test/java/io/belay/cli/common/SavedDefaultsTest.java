package io.belay.cli.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.belay.cli.Belay;
import io.belay.node.cli.ExitCodes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;

/** The defaults that commands use for omitted options. */
class SavedDefaultsTest
{
    private final Map<String, String> environment = new HashMap<>();
    @TempDir
    private Path folder;
    private Path own;
    private Path installed;

    @BeforeEach
    void name()
    {
        own = folder.resolve("own.properties");
        installed = folder.resolve("installed.properties");
    }

    private String run(final int code, final String... args)
    {
        final StringWriter err = new StringWriter();
        final CommandLine commandLine = Belay.commandLine().setErr(new PrintWriter(err)).setOut(new PrintWriter(err));
        new SavedDefaults(environment, List.of(own, installed)).install(commandLine);
        assertEquals(code, commandLine.execute(args), err::toString);

        return err.toString();
    }

    private String nodeOf(final String... args)
    {
        return valueOf("--node", args);
    }

    private String valueOf(final String option, final String... args)
    {
        final CommandLine commandLine = Belay.commandLine();
        new SavedDefaults(environment, List.of(own, installed)).install(commandLine);
        final ArgSpec spec = commandLine.parseArgs(args).subcommand().commandSpec().findOption(option);

        return spec.getValue();
    }

    @Test
    void shouldRejectMisspeltSavedValueOrInvalidDirectory() throws IOException
    {
        Files.writeString(own, "aeron.dri=/a");
        assertTrue(run(ExitCodes.USAGE, "append", "--market", "A").contains("Is 'aeron.dri' (" + own));
        Files.writeString(own, "aeron.dir=~/a");
        assertTrue(run(ExitCodes.USAGE, "append", "--market", "A").contains("begins with ~"));
        assertTrue(run(ExitCodes.OK, "append", "--help").contains("begins with ~"));
        assertTrue(run(ExitCodes.OK, "help", "append").contains("begins with ~"));
    }

    @Test
    void shouldRequireOptionWithoutSavedDefault()
    {
        assertTrue(run(ExitCodes.USAGE, "status").contains("DIR|FILE"));
        assertTrue(run(ExitCodes.OK, "promote", "--help").contains("not set; use belay.node, or the variable BELAY_NODE"));
        assertTrue(run(ExitCodes.OK, "promote", "--help").contains("aeron.dir, or the variable BELAY_AERON_DIR"));
    }

    @Test
    void shouldShowSavedDefaultsInTheHelpOfNestedCommands() throws IOException
    {
        Files.writeString(installed, "aeron.dir=" + folder + "/driver\n");

        for (final String command : List.of("readers list", "readers move", "kv get", "drill failover"))
        {
            final String help = run(ExitCodes.OK, (command + " --help").split(" "));
            assertTrue(help.contains("--aeron-dir    " + folder + "/driver") && help.contains("from " + installed), help);
        }
    }

    @Test
    void shouldApplyPrecedenceForEveryCommand() throws IOException
    {
        final String[][] commands = {
            {"append", "--market", "A"}, {"promote", "--market", "A"}, {"handover", "--market", "A", "--to", "b"},
            {"assign", "--market", "A", "--standby", "none"}, {"rebalance"}};
        for (final String[] command : commands)
        {
            Files.writeString(installed, "aeron.dir=" + folder + "/installed\n");
            assertEquals(folder + "/installed", valueOf("--aeron-dir", command));
            Files.writeString(own, "aeron.dir=" + folder + "/own\n");
            assertEquals(folder + "/own", valueOf("--aeron-dir", command));
            environment.put("BELAY_AERON_DIR", folder + "/variable");
            assertEquals(folder + "/variable", valueOf("--aeron-dir", command));
            final String[] told = java.util.Arrays.copyOf(command, command.length + 1);
            told[command.length] = "--aeron-dir=" + folder + "/told";
            assertEquals(folder + "/told", valueOf("--aeron-dir", told));
            environment.clear();
            Files.delete(own);
        }
    }

    @Test
    void shouldShowLocallyInstalledNode() throws IOException
    {
        Files.writeString(installed, "belay.dir=" + folder + "/alpha\n");
        assertTrue(run(ExitCodes.UNREACHABLE, "status").contains("no node has run in " + folder + "/alpha"));
        assertTrue(run(ExitCodes.PRECONDITION, "dump").contains(folder + "/alpha"));
        assertTrue(run(ExitCodes.OK, "status", "--help").contains("from " + installed));
    }

    @Test
    void shouldUseSavedNodeOnlyWithItsDriver() throws IOException
    {
        Files.writeString(installed, "aeron.dir=/a\nbelay.node=alpha\n");
        assertEquals("alpha", nodeOf("append", "--market", "A"));
        assertEquals(null, nodeOf("append", "--market", "A", "--aeron-dir", "/b"));
        Files.writeString(own, "aeron.dir=/b\n");
        assertEquals(null, nodeOf("append", "--market", "A"));
        environment.put("BELAY_NODE", "beta");
        assertEquals("beta", nodeOf("append", "--market", "A", "--aeron-dir", "/b"));
        assertEquals("gamma", nodeOf("append", "--market", "A", "--node", "gamma"));
    }

    /** The two modes reject a file without coordinators with different messages, before they send any request. */
    @Test
    void shouldChooseClusterStatusModeByPrecedence() throws IOException
    {
        final Path named = Files.writeString(folder.resolve("named.properties"), "");
        final Function<String, String> status = (define) ->
            run(ExitCodes.USAGE, "cluster", "status", "--config", named.toString(), "-D" + define);
        final String none = "belay.markets=A";
        final String ofAll = "no node and no coordinator is configured";
        final String ofCoordinators = "'belay.coordination.members' is not set";
        assertTrue(status.apply(none).contains(ofAll));

        Files.writeString(own, "aeron.dir=" + folder + "/own\n");
        Files.writeString(installed, "belay.cluster.status=coordinators\n");
        assertTrue(status.apply(none).contains(ofCoordinators));
        Files.writeString(own, "belay.cluster.status=all\n");
        assertTrue(status.apply(none).contains(ofAll));
        environment.put("BELAY_CLUSTER_STATUS", "coordinators");
        assertTrue(status.apply(none).contains(ofCoordinators));
        assertTrue(status.apply("belay.cluster.status=all").contains(ofAll));

        environment.clear();
        Files.writeString(named, "belay.cluster.status=coordinators\n");
        assertTrue(status.apply(none).contains(ofCoordinators));
        assertTrue(status.apply("belay.cluster.status=old").contains("'belay.cluster.status=old' (-D) is not one of all, coord"));
        Files.writeString(named, "belay.cluster.stauts=coordinators\n");
        assertTrue(status.apply(none).contains("Is 'belay.cluster.stauts'"));
    }

    @Test
    void shouldRefuseLaterOptionsOfClusterStatusInTheModeOfTheSecondRelease()
    {
        environment.put("BELAY_CLUSTER_STATUS", "coordinators");
        final String members = "--members=c1@127.0.0.1:1";

        assertTrue(run(ExitCodes.USAGE, "cluster", "status", members, "--format=json").contains("does not accept --format"));
        assertTrue(run(ExitCodes.USAGE, "cluster", "status", members, "--watch").contains("add -Dbelay.cluster.status=all"));
        assertTrue(run(ExitCodes.USAGE, "cluster", "status").contains("requires exactly one of --config and --members"));
    }
}
