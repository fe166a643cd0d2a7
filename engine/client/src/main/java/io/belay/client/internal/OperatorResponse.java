package io.belay.client.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The response to an {@link OperatorRequest}: lines of UTF-8 text, in which a tab ends each cell, and then a line with a full
 * stop. The first line has the ending and the text. A client ignores cells that it does not expect.
 *
 * @param ending DONE, REFUSED or FAILED.
 * @param rows   for each market: its name, state, owner, standby, last txid and problem, and the unconfirmed nodes with commas
 *               between them. For a reload, three rows: the applied changes, those that need a restart, and warnings.
 */
public record OperatorResponse(String ending, String text, List<List<String>> rows)
{
    /** The byte that a node sends before it executes a request. Versions up to 0.3.0 close the connection without it. */
    public static final byte RECEIVED = '+';

    private static final String END = "\n.\n";

    public static OperatorResponse refused(final String reason)
    {
        return new OperatorResponse("REFUSED", reason, List.of());
    }

    public static OperatorResponse failed(final String reason)
    {
        return new OperatorResponse("FAILED", reason, List.of());
    }

    public ByteBuffer encode()
    {
        return StandardCharsets.UTF_8.encode(Stream.concat(Stream.of(List.of(ending, text)), rows.stream())
            .map((row) -> row.stream().map((cell) -> cell.replace('\t', ' ').replace('\n', ' ') + '\t')
                .collect(Collectors.joining()))
            .collect(Collectors.joining("\n", "", END)));
    }

    /** Decodes what follows {@link #RECEIVED}. Returns null if it is incomplete. */
    public static OperatorResponse decode(final String encoded)
    {
        if (!encoded.endsWith(END))
        {
            return null;
        }

        final List<List<String>> lines = Stream.of(encoded.substring(0, encoded.length() - END.length()).split("\n", -1))
            .map((line) -> List.of(line.split("\t", -1))).map((cells) -> cells.subList(0, cells.size() - 1)).toList();
        final List<String> first = lines.get(0);

        return first.size() < 2 ? null : new OperatorResponse(first.get(0), first.get(1), lines.subList(1, lines.size()));
    }
}
