package io.belay.runner;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.belay.fanout.CommittedFrame;
import org.agrona.DirectBuffer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Applies frames to one instance of a state machine, and records their effects for tests and tools. */
final class RecordedReplay implements AutoCloseable
{
    private static final int QUOTE_LENGTH_MAX = 60;

    private final Replica.Context config;
    private final StateMachine machine;
    private final ReplicatedState state;
    private final FrameApplier applier;
    private final List<String> steps = new ArrayList<>();
    private final List<String> replies = new ArrayList<>();
    private final List<String> outputs = new ArrayList<>();
    private final List<String> messages = new ArrayList<>();
    /** Describes each step of the last frame, and its effects. */
    private final List<String> lines = new ArrayList<>();
    private boolean computesHashes = true;
    private boolean describesReplies = true;
    private long hash;

    /**
     * The effects of one frame. Replies and outputs have one character for each byte.
     *
     * @param steps describes the commands and timers that the frame has passed to the state machine.
     */
    record Effects(
        long txid, List<String> steps, List<String> replies, List<String> outputs, List<String> messages, long digest, long hash)
    {
        /** Describes how another instance differs, or returns an empty string. */
        String differenceFrom(final Effects other)
        {
            if (!replies.equals(other.replies))
            {
                return difference("replies", replies, other.replies);
            }

            if (!outputs.equals(other.outputs))
            {
                return difference("outputs", outputs, other.outputs);
            }

            if (!messages.equals(other.messages))
            {
                return difference("messages", messages, other.messages);
            }

            if (digest != other.digest)
            {
                return "the timers that were scheduled or cancelled differ";
            }

            return hash == other.hash ? "" : "the state hashes differ, " + hash + " and " + other.hash;
        }

        String place()
        {
            return "txid " + txid + (steps.isEmpty() ? "" :
                " (" + steps.get(steps.size() - 1) + (steps.size() > 1 ? ", after " + (steps.size() - 1) + " timers)" : ")"));
        }
    }

    /** @param snapshot the snapshot to start from, or null. */
    RecordedReplay(final Replica.Context config, final StateMachine machine, final InputStream snapshot)
    {
        this.config = config;
        this.machine = machine;
        state = SnapshotFormat.start(config.market, snapshot, machine, config.version);
        applier = new FrameApplier(state, new Recorder(), config.version, true, config.skipList(), new FrameApplier.Listener()
        {
        });
        hash = applier.stateHash();
        applier.trace((line) ->
        {
            lines.add("  " + line);
            if (line.startsWith("message"))
            {
                messages.add(line);
            }
        });
    }

    /** Stops computing the state hash after each step, which can take long. */
    void describeOnly(final boolean withReplies)
    {
        computesHashes = false;
        describesReplies = withReplies;
    }

    List<String> lines()
    {
        return lines;
    }

    StateMachine machine()
    {
        return machine;
    }

    ReplicatedState state()
    {
        return state;
    }

    FrameApplier applier()
    {
        return applier;
    }

    Effects apply(final CommittedFrame frame)
    {
        return record((target) -> target.apply(frame));
    }

    /** @param action applies one frame. */
    Effects record(final Consumer<FrameApplier> action)
    {
        Stream.of(steps, replies, outputs, messages, lines).forEach(List::clear);
        action.accept(applier);
        state.outputs.limitKept(0);
        hash = steps.isEmpty() || !computesHashes ? hash : applier.stateHash();

        return new Effects(
            state.txid, List.copyOf(steps), List.copyOf(replies), List.copyOf(outputs), List.copyOf(messages), state.digest,
                hash);
    }

    InputStream snapshot() throws IOException
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SnapshotFormat.write(config.market, state, machine, bytes);

