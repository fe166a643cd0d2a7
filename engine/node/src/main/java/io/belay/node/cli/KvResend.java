package io.belay.node.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.kv.Answer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Settles a write whose end is not known. Its file is the name of the store, a line end, and the command. */
@Command(
    name = "resend",
    description = "Settles a write that has ended with 5, by the file that it has named. If the write was applied, this prints " +
        "its timestamp; else it is applied now. Never twice, however often this runs, for belay.kv.NAME.history.",
    footer = {"Exit codes: 0 durable, 1 not applied, since what it has read has changed,", KvAction.EXIT_CODES,
        KvWrites.EXIT_CODES},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvResend extends KvAction
{
    /** A command of the longest kind, and a name. */
    private static final int FILE_BYTES_MAX = KvWrites.BYTES_MAX + 1024;

    @Parameters(paramLabel = "FILE", converter = InputPath.class, description = "It stays: delete it afterwards.")
    private Path file;

    /** Answers what to do next. Only this user can read the file. */
    static String keep(final String store, final byte[] command)
    {
        try
        {
            final Path kept = Files.createTempFile("belay-kv-", ".command");
            Files.writeString(kept, store + '\n' + new String(command, ISO_8859_1), ISO_8859_1);

            return "To settle it, and apply it once at the most: belay kv resend --store " + store + " " + kept;
        }
        catch (final IOException ex)
        {
            return "It cannot be kept for 'belay kv resend' (" + ex.getMessage() + "): read its keys to find out";
        }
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
