package io.belay.cli.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.belay.cli.common.InputPath;
import io.belay.kv.Answer;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Resolves the unknown outcome of a write by sending it again. The file contains the name of the store, a line feed, and the
 * encoded command.
 */
@Command(
    name = "resend",
    description = "Settles a write that has ended with 5, by the file that it has named. If the write was applied, this prints " +
        "its timestamp; else it is applied now. Never twice, however often this runs, until compaction passes it.",
    footer = {"Exit codes: 0 durable, 1 not applied, since what it has read has changed,", KvAction.EXIT_CODES,
        KvWrites.EXIT_CODES},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvResend extends KvAction
{
    /** Enough for a command of the maximum length and the name of the store. */
    private static final int FILE_BYTES_MAX = KvWrites.BYTES_MAX + 1024;

    @Parameters(paramLabel = "FILE", converter = InputPath.class, description = "It stays: delete it afterwards.")
    private Path file;

    /** Saves a command in a temporary file that only the current user can read, and returns its path. */
    static Path keep(final String store, final byte[] command) throws IOException
    {
        return Files.writeString(
            Files.createTempFile("belay-kv-", ".command"), store + '\n' + new String(command, ISO_8859_1), ISO_8859_1);
    }

    @Override
    Action prepare() throws IOException
    {
        final String content = new String(KvWrites.contentOf(file, FILE_BYTES_MAX), ISO_8859_1);

        return (store) ->
        {
            if (!content.startsWith(storeName() + '\n'))
            {
                throw new IllegalArgumentException(file + " holds no command of store '" + storeName() + "': name the file and " +
                    "the store as the write has named them. Nothing was done");
            }

            final Answer answer = store.resend(content.substring(storeName().length() + 1).getBytes(ISO_8859_1));
            if (!answer.isDone())
            {
                warn("it is not applied, and never will be, since key '" + shownKey(answer.key()) + "' has changed: run it anew");
                return ExitCodes.NEGATIVE;
            }

            timestamp("timestamp", answer.timestamp());
            printLine();

            return ExitCodes.OK;
        };
    }
}
