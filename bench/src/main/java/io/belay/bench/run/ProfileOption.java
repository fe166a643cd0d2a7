package io.belay.bench.run;

import io.belay.driver.DriverProfile;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converts the name of a media driver profile, so that an unknown name is rejected before any process starts.
 */
public final class ProfileOption implements ITypeConverter<String>
{
    @Override
    public String convert(final String value)
    {
        try
        {
            return DriverProfile.of(value).profileName();
        }
        catch (final IllegalArgumentException ex)
        {
            throw new TypeConversionException(ex.getMessage());
        }
    }
}
