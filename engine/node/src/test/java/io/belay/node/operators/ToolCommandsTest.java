package io.belay.node.operators;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check of a command while no node responds. */
class ToolCommandsTest
{
    private static final OperatorGroup NONE = new OperatorGroup("");
    private static final OperatorGroup OTHER = new OperatorGroup("54321");

    @TempDir
    private Path directory;

    private void assertRefused(final OperatorGroup configured, final String reason) throws IOException
    {
        final String refusal = String.valueOf(ToolCommands.refusalOf(directory, configured, "snapshot"));
        assertTrue(refusal.startsWith("permission denied") && refusal.contains(reason), refusal);
    }

    @Test
    void shouldRequireOnlyTheConfiguredGroupOnAMachineWithoutANode() throws IOException
    {
        assertNull(ToolCommands.refusalOf(directory.resolve("missing"), NONE, "snapshot"));
        assertNull(ToolCommands.refusalOf(directory, NONE, "snapshot"));
        assertRefused(OTHER, "is not in the group 54321");
    }

    @Test
    void shouldCheckTheOtherNodesIfOneHasJustRemovedItsGroup() throws IOException
    {
        Files.createSymbolicLink(directory.resolve("belay-node-1.sock.operators"), directory.resolve("missing"));
        assertNull(ToolCommands.refusalOf(directory, NONE, "snapshot"));

        ToolCommands.publish(directory.resolve("belay-node-2.sock"), OTHER);
        assertRefused(NONE, "is not in the group 54321");
    }

    @Test
    void shouldRefuseIfTheGroupOfANodeCannotBeRead() throws IOException
    {
        Files.createDirectory(directory.resolve("belay-node-1.sock.operators")); // Not even root can read it.

        assertRefused(NONE, "cannot read");
    }
}
