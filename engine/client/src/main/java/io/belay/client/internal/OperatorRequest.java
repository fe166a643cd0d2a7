package io.belay.client.internal;

import io.belay.wire.MarketId;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A request on a node's operator socket that gets an {@link OperatorResponse}. It is ASCII text with one field on each line. An
 * empty line ends it, so that the request of a client that died while writing is never executed.
 */
public record OperatorRequest(Kind kind, List<String> names, long timeoutNs)
{
    public static final int NAMES_MAX = 10_000;
    public static final int BYTES_MAX = 128 + NAMES_MAX * (MarketId.NAME_LENGTH_MAX + 1);

    private static final String HEADER = "belay request 1\n";
    private static final String END = "\n\n";
    private static final int DESCRIBED_NAMES_MAX = 20;

    /** The commands. Their names are sent. */
    public enum Kind
    {
        CREATE("market create"), CLOSE("market close"), DELETE("market delete"), FORCE_DELETE("market delete --force"),
        LIST("market list"), RELOAD("config reload"), CHECK_RELOAD("config reload --dry-run");

        private final String command;

        Kind(final String command)
        {
            this.command = command;
        }
    }

    /** Validates the names, drops repeated ones, and limits the timeout so that deadlines cannot overflow. */
    public OperatorRequest
    {
        names = names.stream().distinct().toList();
        if (names.size() > NAMES_MAX)
        {
            throw new IllegalArgumentException(names.size() + " markets are named, but one command takes at most " + NAMES_MAX);
        }

        names.forEach(MarketId::of);
        timeoutNs = Math.max(0, Math.min(timeoutNs, Long.MAX_VALUE / 4));
    }

    public ByteBuffer encode()
    {
        return StandardCharsets.US_ASCII.encode(Stream.concat(Stream.of(kind.name(), Long.toString(timeoutNs)), names.stream())
            .collect(Collectors.joining("\n", HEADER, END)));
    }

    /** Returns whether the bytes up to a buffer's position begin like a request. */
    public static boolean beginsIn(final ByteBuffer received)
    {
        return received.position() >= HEADER.length() &&
            received.slice(0, HEADER.length()).equals(StandardCharsets.US_ASCII.encode(HEADER));
    }

    /**
     * Decodes a request.
     *
     * @throws IllegalArgumentException if it is malformed, or its kind is unknown.
     */
    public static OperatorRequest decode(final ByteBuffer bytes)
    {
        final String text = StandardCharsets.US_ASCII.decode(bytes).toString();
        final List<String> lines = List.of(text.split("\n", NAMES_MAX + 6));
        if (!text.startsWith(HEADER) || !text.endsWith(END) || lines.size() < 5 || lines.size() > NAMES_MAX + 5)
        {
            throw new IllegalArgumentException("the request is incomplete or too long");
        }

        return new OperatorRequest(Kind.valueOf(lines.get(1)), lines.subList(3, lines.size() - 2), Long.parseLong(lines.get(2)));
    }

    /** Returns the command as the event log shows it. */
    public String describe()
    {
        return Stream.concat(Stream.of(kind.command), names.stream().limit(DESCRIBED_NAMES_MAX))
            .collect(Collectors.joining(" ")) +
            (names.size() > DESCRIBED_NAMES_MAX ? " and " + (names.size() - DESCRIBED_NAMES_MAX) + " more" : "");
    }
}
