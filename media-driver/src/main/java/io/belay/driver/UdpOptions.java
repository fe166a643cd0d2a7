package io.belay.driver;

import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.nio.channels.DatagramChannel;

import org.agrona.LangUtil;
import org.agrona.SystemUtil;

import static java.lang.invoke.MethodType.methodType;

/** Sets the UDP socket options of Linux for which Java has no API. Setting an option allocates nothing. */
final class UdpOptions
{
    /** The length of the datagrams into which the kernel splits what is sent, or 0. Linux has it since 4.18. */
    static final int UDP_SEGMENT = 103;
    /** 1 if a receive call may return several datagrams of one sender. Linux has it since 5.0. */
    static final int UDP_GRO = 104;

    private static final int SOL_UDP = 17;
    private static final MethodHandle SET_OPTION = findSetOption();

    private UdpOptions()
    {
    }

    private static MethodHandle findSetOption()
    {
        try
        {
            final Class<?> net = Class.forName("sun.nio.ch.Net");
            final MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(net, MethodHandles.lookup());
            final MethodHandle descriptor =
                lookup.findVirtual(Class.forName("sun.nio.ch.SelChImpl"), "getFD", methodType(FileDescriptor.class));

            return MethodHandles.filterArguments(
                lookup.findStatic(net, "setIntOption0",
                    methodType(void.class, FileDescriptor.class, boolean.class, int.class, int.class, int.class, boolean.class)),
                0, descriptor.asType(methodType(FileDescriptor.class, DatagramChannel.class)));
        }
        catch (final ReflectiveOperationException | RuntimeException ex)
        {
            return null;
        }
    }

    /** Returns whether options can be set at all, which needs Linux and a JVM that opens {@code sun.nio.ch}. */
    static boolean isAccessible()
    {
        return null != SET_OPTION && SystemUtil.isLinux();
    }

    /** Returns whether a socket splits what is sent. A sandbox that ignores the option also accepts an invalid value. */
    static boolean canSegment(final DatagramChannel socket)
    {
        return !trySet(socket, UDP_SEGMENT, -1) && trySet(socket, UDP_SEGMENT, 0);
    }

    /** Sets an option, and returns whether that has succeeded. */
    @SuppressWarnings("checkstyle:IllegalCatch") // A method handle declares Throwable.
    static boolean trySet(final DatagramChannel socket, final int option, final int value)
    {
        try
        {
            if (isAccessible() && socket.isOpen())
            {
                SET_OPTION.invokeExact(socket, false, SOL_UDP, option, value, false);

                return true;
            }
        }
        catch (final IOException ex)
        {
            return false;
        }
        catch (final Throwable ex)
        {
            LangUtil.rethrowUnchecked(ex);
        }

        return false;
    }
}
