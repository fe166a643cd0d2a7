package io.belay.simulator;

import io.belay.sbe.kv.KvAbortDecoder;
import io.belay.sbe.kv.KvAdvanceDecoder;
import io.belay.sbe.kv.KvCommitDecoder;
import io.belay.sbe.kv.KvForgetDecoder;
import io.belay.sbe.kv.KvImportDecoder;
import io.belay.sbe.kv.KvMapDecoder;
import io.belay.sbe.kv.KvPrepareDecoder;
import io.belay.sbe.kv.KvRangeStepDecoder;
import io.belay.sbe.kv.KvResolveDecoder;
import io.belay.sbe.kv.KvTransactionDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;

/** The frames of a sharded store that faults can be aimed at, and that the {@link Tally} counts. */
enum SimFrameKind
{
    COMMAND, PREPARE, COMMIT, RESOLVE, ABORT, FORGET, ADVANCE, MAP, IMPORT,
    BEGIN, FENCE, RELEASE, ACQUIRE, CANCEL, DISCARD, RULES, PURGE, OTHER;

    static SimFrameKind of(final DirectBuffer buffer, final int offset, final int length)
    {
        return switch (Defect.NONE == MessageGuard.check(buffer, offset, length) ? Entry.templateId(buffer, offset) : 0)
        {
            case KvTransactionDecoder.TEMPLATE_ID -> COMMAND;
            case KvPrepareDecoder.TEMPLATE_ID -> PREPARE;
            case KvCommitDecoder.TEMPLATE_ID -> COMMIT;
            case KvResolveDecoder.TEMPLATE_ID -> RESOLVE;
            case KvAbortDecoder.TEMPLATE_ID -> ABORT;
            case KvForgetDecoder.TEMPLATE_ID -> FORGET;
            case KvAdvanceDecoder.TEMPLATE_ID -> ADVANCE;
            case KvMapDecoder.TEMPLATE_ID -> MAP;
            case KvImportDecoder.TEMPLATE_ID -> IMPORT;
            case KvRangeStepDecoder.TEMPLATE_ID ->
                valueOf(new KvRangeStepDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder()).step().name());
            default -> OTHER;
        };
    }
}
