package io.belay.coordination;

import io.belay.sbe.group.MemberAppliedEncoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Stands in for three coordinators. It applies each command immediately, and loses none. */
final class InstantCoordinators
{
    final CoordinationState state = new CoordinationState(3);
    final List<byte[]> commands = new ArrayList<>();
    /** The time on the leader's clock. */
    long leaderMs;
    /** Commands with this template id have no effect and no response, as in a release that does not know them. */
    int unknownTemplateId;
    private long position;

    /** Opens a new connection, as a node's process does when it starts. */
    ReplicatedLog log()
    {
        return new Log();
    }

    private final class Log implements ReplicatedLog
    {
        private final List<byte[]> responses = new ArrayList<>();

        @Override
        public boolean propose(final DirectBuffer buffer, final int offset, final int length)
        {
            final byte[] command = new byte[length];
            buffer.getBytes(offset, command);
            commands.add(command);
            if (unknownTemplateId != Entry.templateId(buffer, offset))
            {
                responses.add(apply(command));
            }

            return true;
        }

        @Override
        public int poll(final CoordinatorResponseHandler handler)
        {
            responses.forEach((response) -> handler.onResponse(new UnsafeBuffer(response), 0, response.length));
            responses.clear();

            return 0;
        }
    }

    byte[] apply(final byte[] command)
    {
        final ExpandableArrayBuffer response = new ExpandableArrayBuffer();
        position += 64;
        final int length = state.apply(1, position, leaderMs, new UnsafeBuffer(command), 0, command.length, response);

        return Arrays.copyOf(response.byteArray(), length);
    }

    /** Makes these members report that they have applied all commands so far. */
    void appliedBy(final int... members)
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
