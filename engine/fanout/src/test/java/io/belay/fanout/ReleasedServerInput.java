package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.sbe.reader.ReadAliveDecoder;
import io.belay.sbe.reader.ReadPlacesDecoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

import java.lang.reflect.Proxy;

/** Makes a server behave like a released one, which ignores the name in a heartbeat and reports newer messages as errors. */
final class ReleasedServerInput
{
    private static final int NAME_LENGTH_OFFSET = Entry.HEADER_LENGTH + ReadAliveDecoder.BLOCK_LENGTH;

    private ReleasedServerInput()
    {
    }

    static InboundStream of(final InboundStream requests)
    {
        return (InboundStream)Proxy.newProxyInstance(
            InboundStream.class.getClassLoader(), new Class<?>[]{InboundStream.class}, (proxy, method, arguments) ->
            "poll".equals(method.getName()) ? requests.poll(withoutProbe((MessageHandler)arguments[0]), (Integer)arguments[1]) :
            method.invoke(requests, arguments));
    }

    private static MessageHandler withoutProbe(final MessageHandler handler)
    {
        return (buffer, offset, length, sourceId) ->
        {
            final int templateId = Entry.templateId(buffer, offset);
            assertTrue(templateId <= ReadPlacesDecoder.TEMPLATE_ID, "a released server was sent message " + templateId);
            if (ReadAliveDecoder.TEMPLATE_ID != templateId)
            {
                return handler.onMessage(buffer, offset, length, sourceId);
            }

            final UnsafeBuffer nameless = new UnsafeBuffer(new byte[NAME_LENGTH_OFFSET + Integer.BYTES]);
            nameless.putBytes(0, buffer, offset, NAME_LENGTH_OFFSET);

            return handler.onMessage(nameless, 0, nameless.capacity(), sourceId);
        };
    }
}
