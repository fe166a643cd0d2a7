package io.belay.driver;

import io.belay.support.api.PublicApi;

/**
 * A mismatch between a driver configuration and this machine. Immutable.
 *
 * @param refused true if the problem prevents the driver from starting; false if it is only a warning.
 * @param what    a description of the problem, with the actual and the required value.
 * @param mend    the command or setting that fixes the problem.
 */
@PublicApi
public record Finding(boolean refused, String what, String mend)
{
    @Override
    public String toString()
    {
        return what + "\n  fix: " + mend;
    }
}
