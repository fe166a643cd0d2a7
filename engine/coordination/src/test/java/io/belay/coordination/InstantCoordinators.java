package io.belay.coordination;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.belay.sbe.group.MemberAppliedEncoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A group of three that carries out each command at once, and loses none. */
final class InstantCoordinators
{
    final CoordinationState state = new CoordinationState(3);
    final List<byte[]> commands = new ArrayList<>();
    /** Of the leader's clock. */
    long leaderMs;
    private long position;

    /** As one life of a node's process has it. */
    ReplicatedLog log()
    {
        return new Log();
    }

    private final class Log implements ReplicatedLog
    {
        private final List<byte[]> answers = new ArrayList<>();

        @Override
        public boolean propose(final DirectBuffer buffer, final int offset, final int length)
        {
            final byte[] command = new byte[length];
            buffer.getBytes(offset, command);
            commands.add(command);
            answers.add(apply(command));

            return true;
        }

        @Override
        public int poll(final CoordinatorResponseHandler handler)
        {
            answers.forEach((answer) -> handler.onResponse(new UnsafeBuffer(answer), 0, answer.length));
            answers.clear();

            return 0;
        }
    }

    byte[] apply(final byte[] command)
    {
        final ExpandableArrayBuffer answer = new ExpandableArrayBuffer();
        position += 64;
        final int length = state.apply(1, position, leaderMs, new UnsafeBuffer(command), 0, command.length, answer);

        return Arrays.copyOf(answer.byteArray(), length);
    }

    /** These members say that they have come so far. */
    void carriedOutBy(final int... members)
    {
        for (final int member : members)
        {
            final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            new MemberAppliedEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .term(1).position(position).memberId(member);
            apply(Arrays.copyOf(buffer.byteArray(), MessageHeaderEncoder.ENCODED_LENGTH + MemberAppliedEncoder.BLOCK_LENGTH));
        }
    }
}
