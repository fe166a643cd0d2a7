package io.belay.cli.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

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
    description = "Retries a write whose outcome is unknown (exit status 5). If the write was already applied, prints its " +
        "timestamp; otherwise applies it now. The write is applied at most once, however often this runs. The outcome can be " +
        "resolved only until compaction passes the time of the write.",
    footer = {"Exit status: 0 durable, 1 not applied because data that it read has changed,",
        "an add was rejected, a key was locked, or the transaction was aborted,", KvAction.COMMON_EXIT_STATUSES,
        KvWrites.WRITE_EXIT_STATUSES},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvResend extends KvAction
{
    /** Enough for a command of the maximum length and the name of the store. */
    private static final int FILE_BYTES_MAX = KvWrites.BYTES_MAX + 1024;

    @Parameters(paramLabel = "FILE", converter = InputPath.class,
        description = "The path printed by the failed command. The file is not deleted; remove it afterwards.")
    private Path file;

    /** Saves a command in a temporary file that only the current user can read, and returns its path. */
    static Path save(final String store, final byte[] command) throws IOException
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
                throw new IllegalArgumentException(file + " does not contain a valid store command for '" + storeName() +
                    "': use the file and the store that the failed write printed. Nothing was done");
            }

            final Answer answer = store.resend(content.substring(storeName().length() + 1).getBytes(ISO_8859_1));
            if (!answer.isDone())
            {
                warn(describeRejection(answer, store.shards().isSharded()));
                return ExitCodes.NEGATIVE;
            }

            if (1 == answer.sumCount())
            {
                line.word("sum", Long.toString(answer.sum()));
            }

            if (isJson())
            {
                line.number("changed", answer.count());
            }

            printCommit(answer);

            return ExitCodes.OK;
        };
    }

    private String describeRejection(final Answer answer, final boolean isSharded)
    {
        final String never = "the write was not applied and never will be, because ";
        final String remedy = ": run the original command again";

        return switch (answer.result())
        {
            case OUT_OF_BOUNDS -> never + describeOutOfBounds(answer);
            case ABORTED -> never + "its transaction across shards was aborted" + remedy;
            // Within one shard this result is not stored, so another resend could still apply the write.
            case LOCKED -> "the write was not applied, because a key was locked" + remedy + ", and delete " + file;
            default -> never + (0 == answer.key().length && isSharded ? "a key" : "key '" + formatKey(answer.key()) + "'") +
                " has changed" + (isSharded ? " or has moved to another shard" : "") + remedy;
        };
    }
}
