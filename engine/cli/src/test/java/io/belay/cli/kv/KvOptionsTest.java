package io.belay.cli.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

class KvOptionsTest
{
    @ParameterizedTest
    @ValueSource(strings = {"get a", "scan", "put a 1", "del a", "txn", "resend file", "compact --at now", "status"})
    void shouldAcceptReplicaAsAnAliasOfCopy(final String command)
    {
        assertEquals("beta", selectedReplica(command + " --replica beta"));
        assertEquals("beta", selectedReplica(command + " --copy beta"));
    }

    private static String selectedReplica(final String arguments)
    {
        final ParseResult result = KvCommand.commandLine("").parseArgs(arguments.split(" ", -1));

        return result.subcommand().matchedOptionValue("--copy", "");
    }
}
