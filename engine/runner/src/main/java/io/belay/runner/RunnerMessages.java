package io.belay.runner;

import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.RunnerTermDecoder;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;

/** Validates the frames and messages of the runner's schema. */
final class RunnerMessages
{
    private RunnerMessages()
    {
    }

    /** Returns the template id of a message, or 0 if it is malformed or belongs to another schema. */
    static int templateOf(final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isValid = Defect.NONE == MessageGuard.check(buffer, offset, length) &&
            RunnerTermDecoder.SCHEMA_ID == Entry.schemaId(buffer, offset);

        return isValid ? Entry.templateId(buffer, offset) : 0;
    }

    /** Like the other method, for a buffer that contains exactly one message. */
    static int templateOf(final DirectBuffer message)
    {
        return templateOf(message, 0, message.capacity());
    }

    static Flag flag(final boolean isSet)
    {
        return isSet ? Flag.T : Flag.F;
    }
}
