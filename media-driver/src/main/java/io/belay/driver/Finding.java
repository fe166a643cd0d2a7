package io.belay.driver;

/**
 * One thing about this machine that does not suit the configuration.
 *
 * @param refused whether the driver does not start because of it; else it is a warning.
 * @param what    is wrong, with both figures.
 * @param mend    the command or the setting that mends it.
 */
public record Finding(boolean refused, String what, String mend)
{
    @Override
    public String toString()
    {
        return what + "\n  mend: " + mend;
    }
}