        return new ByteArrayInputStream(bytes.toByteArray());
    }

    @Override
    public void close()
    {
        machine.onRole(Role.STOPPED);
    }

    private static String difference(final String subject, final List<String> these, final List<String> those)
    {
        if (these.size() != those.size())
        {
            return "the numbers of " + subject + " differ, " + these.size() + " and " + those.size();
        }

        int index = 0;
        while (these.get(index).equals(those.get(index)))
        {
            index++;
        }

        final String one = these.get(index);
        final String other = those.get(index);
        int offset = 0;
        while (offset < Math.min(one.length(), other.length()) && one.charAt(offset) == other.charAt(offset))
        {
            offset++;
        }

        final int start = Math.max(0, offset - QUOTE_LENGTH_MAX / 2);

        return "the " + subject + " differ from byte " + offset + " on, " + quote(one, start) + " and " + quote(other, start);
    }

    /** Shows a part of some bytes as text if they are printable, and otherwise in hexadecimal. */
    private static String quote(final String bytes, final int start)
    {
        final String part = bytes.substring(start, Math.min(bytes.length(), start + QUOTE_LENGTH_MAX));
        final String shown = part.chars().allMatch((each) -> each >= ' ' && each <= '~') ?
            '"' + part + '"' : "0x" + HexFormat.of().formatHex(part.getBytes(ISO_8859_1));

        return (start > 0 ? "..." : "") + shown + (start + part.length() < bytes.length() ? "..." : "");
    }

    private static String bytesOf(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);

        return new String(bytes, ISO_8859_1);
    }

    /** Passes all calls to the state machine, and notes what it replies and publishes. */
    private final class Recorder implements StateMachine
    {
        @Override
        public void onStart(final DataInputStream snapshot, final int version) throws IOException
        {
            machine.onStart(snapshot, version);
        }

        @Override
        public void onCommand(final Command command, final Step step)
        {
            steps.add("the command " + quote(bytesOf(command.buffer(), 0, Math.min(command.length(), QUOTE_LENGTH_MAX + 1)), 0));
            final long lastOutput = state.outputs.last();
            lines.add("command " + command.sequence() + " from " + LogText.of(command.session()) + ": " +
                LogText.of(command.buffer(), 0, command.length()));
            final int replyIndex = lines.size(); // A gateway gets the reply before the command's messages.
            machine.onCommand(command, step);
            if (describesReplies)
            {
                lines.add(replyIndex, "  reply: " +
                    (step.replyLength() > Reply.LENGTH_MAX ? "too long" : LogText.of(step.replyBuffer(), 0, step.replyLength())));
            }

            replies.add(step.replyLength() > Reply.LENGTH_MAX ? "too long" : bytesOf(step.replyBuffer(), 0, step.replyLength()));
            noteOutputsAfter(lastOutput);
        }

        @Override
        public void onTimer(final long id, final Step step)
        {
            run("timer " + id, () -> machine.onTimer(id, step));
        }

        @Override
        public void onSessionOpen(final Session session, final Step step)
        {
            run("open " + LogText.of(session), () -> machine.onSessionOpen(session, step));
        }

        @Override
        public void onSessionClose(final Session session, final CloseReason reason, final Step step)
        {
            run("close " + LogText.of(session) + ": " + reason, () -> machine.onSessionClose(session, reason, step));
        }

        private void run(final String description, final Runnable call)
        {
            steps.add(description);
            lines.add(description);
            final long lastOutput = state.outputs.last();
            call.run();
            noteOutputsAfter(lastOutput);
        }

        private void noteOutputsAfter(final long lastOutput)
        {
            for (long number = lastOutput + 1; number <= state.outputs.last(); number++)
            {
                outputs.add(bytesOf(state.outputs.buffer(), state.outputs.offset(number), state.outputs.length(number)));
                lines.add("  output " + number + ": " +
                    LogText.of(state.outputs.buffer(), state.outputs.offset(number), state.outputs.length(number)));
            }
        }

        @Override
        public void onSnapshot(final DataOutputStream snapshot) throws IOException
        {
            machine.onSnapshot(snapshot);
        }

        @Override
        public long stateHash()
        {
            return machine.stateHash();
        }
    }
}
